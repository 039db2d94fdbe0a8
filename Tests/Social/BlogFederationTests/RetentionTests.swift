import BlogIndexing
@testable import BlogModel
import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Keeping remote posts")
struct RetentionTests {
    private typealias Site = FederatedMicroblog

    @Test(
        "messages, replies and those who liked a post stay, also if an earlier release gave them leases",
        arguments: [false, true])
    func addressed(_ hasLeases: Bool) async throws {
        try await Site.use { site in
            let (database, post) = (site.blog.database, try await site.post("hello"))
            await site.receive(
                .post(try Site.note("reply", id: "https://b.example/p/2"), answers: try site.known(post)))
            let message = try await site.deliver(try Site.note("4711", to: ["\(Site.address)/users/bob"]))
            await site.receive(.like(try site.known(post)), by: Site.person("fan"))
            if hasLeases {
                for (space, fields) in [
                    (BlogSpaces.limited, 5), (BlogSpaces.relations, 5), (FederationSpaces.people, 3),
                ] {
                    for tuple in try await database.readAll(
                        Template(Array(repeating: .any, count: fields)), from: space)
                    {
                        _ = try await database.server.renew(
                            tuple.id, in: space, lease: .milliseconds(FederationLimits.day))
                    }
                }
                try await database.takeAll(.strings("leases removed"), FederationSpaces.hosts)
                try await site.prune(afterDays: 0)
            }
            await site.test.store.pass(milliseconds: 400 * FederationLimits.day)
            try await database.catchUp(.local)
            try await site.prune(afterDays: 400)
            #expect(try await site.blog.timelines.status(message, for: "bob").account.remote != nil)
            #expect(try await site.blog.timelines.context(of: post, for: nil).descendants.count == 1)
            #expect(site.blog.timelines.accounts(who: .favourite, post, StatusPage(), for: nil).accounts.count == 1)
        }
    }

    @Test("a message that was kept stays when the quota shrinks")
    func smallerQuota() async throws {
        try await Site.use { site in
            _ = try await site.deliver(try Site.note("4711", to: ["\(Site.address)/users/bob"]))
            try await site.prune(afterDays: 15)
            try await site.federationMaintenance.sweepPosts(
                .init(quota: 0, count: 0, bytes: 0), at: site.blog.clock.now + .days(16))
            #expect(site.federation.post(uri: "https://b.example/p/1") != nil)
        }
    }

    @Test("a user is told once that a chosen post does not fit")
    func fullQuota() async throws {
        try await Site.use { site in
            let post = try await site.deliver(try Site.note("keep me"))
            try await site.blog.posts.mark(post, .bookmark, true, as: site.bob)
            let now = site.blog.clock.now
            for (quota, notices) in [(1 << 20, 0), (0, 1), (0, 1)] {
                try await site.federationMaintenance.sweepPosts(.init(quota: quota, count: 9, bytes: .max), at: now)
                let found = try await site.notifications(of: site.bob).compactMap {
                    site.blog.notifications.accountNotice($0.notification)
                }
                #expect(found.count == notices)
            }
            #expect(try await site.notifications(of: site.alice).isEmpty)
        }
    }

    @Test("a relayed post expires early, and a pinned one stays until it is unpinned")
    func pinnedAndRelayed() async throws {
        try await Site.use { site in
            try await site.letFollow(Site.person("bea"), as: site.alice)
            let ids = (0...2).map { "https://b.example/p/\($0)" }
            for id in ids.prefix(2) { _ = try await site.deliver(try Site.note("x", id: id)) }
            var relayed = FetchedNote(try Site.note("x", id: ids[2]), by: Site.person("carl"))
            relayed.isRelayed = true
            _ = try await site.inbox.store([relayed])
            let steps: [(days: UInt64, isPinned: Bool, left: Int)] = [
                (1, true, 3), (3, true, 2), (15, true, 1), (16, false, 0),
            ]
            for step in steps {
                await site.receive(.pin(uri: ids[0], isSet: step.isPinned))
                try await site.prune(afterDays: step.days)
                let left = ids.filter { site.federation.post(uri: $0) != nil }
                #expect(left == Array(ids.prefix(step.left)), "\(step)")
            }
        }
    }
}
