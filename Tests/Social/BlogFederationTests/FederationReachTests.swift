import BlogStore
@testable import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Whom an action reaches")
struct FederationReachTests {
    private typealias Site = FederatedMicroblog

    @Test("the hourly limit drops only the entries that a user's programs write")
    func seal() async throws {
        try await Site.use { site in
            var forged = OutboxEntry(.like, by: "bob")
            forged.seal = 1
            // The hour may end in between.
            for _ in 1...3 {
                try await site.blog.database.commit(BlogTransaction(Array(repeating: forged.step(), count: 600)))
            }
            _ = try await site.post("hello")
            let entries = try await site.outbox.outgoing().entries
            var queue = OutboxQueue()
            for entry in entries { queue.add(entry) }
            #expect(entries.suffix(2).map { queue[$0.id]?.action } == [nil, .post])
            let scheduler = DeliveryScheduler(entries, [], [])
            site.outbox.reportRefused(among: entries.suffix(1), by: scheduler)
            #expect(site.blog.log.leftOut.all.isEmpty)
            site.outbox.reportRefused(among: entries, by: scheduler)
            #expect(site.blog.log.leftOut.all == [.init("outgoing activity", of: "bob", from: .job)])
        }
    }

    @Test("admins are told of a program's entry that is too large to deliver", arguments: [false, true])
    func oversized(whileSending: Bool) async throws {
        try await Site.use { site in
            let news = whileSending ? try await site.outbox.outgoing().news : nil
            var entry = OutboxEntry(.vote, by: "bob")
            entry.subject = String(repeating: "x", count: FederationLimits.entryBytes + 1)
            _ = try await site.test.raw("bob").write(Tuple(entry.fields), to: FederationSpaces.out, key: nil)
            if let news {
                _ = try await site.post("hello")
                for await _ in news { break }
            } else {
                #expect(try await !site.outbox.hasWork(at: site.blog.clock.now))
            }
            #expect(site.blog.log.leftOut.all == [.init("outgoing activity", of: "bob", from: .job)])
        }
    }

    @Test("an edit reaches the instances that reacted to the post or were mentioned before")
    func edits() async throws {
        try await Site.use { site in
            try await site.federation.remember(Site.person("eve", at: "e.example"))
            let post = try await site.post("@eve@e.example call 555 0100")
            await site.receive(.post(try Site.note("ok"), answers: try site.known(post)))
            await site.receive(.like(try site.known(post)), by: Site.person("cy", at: "c.example"))
            await site.receive(.boost(try site.known(post)), by: Site.person("di", at: "d.example"))
            try await site.blog.posts.edit(post, "removed", PostDetails(), as: site.bob)
            let edit = try #require(try await site.takeEntries().last)
            #expect(site.outbox.hosts(for: edit) == ["b.example", "c.example", "d.example", "e.example"])
        }
    }

    @Test("a deletion needs the inboxes of followers and mentioned people, and tries that of a blocker last")
    func personalInboxes() async throws {
        try await Site.use { site in
            var people = ["follower", "named", "other", "blocker"].map { Site.person($0) }
            for place in people.indices {
                (people[place].sharedInbox, people[place].fetched) = (nil, UInt64(place + 1))
                try await site.federation.remember(people[place])
            }
            await site.receive(.follow("bob"), by: people[0])
            await site.receive(.block("bob"), by: people[3])
            let post = try await site.post("Hello @named@b.example")
            _ = try await site.blog.posts.delete(post, as: site.bob)
            var deletion = try #require(try await site.takeEntries().last)
            deletion.action = .delete
            let found = site.outbox.addressees(of: deletion, at: "b.example")
            #expect(found.required.map(\.name) == ["named@b.example", "follower@b.example"])
            #expect(found.substitutes.map(\.name) == ["other@b.example", "blocker@b.example"])
        }
    }

    @Test("an instance cannot aim many deliveries at another host")
    func foreignInboxes() async throws {
        try await Site.use { site in
            for number in 1...30 {
                var person = Site.person("p\(number)")
                person.sharedInbox = "https://victim.example/\(number)"
                await site.receive(.follow("bob"), by: person)
            }
            _ = try await site.post("hello")
            #expect(
                site.outbox.addressees(of: try #require(try await site.takeEntries().last), at: "b.example").required
                    .count == 20
            )
        }
    }

    @Test("only followers see a followers-only boost")
    func closedBoost() async throws {
        try await Site.use { site in
            let post = try await site.post("strike on Monday")
            try await site.letFollow(Site.person("bea"), as: site.alice)
            var activity = VerifiedActivity(
                .boost(try site.known(post)), by: Site.person("bea"), id: "https://b.example/a/1", digest: [1])
            activity.isClosed = true
            #expect(await site.inbox.apply(activity) == .done)
            let boost = try #require(try await site.home(of: "alice").first)
            for reader: AccountName? in [nil, "bob", "carol"] {
                #expect(try await site.blog.timelines.statuses([boost], for: reader.map(Reader.member)).isEmpty)
                #expect(
                    site.blog.timelines.accounts(who: .boost, post, StatusPage(), for: reader.map(Reader.member))
                        .accounts.isEmpty)
                #expect(
                    try await site.blog.timelines.status(post, for: reader.map(Reader.member)).original.post.boosts == 0
                )
            }
            #expect(try await site.notifications(of: site.bob).isEmpty)
        }
    }

    @Test("the author learns of a message that waits for an hour, until it is delivered")
    func delayed() async throws {
        try await Site.use { site in
            try await site.federation.remember(Site.person("bea"))
            _ = try await site.post("@bea@b.example hello", .direct)
            var record = HostRecord(host: "b.example")
            record.silentSince = 1
            try await site.blog.database.commit(
                BlogTransaction([
                    .write(
                        space: FederationSpaces.hosts, .init(record.fields.map { Transaction.Field.value($0) }),
                        lease: .forever)
                ]))
            for (days, count): (UInt64, Int) in [(0, 0), (1, 1), (2, 1)] {
                try await site.prune(afterDays: days)
                #expect(try await site.notifications(of: site.bob).count == count)
            }
            await site.outbox.noteDelivered(try #require(try await site.takeEntries().last), to: "b.example")
            #expect(try await site.notifications(of: site.bob).isEmpty)
        }
    }
}
