import Federation
import Synchronization
import TestReceiver
import Testing
import Timeouts
import TupleJSON

@testable import FederationHTTP
@testable import TestGateway

@Suite("Remote actors and posts")
struct FindingTests {
    /// A clock that stands still until the test sets it.
    private final class Hands: Sendable {
        private let time = Mutex(ContinuousClock.now)
        var now: ContinuousClock.Instant { time.withLock { $0 } }
        func pass(_ duration: Duration) { time.withLock { $0 += duration } }
    }

    @Test("are fetched once in ten minutes, however many look at them")
    func background() async {
        let hands = Hands()
        let count = Mutex(0)
        let work = BackgroundWork(now: { hands.now })
        @Sendable func fetch() async -> Bool {
            count.withLock { $0 += 1 }
            return true
        }
        for _ in 1...3 { await work.begin("bea", at: "b.example", fetch)?.value }
        #expect(count.withLock { $0 } == 1)
        await work.begin("ben", at: "b.example", fetch)?.value
        #expect(count.withLock { $0 } == 2)
        hands.pass(BackgroundWork.pause)
        await work.begin("bea", at: "b.example", fetch)?.value
        #expect(count.withLock { $0 } == 3)
    }

    @Test("are awaited only until a timeout, and a later wait still gets the result")
    func timeout() async {
        let (gate, source) = AsyncStream.makeStream(of: Void.self)
        let task = Task {
            for await _ in gate { break }
            return 7
        }
        #expect(await task.value(within: .milliseconds(1)) == nil)
        source.finish()
        #expect(await task.value(within: nil) == 7)
    }

    private static let everybody: JSON = ["https://www.w3.org/ns/activitystreams#Public"]

    /// A public note at b.example.
    private static func note(_ number: Int, answering parent: String? = nil) -> JSON {
        let note: JSON = [
            "id": .string("https://b.example/notes/\(number)"), "type": "Note",
            "attributedTo": "https://b.example/users/bea", "content": .string("<p>number \(number)</p>"),
            "to": everybody,
            "cc": ["https://b.example/users/bea/followers"], "published": "2026-12-20T08:00:00Z",
        ]
        return parent.map { note.adding(["inReplyTo": .string($0)]) } ?? note
    }

    /// Bea has written the notes 1 to 3. The second replies to the first.
    private func startPeer() async throws -> TestPeer {
        let notes = [Self.note(1), Self.note(2, answering: "https://b.example/notes/1"), Self.note(3)]
        return try await TestPeer.start { request, _ in
            if request.target == "/users/bea/outbox" {
                let created = notes.map { note -> JSON in ["type": "Create", "object": note] }
                return TestPeer.json(["type": "OrderedCollection", "orderedItems": .array(created)])
            }
            return notes.first { $0["id"]?.string == "https://b.example\(request.target)" }.map { TestPeer.json($0) }
        }
    }

    private func search(_ text: String, _ site: FederatedSite) async throws -> JSON {
        try await site.ask("GET", "/api/v2/search?resolve=true&q=\(text)")
    }

    @Test("are found by names and addresses, with the latest posts")
    func search() async throws {
        let peer = try await startPeer()
        try await FederatedSite.use(peer) { site in
            let found = try await search("@bea@b.example", site)["accounts"]?.elements.first
            let id = try #require(found?["id"]?.string, "nobody was found")
            #expect(found?["acct"]?.string == "bea@b.example")
            try await eventually("her posts are there") {
                try await site.ask("GET", "/api/v1/accounts/\(id)/statuses").elements.count == 3
            }
            let post = try await search("https://b.example/notes/3", site)["statuses"]?.elements.first
            #expect(post?["uri"]?.string == "https://b.example/notes/3")
            // Everything is known now.
            let before = peer.requests.count
            for text in ["@bea@b.example", "https://b.example/notes/1"] { _ = try await search(text, site) }
            #expect(peer.requests.count == before)
        }
    }

    @Test("are completed when a followed actor replies to a post that is not stored")
    func thread() async throws {
        let peer = try await startPeer()
        try await FederatedSite.use(peer) { site in
            let bea = try #require(
                try await search("@bea@b.example", site)["accounts"]?.elements.first?["id"]?.string)
            _ = try await site.ask("POST", "/api/v1/accounts/\(bea)/follow")
            try await eventually("she is asked") { peer.types() == ["Follow"] }
            let follow = try #require(peer.arrivals.first?.activity)
            #expect(try await peer.send("Accept", follow, to: site.client).status == 202)
            try await eventually("Ada follows her") {
                let relations = try await site.ask("GET", "/api/v1/accounts/relationships?id[]=\(bea)")
                return relations.elements.first?["following"]?.isTrue == true
            }
            // This instance has not seen the parent of this reply.
            let answer = Self.note(9, answering: "https://b.example/notes/8")
            #expect(try await peer.send("Create", answer, to: site.client).status == 202)
            try await eventually("the post above it is wanted") { peer.requests.contains { $0.target == "/notes/8" } }
        }
    }
}
