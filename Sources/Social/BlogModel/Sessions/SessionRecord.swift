import Localization
import RecordCoding
import TupleSpace

/// A session of a browser, of an application that acts for a user, or of a program with a key. Its id is the tuple's.
@usableFromInline package struct SessionRecord: Equatable, Sendable, Identifiable {
    package enum Column: Int, CaseIterable { case digest, user, kind, application, scopes, origin }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.sessions,
        limits: .servers(.large, .atMost(BlogLimits.sessionsPerKind, per: "account and kind")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromLatestState)

    @usableFromInline package enum Kind: String, Sendable {
        /// A browser's cookie.
        case browser
        /// OAuth.
        case application
        /// Made by `starling login`. It is also valid at the tuplespace's own interfaces.
        case key
    }

    @usableFromInline package var id: TupleID
    package var digest: TokenDigest
    package var name: AccountName
    package var kind: Kind
    /// The name that the application gives itself.
    package var application: String
    package var scopes: Scopes
    /// The digest of the code for which the application got this session. If the code is used again, the session ends.
    package var origin: String

    package static let browserLifetime = TimeSpan.days(30)
    /// For a browser that is the only way into its account.
    package static let onlyWayLifetime = TimeSpan.days(365)

    package init(
        id: TupleID = TupleID.zero, digest: TokenDigest, name: AccountName, kind: Kind, application: String,
        scopes: Scopes = .all, origin: String = ""
    ) {
        self.id = id
        self.digest = digest
        self.name = name
        self.kind = kind
        self.application = application
        self.scopes = scopes
        self.origin = origin
    }

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored), let digest = row[.digest].text.flatMap({ TokenDigest($0) }),
            let name = row[.user].name, let kind = row[.kind].text.flatMap(Kind.init),
            let application = row[.application].text, let scopes = row[.scopes].text, let origin = row[.origin].text
        else { return nil }
        self.init(
            id: stored.id, digest: digest, name: name, kind: kind, application: application,
            scopes: Scopes(scopes), origin: origin)
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .digest: .string(digest.text)
            case .user: .string(name.text)
            case .kind: .string(kind.rawValue)
            case .application: .string(application)
            case .scopes: .string(scopes.text)
            case .origin: .string(origin)
            }
        }
    }

    package static func template(digest: TokenDigest? = nil, of name: AccountName? = nil, kind: Kind? = nil) -> Template
    {
        layout.template([
            .digest: digest.map { .string($0.text) }, .user: name.map { .name($0) },
            .kind: kind.map { .string($0.rawValue) },
        ])
    }

    /// The beginning of the name that a browser or program gives itself: at most 200 characters, and `BlogLimits.applicationNameBytes`.
    package static func shortened(application name: String) -> String {
        var bytes = 0
        let scalars = name.unicodeScalars.prefix { scalar in
            bytes += UTF8.width(scalar)
            return bytes <= BlogLimits.applicationNameBytes
        }
        return String(String(scalars).prefix(200))
    }

    package var lease: Timeout { kind == .browser ? .lasting(Self.browserLifetime) : .forever }
}

/// The rights of an application, by Mastodon's names: `read`, `write:statuses` and so on.
package struct Scopes: Hashable, Sendable {
    private static let known = ["read", "write", "follow", "push", "admin", "profile"]
    package static let all = Scopes("read write follow push admin")
    /// The scopes of clients that ask for none.
    package static let usual = Scopes("read")

    /// The scopes that this server tells apps. Some ask only for those that they find here.
    package static let supported: [String] = {
        let (read, write) = (
            [
                "accounts", "blocks", "bookmarks", "collections", "favourites", "filters", "follows", "lists", "mutes",
                "notifications", "search", "statuses",
            ],
            [
                "accounts", "blocks", "bookmarks", "collections", "conversations", "favourites", "filters", "follows",
                "lists", "media", "mutes", "notifications", "reports", "statuses",
            ]
        )
        let admin = ["admin:read", "admin:write"].flatMap { [$0, "\($0):accounts", "\($0):reports"] }
        return ["profile", "read"] + read.map { "read:\($0)" } + ["write"] + write.map { "write:\($0)" }
            + ["follow", "push", "admin"] + admin
    }()

    /// In ascending order, without duplicates.
    package let names: [String]
    package var text: String { names.joined(separator: " ") }

    /// Ignores words that are no scopes.
    package init(_ text: String) {
        let words = text.split { $0.isWhitespace || $0 == "," || $0 == "+" }.map(String.init)
        names = Set(words.filter { word in Self.known.contains { word == $0 || word.hasPrefix($0 + ":") } }).sorted()
    }

    /// - Parameter scope: such as `write:statuses`, which `write` allows too.
    package func allow(_ scope: String) -> Bool {
        // `profile` reveals who the user is, and nothing else.
        if scope == "profile" { return names.contains { ["profile", "read", "read:accounts"].contains($0) } }
        // `admin:read` covers `admin:read:accounts`, and `admin` covers both.
        for name in names where scope.hasPrefix(name) {
            let next = scope.utf8.dropFirst(name.utf8.count).first
            if next == nil || next == UInt8(ascii: ":") { return true }
        }
        // `follow` is an older scope, which covers follows, mutes and blocks.
        return names.contains("follow")
            && ["write:follows", "write:mutes", "write:blocks", "read:follows", "read:mutes", "read:blocks"].contains(
                scope)
    }

    /// Call this before storing scopes: apps may invent any number of them.
    package func checkSize() throws(BlogError) {
        guard text.utf8.count <= BlogLimits.scopeBytes else {
            throw BlogError(.invalid, "An app’s scopes have at most \(BlogLimits.scopeBytes) bytes.")
        }
    }

    /// Whether the other scopes allow all of these.
    package func isWithin(_ others: Scopes) -> Bool { names.allSatisfy { others.allow($0) } }
}

