import Federation
import Gateways
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("Deliveries to an instance without a shared inbox")
struct PersonalInboxTests {
    private static let names = (1...12).map { "p\($0)" }

    /// - Parameter respond: the response to the first, second and each further activity of this type.
    private func peer(for type: String, _ respond: @escaping @Sendable (Int) -> Receiver.Reply) async throws -> TestPeer
    {
        let key = Mutex("")
        let count = Mutex(0)
        let peer = try await TestPeer.start { request, host in
            if let name = Self.names.first(where: { request.target == "/users/\($0)" }) {
                let person = TestPeer.person(name, at: host, key: key.withLock { $0 })
                return (try? JSONText.parse(person.text.replacing("sharedInbox", with: "other"))).map {
                    TestPeer.json($0)
                }
            }
            guard Documents.parse(request.body)?["type"]?.string == type else { return nil }
            return count.withLock { count in
                count += 1
                return respond(count)
            }
        }
        key.withLock { $0 = peer.publicKey }
        return peer
    }

    private func inboxes(of type: String, _ peer: TestPeer) -> [String] {
        peer.arrivals.filter { $0.activity["type"]?.string == type }.map(\.request.target)
    }

    @Test(
        "bring a stranger's deletion to one inbox, and to another one only if that fails",
        arguments: [202, 403, 410, 500])
    func deletion(status: Int) async throws {
        let peer = try await peer(for: "Delete") { .init($0 == 1 ? status : 202) }
        try await FederatedSite.use(peer, configured: { $0.limitsRequests = false }) { site in
            let post = try await site.post("A mistake")
            for name in Self.names.prefix(4) {
                _ = try await peer.send(
                    "Like", .string("https://blog.example/posts/\(post)"), by: name, to: site.client)
            }
            _ = try await site.ask("DELETE", "/api/v1/statuses/\(post)")
            _ = try await site.post("Hello @p1@b.example")
            try await eventually("the next post arrives") { peer.types().contains("Create") }
            #expect(inboxes(of: "Delete", peer).count == (status == 202 ? 1 : 2))
        }
    }

    @Test("go on at another server with only the inboxes that a rate limit has left out")
    func rateLimit() async throws {
        let store = InMemoryTupleStore()
        let isLimited = Mutex(true)
        let accepted = Mutex(0)
        let peer = try await peer(for: "Create") { count in
            if count > 5, isLimited.withLock({ $0 }) { return .init(429, headers: [("Retry-After", "1")]) }
            accepted.withLock { $0 += 1 }
            return .init(202)
        }
        func records(_ template: Template) async throws -> Int {
            Int(
                try await store.acting(as: .user(Credential.serverName)).count(template, in: FederationSpaces.hosts)
                    .count)
        }
        try await FederatedSite.use(peer, store: store, configured: { $0.limitsRequests = false }) { site in
            for name in Self.names { try await peer.follow("ada", by: name, site.client) }
            _ = try await site.post("Good morning")
            try await eventually("the post waits") { try await records(LateRecord.template) == 1 }
        }
        isLimited.withLock { $0 = false }
        try await withServer(store: store, configured: { FederatedSite.configure(&$0, peer, ["b.example"]) }) { _ in
            try await eventually("the post is delivered") { try await records(LateRecord.template) == 0 }
        }
        let count = accepted.withLock { $0 }
        #expect(count == Self.names.count && Set(inboxes(of: "Create", peer)).count == count)
        #expect(try await records(ReachedRecord.template) == 0)
    }
}
