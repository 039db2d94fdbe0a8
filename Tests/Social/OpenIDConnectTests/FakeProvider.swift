import Base64Coding
import OpenIDConnect
import StarlingCrypto
import Testing
import TupleJSON

/// A provider whose answers are all valid, until a test changes one.
///
/// Making a key and signing with it fail only if OpenSSL is broken, so these tests use `try!`.
struct FakeProvider {
    static let rsa = try! RSAPrivateKey()
    static let curve = try! P256PrivateKey()
    static let now: Int64 = 1_800_000_000
    static let stored = OpenIDProvider(
        issuer: "https://id.example", authorizationEndpoint: "https://id.example/auth",
        tokenEndpoint: "https://id.example/token", keySetEndpoint: "https://id.example/keys",
        userInfoEndpoint: "https://id.example/info", takesSecretInBody: false, scopes: ["openid", "email"],
        authority: "")

    var provider = stored
    var document: JSON = [
        "issuer": "https://id.example", "authorization_endpoint": "https://id.example/auth",
        "token_endpoint": "https://id.example/token", "jwks_uri": "https://id.example/keys",
        "userinfo_endpoint": "https://id.example/info", "response_types_supported": ["id_token", "code"],
        "id_token_signing_alg_values_supported": ["HS256", "RS256"], "scopes_supported": ["openid", "email"],
    ]
    var keys = [key(rsa), key(curve)]
    var header: JSON = ["alg": "RS256", "kid": "rsa"]
    var payload: JSON = [
        "iss": "https://id.example", "aud": "starling", "sub": "ann", "nonce": "nonce", "exp": .int(now + 300),
    ]
    var sign: @Sendable ([UInt8]) -> [UInt8] = { try! rsa.signature(of: $0) }
    var info: JSON = ["sub": "ann"]
    /// Replies that replace the valid ones, by their paths.
    var replies: [String: OpenIDTransport.Reply] = [:]
    var observe: @Sendable (OpenIDTransport.Request) -> Void = { _ in }

    static func key(_ key: RSAPrivateKey, id: String = "rsa") -> JSON {
        let numbers = DERValue(try! key.der())!.parts
        return ["kty": "RSA", "kid": .string(id), "n": .encoded(numbers[1].content), "e": .encoded(numbers[2].content)]
    }

    static func key(_ key: P256PrivateKey, id: String = "curve") -> JSON {
        let point = key.publicKey.point
        return [
            "kty": "EC", "crv": "P-256", "kid": .string(id), "x": .encoded(point[1...32]), "y": .encoded(point[33...]),
        ]
    }

    mutating func sign(with key: P256PrivateKey, id: String? = "curve") {
        header = JSON.object([]).with("alg", "ES256").with("kid", id.map(JSON.string))
        sign = { try! key.webSignature(of: $0) }
    }

    var token: String {
        let message = "\(Base64URL.encode(header.bytes)).\(Base64URL.encode(payload.bytes))"
        return "\(message).\(Base64URL.encode(sign(Array(message.utf8))))"
    }

    mutating func issue(_ token: String) {
        replies["/token"] = (200, (["id_token": .string(token), "access_token": "access"] as JSON).bytes)
    }

    func reply(at path: String) -> OpenIDTransport.Reply {
        if let reply = replies[path] { return reply }
        let bodies: [String: JSON] = [
            "/.well-known/openid-configuration": document, "/keys": ["keys": .array(keys)], "/info": info,
            "/token": ["id_token": .string(token), "access_token": "access"],
        ]
        return bodies[path].map { (200, $0.bytes) } ?? (404, [])
    }

    var transport: OpenIDTransport {
        OpenIDTransport { request in
            observe(request)
            return reply(at: String(request.address.trimmingPrefix("https://id.example")))
        }
    }

    func client(through other: OpenIDTransport? = nil) -> OpenIDClient {
        OpenIDClient(
            provider: provider, id: "starling", secret: "s3cret:+", redirect: "https://site.example/back",
            transport: other ?? transport)
    }

    func discover(_ address: String = "https://id.example") async throws -> OpenIDProvider {
        try await OpenIDProvider.discover(address, authority: "", through: transport)
    }

    @discardableResult
    func signIn(by other: OpenIDClient? = nil) async throws -> OpenIDClaims {
        try await (other ?? client()).claims(
            forCode: "c0de&", nonce: "nonce", verifier: "v3rifier", nowSeconds: UInt64(Self.now))
    }

    static func changed(_ change: (inout FakeProvider) -> Void) -> FakeProvider {
        var fake = FakeProvider()
        change(&fake)
        return fake
    }
}

extension JSON {
    static func encoded(_ bytes: some Sequence<UInt8>) -> JSON { .string(Base64URL.encode(bytes)) }

    /// Replaces a member, or removes it if the value is nil.
    func with(_ name: String, _ value: JSON?) -> JSON {
        guard case .object(let members) = self else { return self }
        return .object(members.filter { $0.name != name } + (value.map { [Member(name, $0)] } ?? []))
    }
}

/// Expects a failure with this cause, whose detail contains the words.
@discardableResult
func expectFailure<Value>(
    _ cause: OpenIDFailure.Cause, _ words: String, sourceLocation: SourceLocation = #_sourceLocation,
    _ body: () async throws -> Value
) async -> String {
    let failure = await #expect(throws: OpenIDFailure.self, sourceLocation: sourceLocation) { _ = try await body() }
    #expect(failure?.cause == cause, "\(failure?.detail ?? "")", sourceLocation: sourceLocation)
    #expect(failure?.detail.contains(words) == true, "\(failure?.detail ?? "")", sourceLocation: sourceLocation)
    return failure?.detail ?? ""
}
