import BlogIndexing
import BlogStore
import TupleSpace

/// Accounts without passwords, for the guest and the invented people of a demo.
///
/// They exist only before the first real account, which deletes them. Until then anybody may write any tuple, so they give nobody new rights.
package struct DemoAccounts: BlogService {
    package static let guestName: AccountName = "guest"

    package let database: BlogDatabase

    /// The user as whom all visitors of the pages act.
    /// - Returns: nil once somebody has begun to create the first real account.
    package func guest() async throws -> SignedInUser? { try await signIn(Self.guestName) }

    /// Creates the user's account and session, unless they exist.
    /// - Returns: nil once somebody has begun to create the first real account.
    func signIn(_ name: AccountName, profile: Profile = Profile()) async throws -> SignedInUser? {
        // The digest is the name itself, padded with zeros. No secret has such a hash, so no cookie or token opens the session.
        guard let digest = TokenDigest(sha256: (Array(name.key.utf8) + repeatElement(0, count: 32)).prefix(32)) else {
            return nil
        }
        if let known = index.user(by: digest) { return Self.ordinary(known) }
        let newAccount = Account(id: .zero, name: name, profile: profile)
        let newSession = SessionRecord(digest: digest, name: name, kind: .browser, application: "Demo")
        let anyAccount = Account.template(named: name)
        let anySession = SessionRecord.template(digest: digest)
        guard
            let account = try await add(newAccount.fields, to: BlogSpaces.accounts, unless: anyAccount)
                .flatMap(Account.init),
            let session = try await add(newSession.fields, to: BlogSpaces.sessions, unless: anySession)
                .flatMap(SessionRecord.init)
        else { return nil }
        return Self.ordinary(SignedInUser(account: account, session: session))
    }

    /// Any program can change the role in the account's tuple. That must not open the pages for admins.
    private static func ordinary(_ user: SignedInUser) -> SignedInUser? { user.account.role == .user ? user : nil }

    /// Writes a tuple, unless one matches the template or the first account is being created.
    /// - Returns: the matching tuple, or nil if there is none or there are real accounts.
    private func add(_ fields: [Value], to space: String, unless template: Template) async throws -> StoredTuple? {
        let steps =
            AccountService.beforeFirstAccount + [.absent(space: space, .init(template)), .write(fields, to: space)]
        do {
            try await database.commit(BlogTransaction(steps, federating: .nothing))
        } catch let failure as Failure where failure.code == .statementFailed {
            // The reads below tell which condition failed.
        }
        let found = try await server.read(template, from: space, timeout: .none, consistency: .linearizable)
        return try await database.isSetUp(.linearizable) ? nil : found.tuple
    }
}
