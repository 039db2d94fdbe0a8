import Base64Coding
import OpenIDConnect
import Sodium
import StarlingCrypto
import Synchronization
import Testing
import TupleJSON

@Suite("ID tokens")
struct TokenTests {
    private static let now = FakeProvider.now

    private func fake(_ name: String, _ value: JSON?) -> FakeProvider {
        .changed { $0.payload = $0.payload.with(name, value) }
    }

    @Test("may be signed by RS256 or ES256, and need no kid")
    func signatures() async throws {
        var fake = FakeProvider()
        #expect(try await fake.signIn().subject == "ann")
        fake.sign(with: FakeProvider.curve)
        #expect(try await fake.signIn().subject == "ann")
        fake.keys.insert(FakeProvider.key(try P256PrivateKey(), id: "other"), at: 0)
        fake.sign(with: FakeProvider.curve, id: nil)
        #expect(try await fake.signIn().subject == "ann")
    }

    @Test("are refused if the signature is not that of the named key over this content")
    func forged() async throws {
        let stranger = try P256PrivateKey()
        let parts = FakeProvider().token.split(separator: ".")
        let otherPayload = Base64URL.encode(fake("sub", "bob").payload.bytes)
        let changes: [(inout FakeProvider) -> Void] = [
            { $0.sign(with: stranger) }, { $0.sign(with: stranger, id: nil) }, { $0.sign = { _ in [] } },
            { $0.issue("\(parts[0]).\(otherPayload).\(parts[2])") },
            {
                $0.keys.append(FakeProvider.key(stranger, id: "other"))
                $0.sign(with: stranger)
            },
            {
                $0.sign(with: FakeProvider.curve)
                $0.sign = {
                    let signature = try! FakeProvider.curve.webSignature(of: $0)
                    return Array(signature[..<32] + [0] + signature[32...])
                }
            },
        ]
        for change in changes {
            await expectFailure(.invalidToken, "wrong signature") { try await FakeProvider.changed(change).signIn() }
        }
    }

    @Test("are refused with another algorithm, an extension, or a key that is not for them")
    func headers() async {
        let cases: [(String, (inout FakeProvider) -> Void)] = [
            (
                "algorithm \"none\"",
                { $0.issue(Base64URL.encode(#"{"alg":"none"}"#.utf8) + ".\(Base64URL.encode($0.payload.bytes)).") }
            ),
            (
                "algorithm \"HS256\"",
                {
                    $0.header = ["alg": "HS256"]
                    $0.sign = { SHA256.authenticationCode(of: $0, key: Array("s3cret:+".utf8)) }
                }
            ),
            ("algorithm nothing", { $0.header = ["kid": "rsa"] }),
            ("(crit)", { $0.header = $0.header.with("crit", ["b64"]) }),
            ("no such usable key", { $0.header = $0.header.with("kid", "unknown") }),
            ("no such usable key", { $0.header = $0.header.with("alg", "ES256") }),
            ("no such usable key", { $0.keys[0] = $0.keys[0].with("use", "enc") }),
            ("no such usable key", { $0.keys[0] = $0.keys[0].with("alg", "RS512") }),
        ]
        for (words, change) in cases {
            await expectFailure(.invalidToken, words) { try await FakeProvider.changed(change).signIn() }
        }
    }

    @Test("are refused if they are malformed")
    func malformed() async {
        let token = FakeProvider().token
        for text in ["", "..", "e30.e30", token + ".", token + ".a.b", token + "!", "W10.e30.", "e30.W10."] {
            await expectFailure(.invalidToken, "not a signed") {
                try await FakeProvider.changed { $0.issue(text) }.signIn()
            }
        }
    }

    @Test("follow a change of keys at once")
    func rotation() async throws {
        let current = Mutex(FakeProvider())
        let client = FakeProvider().client(
            through: OpenIDTransport { request in
                current.withLock { $0.reply(at: String(request.address.trimmingPrefix("https://id.example"))) }
            })
        try await FakeProvider().signIn(by: client)
        let next = try P256PrivateKey()
        current.withLock { $0.keys = [FakeProvider.key(next, id: "next")] }
        await expectFailure(.invalidToken, "no such usable key") { try await FakeProvider().signIn(by: client) }
        current.withLock { $0.sign(with: next, id: "next") }
        try await FakeProvider().signIn(by: client)
    }

    @Test("are refused if a claim is wrong or missing")
    func wrongClaims() async {
        let cases: [(String, [JSON?])] = [
            ("iss", ["https://id.example/", "https://other.example", ["https://id.example"], .none]),
            ("aud", ["other", ["other"], .some([]), .none]), ("azp", ["other", 1]),
            ("exp", [.int(Self.now - 60), "9999999999", -1, .double(1e300), .none]),
            ("nbf", [.int(Self.now + 61), .int(.max), "0"]), ("nonce", ["other", "nonc", "", .none]),
            ("sub", ["", 7, .string(String(repeating: "ä", count: 128)), .none]),
        ]
        for (name, values) in cases {
            for value in values {
                await expectFailure(.invalidToken, "(\(name))") { try await fake(name, value).signIn() }
            }
        }
    }

    @Test("are accepted at the limits of their claims")
    func limits() async throws {
        let cases: [(String, JSON)] = [
            ("aud", ["starling"]), ("azp", "starling"), ("exp", .int(Self.now - 59)), ("exp", .int(.max)),
            ("exp", .double(Double(Self.now) + 0.5)), ("nbf", .int(Self.now + 60)), ("nbf", 0),
            ("sub", .string(String(repeating: "a", count: 255))),
        ]
        for (name, value) in cases {
            var fake = fake(name, value)
            fake.provider.userInfoEndpoint = nil
            try await fake.signIn()
        }
    }

    @Test("for several audiences must name the client that asked")
    func audiences() async throws {
        var fake = fake("aud", ["other", "starling"])
        await expectFailure(.invalidToken, "(azp)") { try await fake.signIn() }
        fake.payload = fake.payload.with("azp", "starling")
        try await fake.signIn()
    }
}
