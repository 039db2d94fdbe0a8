import RecordCoding
import TupleSpace

/// Something that people did after the backup from which the site was restored, so that the restore undid it. Kept as `("undone", map)` in the
/// settings.
package struct UndoneAction: Equatable, Sendable, Identifiable {
    static let layout = RecordLayout<MapColumn>(
        "undone", in: BlogSpaces.settings, limits: .servers(.full, .atMost(2 * BlogLimits.undoneActions, per: "site")),
        onAccountDeletion: .custom(.undoneActions),
        afterRestore: .custom("replaced by the actions that this restore undid"))

    package enum Kind: String, Sendable, CaseIterable {
        // In the order in which admins see them.
        /// The cluster refused a record that may have restricted somebody. The detail is its kind.
        case refusedRecord = "refused record"
        /// The same for a record whose loss gives nobody access.
        case leftOutRecord = "left-out record"
        case deletedAccount = "deleted account"
        case suspension
        /// Somebody had left the site.
        case departure
        case role
        case password
        /// Somebody was signed out on a device.
        case signOut = "sign-out"
        /// A token without a session was revoked.
        case token
        case deletedPosts = "deleted posts"
        /// The posts show an earlier text.
        case editedPosts = "edited posts"
        /// The detail is their number.
        case lostPosts = "lost posts"
        /// Somebody joined after the backup. Their account is back, but empty.
        case lostAccount = "lost account"
        /// The detail is the space, or the topic.
        case policy
        case topicRights = "topic rights"
        /// A deleted group is back. The detail is its title.
        case deletedGroup = "deleted group"
        /// Follows, preferences or other records of a person that decide about access.
        case personalChoices = "personal choices"
        /// Invitations and links have ended. The detail is their number.
        case endedLinks = "ended links"

        /// Whether an admin can do it again. The other kinds only inform.
        package var canBeRepeated: Bool {
            switch self {
            case .deletedAccount, .suspension, .departure, .role, .password, .signOut, .token, .deletedPosts: true
            case .editedPosts, .lostPosts, .lostAccount, .policy, .topicRights, .personalChoices, .endedLinks,
                .deletedGroup, .refusedRecord, .leftOutRecord:
                false
            }
        }
    }

    package var id = TupleID.zero
    package var kind: Kind
    package var name: AccountName
    /// The reason for a suspension, the role, the device, or the text of the first post.
    package var detail = ""
    /// The ids of the deleted posts.
    package var posts: [TupleID] = []
    /// The session of the device, or the token.
    package var session: TokenDigest?
    /// The tuple with the hash of the newer password.
    package var password: [Value] = []

    package init(_ kind: Kind, _ name: AccountName, detail: String = "") {
        self.kind = kind
        self.name = name
        self.detail = detail
    }

    /// The excerpt of a deleted post is added only when the action is stored, so it does not count.
    package func isSame(as other: UndoneAction) -> Bool {
        (kind, name, session, posts) == (other.kind, other.name, other.session, other.posts)
            && (kind == .deletedPosts || Self.shortened(detail) == Self.shortened(other.detail))
    }

    /// Cuts a text that is longer than any that people write here.
    package static func shortened(_ detail: String) -> String {
        detail.utf8.count <= 4_000 ? detail : String(detail.unicodeScalars.prefix(200))
    }

    package static let template = layout.template(last: .map)

    package var fields: [Value] {
        let ids: Value? = posts.isEmpty ? nil : .list(posts.map { .id($0) })
        let entries: KeyValuePairs<String, Value?> = [
            "what": .string(kind.rawValue), "name": .name(name), "detail": .string(Self.shortened(detail)),
            "posts": ids,
            "session": session.map { .string($0.text) }, "password": password.isEmpty ? nil : .list(password),
        ]
        return Self.layout.fields(map: .map(entries))
    }

    package init?(_ stored: StoredTuple) {
        guard let entries = Self.layout.row(stored)?[.map].entries, let name = entries["name"]?.name,
            let kind = entries["what"]?.text.flatMap(Kind.init)
        else { return nil }
        self.init(kind, name, detail: entries["detail"]?.text ?? "")
        id = stored.id
        if case .list(let ids)? = entries["posts"] { posts = ids.compactMap(\.tupleID) }
        session = entries["session"]?.text.flatMap { TokenDigest($0) }
        if case .list(let fields)? = entries["password"] { password = fields }
    }
}
