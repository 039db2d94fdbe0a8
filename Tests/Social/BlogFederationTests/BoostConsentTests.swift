import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("A remote author's consent to boosts")
struct BoostConsentTests {
    private typealias Site = FederatedMicroblog

    /// Delivers a post by Bea. Bob has a follower at c.example.
    private func post(approving manual: QuotePolicy, _ site: Site) async throws -> TupleID {
        await site.receive(.follow("bob"), by: Site.person("cy", at: "c.example"), id: "https://c.example/1")
        var note = try Site.note("Rain")
        note.boostRule = InteractionRule(automatic: .nobody, manual: manual)
        _ = try await site.takeEntries()
        return try await site.deliver(note)
    }

    private func boostsThatAliceSees(_ site: Site) async throws -> Int {
        try await site.blog.timelines.statuses(.by("bob"), StatusPage(), for: .member("alice")).statuses.count
    }

    @Test("a boost reaches others only after the author's approval, and only once")
    func approval() async throws {
        try await Site.use { site in
            let post = try await post(approving: .everybody, site)
            let id = try #require(try await site.blog.posts.mark(post, .boost, true, as: site.bob))
            let boost = KnownPost(id: id, author: "bob", isForAll: true)
            await site.receive(.response(.boost, to: boost, approval: "https://b.example/0"), by: Site.person("eve"))
            #expect(try await site.takeEntries().map(site.outbox.hosts) == [["b.example"]])
            #expect(try await boostsThatAliceSees(site) == 0)
            for number in 1...2 {
                await site.receive(.response(.boost, to: boost, approval: "https://b.example/\(number)"))
            }
            #expect(try await site.takeEntries().map(site.outbox.hosts) == [["b.example", "c.example"]])
            #expect(try await boostsThatAliceSees(site) == 1)
            await site.receive(.delete(uri: "https://b.example/1"))
            #expect(try await site.takeEntries().map(\.action) == [.undoBoost])
            #expect(try await boostsThatAliceSees(site) == 0)
        }
    }

    @Test("a forbidden boost that a program writes is neither shown nor sent")
    func program() async throws {
        try await Site.use { site in
            let post = try await post(approving: .nobody, site)
            try await site.blog.database.set(
                Fact.boost(by: "bob", post: post, author: "bea@b.example"), true, as: site.bob)
            #expect(try await site.takeEntries().map(site.outbox.hosts) == [[]])
            #expect(try await boostsThatAliceSees(site) == 0)
        }
    }
}
