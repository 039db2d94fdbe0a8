import Federation
import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("Federation while the cluster is busy")
struct BusyFederationTests {
    /// Runs a site at which bea follows ada.
    private func withFollower(_ body: (FederatedSite, TestPeer, BusyStore) async throws -> Void) async throws {
        let (peer, store) = (try await TestPeer.start(), BusyStore())
        try await FederatedSite.use(peer, store: store) { site in
            try await peer.follow("ada", site.client)
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            let claim = Template([.literal(.string("sender")), .any, .any])
            try await eventually("nobody sends") {
                try await store.acting(as: .user(BlogSpaces.server)).count(claim, in: FederationSpaces.hosts).count == 0
            }
            try await body(site, peer, store)
        }
    }

    private func texts(_ peer: TestPeer) -> [String] {
        peer.arrivals.compactMap { $0.activity["object"]?["content"]?.string }
    }

    @Test("A sender is told to try again later, and its activity counts once then")
    func inbox() async throws {
        try await withFollower { site, peer, store in
            let post = try await site.post("Good morning")
            let (note, like) = (JSON.string("https://blog.example/posts/\(post)"), "https://b.example/likes/1")
            store.refuse(FederationSpaces.marks)
            let refused = try await peer.send("Like", note, id: like, to: site.client)
            #expect(refused.status == 503 && refused.headers["retry-after"] != nil, "\(refused)")
            #expect(store.refused == 1)
            store.recover()
            for _ in 1...2 { #expect(try await peer.send("Like", note, id: like, to: site.client).status == 202) }
            try await eventually("the like counts") {
                try await site.ask("GET", "/api/v1/statuses/\(post)")["favourites_count"]?.integer == 1
            }
        }
    }

    @Test("A post is delivered once, although the sender's subscription is refused again and again")
    func subscription() async throws {
        try await withFollower { site, peer, store in
            store.refuse("events of \(FederationSpaces.out)")
            _ = try await site.post("one")
            try await eventually("several rounds have begun") { store.refused >= 4 && !texts(peer).isEmpty }
            // Without pauses, there are hundreds of rounds by now.
            #expect(store.refused < 20)
            store.recover()
            _ = try await site.post("two")
            try await eventually("the next post arrives") { texts(peer).contains("<p>two</p>") }
            #expect(texts(peer) == ["<p>one</p>", "<p>two</p>"])
        }
    }

    @Test("The sender waits while it cannot record what it has sent")
    func records() async throws {
        try await withFollower { site, peer, store in
            // Only the records of hosts have this field, and the claim does not.
            store.refuse(#""host""#)
            _ = try await site.post("one")
            try await eventually("a record is refused twice") { store.refused >= 2 }
            _ = try await site.post("two")
            let refused = store.refused
            try await eventually("it is refused once more") { store.refused > refused }
            #expect(!texts(peer).contains("<p>two</p>"))
            store.recover()
            try await eventually("the next post arrives") { texts(peer).contains("<p>two</p>") }
        }
    }

    @Test("A direct message reaches an unknown person, although the cluster refuses at first to store them")
    func mention() async throws {
        let (peer, store) = (try await TestPeer.start(), BusyStore())
        try await FederatedSite.use(peer, store: store) { site in
            store.refuse(TestPeer.id(of: "bea"), times: 2)
            _ = try await site.post("Hello @bea@b.example", #","visibility":"direct""#)
            try await eventually("she has it") { peer.types().contains("Create") }
            #expect(store.refused == 2)
        }
    }
}
