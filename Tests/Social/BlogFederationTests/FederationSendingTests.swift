@testable import BlogIndexing
import BlogStore
import Federation
@testable import IndexFixtures
import IndexRuntime
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("The state that the delivering server needs")
struct FederationSendingTests {
    private typealias Site = FederatedMicroblog

    @Test("posts go to earlier followers, mentioned people and the author of the parent post")
    func recipients() async throws {
        try await Site.use { site in
            let (federation, first) = (site.federation, try await site.post("hello"))
            let people = [("bea", "b.example"), ("ben", "b.example"), ("cy", "c.example"), ("dan", "d.example")].map {
                Site.person($0, at: $1)
            }
            await site.receive(.follow("bob"), by: people[0], id: "https://b.example/f/1")
            await site.receive(.follow("bob"), by: people[1], id: "https://b.example/f/2")
            let note = try Site.note("hi", id: "https://c.example/p/1")
            await site.receive(.post(note, answers: try site.known(first)), by: people[2])
            try await federation.remember(people[3])
            let answered = try #require(federation.post(uri: note.id))
            _ = try await site.post("@Dan@D.example @eve@e.example", answers: answered.id)
            let entries = try await site.takeEntries().filter { $0.action == .post }
            #expect(entries.map { site.outbox.hosts(for: $0) } == [[], ["b.example", "c.example", "d.example"]])
            for host in ["b.example", "c.example", "d.example"] {
                #expect(site.outbox.isRecipient(host, of: entries[1]) && !site.outbox.isRecipient(host, of: entries[0]))
            }
            // Both people share an inbox.
            #expect(site.outbox.addressees(of: entries[1], at: "b.example").required.count == 1)
            let post = entries[1].object
            #expect(site.outbox.unknownPeople(in: post) == ["eve@e.example"])
            let secret = try await site.post("@eve@e.example", .private)
            #expect(site.outbox.unknownPeople(in: secret) == ["eve@e.example"])
            #expect(site.outbox.hosts(for: try #require(try await site.takeEntries().first)) == ["b.example"])
            try await federation.remember(Site.person("eve", at: "e.example"), resending: entries[1])
            let more = try #require(try await site.takeEntries().first)
            #expect(site.outbox.hosts(for: more) == ["e.example"] && more.object == entries[1].object)
            #expect(site.outbox.unknownPeople(in: post).isEmpty)

            try await site.blog.posts.delete(post, canUndo: true, as: site.bob)
            var deletion = try #require(try await site.takeEntries().first)
            #expect(site.outbox.hosts(for: deletion).isEmpty, "the minute is not over")
            deletion.action = .delete
            #expect(site.outbox.hosts(for: deletion) == ["b.example", "c.example", "d.example", "e.example"])
            (deletion.id, deletion.mentioned) = (entries[0].id, [])
            #expect(site.outbox.hosts(for: deletion).isEmpty, "servers that were unknown then")
        }
    }

    @Test("the scheduler learns of each activity once its recipients are known")
    func news() async throws {
        try await Site.use { site in
            await site.receive(.follow("bob"))
            let known = try await site.post("before")
            let (entries, hosts, late, news) = try await site.outbox.outgoing()
            #expect(entries.map(\.action) == [.accept, .post] && hosts.isEmpty && late.isEmpty)
            let post = try await site.post("after")
            try await site.blog.posts.delete(known, canUndo: true, as: site.bob)
            try await site.blog.posts.restore(known, as: site.bob)
            var heard: [OutgoingChange] = []
            for await one in news {
                heard.append(one)
                if heard.count == 3 { break }
            }
            guard case .written(let entry) = heard[0], case .written(let deletion) = heard[1],
                case .removed(let id) = heard[2]
            else {
                Issue.record("\(heard)")
                return
            }
            #expect(entry.object == post && site.outbox.hosts(for: entry) == ["b.example"])
            #expect(deletion.action == .deleting && id == deletion.id)
            let status = try #require(try await site.outbox.publicPost(post, isSent: true))
            #expect(status.original.post.message == "after")
        }
    }

    @Test("activities about posts that do not exist delay no others")
    func nonsense() async throws {
        try await Site.use { site in
            let news = try await site.outbox.outgoing().news
            let (bob, entry) = (site.test.raw("bob"), Tuple(OutboxEntry(.post, by: "bob", object: 1).fields))
            for _ in 1...400 { _ = try await bob.write(entry, to: FederationSpaces.out, key: nil) }
            let (post, began) = (try await site.post("hello"), ContinuousClock.now)
            for await one in news { if case .written(let entry) = one, entry.object == post { break } }
            #expect(ContinuousClock.now - began < .seconds(60))
        }
    }

    @Test("a server whose index is being built anew sends nothing")
    func rebuilding() async throws {
        try await Site.use { site in
            let now = site.blog.clock.now
            _ = try await site.post("hello")
            #expect(try await site.outbox.hasWork(at: now))
            site.blog.index.progress.interrupt(.loading)
            #expect(try await site.outbox.hasWork(at: now) == false)
            await expectProblem(.notReady) { _ = try await site.outbox.outgoing() }
        }
    }

