import TupleJSON

/// A provider's endpoints and abilities, from its discovery document (OpenID Connect Discovery 1.0).
package struct OpenIDProvider: Equatable, Sendable {
    private static let documentPath = "/.well-known/openid-configuration"

    package var issuer: String
    package var authorizationEndpoint: String
    package var tokenEndpoint: String
    package var keySetEndpoint: String
    package var userInfoEndpoint: String?
    /// Whether the provider offers `client_secret_post`, but not `client_secret_basic`.
    package var takesSecretInBody: Bool
    /// The scopes that the provider lists. The list is optional, so it may be empty.
    package var scopes: [String]
    /// A private certificate authority in PEM, or empty. Only its first certificate counts. The machine's authorities are trusted, too.
    package var authority: String

    package init(
        issuer: String, authorizationEndpoint: String, tokenEndpoint: String, keySetEndpoint: String,
        userInfoEndpoint: String?, takesSecretInBody: Bool, scopes: [String], authority: String
    ) {
        self.issuer = issuer
        self.authorizationEndpoint = authorizationEndpoint
        self.tokenEndpoint = tokenEndpoint
        self.keySetEndpoint = keySetEndpoint
        self.userInfoEndpoint = userInfoEndpoint
        self.takesSecretInBody = takesSecretInBody
        self.scopes = scopes
        self.authority = authority
    }

    /// Reads the discovery document, and checks that the key set has a usable key.
    /// - Parameter address: the issuer, with or without a final slash, or the address of the document.
    package static func discover(
        _ address: String, authority: String, through transport: OpenIDTransport
    ) async throws(OpenIDFailure) -> OpenIDProvider {
        let issuer = trimmed(address.hasSuffix(documentPath) ? String(address.dropLast(documentPath.count)) : address)
        try OpenIDTransport.url(issuer, of: "the provider", limit: OpenIDTransport.addressBytes)
        let provider = try await read(issuer, authority: authority, within: OpenIDTransport.timeout, transport)
        _ = try await provider.keys(through: transport)
        return provider
    }

    /// Fetches the discovery document. Nil if the provider answers properly.
    package func probe(within timeout: Duration, through transport: OpenIDTransport) async -> OpenIDFailure? {
        do {
            let current = try await Self.read(Self.trimmed(issuer), authority: authority, within: timeout, transport)
            guard current.issuer != issuer else { return nil }
            return OpenIDFailure(
                .invalidResponse, "the issuer has changed from \(issuer) to \(current.issuer). Set the provider again")
        } catch {
            return error
        }
    }

    func keys(through transport: OpenIDTransport) async throws(OpenIDFailure) -> KeySet {
        let place = "the key set at \(keySetEndpoint)"
        let reply = try await transport.reply(from: keySetEndpoint, authority: authority)
        return try KeySet(OpenIDTransport.object(in: reply, from: place), at: place)
    }

    private static func trimmed(_ issuer: String) -> String {
        issuer.hasSuffix("/") ? String(issuer.dropLast()) : issuer
    }

    /// - Parameter issuer: without a final slash.
    private static func read(
        _ issuer: String, authority: String, within timeout: Duration, _ transport: OpenIDTransport
    ) async throws(OpenIDFailure) -> OpenIDProvider {
        let place = "the discovery document at \(issuer)\(documentPath)"
        let reply = try await transport.reply(from: issuer + documentPath, authority: authority, within: timeout)
        return try provider(
            in: OpenIDTransport.object(in: reply, from: place), at: place, of: issuer, authority: authority)
    }

    static func provider(
        in document: JSON, at place: String, of issuer: String, authority: String
    ) throws(OpenIDFailure) -> OpenIDProvider {
        func refusal(_ problem: String) -> OpenIDFailure { OpenIDFailure(.invalidResponse, "\(place) \(problem)") }
        func address(_ name: String) throws(OpenIDFailure) -> String {
            guard let address = document[name]?.asString else {
                throw refusal("has no \(name). Check that the provider offers OpenID Connect")
            }
            try OpenIDTransport.url(address, of: "\(name) in \(place)", limit: OpenIDTransport.addressBytes)
            return address
        }
        let named = try address("issuer")
        guard trimmed(named) == issuer else {
            throw refusal("names another issuer, \(named). Use that address, or correct it at the provider")
        }
        guard document.strings("response_types_supported").contains("code") else {
            throw refusal("does not list the response type code. Turn on the authorization code flow")
        }
        let algorithms = document.strings("id_token_signing_alg_values_supported")
        guard algorithms.contains(where: { KeySet.Algorithm(rawValue: $0) != nil }) else {
            throw refusal("lists neither RS256 nor ES256 for ID tokens. Give the provider an RSA or P-256 key")
        }
        let methods = document.strings("token_endpoint_auth_methods_supported")
        return try OpenIDProvider(
            issuer: named, authorizationEndpoint: address("authorization_endpoint"),
            tokenEndpoint: address("token_endpoint"), keySetEndpoint: address("jwks_uri"),
            userInfoEndpoint: document["userinfo_endpoint"]?.asString == nil ? nil : address("userinfo_endpoint"),
            takesSecretInBody: methods.contains("client_secret_post") && !methods.contains("client_secret_basic"),
            scopes: document.strings("scopes_supported"), authority: authority)
    }
}
