import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace

@Suite("The key for the tokens of apps")
struct PushTokenKeyTests {
    private final class Members: Sendable {
        let keys = Mutex<[[UInt8]]>([])
    }

    private let members = Members()
    private let a = SharedCertificateTests().alice
    private let b = SharedCertificateTests().bob

    /// A server that has just started.
    private func server(_ keys: SharedCertificate.Keys, _ test: TestMicroblog) -> PushTokenKey {
        PushTokenKey(database: test.microblog.database, own: keys) { [members] in members.keys.withLock { $0 } }
    }

    @Test("Only members can read the key, a new member gets it, and it outlasts the member that made it")
    func sharing() async throws {
        try await TestMicroblog.use { test in
            members.keys.withLock { $0 = [a.publicKey] }
            let key = try await server(a, test).required()
            let stored = try await test.microblog.database.readAll(PushTokenKey.template, from: BlogSpaces.settings)
            #expect(stored.count == 1 && !"\(stored)".contains("\(key)".dropFirst().dropLast()))
            members.keys.withLock { $0.append(b.publicKey) }
            await expectProblem(.notReady) { _ = try await server(b, test).required() }
            try await server(a, test).share()
            members.keys.withLock { $0 = [b.publicKey] }
            #expect(try await server(b, test).required() == key)
        }
    }

    @Test("A restored site makes a new key, and so does one whose secrets were replaced")
    func renewal() async throws {
        try await TestMicroblog.use { test in
            members.keys.withLock { $0 = [a.publicKey] }
            let first = try await server(a, test).required()
            members.keys.withLock { $0 = [b.publicKey] }
            let restored = server(b, test)
            #expect(try await restored.known() == nil)
            let second = try await restored.required()
            _ = try await test.microblog.secrets.replace(byOperator: "a test")
            #expect(try await Set([first, second, restored.required()]).count == 3)
        }
    }
}
