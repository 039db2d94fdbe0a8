import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Owners look after their group")
struct GroupOwnerTests {
    private func notices(of name: AccountName, _ choir: TestChoir) async throws -> [AccountEvent] {
        let sample = AccountNotice.event(.restored, key: 0, detail: nil).record(for: name)
        return try await choir.blog.database.readAll(
            sample.template(ignoring: .event, .key, .detail), from: sample.kind.space
        )
        .compactMap { PersonalRecord($0.tuple.fields)?[.event].text.flatMap(AccountEvent.init) }
    }

    /// Writes a tuple as a member's program could.
    private func write(_ fact: Fact, _ choir: TestChoir) async throws {
        try await choir.blog.database.commit(
            BlogTransaction([.write(fact.fields, to: fact.space)], federating: .nothing))
    }

    @Test("An owner sees, removes and restores the group's posts despite a block, and no others")
    func removing() async throws {
        try await TestChoir.use { (choir) async throws in
            let posts = choir.blog.posts
            let (inside, outside) = (
                try await choir.post("!choir rude", as: choir.carol), try await choir.post("elsewhere", as: choir.carol)
            )
            let own = try await choir.post("!choir hello", as: choir.bob)
            let message = try await choir.post("between us", .direct, answers: own, as: choir.carol)
            await expectProblem(.notAllowed) { try await posts.remove(own, as: choir.carol) }
            for id in [outside, message] {
                await expectProblem(.notAllowed) { try await posts.remove(id, as: choir.bob) }
            }
            try await write(.block(by: "carol", "bob"), choir)
            #expect(choir.readers(inside) == "bob carol" && !choir.readers(outside).contains("bob"))
            try await posts.remove(inside, canUndo: true, as: choir.bob)
            #expect(choir.readers(inside).isEmpty)
            #expect(try await notices(of: "carol", choir) == [.removedByOwner])
            #expect(try await choir.blog.database.decisions(about: "carol").isEmpty)
            try await posts.restore(inside, as: choir.bob)
            #expect(choir.readers(inside) == "bob carol")
            #expect(try await notices(of: "carol", choir).isEmpty)
        }
    }

    @Test("Only owners pin, up to the limit, and a pin goes with its post")
    func pinning() async throws {
        try await TestChoir.use { (choir) async throws in
            let (pins, extra) = (choir.blog.posts.groupPins, try await choir.post("!choir more", as: choir.carol))
            await expectProblem(.notAllowed) { try await pins.set(true, extra, as: choir.carol) }
            var ids: [TupleID] = []
            for number in 0..<GroupLimits.pins {
                ids.insert(try await choir.post("!choir song \(number)", as: choir.carol), at: 0)
                try await pins.set(true, ids[0], as: choir.bob)
            }
            #expect(pins.posts(in: choir.id) == ids)
            await expectProblem(.invalid) { try await pins.set(true, extra, as: choir.bob) }
            try await choir.blog.posts.remove(ids.removeLast(), canUndo: true, as: choir.carol)
            try await pins.set(true, extra, as: choir.bob)
            try await pins.set(false, ids.removeLast(), as: choir.bob)
            #expect(pins.posts(in: choir.id) == [extra] + ids)
        }
    }

    @Test("An owner cancels the event of somebody who has left, and cannot change its words")
    func cancelling() async throws {
        try await TestChoir.use { (choir) async throws in
            let blog = choir.blog
            try await choir.groups.add(["mallory"], to: choir.id, by: choir.owner)
            let start = EventTime(blog.clock.now + .days(9), offsetMinutes: 0)
            let plan = EventPlan(Occasion(start: start, end: nil, zone: "UTC", place: "Hall", isWeekly: false))
            var draft = Draft(message: "Rehearsal", topic: choir.id.topic)
            draft.details.question = .event(plan)
            let id = try await blog.posts.post(draft, as: choir.carol)
            _ = try await blog.posts.vote([EventAnswer.coming.rawValue], in: id, as: choir.mallory)
            try await choir.groups.leave(choir.id, as: choir.carol)
            await expectProblem(.notAllowed) { try await blog.events.setCancelled(true, id, as: choir.mallory) }
            await expectProblem(.notAllowed) {
                try await blog.events.change(id, to: plan, saying: "Party", as: choir.bob)
            }
            try await blog.events.setCancelled(true, id, as: choir.bob)
            let event = try await blog.events.event(id, for: "mallory")
            #expect(event.plan.isCancelled && event.post.ownText == "Rehearsal")
            let told = blog.index.read { $0.notificationFeed.notifications(of: "mallory") }
            #expect(told.filter { $0.kind == .eventChange }.map(\.from) == ["bob"])
        }
    }

