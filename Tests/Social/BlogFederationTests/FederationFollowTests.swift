@testable import BlogActions
import BlogIndexing
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Follows between this instance and others")
struct FederationFollowTests {
    private typealias Site = FederatedMicroblog

    private func approve(_ isSet: Bool, _ site: FederatedMicroblog) async throws {
        var preferences = site.blog.accounts.preferences(of: "bob")
        preferences.approvesFollowers = isSet
        try await site.blog.accounts.set(preferences, as: site.bob)
    }

    @Test("a follow of a remote user counts once they accept, and ends with a Reject")
    func elsewhere() async throws {
        try await Site.use { site in
            let (relationships, bea) = (site.blog.relationships, AccountName("bea@b.example"))
            await expectProblem(.notFound) { try await relationships.relate(bea, .follow, true, as: site.bob) }
            try await site.federation.remember(Site.person("bea"))
            for _ in 1...2 { try await relationships.relate(bea, .follow, true, as: site.bob) }
            let follow = try #require(try await site.takeEntries().first)
            #expect(follow.action == .follow && follow.to == [bea.text] && follow.person == "bob" && follow.object > 0)
            #expect(site.outbox.hosts(for: follow) == ["b.example"])
            #expect(relationships.relationship(of: "bob", to: bea).hasAsked && site.isLinked(bea.text))
            #expect(site.federation.hasAsked("bob", toFollow: bea.text) && site.federation.isFollowed(bea.text))
            #expect(!site.federation.hasAsked("alice", toFollow: bea.text))
            // The person stays known while somebody follows them.
            try await site.prune(afterDays: 60)
            let bob = try await site.test.signIn("bob")
            for _ in 1...2 { #expect(await site.receive(.accept("bob")) == .done) }
            #expect(relationships.relationship(of: "bob", to: bea).isFollowing)
            #expect(
                site.federation.person(bea) != nil
                    && site.blog.accounts.counts(of: bea, isForOutsider: false).followers == 1)

            try await relationships.relate(bea, .follow, false, as: bob)
            let undo = try #require(try await site.takeEntries().first)
            #expect(undo.action == .undoFollow && undo.object == follow.object && undo.to == [bea.text])
            #expect(!relationships.relationship(of: "bob", to: bea).isFollowing)
            // An `Accept` of a withdrawn request has no effect, and the next request needs its own.
            await site.receive(.accept("bob"))
            try await relationships.relate(bea, .follow, true, as: bob)
            #expect(relationships.relationship(of: "bob", to: bea).hasAsked)
            await site.receive(.accept("bob"))
            await site.receive(.reject("bob"))
            #expect(relationships.relationship(of: "bob", to: bea) == Relationship())
        }
    }

