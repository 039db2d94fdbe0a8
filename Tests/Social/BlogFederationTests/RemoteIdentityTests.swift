import BlogIndexing
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("A remote account is its id")
struct RemoteIdentityTests {
    private typealias Site = FederatedMicroblog

    private func person(_ id: String, called name: String, at time: UInt64) -> RemotePerson {
        var person = Site.person(id)
        (person.name, person.fetched) = ("\(name)@b.example", time)
        return person
    }

    @Test("follows, blocks, rules and the API id survive a new handle")
    func rename() async throws {
        try await Site.use { site in
            try await site.letFollow(Site.person("bea"), as: site.bob)
            await site.receive(.follow("bob"))
            try await site.blog.relationships.relate("bea@b.example", .block, true, as: site.alice)
            try await site.federationAdmin.change("bea@b.example", RuleChange(.limit), by: .user(site.alice))
            let id = site.blog.accounts.account(named: "bea@b.example")?.id
            let trixie = person("bea", called: "trixie", at: 2)
            #expect(
                await site.receive(
                    .post(try Site.note("hi", to: ["as:Public", "\(Site.address)/users/alice"]), answers: nil),
                    by: trixie) == .done)
            let account = try #require(site.blog.accounts.account(handle: "Trixie@b.example"))
            #expect(account.id == id && account.handle == "trixie@b.example" && site.federation.isLimited(account.name))
            let home = try await site.home(of: "bob")
            #expect(
                home.count == 1
                    && site.blog.index.read { state in !home.contains { state.access(for: "alice").allows($0) } })
            _ = try await site.post("hello")
            #expect(site.outbox.hosts(for: try #require(try await site.takeEntries().last)) == ["b.example"])
            #expect(try await site.blog.exports.export(of: site.bob).following == ["trixie@b.example"])
        }
    }

    @Test("an account that takes a free handle gets its new messages, and nothing of its former owner")
    func freeHandle() async throws {
        try await Site.use { site in
            await site.receive(.follow("bob"))
            let old = try await site.post("@bea@b.example one", .direct)
            try await site.federation.remember(person("bea", called: "trixie", at: 2))
            try await site.federation.remember(person("other", called: "bea", at: 3))
            let new = try await site.post("@bea@b.example two", .direct)
            let key = try #require(site.blog.accounts.account(handle: "bea@b.example")).name
            #expect(!site.blog.relationships.relationship(of: "bob", to: key).isFollowedBy)
            let entries = try await site.takeEntries()
            for (post, id) in [(old, "bea"), (new, "other")] {
                let entry = try #require(entries.first { $0.object == post })
                #expect(
                    site.outbox.addressees(of: entry, at: "b.example").required.map(\.id) == ["https://b.example/\(id)"]
                )
                let mentioned = try await site.blog.timelines.status(post, for: "bob").original.post.mentioned
                #expect(mentioned.map(\.remoteID) == ["https://b.example/\(id)"])
            }
        }
    }

    @Test("a new id with a blocked handle is blocked, and a blocked account is never forgotten")
    func takenHandle() async throws {
        try await Site.use { site in
            try await site.federation.remember(Site.person("bea"))
            try await site.blog.relationships.relate("bea@b.example", .block, true, as: site.alice)
            try await site.prune(afterDays: 400)
            #expect(site.federation.person(id: "https://b.example/bea") != nil)
            try await site.federation.remember(person("other", called: "bea", at: 2))
            let key = try #require(site.federation.person(id: "https://b.example/other")).name
            #expect(key != "bea@b.example" && site.federation.isBlocked("alice", key))
        }
    }

    @Test("notes and a suspension follow a move")
    func move() async throws {
        try await Site.use { site in
            try await site.federation.remember(Site.person("bea"))
            try await site.blog.relationships.note("rude", on: "bea@b.example", as: site.bob)
            try await site.federationAdmin.suspend("bea@b.example", true, reason: "", by: site.alice)
            #expect(await site.receive(.move(to: .remote(Site.person("bea", at: "c.example")))) == .done)
            #expect(site.blog.accounts.account(named: "bea@c.example")?.standing == .suspended)
            #expect(site.blog.relationships.relationship(of: "bob", to: "bea@c.example").note == "rude")
        }
    }

    @Test("the notification policy for new accounts uses the age that an actor's instance states")
    func newAccounts() async throws {
        try await Site.use { site in
            var policy = NotificationPolicy()
            policy.actions = [.newAccounts: .drop]
            try await site.blog.notifications.setNotificationPolicy(policy, of: site.bob)
            let now = site.blog.clock.now.milliseconds
            let ages: [(String, UInt64?)] = [("new", 29), ("old", 31), ("undated", nil)]
            for (name, days) in ages {
                var follower = Site.person(name)
                follower.created = days.map { now - $0 * FederationLimits.day }
                await site.receive(.follow("bob"), by: follower, id: "\(follower.id)/follow")
            }
            let senders = try await site.notifications(of: site.bob).map(\.account.name.text)
            #expect(senders.sorted() == ["old@b.example", "undated@b.example"])
        }
    }

    @Test("an archive of another site means that site's people, and its blocks hold for unknown actors")
    func archive() async throws {
        try await Site.use { site in
            var export = AccountExport()
            (export.site, export.following, export.blocked) = ("b.example", ["alice"], ["bea"])
            _ = try await site.blog.imports.importData(export, as: site.bob)
            let now = try await site.blog.exports.export(of: site.bob)
            #expect(now.site == "blog.example" && now.following.isEmpty && now.blocked == ["bea@b.example"])
        }
    }
}
