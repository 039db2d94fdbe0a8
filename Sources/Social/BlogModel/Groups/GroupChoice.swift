import RecordCoding
import TupleSpace

/// The posts of a group that notify a member.
package enum GroupAlerts: String, Sendable, CaseIterable {
    case all, owners
    case nothing = "none"
}

/// A member's `GroupAlerts` in one group. It knows since when each kind of post is wanted, so no choice notifies of earlier posts.
package struct GroupChoice: Equatable, Sendable {
    /// The owners' posts after this id notify. It is `max` if none do.
    private var ownersSince: TupleID
    /// The same for all posts.
    package private(set) var allSince: TupleID

    /// The choice of a member who has made none. Only owners may call on the whole site, or on the readers of a topic that programs may fill.
    package init(usualIn group: GroupID) {
        ownersSince = .zero
        allSince = group == .everybody || group.isHashtag ? .max : .zero
    }

    package var alerts: GroupAlerts { allSince < .max ? .all : ownersSince < .max ? .owners : .nothing }

    package func wants(_ post: TupleID, isByOwner: Bool) -> Bool { (isByOwner ? ownersSince : allSince) < post }

    // MARK: - The record

    package enum Column: Int, CaseIterable { case user, topic, map }
    package static let layout = RecordLayout<Column>(
        "group alerts", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("group and account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .replacedFromLatestState)

    package static func read(_ fields: [Value], _ id: TupleID) -> (user: AccountName, group: GroupID, choice: Self)? {
        guard let row = layout.row(fields), let user = row[.user].name, let topic = row[.topic].text,
            let entries = row[.map].entries, let alerts = entries["alerts"]?.text.flatMap(GroupAlerts.init)
        else { return nil }
        let group = GroupID(topic: topic)
        var choice = Self(usualIn: group)
        choice.ownersSince = alerts == .nothing ? .max : entries["owners-since"]?.tupleID ?? id
        choice.allSince = alerts == .all ? entries["all-since"]?.tupleID ?? id : .max
        return (user, group, choice)
    }

    package static func template(of name: AccountName, in group: GroupID) -> Template {
        layout.template([.user: .name(name), .topic: .string(group.topic)])
    }

    /// The record that follows this choice. Posts that both want keep their notifications.
    package func fields(changingTo new: GroupAlerts, of name: AccountName, in group: GroupID) -> [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .topic: .string(group.topic)
            case .map:
                .map([
                    "alerts": .string(new.rawValue), "owners-since": alerts == .nothing ? nil : .id(ownersSince),
                    "all-since": alerts == .all ? .id(allSince) : nil,
                ])
            }
        }
    }
}
