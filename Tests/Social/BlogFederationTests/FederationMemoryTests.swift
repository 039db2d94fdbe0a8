import BlogIndexing
import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("The memory that other instances may use")
struct FederationMemoryTests {
    private typealias Site = FederatedMicroblog
    private static let limit: UInt64 = 1 << 20

    /// A reply of 3,000 bytes to a local post.
    private func answer(_ number: Int, to post: KnownPost) throws -> VerifiedActivity.Kind {
        .post(try Site.note(String(repeating: "x", count: 3_000), id: "https://b.example/p/\(number)"), answers: post)
    }

    @Test("a flood is bounded, deletes no older reply, and is shown to the admin")
    func posts() async throws {
        try await Site.use(memoryLimit: Self.limit) { site in
            let post = try site.known(try await site.post("hello"))
            for number in 1...100 { #expect(await site.receive(try answer(number, to: post)) == .done) }
            let quarter = Int(try await site.blog.database.server.memory().shared / 4)
            #expect(site.blog.index.read(\.federation.posts.memory) > quarter)
            try await site.federationMaintenance.runMaintenance()
            try await eventually("the flood is cut") {
                site.blog.index.read(\.federation.posts.memory) <= quarter + quarter / 4
            }
            #expect(site.federation.post(uri: "https://b.example/p/100") != nil)
            #expect(try await site.federationAdmin.refusals().map { "\($0.host) \($0.reason)" } == ["b.example quota"])
            // Another instance still has room.
            await site.receive(
                .post(try Site.note("hi", id: "https://c.example/p/1"), answers: post),
                by: Site.person("cy", at: "c.example"))
            try await site.prune(afterDays: 15)
            #expect(site.federation.post(uri: "https://b.example/p/100") == nil)
            for host in ["b.example", "c.example"] { #expect(site.federation.post(uri: "https://\(host)/p/1") != nil) }
        }
    }

    @Test("the last of the memory is for local users, and deletions still arrive")
    func lastRoom() async throws {
        try await Site.use(memoryLimit: Self.limit) { site in
            let (server, post) = (site.blog.database.server, try site.known(try await site.post("hello")))
            #expect(await site.receive(try answer(1, to: post)) == .done)
            let ballast = Tuple([.string(String(repeating: "x", count: Int(Self.limit) * 85 / 100))])
            let written = try await server.write(ballast, to: "ballast", key: nil)

            for kind in [try answer(2, to: post), .like(post), .follow("bob")] {
                #expect(await site.receive(kind) == .later)
            }
            let fetched = FetchedNote(try Site.note("x", id: "https://b.example/p/3"), by: Site.person("bea"))
            #expect(try await site.inbox.store([fetched]) == [nil])
            _ = try await site.post("people here go on")
            #expect(await site.receive(.delete(uri: "https://b.example/p/1")) == .done)
            #expect(site.federation.post(uri: "https://b.example/p/1") == nil)

            _ = try await server.take(written.id, from: "ballast")
            #expect(await site.receive(try answer(2, to: post)) == .done)
        }
    }
}
