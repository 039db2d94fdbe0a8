@testable import BlogModel
import BlogStore
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import TupleSpace

@Suite("Public actions")
struct LocalActionTests {
    @Test("A public change without a LocalAction is a fault", arguments: [BlogSpaces.posts, BlogSpaces.accounts])
    func unnamed(_ space: String) async throws {
        let database = TestMicroblog().microblog.database
        let count = space == BlogSpaces.posts ? 3 : 5
        let written = Transaction.Step.write(Array(repeating: .string("a"), count: count), to: space)
        try await database.commit(BlogTransaction([written], federating: .nothing))
        await withKnownIssue { try await database.commit(BlogTransaction([written])) }
        // `replace` does not name its space.
        let read = Transaction.Guard.read(space: space, .init(Template(Array(repeating: .any, count: count))))
        let replaced = Transaction.Step.replace(.guard, with: Array(repeating: .string("b"), count: count))
        try await database.commitIfMatched(BlogTransaction(if: read, [replaced], federating: .nothing))
        await withKnownIssue { try await database.commitIfMatched(BlogTransaction(if: read, [replaced])) }
    }

    @Test("Private changes need no LocalAction")
    func notPublic() async throws {
        let database = TestMicroblog().microblog.database
        try await database.commit(
            BlogTransaction([.write(Fact.bookmark(by: "bob", post: 1).fields, to: BlogSpaces.own)]))
    }

    @Test("New posts have their own ids in their actions", arguments: [Visibility.public, .private], [false, true])
    func posts(_ visibility: Visibility, isScheduled: Bool) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "hi")
            draft.visibility = visibility
            _ = test.actions.take()
            if isScheduled {
                let later = try await blog.posts.schedule(draft, at: BlogClock().now + 3_600_000, as: bob)
                try await blog.posts.postScheduled(upTo: later.time)
            } else {
                _ = try await blog.posts.post(draft, as: bob)
            }
            let post = try #require(
                try await blog.timelines.statuses(.by("bob"), StatusPage(), for: "bob").statuses.first)
            #expect(test.actions.take() == [.post(post.id)])
        }
    }

    @Test("Each public change records its action, and a repeated or private change records none")
    func actions() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hi"), as: bob)
            _ = test.actions.take()
            let facts: [(Mark, Fact)] = [
                (.favourite, .favourite(by: "carol", post: post, author: "bob")),
                (.boost, .boost(by: "carol", post: post, author: "bob")),
            ]
            for (mark, fact) in facts {
                for isSet in [true, true, false, false] { try await blog.posts.mark(post, mark, isSet, as: carol) }
                #expect(test.actions.take() == [.add(fact), .remove(fact)])
            }
            try await blog.posts.mark(post, .bookmark, true, as: carol)
            #expect(test.actions.take().isEmpty)
            try await blog.posts.edit(post, "hello", PostDetails(), as: bob)
            try await blog.posts.delete(post, canUndo: true, as: bob)
            try await blog.posts.restore(post, as: bob)
            #expect(test.actions.take() == [.edit(post), .delete(post, by: "bob"), .restore(post, by: "bob")])

            // Programs can write a follow twice.
            let follow = Fact.follow(by: "carol", "bob")
            for _ in 1...2 {
                _ = try await test.raw("carol").write(Tuple(follow.fields), to: follow.space, key: nil)
            }
            for _ in 1...2 { try await blog.relationships.removeFollower("carol", as: bob) }
            #expect(test.actions.take() == [.remove(follow)])
            #expect(try await blog.database.server.count(follow.template, in: follow.space).count == 0)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            #expect(test.actions.take() == [.add(follow), .add(.block(by: "bob", "carol")), .remove(follow)])

            var profile = bob.account.profile
            profile.note = "tea"
            _ = try await blog.accounts.update(profile, of: bob)
            for standing in [Account.Standing.suspended, .active] {
                _ = try await blog.accounts.setStanding(standing, of: "bob", by: alice)
            }
            #expect(test.actions.take() == Array(repeating: .changeProfile(of: "bob"), count: 3))
        }
    }
}
