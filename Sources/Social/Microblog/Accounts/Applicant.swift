import Localization
import RecordCoding
import TupleSpace

/// Somebody whose sign-up waits for approval: `("sign-up", key, map)` in `BlogSpaces.reports`. There is no account
/// until then, so no list, search or remote instance can show one.
package struct Applicant: Sendable, Identifiable {
    package var id = TupleID.zero
    package var name: AccountName
    package var displayName = ""
    package var reason = ""
    /// The session that the approval opens for the app in which the person signed up.
    var session: SessionRecord?

    package init(name: AccountName, displayName: String = "", reason: String) {
        self.name = name
        self.displayName = displayName
        self.reason = reason
    }

    /// The future account, with the applicant's id.
    package var account: Account {
        var account = Account(id: id, name: name)
        account.profile.displayName = displayName
        return account
    }

    enum Column: Int, CaseIterable { case key, map }
    static let layout = RecordLayout<Column>(
        "sign-up", in: BlogSpaces.reports, limits: .servers(.large, .atMost(BlogLimits.applicants, per: "site")),
        onAccountDeletion: .keep(because: "an applicant has no account yet"),
        afterRestore: .ifInLatestState)
    enum PasswordColumn: Int, CaseIterable { case key, hash }
    static let passwordLayout = RecordLayout<PasswordColumn>(
        "sign-up", in: BlogSpaces.credentials, limits: .servers(.small, .atMost(BlogLimits.applicants, per: "site")),
        onAccountDeletion: .keep(because: "an applicant has no account yet"),
        afterRestore: .ifInLatestState)

    /// Finds the applicant in `BlogSpaces.reports`, and their password in `BlogSpaces.credentials`.
    static func template(named name: AccountName?) -> Template { layout.template([.key: name.map { .string($0.key) }]) }

    init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let entries = row[.map].entries,
            let name = entries["name"]?.name
        else { return nil }
        self.init(name: name, displayName: entries["display name"]?.text ?? "", reason: entries["reason"]?.text ?? "")
        id = stored.id
        if case .list(let list)? = entries["session"] {
            session = SessionRecord(StoredTuple(id: id, tuple: Tuple(list)))
        }
    }

    var fields: [Value] {
        let map = Value.map([
            "name": .name(name), "display name": .string(displayName), "reason": .string(reason),
            "session": session.map { .list($0.fields) },
        ])
        return Self.layout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .map: map
            }
        }
    }

    func credential(_ hash: PasswordHash) -> [Value] {
        Self.passwordLayout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .hash: .list(hash.fieldsAfterKey)
            }
        }
    }
}

extension SessionService {
    func password(ofApplicant name: AccountName) async throws -> PasswordHash? {
        let found = try await server.read(
            Applicant.template(named: name), from: BlogSpaces.credentials, timeout: .none, consistency: .linearizable)
        guard case .list(let fields)? = Applicant.passwordLayout.row(found.tuple)?[.hash] else { return nil }
        return PasswordHash(fieldsAfterKey: fields)
    }

    /// The error for a name without an account. Only the right password tells what became of a sign-up.
    func refusal(ofUnknown name: AccountName, password: String) async throws -> BlogError {
        let hash = try await self.password(ofApplicant: name)
        guard try await passwords.check(password, against: hash), hash != nil else { return .wrongPassword }
        guard try await database.readAll(Applicant.template(named: name), from: BlogSpaces.reports).isEmpty else {
            return isWaiting
        }
        return BlogError(.notAllowed, database.withContact([Phrase("Your sign-up was not approved.")]))
    }

    /// Tells an applicant's app to wait. After a 401, it would drop its token.
    func checkApproval(ofToken digest: TokenDigest) throws {
        if index.read({ $0.moderation.applicants.values.contains { $0.session?.digest == digest } }) { throw isWaiting }
    }

    private var isWaiting: BlogError {
        BlogError(.notAllowed, database.withContact([Phrase("Your sign-up is waiting for approval.")]))
    }
}