    @Test("A succession is written, and the heir is told once", arguments: ["left", "removed", "deleted", "0.4.0"])
    func succession(cause: String) async throws {
        try await TestChoir.use { (choir) async throws in
            let database = choir.blog.database
            switch cause {
            case "left": try await choir.groups.leave(choir.id, as: choir.bob)
            case "removed": try await choir.groups.remove("bob", from: choir.id, by: .operator("a test"))
            case "deleted": try await choir.blog.accounts.deleteAccount(of: choir.bob, password: TestMicroblog.password)
            default:
                let steps = GroupSteps(try await database.topicState(choir.id))
                try await database.commit(BlogTransaction(steps.dismiss("bob", as: .left)))
                for _ in 0..<2 { try await GroupSuccession(database: database).settle() }
            }
            #expect(Array(try await database.topicState(choir.id)[.owner].names) == ["carol"])
            #expect(try await notices(of: "carol", choir) == [.inheritedGroup])
        }
    }

    @Test("An owner who resigns loses the right to remove posts")
    func resigning() async throws {
        try await TestChoir.use { (choir) async throws in
            let id = try await choir.post("!choir hello", as: choir.carol)
            try await choir.groups.setOwner("carol", true, of: choir.id, by: choir.owner)
            try await choir.groups.setOwner("bob", false, of: choir.id, by: choir.owner)
            await expectProblem(.notAllowed) { try await choir.blog.posts.remove(id, as: choir.bob) }
        }
    }

    @Test("A topic's commands keep reading and posting apart, and a refused opening changes nothing")
    func topics() async throws {
        try await TestChoir.use { (choir) async throws in
            let site = choir.blog.site
            let changes: [TopicChange] = [
                .isPrivate(true), .restricted(true), .reader("carol", true), .poster("bob", true), .reader("bob", true),
                .poster("mallory", true), .reader("mallory", true), .reader("mallory", false),
            ]
            for change in changes { try await site.change("board", change, by: "a test") }
            let rights = try await site.rights(of: "board")
            #expect(rights.readers == ["carol", "bob"] && rights.posters == ["bob", "mallory"])
            #expect(try await choir.blog.database.topicState(GroupID(topic: "board"))[.joined].contains("carol"))
            try await choir.post("#board secret", as: choir.bob)
            await #expect(throws: BlogError.topicStaysPrivate) {
                try await site.setRights(TopicRights(), of: "board", by: choir.alice)
            }
            #expect(try await site.rights(of: "board") == rights)
        }
    }

    @Test("The raw tuples of outsiders and former members show the group no name and no text")
    func rawTuples() async throws {
        try await TestChoir.use { (choir) async throws in
            let (timelines, id) = (choir.blog.timelines, try await choir.post("!choir hello", as: choir.carol))
            for name in ["bob", "mallory"] as [AccountName] {
                try await write(.favourite(by: name, post: id, author: "carol"), choir)
            }
            #expect(
                timelines.accounts(who: .favourite, id, StatusPage(limit: 5), for: "bob").accounts.map(\.name) == [
                    "bob"
                ])
            try await write(.edit(by: "carol", post: id, message: "rude", PostDetails()), choir)
            #expect(try await timelines.history(of: id, for: "bob").count == 2)
            try await choir.groups.leave(choir.id, as: choir.carol)
            #expect(try await timelines.history(of: id, for: "bob").count == 1)
        }
    }
}
