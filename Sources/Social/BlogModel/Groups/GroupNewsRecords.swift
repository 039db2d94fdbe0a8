import RecordCoding
import TupleSpace

/// Tells a user that somebody has added them to a group, or asks them back.
package struct GroupWelcome: Equatable, Sendable {
    package let user: AccountName
    package let group: GroupID
    /// Operators have no account, so their welcomes name the user here, too.
    package let sender: AccountName

    enum Column: Int, CaseIterable { case user, topic, sender }
    static let layout = RecordLayout<Column>(
        "group welcome", in: BlogSpaces.settings, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user, .sender]), afterRestore: .fromBackup)
    private static let lifetime = TimeSpan.days(90)

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let user = row[.user].name, let topic = row[.topic].text,
            let sender = row[.sender].name
        else { return nil }
        self.user = user
        self.sender = sender
        group = GroupID(topic: topic)
    }

    /// These steps must follow those that admit the user. An older welcome belongs to an earlier membership.
    package static func steps(for user: AccountName, in group: GroupID, by actor: Administrator) -> [Transaction.Step] {
        var sender = user
        if case .user(let acting) = actor {
            guard acting.name != user else { return [] }
            sender = acting.name
        }
        let fields = layout.fields {
            switch $0 {
            case .user: .name(user)
            case .topic: .string(group.topic)
            case .sender: .name(sender)
            }
        }
        let earlier = layout.template([.user: .name(user), .topic: .string(group.topic)])
        return [
            .takeIfAny(space: layout.space, .init(earlier)),
            .write(fields, to: layout.space, lease: .lasting(lifetime)),
        ]
    }
}

/// In private topics, only the posts after this tuple notify and count as unread. Earlier ones are from a release without groups.
package enum TopicNewsMark {
    package static let layout = RecordLayout<TimeColumn>(
        "topic news", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}
