import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Checking and changing passwords. A check takes long, so the transactions after it verify that the password is still the same.
extension SessionService {
    package static func credential(of name: AccountName) -> Template {
        PasswordRecord.layout.template([.key: .string(name.key)])
    }

    /// - Parameter isLinking: whether the sign-in links the account to the provider. That works even if passwords are off.
    /// - Throws: `notAllowed`, with the same message whether the account exists or not.
    package func checkPassword(
        _ password: String, of name: AccountName, evenIfSuspended: Bool = false, isLinking: Bool = false
    ) async throws
        -> IdentityProof
    {
        // A password that is too long is refused as slowly as any other. Otherwise its time would tell it apart from `refusePassword`.
        let password = password.utf8.count <= PasswordRules.length.upperBound * 4 ? password : Secret().text
        let found = try await server.read(
            Self.credential(of: name), from: BlogSpaces.credentials, timeout: .none, consistency: .linearizable
        ).tuple?.tuple.fields
        if !isLinking { try await provider.checkAllowsOtherWays() }
        guard let found else { throw try await refusal(ofUnknown: name, password: password) }
        guard try await passwords.check(password, against: PasswordHash(found)) else {
            throw BlogError.wrongPassword
        }
        guard let stored = try await database.currentAccount(name) else { throw BlogError.wrongPassword }
        let account = try await database.endingOverdueSuspension(of: stored)
        guard account.standing == .active || evenIfSuspended else {
            throw try await database.refusal(ofLockedOut: account)
        }
        return IdentityProof(account: account, password: found)
    }

    /// The proof for somebody whom the caller has identified in another way; nil if there is no such account.
    func proof(ofOwnerOf name: AccountName) async throws -> IdentityProof? {
        guard let password = try await secondFactors.credential(Self.credential(of: name)),
            let stored = try await database.currentAccount(name)
        else { return nil }
        return IdentityProof(account: try await database.endingOverdueSuspension(of: stored), password: password)
    }

    /// Takes the same steps as the check of a wrong password, and throws the same error.
    package func refusePassword(of name: AccountName) async throws {
        _ = try await checkPassword(Secret().text, of: name)
        throw BlogError.wrongPassword
    }

    /// Changes the password, ends all other sessions of the user, and ends all tokens.
    @discardableResult
    package func changePassword(of user: SignedInUser, _ proof: IdentityProof, to new: String) async throws
        -> Revocation
    {
        let hash = try await checkedHash(of: new, for: user.name)
        // The former sign-in counts only with the former password.
        let change =
            await passwordChange(to: hash, of: user.name, by: user.name)
            + RecentSignIn.steps(
                toRecord: user.name, user.session.digest, salt: hash.salt, for: BlogLimits.recentSignIn)
        let old = Transaction.Step.take(space: BlogSpaces.credentials, .init(exactly: proof.password))
        let transaction = try BlogTransaction(for: user, atLeast: .user, [old] + change).essential
        do {
            return try await database.commit(transaction.ending(.newPassword, of: user.name, by: user.name)).ended
                .revocation
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.wrongPassword }
    }

    func checkedHash(of password: String, for name: AccountName) async throws -> PasswordHash {
        try await provider.checkAllowsOtherWays()
        if let problem = PasswordRules.problem(password, of: name.text) { throw BlogError(.invalid, problem.sentence) }
        return try await passwords.hash(password)
    }

    /// The steps that follow the removal of the old password.
    func passwordChange(to hash: PasswordHash, of name: AccountName, by who: AccountName) async -> [Transaction.Step] {
        let notice = await database.steps(toTell: name, of: .passwordChanged)
        return [.write(hash.fields(key: name.key), to: BlogSpaces.credentials), .auditEntry("password", who, name)]
            + notice
    }

    /// Sets a new password for an operator, if a user forgot the old one. It ends every other way into the account.
    @discardableResult
    package func resetPassword(of name: AccountName, to new: String, byOperator who: AccountName) async throws
        -> Revocation
    {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        let change = try await passwordChange(to: checkedHash(of: new, for: account.name), of: account.name, by: who)
        let old = Transaction.Guard.take(space: BlogSpaces.credentials, .init(Self.credential(of: account.name)))
        let transaction = BlogTransaction(if: old, change).ending(.recovery, of: account.name, by: who)
        guard let receipt = try await database.commitIfMatched(transaction) else { throw BlogError.noAccount }
        return receipt.ended.revocation
    }
}