    @Test("an idle cluster has no work, whatever users write")
    func work() async throws {
        try await Site.use { site in
            let now = site.blog.clock.now
            #expect(try await site.outbox.hasWork(at: now) == false)
            _ = try await site.post("hello")
            #expect(try await site.outbox.hasWork(at: now))
            await site.outbox.waitForWork(lookingEvery: .seconds(60))
            let claim = site.outbox.claimToSend
            #expect(try await claim.take(for: .seconds(10)))
            let entry = try #require(try await site.outbox.outgoing().entries.last)
            func settled(_ nextTry: UInt64) -> [Transaction.Step] {
                [
                    .takeIfAny(space: FederationSpaces.hosts, .init(SettledRecord.template)),
                    .write(SettledRecord(entry: entry.id, nextTry: nextTry).fields, to: FederationSpaces.hosts),
                ]
            }
            #expect(try await site.outbox.record(settled(0), under: claim))
            #expect(try await site.outbox.hasWork(at: now) == false)
            let nonsense = Tuple([.string("bob")] + Array(repeating: Value.int(1), count: 4))
            _ = try await site.test.raw("bob").write(nonsense, to: FederationSpaces.out, key: nil)
            #expect(try await site.outbox.hasWork(at: now) == false)
            #expect(try await site.outbox.record(settled(now.milliseconds + 10), under: claim))
            #expect(try await site.outbox.hasWork(at: now) == false)
            #expect(try await site.outbox.hasWork(at: now + 10))
            await site.test.store.pass(milliseconds: 20_000)
            #expect(try await site.outbox.record(settled(0), under: claim) == false)
        }
    }

    @Test("only unreachable instances are noted when they send something")
    func heard() async throws {
        try await Site.use { site in
            let server = site.blog.database.server
            var record = HostRecord(host: "b.example")
            _ = try await server.write(Tuple(record.fields), to: FederationSpaces.hosts, key: nil)
            (record.host, record.failures, record.silentSince, record.sent) = ("c.example", 2, 5, 1)
            _ = try await server.write(Tuple(record.fields), to: FederationSpaces.hosts, key: nil)
            for host in ["a.example", "b.example", "c.example", "c.example"] { await site.outbox.hear(from: host) }
            let heard = try await server.readAll(
                HeardRecord.template, from: FederationSpaces.hosts, page: Page(limit: 9))
            #expect(heard.tuples.compactMap { HeardRecord($0.tuple.fields)?.host } == ["c.example"])
            _ = try await site.post("hello")
            let overview = try await site.federationAdmin.overview()
            #expect(overview.silent.map(\.host) == ["c.example"] && overview.waiting == 1)
        }
    }

    @Test("a blocked instance is forgotten, with its subdomains")
    func rules() async throws {
        try await Site.use { site in
            let (federation, post) = (site.federation, try site.known(try await site.post("hello")))
            let (bea, ben) = (Site.person("bea", at: "x.b.example"), Site.person("ben", at: "xb.example"))
            for person in [bea, ben] {
                await site.receive(.follow("bob"), by: person, id: "\(person.id)/f")
                let note = try Site.note("hi", id: "\(person.id)/p")
                await site.receive(.post(note, answers: post), by: person, id: "\(person.id)/c")
            }
            await expectProblem(.notAllowed) {
                try await site.federationAdmin.set(HostRule(.block, "b.example"), by: site.bob)
            }
            for wrong in ["", "b", "blog.example", "b example.org"] {
                await expectProblem(.invalid, "\(wrong)") {
                    try await site.federationAdmin.set(HostRule(.block, wrong), by: site.alice)
                }
            }
            try await site.federationAdmin.set(HostRule(.block, " https://B.example/about "), by: site.alice)
            #expect(federation.isBlocked(host: "x.b.example") && federation.isBlocked(host: "B.example:8443"))
            #expect(federation.isBlocked(host: "bea@x.b.example") && !federation.isBlocked(host: "xb.example"))
            try await site.prune(afterDays: 31)
            #expect(federation.person("bea@x.b.example") == nil && federation.post(uri: "\(bea.id)/p") == nil)
            #expect(
                federation.person("ben@xb.example") != nil
                    && site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1)
            // Moderators suspend single people.
            try await site.federationAdmin.suspend("ben@xb.example", true, reason: "spam", by: site.alice)
            #expect(
                site.blog.accounts.account(named: "ben@xb.example")?.standing == .suspended
                    && !federation.isBlocked(host: "xb.example"))
            #expect(try await site.federationAdmin.storedRules().map(\.rule.host) == ["b.example", "ben@xb.example"])
            // The command has no index. The servers note the block, and then look at nobody any more.
            try await federation.remember(Site.person("cy", at: "c.example"))
            try await site.federationAdmin.set(HostRule(.block, "c.example"), byOperator: "olga")
            try await eventually("cy is blocked") { federation.person("cy@c.example")?.blockedSince != nil }
            #expect(site.blog.index.read(\.federation.suspensions.unsettledActors).isEmpty)
            try await site.federationAdmin.removeRule(for: "c.example", byOperator: "olga")
            try await site.federationAdmin.removeRule(for: "b.example", by: site.alice)
            try await eventually("the rule is gone") { !federation.isBlocked(host: "b.example") }
        }
    }

    @Test("a remote follower stays cached, and other actors expire after a month")
    func leases() async throws {
        try await Site.use { site in
            let (bea, ben) = (Site.person("bea"), Site.person("ben"))
            for person in [bea, ben] { try await site.federation.remember(person) }
            await site.receive(.follow("bob"), by: bea)
            try await site.prune(afterDays: 31)
            try await eventually("ben is forgotten") { site.federation.person("ben@b.example") == nil }
            #expect(site.federation.person(id: bea.id) != nil && site.federation.person(keyID: bea.keyID) != nil)
            await site.receive(.undo(.follow("bob"), id: "https://b.example/a/1"), by: bea)
            try await site.federationMaintenance.runMaintenance()
            try await site.prune(afterDays: 31)
            try await eventually("bea is forgotten") { site.federation.person("bea@b.example") == nil }
        }
    }
}
