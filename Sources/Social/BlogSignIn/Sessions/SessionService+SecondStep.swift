import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// A sign-in whose password or link was right, and which waits for a second factor.
package struct PendingSignIn: Sendable {
    package let ticket: String
    package let factors: SecondFactors
    package var name: AccountName { proof.account.name }
    fileprivate let proof: IdentityProof
    /// Uses up the ticket.
    fileprivate let step: Transaction.Step
}

package enum SignInProgress: Sendable {
    case done(NewSession)
    case pending(PendingSignIn)
}

/// Signing in with a second factor, or with a passkey alone.
extension SessionService {
    /// The steps for the second factor of a sign-in, if it is done in one request.
    /// - Throws: `codeNeeded` if the account has a second factor, and the code is missing.
    func authorization(by proof: IdentityProof, code: String?, for kind: SessionRecord.Kind) async throws
        -> [Transaction.Step]
    {
        let factors = try await secondFactors.factors(of: proof.account.name)
        guard factors.areOn else {
            // A browser may sign in to add the factor. It has no rights of staff until then.
            if kind != .browser, try await secondFactors.isMissing(for: proof.account) {
                throw BlogError.staffNeedFactor
            }
            return [factors.unchanged]
        }
        guard let code, !code.isEmpty else { throw BlogError.codeNeeded }
        return try await secondFactors.use(.code(code), of: factors, by: proof.account.name)
    }

    /// Checks a browser's password, and signs it in unless the account has a second factor.
    package func beginSignIn(
        name: AccountName, password: String, application: String, linking arrival: ProviderArrival? = nil
    ) async throws -> SignInProgress {
        let proof = try await checkPassword(password, of: name, evenIfSuspended: true, isLinking: arrival != nil)
        return try await beginSignIn(proof, application: application, linking: arrival)
    }

    /// - Parameter steps: those that use up a link.
    func beginSignIn(
        _ proof: IdentityProof, using steps: [Transaction.Step] = [], application: String,
        linking arrival: ProviderArrival?
    ) async throws -> SignInProgress {
        let name = proof.account.name
        let factors = try await secondFactors.factors(of: name)
        guard factors.areOn else {
            let way = SignInWay.own(linking: arrival)
            return .done(
                try await openBrowser(proof, by: way, application: application, asking: steps + [factors.unchanged]))
        }
        let ticket = Secret(prefix: "")
        let fields = PendingSignInRecord.fields(
            digest: .string(ticket.digest.text), user: .name(name), salt: .bytes(proof.salt))
        let lease = Timeout.lasting(BlogLimits.ticketLifetime)
        do {
            try await database.commit(
                BlogTransaction(steps + [.write(fields, to: BlogSpaces.credentials, lease: lease)]))
        } catch let failure as Failure where failure.code == .statementFailed { throw Self.usedLink }
        return .pending(try await pendingSignIn(of: name, ticket: ticket.text))
    }

    /// - Throws: `expiredTicket` unless `beginSignIn` made the ticket for this account and its present password.
    package func pendingSignIn(of name: AccountName, ticket: String) async throws -> PendingSignIn {
        guard let proof = try await proof(ofOwnerOf: name) else { throw BlogError.expiredTicket }
        let pending = Template(
            exactly: PendingSignInRecord.fields(
                digest: .string(Secret.digest(ticket).text), user: .name(proof.account.name), salt: .bytes(proof.salt)))
        guard try await database.read(pending, from: BlogSpaces.credentials, lasting: BlogLimits.ticketLifetime) != nil
        else { throw BlogError.expiredTicket }
        return PendingSignIn(
            ticket: ticket, factors: try await secondFactors.factors(of: name), proof: proof,
            step: .take(space: BlogSpaces.credentials, .init(pending)))
    }

    package func finish(
        _ pending: PendingSignIn, with response: FactorResponse, application: String,
        linking arrival: ProviderArrival? = nil
    ) async throws
        -> NewSession
    {
        let steps = try await secondFactors.use(response, of: pending.factors, by: pending.name)
        return try await openBrowser(
            pending.proof, by: .own(linking: arrival), application: application, asking: [pending.step] + steps)
    }

    /// Checks a suspended person, who has no session, as a sign-in would. So they can download their data.
    /// - Parameter code: the second factor, if the account has one.
    package func suspendedAccount(named name: AccountName, password: String, code: String?) async throws -> Account {
        let proof = try await checkPassword(password, of: name, evenIfSuspended: true)
        let isLockedOut = proof.account.standing != .active
        let steps = isLockedOut ? try await authorization(by: proof, code: code, for: .browser) : []
        try await identity.allowExport(ofLockedOut: proof, asking: steps)
        return proof.account
    }

    /// Signs a browser in without a password. The authenticator must have verified its user, or a found security key would be enough.
    package func signIn(with response: PasskeyResponse, application: String, linking arrival: ProviderArrival? = nil)
        async throws -> NewSession
    {
        guard response.isUserVerified, let id = response.account else { throw BlogError.wrongPasskey }
        let found = try await server.readAll(
            Account.layout.template(), from: BlogSpaces.accounts, page: Page(only: id),
            consistency: .linearizable)
        guard let stored = found.tuples.first.flatMap(Account.init), let proof = try await proof(ofOwnerOf: stored.name)
        else {
            throw BlogError.wrongPasskey
        }
        let account = proof.account
        let factors = try await secondFactors.factors(of: account.name)
        let steps = try await secondFactors.use(.passkey(response), of: factors, by: account.name)
        guard factors.passkeys.first(where: response.isSigned)?.needsPassword == false else {
            throw BlogError(.notAllowed, "Sign in with your password first. This passkey then works alone again.")
        }
        return try await openBrowser(proof, by: .own(linking: arrival), application: application, asking: steps)
    }
}
