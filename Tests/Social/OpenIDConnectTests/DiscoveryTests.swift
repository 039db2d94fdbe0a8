import OpenIDConnect
import Testing
import TupleJSON

@Suite("Discovery")
struct DiscoveryTests {
    private func fake(_ name: String, _ value: JSON?) -> FakeProvider {
        .changed { $0.document = $0.document.with(name, value) }
    }

    @Test(
        "accepts each spelling, and keeps the document's issuer",
        arguments: ["", "/", "/.well-known/openid-configuration"])
    func spellings(_ end: String) async throws {
        let address = "https://id.example" + end
        #expect(try await FakeProvider().discover(address) == FakeProvider.stored)
        #expect(try await fake("issuer", "https://id.example/").discover(address).issuer == "https://id.example/")
    }

    @Test("refuses a document that lacks something, or is for another issuer")
    func documents() async {
        let cases: [(String, JSON?, String)] = [
            ("issuer", "https://other.example", "another issuer"), ("issuer", "https://id.example/a", "another issuer"),
            ("issuer", .none, "no issuer"), ("token_endpoint", 1, "no token_endpoint"),
            ("authorization_endpoint", .none, "no authorization_endpoint"), ("jwks_uri", .none, "no jwks_uri"),
            ("response_types_supported", ["code id_token"], "response type code"),
            ("id_token_signing_alg_values_supported", ["HS256", "none"], "neither RS256 nor ES256"),
        ]
        for (name, value, words) in cases {
            await expectFailure(.invalidResponse, words) { try await fake(name, value).discover() }
        }
    }

    @Test("needs neither RS256 nor a userinfo endpoint")
    func optional() async throws {
        #expect(try await fake("id_token_signing_alg_values_supported", ["ES256"]).discover() == FakeProvider.stored)
        #expect(try await fake("userinfo_endpoint", .none).discover().userInfoEndpoint == nil)
    }

    @Test(
        "refuses an unsafe address in any place",
        arguments: [
            "http://id.example/a", "http://localhost.example/", "http://192.0.2.1/", "javascript:alert(1)",
            "https://id.example/a b", "https://id.example/ä", "https://\u{212A}.example/", "https://id.example/\n",
            "https://id.example/#a", "https://id.example/" + String(repeating: "a", count: 482),
        ])
    func unsafe(_ address: String) async {
        for name in ["issuer", "authorization_endpoint", "token_endpoint", "jwks_uri", "userinfo_endpoint"] {
            await expectFailure(.invalidResponse, "at most 500") { try await fake(name, .string(address)).discover() }
        }
        await expectFailure(.invalidResponse, "at most 500") { try await FakeProvider().discover(address) }
    }

    @Test(
        "accepts http on loopback hosts, and 500 bytes",
        arguments: [
            "http://localhost:81/a", "http://127.0.0.1/a", "http://[::1]:81/a",
            "https://id.example/" + String(repeating: "a", count: 481),
        ])
    func safe(_ address: String) async throws {
        #expect(try await fake("token_endpoint", .string(address)).discover().tokenEndpoint == address)
    }

    @Test("puts the secret in the body only if the provider offers no basic authentication")
    func methods() async throws {
        let name = "token_endpoint_auth_methods_supported"
        #expect(try await fake(name, ["client_secret_post"]).discover().takesSecretInBody)
        #expect(try await !fake(name, ["client_secret_post", "client_secret_basic"]).discover().takesSecretInBody)
    }

    @Test("refuses a key set without a usable key, or with too many keys")
    func keys() async throws {
        let (rsa, curve) = (FakeProvider.key(FakeProvider.rsa), FakeProvider.key(FakeProvider.curve))
        let unusable = [
            rsa.with("use", "enc"), rsa.with("alg", "PS256"), rsa.with("key_ops", ["encrypt"]), rsa.with("kty", "oct"),
            rsa.with("n", .encoded([0x7f] + [UInt8](repeating: 0xff, count: 255))), curve.with("crv", "P-384"),
            curve.with("y", curve["x"]), curve.with("alg", "RS256"),
        ]
        for key in unusable {
            await expectFailure(.invalidResponse, "no usable key") {
                try await FakeProvider.changed { $0.keys = [key] }.discover()
            }
        }
        let usable = rsa.with("use", "sig").with("alg", "RS256").with("key_ops", ["verify"])
        _ = try await FakeProvider.changed { $0.keys = unusable + [usable] }.discover()
        _ = try await FakeProvider.changed { $0.keys = Array(repeating: rsa, count: 100) }.discover()
        await expectFailure(.invalidResponse, "more than 100") {
            try await FakeProvider.changed { $0.keys = Array(repeating: rsa, count: 101) }.discover()
        }
    }

    @Test("A probe reports a provider that is down or has changed")
    func probe() async {
        func cause(_ fake: FakeProvider) async -> OpenIDFailure.Cause? {
            await FakeProvider.stored.probe(within: .seconds(1), through: fake.transport)?.cause
        }
        let path = "/.well-known/openid-configuration"
        let healthy = FakeProvider.changed { $0.observe = { #expect($0.timeout == .seconds(1)) } }
        #expect(await cause(healthy) == nil)
        #expect(await cause(.changed { $0.replies[path] = (503, []) }) == .unreachable)
        #expect(await cause(.changed { $0.replies[path] = (404, []) }) == .invalidResponse)
        #expect(await cause(.changed { $0.replies[path] = (200, Array("<html>".utf8)) }) == .invalidResponse)
        #expect(await cause(fake("issuer", "https://id.example/")) == .invalidResponse)
    }
}