/// A user with the session by which they are signed in.
///
/// This is a class because each step of a request passes it on, and a struct would copy the whole profile.
package final class SignedInUser: Equatable, Sendable {
    package let account: Account
    package let session: SessionRecord
    /// Whether the request is one for moderators, and the application has the scope for it.
    package let isModerating: Bool
    /// Whether this is the browser of a moderator or admin who must add a second factor. It has only a user's rights until then.
    package let lacksSecondFactor: Bool
    /// For work that a server continues for the user: finds the tuple that authorizes it in place of a session.
    package let mandate: Transaction.Guard?
    package var name: AccountName { account.name }
    /// The user's role in this request. Otherwise, an application without the scope `admin` has only the rights of an ordinary user.
    package var role: Account.Role {
        account.role != .user && (isModerating || session.scopes.allow("admin")) && !lacksSecondFactor
            ? account.role : .user
    }

    /// Routes get a user only by showing a session's secret. `script/lint` refuses this initializer in `Sources/Web`.
    package convenience init(account: Account, session: SessionRecord, lacksSecondFactor: Bool = false) {
        self.init(account, session, isModerating: false, lacksSecondFactor: lacksSecondFactor)
    }

    package convenience init(account: Account, mandate: Transaction.Guard) {
        let session = SessionRecord(digest: Secret.digest(""), name: account.name, kind: .application, application: "")
        self.init(account, session, isModerating: false, lacksSecondFactor: false, mandate: mandate)
    }

    private init(
        _ account: Account, _ session: SessionRecord, isModerating: Bool, lacksSecondFactor: Bool,
        mandate: Transaction.Guard? = nil
    ) {
        self.mandate = mandate
        self.account = account
        self.session = session
        self.isModerating = isModerating
        self.lacksSecondFactor = lacksSecondFactor
    }

    package static func == (a: SignedInUser, b: SignedInUser) -> Bool {
        (a.account, a.session, a.isModerating, a.lacksSecondFactor) == (
            b.account, b.session, b.isModerating, b.lacksSecondFactor
        )
    }

    /// The same user with all rights of their role.
    /// - Parameter scope: the scope that the request needs, such as `admin:write:reports`.
    /// - Returns: nil if the application does not have the scope, or the user is no moderator.
    package func moderating(by scope: String) -> SignedInUser? {
        guard session.scopes.allow(scope), account.role >= .moderator, !lacksSecondFactor else { return nil }
        return SignedInUser(account, session, isModerating: true, lacksSecondFactor: false)
    }
}

extension SignedInUser {
    /// Refuses changes to one's own account, so that an admin is left who can let others in again.
    package func checkIsNot(_ name: AccountName) throws(BlogError) {
        guard name.key != self.name.key else {
            throw BlogError(.notAllowed, "You can’t do this to your own account. Ask another admin.")
        }
    }

    /// Moderators manage users. Admins manage everybody.
    package func checkMayModerate(_ account: Account) throws(BlogError) {
        guard account.role < role || role == .admin else {
            throw account.role == .admin
                ? BlogError(.notAllowed, "Only admins can do that to an admin.")
                : BlogError(.notAllowed, "Only admins can do that to a moderator.")
        }
    }
}