    @Test("a remote follow waits for the user's decision, which is delivered")
    func waiting() async throws {
        try await Site.use { site in
            try await approve(true, site)
            #expect(try await site.takeEntries().map(\.action) == [.profile])
            for number in 1...2 { await site.receive(.follow("bob"), id: "https://b.example/f/\(number)") }
            #expect(
                try await site.takeEntries().isEmpty
                    && site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 0)
            _ = try await site.post("hello")
            let post = try #require(try await site.takeEntries().first)
            #expect(site.outbox.hosts(for: post).isEmpty)
            try await site.blog.relationships.answer(requestBy: "bea@b.example", isAccepted: true, as: site.bob)
            let accept = try #require(try await site.takeEntries().first)
            #expect(accept.action == .accept && accept.uri == "https://b.example/f/2" && accept.to == ["bea@b.example"])
            #expect(site.outbox.hosts(for: post).isEmpty, "a post from before the answer")
            await site.receive(.follow("bob"), id: "https://b.example/f/3")
            #expect(try await site.takeEntries().map(\.action) == [.accept], "who is a follower is accepted again")
            await site.receive(.undo(.follow("bob"), id: "https://b.example/f/3"))
            await site.receive(.follow("bob"), id: "https://b.example/f/4")
            #expect(site.blog.relationships.requestCount(to: "bob") == 1)
            try await site.blog.relationships.answer(requestBy: "bea@b.example", isAccepted: false, as: site.bob)
            #expect(try await site.takeEntries().map(\.action) == [.reject])
            try await eventually("nothing links her any more") { !site.isLinked("bea@b.example") }
        }
    }

    @Test("all waiting remote followers are accepted once approval is turned off")
    func opening() async throws {
        try await Site.use { site in
            await site.receive(.follow("bob"), by: Site.person("early"), id: "https://b.example/f/0")
            try await approve(true, site)
            for name in ["bea", "ben"] {
                await site.receive(.follow("bob"), by: Site.person(name), id: "https://b.example/f/\(name)")
            }
            _ = try await site.takeEntries()
            try await approve(false, site)
            await site.receive(.follow("bob"), by: Site.person("late"), id: "https://b.example/f/9")
            try? await site.federationMaintenance.runMaintenance()
            var accepted: [OutboxEntry] = []
            // The servers may also do this by themselves meanwhile.
            try await eventually("both are accepted") {
                accepted += try await site.takeEntries().filter { $0.action == .accept }
                return accepted.count >= 3 && site.blog.index.read(\.requests.acceptingRecords).isEmpty
            }
            #expect(accepted.compactMap(\.uri).sorted() == ["9", "bea", "ben"].map { "https://b.example/f/\($0)" })
            #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 4)
        }
    }

    @Test("a late copy of a follow that was undone is refused, and the same activity counts a minute later")
    func copies() async throws {
        try await Site.use { site in
            let (id, digest) = ("https://b.example/follows/bea/bob", [UInt8](repeating: 5, count: 32))
            await site.receive(.follow("bob"), id: id, digest: digest)
            await site.receive(.undo(.follow("bob"), id: id))
            _ = try await site.takeEntries()
            #expect(await site.receive(.follow("bob"), id: id, digest: digest) == .done)
            #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 0)
            #expect(try await site.takeEntries().map(\.action) == [.reject])
            // A new activity is no copy.
            await site.receive(.follow("bob"), id: "https://b.example/f/2")
            #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1)
        }
    }

    @Test("the new owner of a handle neither inherits nor ends the follows of the former owner")
    func namesakes() async throws {
        try await Site.use { site in
            var ben = Site.person("ben")
            try await site.federation.remember(ben)
            await site.receive(.follow("bob"))
            #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1)
            ben.name = "bea@b.example"
            try await site.federation.remember(ben)
            try await site.federationMaintenance.runMaintenance()
            let owner = try #require(site.blog.accounts.account(handle: "bea@b.example"))
            #expect(
                owner.remoteID == ben.id
                    && !site.blog.relationships.relationship(of: "bob", to: owner.name).isFollowedBy)
            #expect(
                site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1,
                "the former owner still follows")
        }
    }

    @Test("a user sees nothing from an instance that they block, and nobody there follows them")
    func hosts() async throws {
        try await Site.use { site in
            let (relationships, answered) = (site.blog.relationships, try site.known(try await site.post("hello")))
            await site.receive(.follow("bob"))
            await site.receive(.post(try Site.note("hi"), answers: answered))
            let reply = try #require(site.federation.post(uri: "https://b.example/p/1")).id
            try await relationships.relate("bea@b.example", .follow, true, as: site.bob)
            _ = try await site.takeEntries()
            for host in ["nothing", "blog.example"] {
                await expectProblem(.invalid) { try await relationships.block(host: host, true, as: site.bob) }
            }
            try await relationships.block(host: " https://B.example/about ", true, as: site.bob)
            #expect(relationships.hosts(blockedBy: "bob") == ["b.example"])
            #expect(try await Set(site.takeEntries().map(\.action)) == [.undoFollow, .reject])
            #expect(relationships.relationship(of: "bob", to: "bea@b.example").isBlockingHost)
            #expect(
                site.federation.isBlocked("bob", "bea@b.example")
                    && !site.federation.isBlocked("alice", "bea@b.example"))
            #expect(try await site.notifications(of: site.bob).isEmpty)
            #expect(try await site.blog.timelines.statuses([reply], for: "bob").isEmpty)
            #expect(try await site.blog.timelines.statuses([reply], for: "alice").count == 1)
            await expectProblem(.notAllowed) {
                try await relationships.relate("bea@b.example", .follow, true, as: site.bob)
            }
            #expect(try await site.blog.exports.export(of: site.bob).personal.blockedHosts == ["b.example"])
            try await relationships.block(host: "b.example", false, as: site.bob)
            #expect(try await site.blog.timelines.statuses([reply], for: "bob").count == 1)
            try await relationships.block(host: "Bücher.example", true, as: site.bob)
            #expect(relationships.hosts(blockedBy: "bob") == ["xn--bcher-kva.example"])
        }
    }
}
