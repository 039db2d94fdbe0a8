import TupleSpace

extension BlogIndex {
    package struct Notification: Equatable, Sendable {
        package enum Kind: String, Sendable, CaseIterable {
            /// Somebody named the user in a post, or replied to one of the user's posts.
            case mention
            case favourite, boost, follow
            /// Somebody wants to follow the user, who approves each follower.
            case followRequest = "follow_request"
            /// Somebody posted whose new posts the user wants to hear of.
            case status
            /// A post that the user boosted was edited.
            case update
            /// Somebody quoted a post of the user.
            case quote
            /// A post that the user quoted was edited.
            case quotedUpdate = "quoted_update"
            /// A poll ended that the user had started or voted in.
            case poll
            /// Somebody reported something. This kind is for moderators.
            case report = "admin.report"
            /// See `FederationNotice`.
            case severed = "severed_relationships"
            case undelivered
            /// Moderators made a `Decision` about the user, or answered an appeal.
            case moderationWarning = "moderation_warning"

            /// Kinds that apps show as one entry if many people do the same thing.
            package static let grouped: Set<Kind> = [.favourite, .boost, .follow]
        }

        /// The id of the tuple that caused the notification.
        package var id: UInt64
        package var kind: Kind
        package var from: AccountName
        package var post: UInt64?
        /// The end of the poll, in milliseconds since 1970; nil for other kinds.
        var pollEnd: UInt64?

        /// The id by which servers tell one another of the notification. A mention that an edit added gets the id of the edit, but only once the
        /// index has both the edit and the new text. So the post's id counts.
        package var sharedID: UInt64 { kind == .mention ? post ?? id : id }

        /// The key of the notification's group: its kind, post and day (UTC). The day comes from the id, because a group must not change later.
        /// - Parameter kinds: the kinds to group.
        package func groupKey(together kinds: Set<Kind> = Kind.grouped) -> String {
            guard kinds.contains(kind), Kind.grouped.contains(kind) else { return "ungrouped-\(id)" }
            return "\(kind.rawValue)-\(post.map { "\($0)-" } ?? "")\(TupleID(id).milliseconds / BlogIndex.State.day)"
        }
    }

    /// Notifications with the same key, newest first.
    package struct NotificationGroup: Equatable, Sendable {
        package var key: String
        package var members: [Notification]

        /// A page of groups, the one with the newest notification first.
        /// - Parameter notifications: those from the beginning of the page on. The page ends at the first one whose
        ///   group does not fit.
        static func page(
            _ notifications: some Sequence<Notification>, limit: Int, together kinds: Set<Notification.Kind>
        ) -> [NotificationGroup] {
            var groups: [NotificationGroup] = []
            var places: [String: Int] = [:]
            for notification in notifications {
                let key = notification.groupKey(together: kinds)
                if let place = places[key] {
                    groups[place].members.append(notification)
                } else {
                    guard groups.count < limit else { break }
                    places[key] = groups.count
                    groups.append(NotificationGroup(key: key, members: [notification]))
                }
            }
            for place in groups.indices { groups[place].members.sort { $0.id > $1.id } }
            return groups.sorted { $0.members[0].id > $1.members[0].id }
        }
    }

    /// The notifications that a user wants to see.
    package struct NotificationSelection: Sendable {
        package var kinds = Set(Notification.Kind.allCases)
        /// The user who must have caused the notifications; nil: anybody.
        package var from: AccountName?
        /// Whether to include notifications that the `NotificationPolicy` filters.
        package var withKeptBack = false

        package init() {}
    }
}
