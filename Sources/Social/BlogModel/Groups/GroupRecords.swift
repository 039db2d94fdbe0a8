import RecordCoding
import TupleSpace

/// The tuples that groups add to those of `TopicRight`, in the same space and formats. They name a topic only by its key.
package enum GroupMark: String, CaseIterable, Sendable {
    case onlyOwnersPost = "only owners post"
    /// A deleted group stays private, because its posts stay. Only `DeletedGroups` removes this mark.
    case deleted = "deleted group"
    // The others name a user.
    case owner = "group owner"
    case founder = "group founder"
    /// The user is or was a member. A post of theirs that names the group must never go elsewhere, even if a restore has lost the membership.
    case joined = "joined group"
    /// Nobody else can put the user back.
    case left = "left group"
    /// The user cannot join, even if the group is open.
    case removed = "removed from group"
    /// The user was a member when their account left the site, and returns with it: see `GroupDepartures`.
    case departed = "departed from group"
    /// The user has left, and may return.
    case askedBack = "asked back to group"
    /// An ordinary member has added the user or renamed the group, and the user has begun no thread there since: see `GroupNames`.
    case unconfirmed = "unconfirmed in group"

    var shape: RecordShape {
        let rule: RestoreRule =
            switch self {
            case .deleted, .founder, .joined: .addedFromLatestState
            case .onlyOwnersPost, .owner, .left, .removed, .departed, .unconfirmed: .replacedFromLatestState
            case .askedBack: .ifInLatestState
            }
        return TopicRight.shape(rawValue, namesUser: self != .onlyOwnersPost && self != .deleted, afterRestore: rule)
    }

    package func fields(_ group: GroupID, _ user: AccountName? = nil) -> [Value] {
        TopicRight.fields(rawValue, topic: group.topic, user: user)
    }
}

/// The texts of a group.
package struct GroupProfile: Equatable, Sendable {
    package enum Column: Int, CaseIterable { case topic, map }
    package static let layout = RecordLayout<Column>(
        "group", in: BlogSpaces.topics, limits: .servers(.medium, .onePer("topic")), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)

    package let title: String
    package let description: String
    /// The short names of all its titles, newest first. A post with a former name must not become public.
    package let names: [String]

    package init(title: String, description: String, names: [String]) {
        self.title = title
        self.description = description
        self.names = names
    }

    package init?(_ fields: [Value]) {
        guard let map = Self.layout.row(fields)?[.map].entries, case .list(let names)? = map["names"] else {
            return nil
        }
        self.init(
            title: map["title"]?.text ?? "", description: map["description"]?.text ?? "",
            names: names.compactMap(\.text))
    }

    package static func template(of group: GroupID) -> Template { layout.template([.topic: .string(group.topic)]) }

    package func fields(of group: GroupID) -> [Value] {
        Self.layout.fields {
            switch $0 {
            case .topic: .string(group.topic)
            case .map:
                .map([
                    "title": .string(title), "description": .string(description),
                    "names": .list(names.map { .string($0) }),
                ])
            }
        }
    }
}

/// Lets all members create groups. Without it, only admins can.
package enum GroupCreation {
    static let layout = RecordLayout<ChoiceColumn>(
        "group creation", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .ifInLatestState)

    package static let byMembers = layout.fields(choice: .string("members"))
}
