import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// A sign-in whose password was right, and which waits for a second factor.
package struct PendingSignIn: Sendable {
    package let ticket: String
    package let factors: SecondFactors
    package var name: AccountName { account.name }
    fileprivate let account: Account
    /// The steps that check the password again, and use up the ticket.
    fileprivate let steps: [Transaction.Step]
}

package enum SignInProgress: Sendable {
    case done(NewSession)
    case pending(PendingSignIn)
}

/// Signing in with a second factor, or with a passkey alone.
extension SessionService {
    /// The steps that a sign-in with a password needs, if it is done in one request.
    /// - Throws: `codeNeeded` if the account has a second factor, and the code is missing.
    func authorization(by proof: PasswordProof, code: String?, for kind: SessionRecord.Kind) async throws
        -> [Transaction.Step]
    {
        let factors = try await secondFactors.factors(of: proof.account.name)
        guard factors.areOn else {
            // A browser may sign in to add the factor. It has no rights of staff until then.
            if kind != .browser, try await secondFactors.isMissing(for: proof.account) {
                throw BlogError.staffNeedFactor
            }
            return [proof.step, factors.unchanged]
        }
        guard let code, !code.isEmpty else { throw BlogError.codeNeeded }
        return try await [proof.step] + secondFactors.use(.code(code), of: factors, by: proof.account.name)
    }

    /// Checks a browser's password, and signs it in unless the account has a second factor.
    package func beginSignIn(name: AccountName, password: String, application: String) async throws -> SignInProgress {
        let proof = try await checkPassword(password, of: name)
        do {
            let steps = try await authorization(by: proof, code: nil, for: .browser)
            return .done(try await open(proof.account, .browser, application: application, asking: steps))
        } catch let problem as BlogError where problem == .codeNeeded {
            let ticket = Secret(prefix: "")
            let fields = PendingSignInRecord.fields(
                digest: .string(ticket.digest.text), user: .name(proof.account.name), salt: .bytes(proof.salt))
            let lease = Timeout.lasting(BlogLimits.ticketLifetime)
            try await database.submit(BlogTransaction([.write(fields, to: BlogSpaces.credentials, lease: lease)]))
            return .pending(try await pendingSignIn(of: name, ticket: ticket.text))
        }
    }

    /// - Throws: `expiredTicket` unless `beginSignIn` made the ticket for this account and its present password.
    package func pendingSignIn(of name: AccountName, ticket: String) async throws -> PendingSignIn {
        guard let password = try await secondFactors.credential(Self.credential(of: name)),
            let salt = PasswordRecord.layout.row(password)?[.salt],
            let account = try await database.currentAccount(name)
        else { throw BlogError.expiredTicket }
        let pending = Template(
            exactly: PendingSignInRecord.fields(
                digest: .string(Secret.digest(ticket).text), user: .name(account.name), salt: salt))
        guard try await database.read(pending, from: BlogSpaces.credentials, lasting: BlogLimits.ticketLifetime) != nil
        else { throw BlogError.expiredTicket }
        let steps = [Transaction.Step.take(space: BlogSpaces.credentials, .init(pending))]
        return PendingSignIn(
            ticket: ticket, factors: try await secondFactors.factors(of: name), account: account,
            steps: steps + [.read(space: BlogSpaces.credentials, .init(exactly: password))])
    }

    package func finish(_ pending: PendingSignIn, with response: FactorResponse, application: String) async throws
        -> NewSession
    {
        let steps = try await secondFactors.use(response, of: pending.factors, by: pending.name)
        return try await open(pending.account, .browser, application: application, asking: pending.steps + steps)
    }

    /// Checks a suspended person, who has no session, as a sign-in would. So they can download their data.
    /// - Parameter code: the second factor, if the account has one.
    package func suspendedAccount(named name: AccountName, password: String, code: String?) async throws -> Account {
        let proof = try await checkPassword(password, of: name, evenIfSuspended: true)
        guard proof.account.standing == .suspended else {
            throw BlogError(.conflict, "This account is not suspended. You can sign in.")
        }
        let name = proof.account.name
        let steps = try await authorization(by: proof, code: code, for: .browser)
        do {
            try await database.commit(
                BlogTransaction(steps + [.auditEntry("export data", name, name)]).charged(to: name).essential)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
        return proof.account
    }

    /// Signs a browser in without a password. The authenticator must have verified its user, or a found security key would be enough.
    package func signIn(with response: PasskeyResponse, application: String) async throws -> NewSession {
        guard response.isUserVerified, let id = response.account else { throw BlogError.wrongPasskey }
        let found = try await server.readAll(
            Account.layout.template(), from: BlogSpaces.accounts, page: Page(only: id),
            consistency: .linearizable)
        guard let stored = found.tuples.first.flatMap(Account.init), stored.standing != .deleted else {
            throw BlogError.wrongPasskey
        }
        let account = try await database.endingOverdueSuspension(of: stored)
        let factors = try await secondFactors.factors(of: account.name)
        let steps = try await secondFactors.use(.passkey(response), of: factors, by: account.name)
        guard factors.passkeys.first(where: response.isSigned)?.needsPassword == false else {
            throw BlogError(.notAllowed, "Sign in with your password first. This passkey then works alone again.")
        }
        guard account.standing == .active else {
            throw try await database.refusal(ofSuspended: account.name)
        }
        return try await open(account, .browser, application: application, asking: steps)
    }
}
