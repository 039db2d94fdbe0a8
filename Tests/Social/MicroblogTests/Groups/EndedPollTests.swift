import BlogStore
import Synchronization
import Testing
import TupleSpace

@testable import BlogActions
@testable import BlogIndexing
@testable import BlogModel
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("An ended poll")
struct EndedPollTests {
    /// bob asks the choir, and carol and mallory disagree.
    private func ask(_ club: TestRehearsal) async throws -> TupleID {
        var draft = Draft(message: "Raise the fee?", topic: club.group.topic)
        draft.details.question = .poll(try Poll(options: ["Yes", "No"], lasting: 300, from: club.blog.clock.now))
        let id = try await club.blog.posts.post(draft, as: club.bob)
        _ = try await club.blog.posts.vote([0], in: id, as: club.carol)
        _ = try await club.blog.posts.vote([1], in: id, as: club.mallory)
        return id
    }

    /// Moves only the clock, so that no timer has noticed the end.
    private func passEnd(_ club: TestRehearsal) { club.time.milliseconds.withLock { $0 += 400_000 } }

    private func totals(of id: TupleID, at blog: Microblog) async throws -> [Int]? {
        try await blog.timelines.status(id, for: .member("bob")).original.post.results?.votes
    }

    @Test(
        "keeps its totals when a voter goes, also in a new index",
        arguments: ["left the site", "left the group", "removed", "suspended", "deleted", "blocked"], [true, false])
    func voterGoes(way: String, isStored: Bool) async throws {
        try await TestRehearsal.use { (club) async throws in
            let (blog, id) = (club.blog, try await ask(club))
            let results = PollResults(database: blog.database)
            passEnd(club)
            if isStored { try await results.storeMissing() }
            switch way {
            case "left the site": try await blog.accounts.formerMembers.markAsLeft("carol", by: .operator("a test"))
            case "left the group": try await blog.groups.leave(club.group, as: club.carol)
            case "removed": try await blog.groups.remove("carol", from: club.group, by: .user(club.bob))
            case "suspended": _ = try await blog.accounts.change("carol", byOperator: "a test", standing: .suspended)
            case "deleted": try await blog.accounts.deleteAccount(of: club.carol, password: TestMicroblog.password)
            default: try await blog.relationships.relate("carol", .block, true, as: club.bob)
            }
            #expect(try await totals(of: id, at: blog) == [1, 1])
            try await results.storeMissing()
            let other = Microblog(store: club.test.store)
            try await club.test.following(other) {
                try await other.database.catchUp(.linearizable)
                #expect(try await totals(of: id, at: other) == [1, 1])
            }
        }
    }

    @Test("gains no vote from somebody who joins the group later")
    func voterReturns() async throws {
        try await TestRehearsal.use { club in
            let (blog, id) = (club.blog, try await ask(club))
            try await blog.groups.remove("carol", from: club.group, by: .user(club.bob))
            passEnd(club)
            try await PollResults(database: blog.database).storeMissing()
            try await blog.groups.add(["carol"], to: club.group, by: .user(club.bob))
            #expect(try await totals(of: id, at: blog) == [0, 1])
        }
    }

    @Test("is not opened or replaced by an edit, and its result goes with the post")
    func editing() async throws {
        try await TestRehearsal.use { club in
            let (blog, id) = (club.blog, try await ask(club))
            passEnd(club)
            try await PollResults(database: blog.database).storeMissing()
            var details = try await blog.timelines.status(id, for: .member("bob")).original.post.details
            let ended = details.poll
            details.endPoll(at: blog.clock.now + .days(1))
            try await blog.posts.edit(id, "Raise the fee now?", details, as: club.bob)
            #expect(try await blog.timelines.status(id, for: .member("bob")).original.post.details.poll == ended)
            details.question = .poll(try Poll(options: ["No", "Yes"], lasting: 300, from: blog.clock.now))
            let changed = details
            await expectProblem(.invalid) { try await blog.posts.edit(id, "Raise the fee?", changed, as: club.bob) }

            func stored() async throws -> Int {
                try await blog.database.readAll(PollResult.template(post: id), from: BlogSpaces.settings).count
            }
            #expect(try await stored() == 1)
            try await blog.posts.delete(id, as: club.bob)
            #expect(try await stored() == 0)
        }
    }
}
