import BlogStore
@testable import BlogTimelines
@testable import Microblog
@testable import MicroblogFixtures
import Semaphores
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("The size of responses")
struct ResponseLimitTests {
    /// Stores a tuple without the screen for posts, as earlier releases did.
    @discardableResult
    private func plant(
        _ fields: [Value], as name: String = "bob", in space: String = BlogSpaces.relations, _ test: TestMicroblog
    ) async throws
        -> TupleID
    {
        let written = try await test.raw(name).write(Tuple(fields), to: space, key: nil)
        try await test.microblog.database.catchUp(.linearizable)
        return written.id
    }

    private func post(_ message: String, by name: String = "bob", _ test: TestMicroblog) async throws -> TupleID {
        try await plant(
            PostTuple.plain(user: name, topic: "tea", message: message).fields, as: name, in: BlogSpaces.posts, test)
    }

    /// Its estimated size is a megabyte.
    private static let long = String(repeating: "# ", count: 5_000)

    @Test("oversized fields are left out and reported, and the post keeps its warning and its rule for replies")
    func oversizedFields() async throws {
        try await TestMicroblog.use { test in
            let (blog, huge) = (test.microblog, String(repeating: "x", count: 70_000))
            let ids = [try await post("hi", test), try await post(huge, test), try await post("ho", by: "carol", test)]
            var details = PostDetails()
            (details.language, details.warning, details.replyPolicy) = (huge, huge, .nobody)
            try await plant(Fact.details(by: "bob", post: ids[0], details).fields, test)
            let list = try await blog.timelines.statuses(ids, for: nil)
            try #require(list.map(\.id) == ids && list.allSatisfy { $0.renderedBytes < 10_000 })
            let shown = list[0].original.post.details
            #expect(shown.language == nil && shown.warning.hasPrefix("xxx") && shown.replyPolicy == .nobody)
            #expect(list.map(\.original.post.isShortened) == [false, true, false])
            #expect(
                try await blog.timelines.status(ids[1], for: nil).original.post.message.utf8.count
                    == ResponseLimits.messageBytes)
            #expect(Set(blog.log.leftOut.all.map(\.owner)) == ["bob"])
        }
    }

    @Test("long posts are shortened beyond the limit of a list, and push out nobody's post")
    func longPosts() async throws {
        try await TestMicroblog.use { test in
            let timelines = test.microblog.timelines
            let ordinary = String(repeating: "茶", count: 500)
            let ids =
                Array(repeating: try await post(Self.long, test), count: 20) + [
                    try await post(ordinary, by: "carol", test)
                ]
            let list = try await timelines.statuses(ids, for: nil)
            #expect(
                list.map(\.id) == ids && list.first?.original.post.message == Self.long
                    && list.last?.original.post.message == ordinary)
            #expect(list.map(\.renderedBytes).reduce(0, +) < ResponseLimits.longPostsBytes + 1_000_000)
            #expect(
                try await timelines.statuses(ids, for: nil, upTo: 2_500_000).map(\.account.name) == [
                    "bob", "bob", "carol",
                ])
        }
    }

    @Test("a history has the newest versions that fit, with their numbers")
    func history() async throws {
        try await TestMicroblog.use { test in
            let id = try await post("now", test)
            for _ in 1...6 {
                try await plant(Fact.edit(by: "bob", post: id, message: Self.long, PostDetails()).fields, test)
            }
            let versions = try await test.microblog.timelines.history(of: id, for: nil)
            #expect(versions.map(\.number) == [5, 6, 7] && versions.last?.message == "now")
            #expect(test.microblog.log.leftOut.all.map(\.owner) == ["bob"])
        }
    }

    @Test("an export beyond the server's memory is refused")
    func export() async throws {
        try await TestMicroblog.use({ $0.exportBytes = 1_500_000 }) { test in
            let bob = try await test.signIn("bob")
            _ = try await post(Self.long, test)
            #expect(try await test.microblog.exports.export(of: bob).posts.map(\.message) == [Self.long])
            _ = try await post(Self.long, test)
            await expectProblem(.invalid) { _ = try await test.microblog.exports.export(of: bob) }
        }
    }

    @Test("a large response waits until the request before it has ended, and ordinary ones do not")
    func turns() async throws {
        try await TestMicroblog.use { test in
            let timelines = test.microblog.timelines
            let (long, short) = (try await post(Self.long, test), try await post("hi", test))
            @Sendable func request(_ ids: [TupleID]) async throws -> Int {
                try await RequestScope.run { try await timelines.statuses(ids, for: nil).count }
            }
            let second = try await RequestScope.run {
                _ = try await timelines.statuses([long, short], for: nil)
                try #require(timelines.turns.large.running == 1)
                let second = Task { try await request([long, short]) }
                try await eventually("the second request waits") { timelines.turns.large.waiting == 1 }
                #expect(try await request([short, short]) == 2)
                return second
            }
            #expect(try await second.value == 2)
            #expect(timelines.turns.large.running == 0)
        }
    }
}
