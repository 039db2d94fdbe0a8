import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Proves that somebody knew an account's password. The check can take seconds if many people sign in.
package struct PasswordProof: Sendable {
    package var account: Account
    /// Finds the stored hash.
    fileprivate var credential: Template
    /// Differs for each password that the account has had.
    var salt: [UInt8]

    /// Fails if the password has changed since. Every transaction that relies on the proof must include this step.
    package var step: Transaction.Step { .read(space: BlogSpaces.credentials, .init(credential)) }
}

/// Checking and changing passwords. A check takes long, so the transactions after it verify that the password is still the same.
extension SessionService {
    package static func credential(of name: AccountName) -> Template {
        PasswordRecord.layout.template([.key: .string(name.key)])
    }

    /// - Throws: `notAllowed`, with the same message whether the account exists or not.
    package func checkPassword(_ password: String, of name: AccountName, evenIfSuspended: Bool = false) async throws
        -> PasswordProof
    {
        // A password that is too long is refused as slowly as any other. Otherwise its time would tell it apart from `refusePassword`.
        let password = password.utf8.count <= PasswordRules.length.upperBound * 4 ? password : Secret().text
        let found = try await server.read(
            Self.credential(of: name), from: BlogSpaces.credentials, timeout: .none, consistency: .linearizable
        ).tuple?.tuple.fields
        guard let found else { throw try await refusal(ofUnknown: name, password: password) }
        guard try await passwords.check(password, against: PasswordHash(found)) else {
            throw BlogError.wrongPassword
        }
        guard let stored = try await database.currentAccount(name) else { throw BlogError.wrongPassword }
        let account = try await database.endingOverdueSuspension(of: stored)
        guard account.standing == .active || evenIfSuspended else {
            throw try await database.refusal(ofSuspended: account.name)
        }
        return PasswordProof(
            account: account, credential: Template(exactly: found),
            salt: PasswordRecord.layout.row(found)?[.salt].bytes ?? [])
    }

    /// Takes the same steps as the check of a wrong password, and throws the same error.
    package func refusePassword(of name: AccountName) async throws {
        _ = try await checkPassword(Secret().text, of: name)
        throw BlogError.wrongPassword
    }

    /// Asks for an admin's password before something that cannot be undone, and logs the action.
    /// - Parameters:
    ///   - what: the action, such as `cluster-remove`.
    ///   - about: the person or thing that the action affects.
    package func confirm(_ what: String, about: String, by user: SignedInUser, password: String) async throws {
        let proof = try await checkPassword(password, of: user.name)
        do {
            try await database.commit(
                BlogTransaction(for: user, atLeast: .admin, [proof.step, .auditEntry(what, user.name, about)]))
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.wrongPassword }
    }

    /// Checks the password before a user does something that cannot be undone.
    package func verify(password: String, of user: SignedInUser) async throws {
        _ = try await checkPassword(password, of: user.name)
    }

    /// Changes the password, ends all other sessions of the user, and ends all tokens.
    @discardableResult
    package func changePassword(of user: SignedInUser, from old: String, to new: String) async throws -> Revocation {
        let proof = try await checkPassword(old, of: user.name)
        let change = try await passwordChange(to: new, of: user.name, by: user.name)
        do {
            try await database.commit(
                BlogTransaction(
                    for: user, atLeast: .user, [.take(space: BlogSpaces.credentials, .init(proof.credential))] + change
                ).essential
            )
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.wrongPassword }
        return try await endSessions(of: user.name, but: user.session)
    }

    /// The steps that follow the removal of the old password.
    func passwordChange(
        to password: String, of name: AccountName, by who: AccountName
    ) async throws -> [Transaction.Step] {
        if let problem = PasswordRules.problem(password, of: name.text) { throw BlogError(.invalid, problem.sentence) }
        let hash = try await passwords.hash(password)
        let notice = await database.steps(toTell: name, of: .passwordChanged)
        return [
            .write(hash.fields(key: name.key), to: BlogSpaces.credentials),
            // End open links, so that nobody can use one that they find later in the user's mail.
            PasswordLink.removal(mailedTo: name),
            .takeIfAny(space: BlogSpaces.credentials, .init(Self.passwordLink(of: name))),
            .auditEntry("password", who, name),
        ] + notice
    }

    /// Sets a new password for an operator, if a user forgot the old one. It ends every other way into the account.
    @discardableResult
    package func resetPassword(of name: AccountName, to new: String, byOperator who: AccountName) async throws
        -> Revocation
    {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        let change = try await passwordChange(to: new, of: account.name, by: who)
        let old = Transaction.Guard.take(space: BlogSpaces.credentials, .init(Self.credential(of: account.name)))
        guard try await database.submit(BlogTransaction(if: old, change)) != nil else { throw BlogError.noAccount }
        return try await credentials.recover(account.name, by: who)
    }
}
