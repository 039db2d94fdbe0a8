import Base64Coding
import Sodium
import TupleJSON
import WebBasics

/// The authorization code flow with PKCE (OpenID Connect Core 1.0, 3.1; RFC 7636). It keeps no state, so any server can finish a sign-in.
package struct OpenIDClient: Sendable {
    package enum Prompt: Sendable {
        case usual
        /// The provider shows no page, and returns an error unless the person is signed in there.
        case silent
        /// The provider authenticates the person again.
        case again
    }

    /// The allowed difference between the provider's clock and ours.
    static let leewaySeconds: UInt64 = 60
    static let subjectBytes = 255

    private let provider: OpenIDProvider
    private let id: String
    private let secret: String
    private let redirect: String
    private let transport: OpenIDTransport

    package init(provider: OpenIDProvider, id: String, secret: String, redirect: String, transport: OpenIDTransport) {
        self.provider = provider
        self.id = id
        self.secret = secret
        self.redirect = redirect
        self.transport = transport
    }

    /// The address at which the browser begins a sign-in.
    /// - Parameters:
    ///   - verifier: 43 to 128 characters, such as 32 secret bytes in Base64URL.
    ///   - scopes: `openid` is always included.
    package func authorizationAddress(
        state: String, nonce: String, verifier: String, scopes: [String], prompt: Prompt
    ) -> String {
        var fields = [
            ("response_type", "code"), ("client_id", id), ("redirect_uri", redirect),
            ("scope", (["openid"] + scopes.filter { $0 != "openid" }).joined(separator: " ")), ("state", state),
            ("nonce", nonce), ("code_challenge", Base64URL.encode(SHA256.hash(verifier))),
            ("code_challenge_method", "S256"),
        ]
        switch prompt {
        case .usual: break
        case .silent: fields += [("prompt", "none")]
        // `max_age` obliges the provider to send `auth_time`. Glewlwyd refuses 0.
        case .again: fields += [("prompt", "login"), ("max_age", "600")]
        }
        let endpoint = provider.authorizationEndpoint
        return endpoint + (endpoint.contains("?") ? "&" : "?") + Self.encode(fields)
    }

    /// Exchanges the code, verifies the ID token, and adds the claims of the userinfo endpoint.
    package func claims(
        forCode code: String, nonce: String, verifier: String, nowSeconds: UInt64
    ) async throws(OpenIDFailure) -> OpenIDClaims {
        let tokens = try await exchange(code, verifier: verifier)
        guard let signed = tokens["id_token"]?.asString else {
            throw OpenIDFailure(.invalidResponse, "\(tokenPlace) sent no ID token. Allow the client the scope openid")
        }
        // Sign-ins are rare. Without a cache, new and withdrawn keys count at once.
        let token = try await provider.keys(through: transport).payload(of: signed)
        let subject = try subject(of: token, nonce: nonce, now: nowSeconds)
        return OpenIDClaims(subject: subject, token: token, userInfo: try await userInfo(of: subject, tokens: tokens))
    }

    private var tokenPlace: String { "the token endpoint \(provider.tokenEndpoint)" }

    private static func encode(_ fields: [(String, String)]) -> String {
        fields.map { "\($0)=\(PercentCoding.encode($1))" }.joined(separator: "&")
    }

    private func exchange(_ code: String, verifier: String) async throws(OpenIDFailure) -> JSON {
        var fields = [
            ("grant_type", "authorization_code"), ("code", code), ("redirect_uri", redirect),
            ("code_verifier", verifier),
        ]
        if provider.takesSecretInBody { fields += [("client_id", id), ("client_secret", secret)] }
        // RFC 6749, 2.3.1, encodes both parts before it joins them.
        let basic = Base64.encode(Array("\(PercentCoding.encode(id)):\(PercentCoding.encode(secret))".utf8))
        let reply = try await transport.reply(
            from: provider.tokenEndpoint, authority: provider.authority,
            authorization: provider.takesSecretInBody ? nil : "Basic \(basic)", form: Self.encode(fields))
        guard [400, 401, 403].contains(reply.status) else {
            return try OpenIDTransport.object(in: reply, from: tokenPlace)
        }
        let body = JSON(object: reply.body)
        let error = body?["error"]?.asString
        // Providers repeat parts of the request in their errors. A short secret may be part of a longer one, so the longest goes first.
        let secrets = [basic, secret, code, verifier].flatMap { [$0, PercentCoding.encode($0)] }.filter { !$0.isEmpty }
        let words = secrets.sorted { $0.count > $1.count }.reduce(
            [error, body?["error_description"]?.asString].compactMap(\.self).joined(separator: ": ")
        ) { $0.replacing($1, with: "…") }
        let answer = "with status \(reply.status)" + (words.isEmpty ? "" : " and \(OpenIDFailure.quote(words))")
        if reply.status == 401 || error == "invalid_client" || error == "unauthorized_client" {
            throw OpenIDFailure(
                .refusedClient, "\(tokenPlace) refuses the client \(answer). Check the client's ID and secret")
        }
        throw OpenIDFailure(
            .refusedCode,
            "\(tokenPlace) refuses the code \(answer). Sign in again, and check that the provider allows \(redirect)")
    }

    /// Checks the claims of a signed ID token (OpenID Connect Core 1.0, 3.1.3.7).
    func subject(of token: JSON, nonce: String, now: UInt64) throws(OpenIDFailure) -> String {
        func require(_ holds: Bool, _ problem: @autoclosure () -> String) throws(OpenIDFailure) {
            if !holds { throw OpenIDFailure(.invalidToken, "the ID token \(problem())") }
        }
        try require(
            token["iss"]?.isString(provider.issuer) ?? false,
            "names \(OpenIDFailure.quote(token["iss"]?.asString)) as its issuer (iss), not \(provider.issuer). "
                + "Set the provider again")
        let audience = token["aud"]?.asList ?? []
        try require(audience.contains { $0.isString(id) }, "is not for the client \(id) (aud). Check the client's ID")
        try require(
            token["azp"]?.isString(id) ?? (audience.count == 1),
            "does not name \(id) as the client that asked for it (azp). Remove other audiences at the provider")
        let clocks = "The time here is \(now), and clocks may differ by \(Self.leewaySeconds) seconds. Check both"
        let end = token["exp"]?.asSeconds
        try require(
            end.map { now < $0 || now - $0 < Self.leewaySeconds } ?? false,
            end.map { "expired at \($0) (exp). \(clocks)" } ?? "has no valid expiry (exp). Check the provider's claims")
        if let claim = token["nbf"] {
            try require(
                claim.asSeconds.map { $0 <= now || $0 - now <= Self.leewaySeconds } ?? false,
                "is not valid yet (nbf). \(clocks)")
        }
        try require(
            token["nonce"]?.asString.map { ConstantTime.areEqual($0.utf8, nonce.utf8) } ?? false,
            "belongs to another sign-in (nonce). Sign in again")
        let subject = token["sub"]?.asString ?? ""
        try require(
            (1...Self.subjectBytes).contains(subject.utf8.count),
            "needs a subject (sub) of 1 to \(Self.subjectBytes) bytes. Check the provider's claims")
        return subject
    }

    /// Some providers send groups only here. So a failure ends the sign-in: otherwise, a member would seem to lack a required claim.
    private func userInfo(of subject: String, tokens: JSON) async throws(OpenIDFailure) -> JSON {
        guard let endpoint = provider.userInfoEndpoint else { return [:] }
        guard let access = tokens["access_token"]?.asString else {
            throw OpenIDFailure(.invalidResponse, "\(tokenPlace) sent no access token. Read the provider's log")
        }
        let place = "the userinfo endpoint \(endpoint)"
        let reply = try await transport.reply(
            from: endpoint, authority: provider.authority, authorization: "Bearer \(access)")
        let info = try OpenIDTransport.object(in: reply, from: place)
        guard info["sub"]?.isString(subject) == true else {
            throw OpenIDFailure(
                .invalidResponse, "\(place) names another subject (sub) than the ID token. Check the provider's claims")
        }
        return info
    }
}
