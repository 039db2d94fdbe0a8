@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Sodium
import Testing
import TupleSpace

@Suite("The certificate that servers share")
struct SharedCertificateTests {
    private static func bytes(_ text: String) -> [UInt8] {
        let digits = text.compactMap(\.hexDigitValue)
        return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
    }

    private static func keys(_ public: String, _ secret: String) -> SharedCertificate.Keys {
        .init(publicKey: bytes(`public`), secretKey: bytes(secret))
    }

    /// Pairs that another library has made.
    let alice = Self.keys(
        "f8a9535a2d2ff605e8e144d54f4ef5c62313a2055dbb21fddd3fd9c299eb015d",
        "77076d0a7318a57d3c16c17251b26645df4c2f92ebc0992ac177fba51db92c2a")
    let bob = Self.keys(
        "de9edb7d7b7dc1b4d35b61c2ece435373f8343c85b78674dadfc7e146f882b4f",
        "5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb")

    @Test("is read by every member, and by nobody else who has the tuple")
    func members() async throws {
        let test = TestMicroblog()
        let (both, text) = ([alice.publicKey, bob.publicKey], "-----BEGIN PRIVATE KEY-----")
        let sealed = SharedCertificate(text, from: alice, to: both)
        try await test.microblog.site.share(sealed, for: "starling.example", until: test.microblog.clock.now + 60_000)
        let found = try #require(try await test.microblog.site.sharedCertificate(for: "starling.example"))
        #expect(found == sealed && found.isFor(all: both))
        #expect(found.open(with: alice, members: both) == text && found.open(with: bob, members: both) == text)
        // Logs and backups have this tuple, but no secret key.
        let bytes = "\(found.fields(for: "starling.example"))"
        // The description has bytes as numbers.
        #expect(bytes.contains("\(alice.publicKey)"))
        #expect(!bytes.contains("PRIVATE") && !bytes.contains("\(Array(text.utf8))".dropFirst().dropLast()))
        var stranger = bob
        stranger.secretKey[5] ^= 1
        #expect(found.open(with: stranger, members: both) == nil)
        #expect(try await test.microblog.site.sharedCertificate(for: "other.example") == nil)
        await test.store.pass(milliseconds: 60_000)
        #expect(try await test.microblog.site.sharedCertificate(for: "starling.example") == nil)
    }

    @Test("has the format of docs/formats/certificates.md, as another library writes it")
    func format() throws {
        let copy = Self.bytes(
            "000102030405060708090a0b0c0d0e0f1011121314151617f4b0a4ddb8877b77b17313e4acb81151e76d1b4b5c"
        )
        let fields: [Value] = [
            .string("certificate"), .string("starling.example"),
            .map([
                "for": .list([.list([.bytes(bob.publicKey), .bytes(copy)])]), "from": .bytes(alice.publicKey),
            ]),
        ]
        let shared = try #require(SharedCertificate(fields))
        #expect(shared.open(with: bob, members: [alice.publicKey, bob.publicKey]) == "hello")
        #expect(shared.fields(for: "starling.example") == fields)
    }

    @Test("counts only while a present member has sealed it, as after a removal or a restore")
    func strangers() {
        let sealed = SharedCertificate("x", from: alice, to: [bob.publicKey])
        #expect(sealed.open(with: bob, members: [bob.publicKey]) == nil)
        #expect(!sealed.isSealed(byOneOf: [bob.publicKey]))
        #expect(!sealed.isFor(all: [alice.publicKey, bob.publicKey]))
    }

    @Test("is ordered at most four times an hour without success, and less and less often")
    func attempts() throws {
        var attempts = OrderAttempts()
        let start: WallTime = 1_700_000_000_000
        var times: [UInt64] = []
        for now in (0..<48 * 60).map({ start + .minutes($0) })
        where attempts.mayTry(at: now, isPrompted: false) {
            attempts.begin(at: now)
            attempts.fail("no", at: now, pause: nil)
            times.append(now.since(start).wholeMinutes)
        }
        #expect(times == [0, 2, 10, 42, 170, 682, 1_402, 2_122, 2_842])
        // A server that has just started need not wait, but keeps to the limit.
        attempts = OrderAttempts()
        var prompted = 0
        for second in 0..<3_600 where attempts.mayTry(at: start + .seconds(second), isPrompted: true) {
            attempts.begin(at: start + .seconds(second))
            prompted += 1
        }
        #expect(prompted == OrderAttempts.perHour)
        attempts = OrderAttempts()
        attempts.begin(at: start)
        attempts.fail("too many", at: start, pause: .seconds(86_400))
        #expect(!attempts.mayTry(at: start + .minutes(1_439), isPrompted: true))
        // An authority may send any number.
        attempts.fail("too many", at: start, pause: .seconds(Int64.max))
        #expect(!attempts.mayTry(at: start + OrderAttempts.week - 1, isPrompted: true))
        #expect(attempts.mayTry(at: start + OrderAttempts.week, isPrompted: true))
        // A certificate for a day is renewed every 16 hours.
        attempts = OrderAttempts()
        for now in stride(from: 0, to: OrderAttempts.week.wholeHours, by: 16).map({ start + .hours($0) }) {
            #expect(attempts.mayTry(at: now, isPrompted: false))
            attempts.begin(at: now)
            attempts.succeed(at: now, validFor: .days(1))
        }
        // If something is wrong with each new certificate, the servers stop before the authority does.
        attempts = OrderAttempts()
        for _ in 0..<OrderAttempts.perWeek {
            #expect(attempts.mayTry(at: start, isPrompted: false))
            attempts.begin(at: start)
            attempts.succeed(at: start, validFor: .days(90))
        }
        #expect(!attempts.mayTry(at: start + OrderAttempts.week - 1, isPrompted: true) && !attempts.problem.isEmpty)
        let stored = try #require(OrderAttempts(attempts.fields(for: "x")))
        #expect(stored == attempts && stored.mayTry(at: start + OrderAttempts.week, isPrompted: false))
    }

    @Test("warns at all servers before it expires, and no more afterwards")
    func warnings() async throws {
        let site = TestMicroblog().microblog.site
        var warning = ExpiringCertificate(server: "b", time: 1_700_000_000_000)
        warning.file = "/etc/x.pem"
        try await site.warn(warning, of: "b")
        try await site.warn(nil, of: "a")
        #expect(try await site.expiringCertificates() == [warning])
        try await site.warn(nil, of: "b")
        #expect(try await site.expiringCertificates().isEmpty)
    }
}
