import RecordCoding
import TupleSpace

/// A post that an owner has pinned to the top of its group. Each pin takes one of the group's slots, so that transactions keep the limit.
package struct GroupPin: Sendable {
    package let group: GroupID
    package let slot: Int
    package let post: TupleID
    package let author: AccountName

    enum Column: Int, CaseIterable { case topic, slot, post, author }
    static let layout = RecordLayout<Column>(
        "group pin", in: BlogSpaces.settings, limits: .servers(.small, .onePer("group and slot")),
        onAccountDeletion: .remove(whereNamedIn: [.author]), afterRestore: .fromBackup)

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let topic = row[.topic].text, let slot = row[.slot].int,
            let post = row[.post].tupleID, let author = row[.author].name
        else { return nil }
        group = GroupID(topic: topic)
        (self.slot, self.post, self.author) = (Int(slot), post, author)
    }

    /// Nil matches anything.
    package static func template(in group: GroupID? = nil, slot: Int? = nil, post: TupleID? = nil) -> Template {
        layout.template([
            .topic: group.map { .string($0.topic) }, .slot: slot.map { .int(Int64($0)) }, .post: post.map { .id($0) },
        ])
    }

    package static func step(toPin post: Transaction.Field, by author: AccountName, in group: GroupID, slot: Int)
        -> Transaction.Step
    {
        let tuple = layout.expression {
            switch $0 {
            case .topic: .value(.string(group.topic))
            case .slot: .value(.int(Int64(slot)))
            case .post: post
            case .author: .value(.name(author))
            }
        }
        return .write(space: layout.space, tuple, lease: .forever)
    }
}
