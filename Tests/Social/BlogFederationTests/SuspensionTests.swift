import Federation
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("Suspensions and blocks")
struct SuspensionTests {
    private typealias Site = FederatedMicroblog

    private func replies(to post: TupleID, _ site: Site) async throws -> Int {
        try await site.blog.timelines.context(of: post, for: nil).descendants.count
    }

    @Test("by a remote instance are not undone by an activity that was checked a moment before")
    func concurrentActivity() async throws {
        try await Site.use { site in
            var suspended = Site.person("bea")
            (suspended.isSuspended, suspended.fetched) = (true, site.blog.clock.now.milliseconds)
            await site.receive(.changeProfile, by: suspended)
            await site.receive(.like(try site.known(try await site.post("hello"))), by: Site.person("bea"))
            #expect(site.federation.person("bea@b.example")?.isSuspended == true)
        }
    }

    @Test(
        "hide everything at once, are told to local users, and can be lifted for 30 days",
        arguments: ["b.example", "bea@b.example"])
    func lifted(_ target: String) async throws {
        try await Site.use { site in
            let post = try await site.post("hello")
            try await site.letFollow(Site.person("bea"), as: site.bob)
            await site.receive(.follow("bob"))
            await site.receive(.post(try Site.note("spam"), answers: try site.known(post)))
            try await site.federationAdmin.set(HostRule(.block, target), byOperator: "olga")
            #expect(try await replies(to: post, site) == 0)
            func counts() -> [Int] {
                let counts = site.blog.accounts.counts(of: "bob", isForOutsider: false)
                return [counts.followers, counts.following]
            }
            #expect(counts() == [0, 0])
            try await eventually("the block is settled") {
                site.federation.person("bea@b.example")?.blockedSince != nil
            }
            let notices = try await site.notifications(of: site.bob).map {
                site.blog.notifications.accountNotice($0.notification)
            }
            let rule = try #require(try await site.federationAdmin.rule(for: target)).id
            #expect(notices == [.severed(target: target, rule: rule, followers: 1, followed: 1)])
            let rejections = try await site.takeEntries().filter { $0.action == .reject }.map(site.outbox.hosts)
            #expect(rejections == (target == "b.example" ? [] : [["b.example"]]))

            try await site.prune(afterDays: 29)
            try await site.federationAdmin.removeRule(for: target, by: site.alice)
            try await site.prune(afterDays: 31)
            #expect(try await replies(to: post, site) == 1)
            let relationship = site.blog.relationships.relationship(of: "bob", to: "bea@b.example")
            #expect(relationship.isFollowing && relationship.isFollowedBy == rejections.isEmpty)
            #expect(counts() == [rejections.isEmpty ? 1 : 0, 1])

            try await site.federationAdmin.set(HostRule(.block, target), by: site.alice)
            try await eventually("the data is deleted") {
                try await site.prune(afterDays: 31)
                return site.federation.post(uri: "https://b.example/p/1") == nil && !site.isLinked("bea@b.example")
            }
            #expect(counts() == [0, 0])
        }
    }

    @Test("hide the posts of a local user, and of an actor whom its own instance suspends")
    func bothDirections() async throws {
        try await Site.use { site in
            let post = try await site.blog.posts.post(Draft(message: "hello"), as: site.alice)
            _ = try await site.post("spam", answers: post)
            var bea = Site.person("bea")
            await site.receive(.post(try Site.note("spam"), answers: try site.known(post)))
            for isSuspended in [true, false] {
                bea.isSuspended = isSuspended
                await site.receive(.changeProfile, by: bea)
                _ = try await site.blog.accounts.setStanding(
                    isSuspended ? .suspended : .active, of: "bob", by: site.alice)
                #expect(try await replies(to: post, site) == (isSuspended ? 0 : 2))
            }
        }
    }

    @Test("a user's block hides replies below the user's posts and mentions at home, and boosts can still be undone")
    func personal() async throws {
        try await Site.use { site in
            let (post, troll) = (try await site.post("hello"), Site.person("troll"))
            try await site.letFollow(Site.person("bea"), as: site.bob)
            await site.receive(
                .post(try Site.note("insult", id: "https://b.example/p/9"), answers: try site.known(post)), by: troll)
            let insult = try #require(site.federation.post(uri: "https://b.example/p/9")).id
            try await site.blog.posts.mark(insult, .boost, true, as: site.bob)
            let mention = try await site.deliver(try Site.note("hi", to: ["as:Public", troll.id]))
            #expect(try await site.home(of: "bob").contains(mention))
            try await site.blog.relationships.relate("troll@b.example", .block, true, as: site.bob)
            #expect(try await site.home(of: "bob") == [post])
            #expect(try await replies(to: post, site) == 0)
            #expect(try await site.blog.posts.unmark(hidden: insult, .boost, as: site.bob)?.original.post.message == "")
            #expect(try await site.takeEntries().last?.action == .undoBoost)
            #expect(try await site.blog.posts.unmark(hidden: insult, .boost, as: site.bob) == nil)
        }
    }

    @Test("a follow by a limited actor waits for approval")
    func limited() async throws {
        try await Site.use { site in
            try await site.federationAdmin.change("b.example", RuleChange(.limit), by: .user(site.alice))
            for _ in 1...2 { await site.receive(.follow("bob")) }
            #expect(try await site.takeEntries().isEmpty)
            try await site.blog.relationships.answer(requestBy: "bea@b.example", isAccepted: true, as: site.bob)
            #expect(try await site.takeEntries().map(\.action) == [.accept])
            #expect(site.blog.relationships.relationship(of: "bob", to: "bea@b.example").isFollowedBy)
        }
    }
}
