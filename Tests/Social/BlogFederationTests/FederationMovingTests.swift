@testable import BlogActions
@testable import BlogIndexing
import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Moving between instances")
struct FederationMovingTests {
    private typealias Site = FederatedMicroblog

    /// Runs the maintenance until the condition holds. The servers may also do them by themselves meanwhile.
    private func eventuallyMoved(_ site: FederatedMicroblog, _ condition: () -> Bool) async throws {
        try await eventually("the follows are moved") {
            try? await site.federationMaintenance.runMaintenance()
            return condition()
        }
    }

    @Test("a user who moves here names the old account, and local users follow them at once")
    func here() async throws {
        try await Site.use { site in
            let (blog, old) = (site.blog, Site.person("bob", at: "old.example"))
            let (name, carol) = (AccountName(old.name), try await site.test.signIn("carol"))
            try await site.federation.remember(old)
            for user in [site.alice, carol] { try await blog.relationships.relate(name, .follow, true, as: user) }
            await site.receive(.accept("alice"), by: old)
            let list = try await blog.relationships.add(UserList(title: "Friends"), as: site.alice)
            try await blog.relationships.add([name], toList: list.id, as: site.alice)
            try await blog.relationships.relate(name, .mute, true, as: try await site.test.signIn("mallory"))
            _ = try await site.takeEntries()

            // Without the alias, anybody could take over the followers.
            await site.receive(.move(to: .local("bob")), by: old)
            try await site.federationMaintenance.runMaintenance()
            #expect(blog.accounts.counts(of: "bob", isForOutsider: false).followers == 0)

            try await site.federation.addAlias("@bob@old.example", as: site.bob)
            #expect(site.federation.aliases(of: "bob") == [old.id])
            #expect(site.federation.moving(of: "bob").aliases == [.init(name: name, arrived: 0)])
            try await eventuallyMoved(site) { blog.accounts.counts(of: "bob", isForOutsider: false).followers == 2 }
            let entries = try await site.takeEntries().filter { $0.action == .undoFollow }
            #expect(entries.count == 2 && entries.allSatisfy { $0.to == [old.name] })
            #expect(try blog.relationships.accounts(onList: list.id, of: "alice", nil).accounts.map(\.name) == ["bob"])
            #expect(blog.relationships.relationship(of: "mallory", to: "bob").isMuting)
            #expect(blog.accounts.counts(of: name, isForOutsider: false).followers == 0)
            await expectProblem(.notAllowed) { try await blog.relationships.relate(name, .follow, true, as: carol) }

            await site.receive(.follow("bob"), by: Site.person("fan"))
            #expect(site.federation.moving(of: "bob").aliases.first?.arrived == 1)
            try await site.federation.removeAlias(name, as: site.bob)
            #expect(site.federation.moving(of: "bob") == MovingState())
        }
    }

    @Test("follows of somebody who moves between other instances are moved, too")
    func elsewhere() async throws {
        try await Site.use { site in
            let old = Site.person("bea")
            var new = Site.person("bea", at: "new.example")
            new.aliases = [old.id]
            try await site.federation.remember(old)
            try await site.blog.relationships.relate("bea@b.example", .follow, true, as: site.bob)
            await site.receive(.accept("bob"), by: old)
            _ = try await site.takeEntries()
            await site.receive(.move(to: .remote(new)), by: old)
            try await eventuallyMoved(site) {
                site.blog.relationships.relationship(of: "bob", to: "bea@new.example").hasAsked
            }
            let entries = try await site.takeEntries()
            #expect(entries.map(\.action) == [.undoFollow, .follow])
            #expect(entries.map { site.outbox.hosts(for: $0) } == [["b.example"], ["new.example"]])
        }
    }

    @Test("a thousand new followers push no mention out of the notifications")
    func notifications() async throws {
        try await Site.use { site in
            let post = try await site.post("Welcome, @alice")
            for number in 1...1_100 { await site.receive(.follow("alice"), by: Site.person("fan\(number)")) }
            let list = try #require(site.blog.index.read { $0.person("alice")?.notifications })
            #expect(list.contains { $0.isMention(in: post) })
            #expect((BlogLimits.followNotifications..<600).contains(list.count { $0.kind == .follow }))
            #expect(try await site.notifications(of: site.alice).first?.account.name == "fan1100@b.example")
        }
    }

    @Test("nobody escapes a block by moving, however many people block them")
    func blocks() async throws {
        try await Site.use { site in
            let (old, server) = (Site.person("bea"), site.blog.database.server)
            var new = Site.person("bea", at: "new.example")
            new.aliases = [old.id]
            try await site.federation.remember(old)
            let names = (1...300).map { AccountName("user\($0)") }
            for name in names {
                _ = try await site.blog.accounts.create(
                    name: name, password: TestMicroblog.password, role: .user, by: "a test")
                let block = Fact.block(by: name, AccountName(old.name))
                _ = try await server.write(Tuple(block.fields), to: block.space, key: nil)
            }
            #expect(await site.receive(.move(to: .remote(new)), by: old) == .done)
            #expect(names.filter { !site.federation.isBlocked($0.text, new.name) }.isEmpty)
        }
    }

    @Test("a user who moves away takes the followers along, once the new account names this one")
    func away() async throws {
        try await Site.use { site in
            var new = Site.person("bob", at: "new.example")
            try await site.federation.remember(new)
            try await site.blog.relationships.relate("bob", .follow, true, as: site.alice)
            await site.receive(.follow("bob"))
            _ = try await site.takeEntries()
            await expectProblem(.notAllowed) { try await site.federation.move(to: "@bob@new.example", as: site.bob) }
            new.aliases = ["\(FederatedMicroblog.address)/users/bob"]
            try await site.federation.remember(new)
            try await site.federation.move(to: "@bob@new.example", as: site.bob)
            #expect(site.federation.moving(of: "bob").successor == "bob@new.example")
            #expect(site.federation.moving(of: "bob").successorID == new.id)
            #expect(site.federation.successorID(of: "bob") == new.id)
            try await eventuallyMoved(site) {
                site.blog.relationships.relationship(of: "alice", to: "bob@new.example").hasAsked
            }
            let entries = try await site.takeEntries()
            #expect(entries.map(\.action) == [.profile, .move, .follow] && entries[1].object > 0)
            #expect(site.outbox.hosts(for: entries[1]) == ["b.example", "new.example"])
            try await site.federation.cancelMove(as: site.bob)
            #expect(site.federation.moving(of: "bob") == MovingState())
            #expect(try await site.takeEntries().map(\.action) == [.profile])
        }
    }

    @Test("two accounts that name each other move nobody")
    func circle() async throws {
        try await Site.use { site in
            var (one, two) = (Site.person("one"), Site.person("two"))
            (one.successor, one.aliases, two.successor, two.aliases) = (two.id, [two.id], one.id, [one.id])
            for person in [one, two] { try await site.federation.remember(person) }
            try await site.blog.relationships.relate("one@b.example", .follow, true, as: site.bob)
            _ = try await site.takeEntries()
            try await site.federationMaintenance.runMaintenance()
            #expect(try await site.takeEntries().isEmpty)
        }
    }
}
