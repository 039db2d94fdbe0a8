@testable import BlogActions
@testable import BlogSignIn
@testable import Microblog

// Sensitive actions as a form with a password does them: first the proof, then the action.

extension SessionService {
    @discardableResult
    func changePassword(of user: SignedInUser, from old: String, to new: String) async throws -> Revocation {
        try await changePassword(of: user, checkPassword(old, of: user.name), to: new)
    }

    /// A session that needs no password.
    func open(_ account: Account, _ kind: SessionRecord.Kind, application: String) async throws -> NewSession {
        try await open(account, kind, by: .grant, application: application)
    }
}

extension AccountService {
    func deleteAccount(of user: SignedInUser, password: String) async throws {
        try await deleteAccount(of: user, sessions.checkPassword(password, of: user.name))
    }

    func deleteAccounts(_ names: [AccountName], by admin: SignedInUser, password: String) async throws {
        try await deleteAccounts(names, by: admin, sessions.checkPassword(password, of: admin.name))
    }
}

extension Microblog {
    func proof(of user: SignedInUser) async throws -> IdentityProof {
        try await sessions.checkPassword(TestMicroblog.password, of: user.name)
    }
}
