import TupleSpace

/// Something that people did after the backup from which the site was restored, so that the restore undid it. Kept as `("undone", map)` in the
/// settings.
package struct UndoneAction: Equatable, Sendable, Identifiable {
    package enum Kind: String, Sendable, CaseIterable {
        // In the order in which admins see them.
        case deletedAccount = "deleted account"
        case suspension
        case role
        case password
        /// Somebody was signed out on a device.
        case signOut = "sign-out"
        /// A token without a session was revoked.
        case token
        case deletedPosts = "deleted posts"
    }

    package var id = TupleID(0)
    package var kind: Kind
    package var name: AccountName
    /// The reason for a suspension, the role, the device, or the text of the first post.
    package var detail = ""
    /// The ids of the deleted posts.
    package var posts: [TupleID] = []
    /// The session of the device, or the token.
    var session: TokenDigest?
    /// The tuple with the hash of the newer password.
    var password: [Value] = []

    init(_ kind: Kind, _ name: AccountName, detail: String = "") {
        (self.kind, self.name, self.detail) = (kind, name, detail)
    }

    static let template = Template([.literal(.string("undone")), .type(.map)])

    var fields: [Value] {
        let ids: Value? = posts.isEmpty ? nil : .list(posts.map { .id($0.rawValue) })
        let entries: KeyValuePairs<String, Value?> = [
            "what": .string(kind.rawValue), "name": .name(name), "detail": .string(detail), "posts": ids,
            "session": session.map { .string($0.text) }, "password": password.isEmpty ? nil : .list(password),
        ]
        return [.string("undone"), .map(entries)]
    }

    init?(_ stored: StoredTuple) {
        guard let entries = stored.tuple.fields.last?.entries, let name = entries["name"]?.name,
            let kind = entries["what"]?.text.flatMap(Kind.init)
        else { return nil }
        self.init(kind, name, detail: entries["detail"]?.text ?? "")
        id = stored.id
        if case .list(let ids)? = entries["posts"] { posts = ids.compactMap(\.id).map(TupleID.init) }
        session = entries["session"]?.text.flatMap { TokenDigest($0) }
        if case .list(let fields)? = entries["password"] { password = fields }
    }
}
