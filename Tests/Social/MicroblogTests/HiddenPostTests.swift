import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Counts and pages that could reveal hidden posts")
struct HiddenPostTests {
    @Test("The number of a topic's posts does not count those in private topics that name it")
    func topics() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            try await blog.site.change("board", .isPrivate(true), by: "a test")
            try await blog.site.change("board", .reader("alice", true), by: "a test")
            try await eventually("the topic is private") {
                blog.index.read {
                    $0.topicRules.isVisible("board", to: "alice") && !$0.topicRules.isVisible("board", to: nil)
                }
            }
            _ = try await blog.posts.post(.init(message: "more #tea", topic: "board"), as: alice)
            _ = try await blog.posts.post(.init(message: "my #tea"), as: bob)
            for (reader, count) in [(nil, 1), ("bob", 1), ("alice", 2)] as [(AccountName?, Int)] {
                #expect(
                    blog.timelines.topic("tea", for: reader.map(Reader.member), now: blog.clock.now).summary.posts
                        == count)
            }
        }
    }

    @Test("A page of replies does not end at the id of a hidden one")
    func answers() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let first = try await blog.posts.post(.init(message: "first"), as: bob)
            let early = try await blog.posts.post(.init(message: "early", inReplyTo: first), as: bob)
            var draft = Draft(message: "secret", inReplyTo: first)
            draft.visibility = .direct
            let secret = try await blog.posts.post(draft, as: bob)
            let open = try await blog.posts.post(.init(message: "open", inReplyTo: secret), as: bob)
            func page(before last: TupleID?) async throws -> PostThread {
                try await blog.timelines.thread(around: first, before: last, upTo: (5, 1), for: nil)
            }
            let newest = try await page(before: nil)
            #expect(newest.below.map(\.id) == [open])
            let end = try #require(newest.earlier)
            #expect(end != secret && end > early)
            #expect(try await page(before: end).below.map(\.id) == [early])
        }
    }

    @Test("An app's reply to a private message does not become public because a server has not heard of the message")
    func visibility() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let store = LateStore(test.store, late: BlogSpaces.limited)
            let other = Microblog(store: store)
            try await test.following(other, store) {
                #expect(try await other.posts.defaultVisibility(answering: nil, as: carol) == .public)
                store.gate.closeUntilAwaited()
                var draft = Draft(message: "@carol hello")
                draft.visibility = .direct
                let post = try await blog.posts.post(draft, as: bob)
                #expect(other.index.read { !$0.isPresent(post) })
                #expect(try await other.posts.defaultVisibility(answering: post, as: carol) == .direct)
                await expectProblem(.notFound) {
                    _ = try await other.posts.defaultVisibility(answering: post + 99, as: carol)
                }
            }
        }
    }
}
