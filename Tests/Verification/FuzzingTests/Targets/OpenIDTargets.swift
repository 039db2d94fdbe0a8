import Base64Coding
import StarlingCrypto
import TupleJSON

@testable import OpenIDConnect

extension FuzzTarget {
    static let openID = [
        FuzzTarget(
            "id-token", decoders: ["OpenIDConnect.KeySet.payload(of:)"],
            // OpenSSL builds its tables on the first call.
            factor: 256, base: 4 << 20, seeds: OpenIDSamples.tokens, check: checkIDToken),
        FuzzTarget(
            "openid-documents",
            decoders: [
                "OpenIDConnect.KeySet.init(_:at:)", "OpenIDConnect.OpenIDProvider.provider(in:at:of:authority:)",
                "OpenIDConnect.OpenIDClient.subject(of:nonce:now:)",
                "OpenIDConnect.OpenIDClaims.init(subject:token:userInfo:)",
            ],
            factor: 1_024, base: 4 << 20,
            seeds: { [OpenIDSamples.discovery, OpenIDSamples.keySet, OpenIDSamples.claims].map(\.bytes) },
            check: checkOpenIDDocument),
    ]

    /// A token is accepted only with the claims that the provider has signed.
    private static func checkIDToken(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        let keys = try KeySet(OpenIDSamples.keySet, at: "")
        guard let payload = try? keys.payload(of: String(decoding: bytes, as: UTF8.self)) else { return .refused }
        try require(tamper(payload.bytes) == OpenIDSamples.claims.bytes, "a token with other claims is accepted")
        return .accepted
    }

    /// Accepted addresses are printable, accepted claims have the right nonce, and a verified address is the document's own.
    private static func checkOpenIDDocument(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        func read(_ document: JSON) throws -> OpenIDProvider {
            try OpenIDProvider.provider(in: document, at: "", of: "https://id.example", authority: "")
        }
        guard let document = JSON(object: Array(bytes)) else { return .refused }
        let provider = try? read(document)
        if let provider {
            let addresses = provider.issuer + provider.authorizationEndpoint + provider.tokenEndpoint
            try require(addresses.utf8.allSatisfy { (0x21...0x7e).contains($0) }, "an address is not printable")
        }
        let client = OpenIDClient(
            provider: try read(OpenIDSamples.discovery), id: "starling", secret: "", redirect: "",
            transport: OpenIDTransport { _ in (404, []) })
        let subject = try? client.subject(of: document, nonce: "nonce", now: 1_000)
        if let subject {
            let nonce = tamper(Array((document["nonce"]?.asString ?? "").utf8))
            try require(nonce == Array("nonce".utf8), "claims with another nonce are accepted")
            let claims = OpenIDClaims(subject: subject, token: document, userInfo: ["email": "other@id.example"])
            if let address = claims.verifiedAddress {
                try require(document["email"]?.isString(address) == true, "another source's address is verified")
            }
            _ = claims.has("realm.roles", "staff")
        }
        let keys = try? KeySet(document, at: "")
        return provider == nil && subject == nil && keys == nil ? .refused : .accepted
    }
}

/// The provider's key is fixed, so the tokens in a kept corpus stay valid.
private enum OpenIDSamples {
    static let key = try? P256PrivateKey(scalar: [UInt8](repeating: 7, count: 32))

    static let discovery: JSON = [
        "issuer": "https://id.example", "authorization_endpoint": "https://id.example/auth?p=1",
        "token_endpoint": "http://[::1]:81/token", "jwks_uri": "https://id.example/keys",
        "userinfo_endpoint": "http://localhost/info", "response_types_supported": ["code"],
        "id_token_signing_alg_values_supported": ["RS256", "ES256"], "scopes_supported": ["openid"],
        "token_endpoint_auth_methods_supported": ["client_secret_post"],
    ]

    static let claims: JSON = [
        "iss": "https://id.example", "aud": ["starling", "other"], "azp": "starling", "sub": "ann", "nonce": "nonce",
        "exp": .double(2_000.5), "nbf": 900, "auth_time": 900, "email": "ann@id.example", "email_verified": true,
        "name": "Ann", "preferred_username": "ann", "realm": ["roles": ["staff", 1]],
    ]

    static let keySet: JSON = {
        let point = (key?.publicKey.point ?? []).dropFirst()
        let curve: JSON = [
            "kty": "EC", "crv": "P-256", "kid": "a", "use": "sig", "x": .string(Base64URL.encode(point.prefix(32))),
            "y": .string(Base64URL.encode(point.suffix(32))),
        ]
        let modulus = Base64URL.encode([UInt8](repeating: 0xFF, count: 256))
        return [
            "keys": [curve, ["kty": "RSA", "alg": "RS256", "key_ops": ["verify"], "n": .string(modulus), "e": "AQAB"]]
        ]
    }()

    @Sendable static func tokens() -> [[UInt8]] {
        let headers: [JSON] = [
            ["alg": "ES256", "kid": "a"], ["alg": "ES256"], ["alg": "RS256"], ["alg": "none"],
            ["alg": "ES256", "crit": ["b64"]],
        ]
        return headers.map { header in
            let message = Array("\(Base64URL.encode(header.bytes)).\(Base64URL.encode(claims.bytes))".utf8)
            return message + ".\(Base64URL.encode((try? key?.webSignature(of: message)) ?? []))".utf8
        }
    }
}
