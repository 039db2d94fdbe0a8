import SMTP
import BlogModel
import BlogStore
import Localization
import OpenIDConnect
import RecordCoding
import TupleSpace

/// One trip of a browser to the provider and back. The browser carries it in a cookie, so any server can take the callback.
package struct ProviderRound: Sendable {
    package enum Purpose: String, Sendable {
        case signIn = "in"
        /// A signed-in user proves their identity for a sensitive action.
        case confirm
        /// A signed-in user postpones the pause, without seeing a page of the provider.
        case renew
    }

    package let purpose: Purpose
    /// Unlike `state`, this appears in no address.
    package let secret: String

    package init(_ purpose: Purpose, secret: String = Secret(prefix: "").text) {
        (self.purpose, self.secret) = (purpose, secret)
    }

    fileprivate var ticketPurpose: SecondFactorService.Purpose { .providerRound("\(purpose.rawValue) \(secret)") }
}

/// Signs browsers in through the provider, by the code flow with PKCE.
package struct ProviderSignIns: BlogService {
    package enum Outcome: Sendable {
        case signedIn(NewSession)
        /// The text for `arrival(_:)`.
        case unknown(sealed: String)
    }

    /// A new round may succeed: a code works once, and a browser may have repeated the callback.
    package static let refusedCode = BlogError(
        .conflict, "The provider has not accepted this sign-in. Try again. If that fails, too, tell an admin.")

    let sessions: SessionService
    package var database: BlogDatabase { sessions.database }
    private var tickets: SecondFactorService { sessions.secondFactors }

    /// The provider's address at which the round begins.
    package func begin(_ round: ProviderRound) async throws -> String {
        let (settings, client) = try await client()
        let state = try await tickets.newTicket(for: round.ticketPurpose)
        let (nonce, verifier) = try await secrets(of: state, round)
        let prompt: OpenIDClient.Prompt =
            switch round.purpose {
            case .signIn: .usual
            case .confirm: .again
            case .renew: .silent
            }
        return client.authorizationAddress(
            state: state, nonce: nonce, verifier: verifier, scopes: settings.scopes, prompt: prompt)
    }

    /// - Parameter user: the browser's present user. Only a round for signing in may end with another one.
    package func finish(_ round: ProviderRound, state: String, code: String, user: AccountName?, application: String)
        async throws -> Outcome
    {
        let ticket = try await tickets.ticket(state, for: round.ticketPurpose)
        let (issuer, claims) = try await admittedClaims(round, state: state, code: code)
        let identity = ProviderIdentity.template(issuer: issuer, subject: claims.subject)
        let name = try await tickets.credential(identity).flatMap { ProviderIdentity.layout.row($0)?[.user].name }
        guard round.purpose == .signIn || name != nil && name == user else {
            throw BlogError(
                .notAllowed,
                "Your account at the provider is not linked to this one. Sign out there, and choose the right account.")
        }
        guard let name else { return .unknown(sealed: try await sealedArrival(of: claims, from: issuer)) }
        guard let proof = try await sessions.proof(ofOwnerOf: name) else { throw BlogError.noAccount }
        let steps = ticket.steps + [.read(space: BlogSpaces.credentials, .init(identity))]
        let way = SignInWay.provider(isFresh: round.purpose == .confirm)
        return .signedIn(try await sessions.openBrowser(proof, by: way, application: application, asking: steps))
    }

    /// Nil if it has expired, or comes from a former provider.
    package func arrival(_ sealed: String) async throws -> ProviderArrival? {
        let arrival = ProviderArrival(sealed: sealed, key: try await tickets.key(for: .arrival), at: clock.now)
        return try await sessions.provider.settings()?.provider.issuer == arrival?.issuer ? arrival : nil
    }

    private func admittedClaims(_ round: ProviderRound, state: String, code: String) async throws -> (
        issuer: String, claims: OpenIDClaims
    ) {
        let (settings, client) = try await client()
        let (nonce, verifier) = try await secrets(of: state, round)
        let claims: OpenIDClaims
        do throws(OpenIDFailure) {
            claims = try await client.claims(
                forCode: code, nonce: nonce, verifier: verifier, nowSeconds: clock.now.milliseconds / 1_000)
        } catch {
            log.record(error, failingTo: "sign somebody in through the provider")
            throw Self.refusal(error, settings.label)
        }
        if claims.verifiedAddress == nil, settings.requirements.contains(where: { $0.claim == "email" }) {
            throw BlogError(
                .notAllowed,
                "\(settings.label) has not verified your e-mail address. Verify it there, or ask its admin.")
        }
        if let missing = settings.requirements.first(where: { !claims.has($0.claim, $0.value) }) {
            throw BlogError(
                .notAllowed,
                "Your account at \(settings.label) lacks \(missing.text), which this site requires. Use another account there, or ask its admin."
            )
        }
        // The browser can remove `prompt=login` from the address. Some providers send no time, and must be trusted.
        if round.purpose == .confirm, let seconds = claims.authenticationSeconds,
            seconds < (clock.now - BlogLimits.recentSignIn).milliseconds / 1_000
        {
            throw BlogError(
                .notAllowed,
                "\(settings.label) reused an earlier sign-in, but this step needs a new one. Sign out there, and try again."
            )
        }
        return (settings.provider.issuer, claims)
    }

    private static func refusal(_ failure: OpenIDFailure, _ label: String) -> BlogError {
        switch failure.cause {
        case .refusedCode: refusedCode
        case .unreachable: BlogError(.outOfOrder, "\(label) does not answer. Try again later, or tell an admin.")
        case .certificate, .refusedClient, .invalidToken, .invalidResponse:
            BlogError(
                .notAllowed,
                "This site cannot accept the answer of \(label). Ask an admin to check the provider’s settings: \(failure.detail)"
            )
        }
    }

    private func sealedArrival(of claims: OpenIDClaims, from issuer: String) async throws -> String {
        // A cookie holds 4,096 bytes.
        func short(_ text: String?) -> String { String((text ?? "").unicodeScalars.prefix(100)) }
        let key = try await tickets.key(for: .arrival)
        let arrival = ProviderArrival(
            ticket: Ticket(key: key, until: clock.now + BlogLimits.detourLifetime), issuer: issuer,
            subject: claims.subject, userName: short(claims.userName), fullName: short(claims.fullName),
            address: claims.verifiedAddress.flatMap { MailAddress($0) }?.text ?? "")
        return arrival.sealed(by: key)
    }

    private func secrets(of state: String, _ round: ProviderRound) async throws -> (nonce: String, verifier: String) {
        let key = try await tickets.key(for: round.ticketPurpose)
        return (ClientApplication.sign("nonce \(state)", key), ClientApplication.sign("verifier \(state)", key))
    }

    private func client() async throws -> (ProviderSettings, OpenIDClient) {
        guard let settings = try await sessions.provider.settings() else { throw ProviderService.isOff }
        let client = OpenIDClient(
            provider: settings.provider, id: settings.client, secret: settings.secret, redirect: settings.redirect,
            transport: sessions.transport)
        return (settings, client)
    }
}

extension SessionService {
    package var providerSignIns: ProviderSignIns { ProviderSignIns(sessions: self) }
}
