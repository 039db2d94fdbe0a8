@testable import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Options for followed and muted people")
struct FollowOptionsTests {
    @Test("follow options filter the home timeline, and are removed by unfollowing")
    func following() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            let other = try await blog.posts.post(.init(message: "by mallory"), as: try await test.signIn("mallory"))
            let boost = try #require(try await blog.posts.mark(other, .boost, true, as: carol))
            var drafts = (["en", "de-AT", nil] as [String?]).map { language in
                var draft = Draft(message: "in \(language ?? "some language")")
                draft.details.language = language
                return draft
            }
            var posts: [TupleID] = []
            while !drafts.isEmpty { posts.append(try await blog.posts.post(drafts.removeFirst(), as: carol)) }
            func home() async throws -> Set<TupleID> {
                Set(try await blog.timelines.statuses(.home, StatusPage(), for: "bob").statuses.map(\.id))
            }
            #expect(try await home() == Set(posts + [boost]))
            var followOptions = FollowOptions()
            (followOptions.hidesBoosts, followOptions.languages, followOptions.wantsNotifications) = (
                true, ["de"], true
            )
            try await blog.relationships.setFollowOptions(followOptions, about: "carol", as: bob)
            #expect(try await home() == [posts[1], posts[2]])
            #expect(blog.relationships.relationship(of: "bob", to: "carol").followOptions == followOptions)
            #expect(blog.index.read { $0.followers.watchers(of: "carol")["bob"] != nil })
            #expect(!blog.timelines.isAtHome(posts[0], by: "carol", for: "bob"))
            followOptions.languages = ["no code!"]
            await expectProblem(.invalid) { [followOptions] in
                try await blog.relationships.setFollowOptions(followOptions, about: "carol", as: bob)
            }
            try await blog.relationships.relate("carol", .follow, false, as: bob)
            #expect(blog.relationships.followOptions(of: "bob", about: "carol") == FollowOptions())
        }
    }

    @Test("an existing follow can be repeated at the maximum number of follows, but a new one is refused")
    func atTheLimit() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            try await blog.relationships.follow(topic: "tea", true, as: bob)
            blog.index.change { state in
                for number in 1..<UInt64(BlogLimits.follows) {
                    state.factIndexer.change(
                        Fact.follow(by: "bob", AccountName("p\(number)")), TupleID(number), isPresent: true)
                }
                for number in 1..<UInt64(BlogLimits.followedTopics) {
                    state.factIndexer.change(
                        Fact.followedTopic(by: "bob", "t\(number)"), TupleID(10_000 + number), isPresent: true)
                }
            }
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            try await blog.relationships.follow(topic: "Tea", true, as: bob)
            await expectProblem(.tooMany) { try await blog.relationships.relate("mallory", .follow, true, as: bob) }
            await expectProblem(.tooMany) { try await blog.relationships.follow(topic: "rain", true, as: bob) }
        }
    }

    @Test("a mute can have a duration, and can let notifications through")
    func muting() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            _ = try await blog.posts.post(.init(message: "hello @bob"), as: carol)
            func notices() async throws -> Int {
                try await blog.notifications.notifications(of: bob, StatusPage()).count
            }
            try await blog.relationships.mute("carol", hearsThem: true, seconds: nil, as: bob)
            #expect(try await notices() == 1 && blog.relationships.relationship(of: "bob", to: "carol").isMuting)
            // A plain mute does not inherit earlier settings.
            try await blog.relationships.relate("carol", .mute, true, as: bob)
            #expect(try await notices() == 0)
            try await blog.relationships.mute("carol", hearsThem: false, seconds: 1, as: bob)
            #expect(
                try await notices() == 0
                    && blog.relationships.followOptions(of: "bob", about: "carol").mutedUntil != nil)
            await expectProblem(.invalid) {
                try await blog.relationships.mute("carol", hearsThem: true, seconds: .max, as: bob)
            }
            // For ever again: the former end must not count.
            try await blog.relationships.mute("carol", hearsThem: false, seconds: nil, as: bob)
            let own = Template([.literal(.string("mute")), .any, .any])
            #expect(
                try await test.raw("bob").readAll(own, from: BlogSpaces.own, page: Page(limit: 9)).tuples.count == 1)
            try await blog.relationships.relate("carol", .mute, false, as: bob)
            #expect(
                try await notices() == 1
                    && blog.relationships.followOptions(of: "bob", about: "carol") == FollowOptions())
        }
    }

    @Test("muting any post of a conversation silences the notifications of the whole conversation")
    func conversations() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let first = try await blog.posts.post(.init(message: "hello"), as: bob)
            let answer = try await blog.posts.post(.init(message: "hi", inReplyTo: first), as: carol)
            try await blog.relationships.muteConversation(of: answer, true, as: bob)
            _ = try await blog.posts.post(.init(message: "are you there, @bob?", inReplyTo: answer), as: carol)
            try await blog.posts.mark(first, .favourite, true, as: carol)
            _ = try await blog.posts.post(.init(message: "something else, @bob"), as: carol)
            #expect(try await blog.notifications.notifications(of: bob, StatusPage()).count == 1)
            #expect(try await blog.timelines.status(first, for: "bob").original.post.readerState[.isMuted])
            #expect(try await !blog.timelines.status(first, for: "carol").original.post.readerState[.isMuted])
            try await blog.relationships.muteConversation(of: first, false, as: bob)
            #expect(try await blog.notifications.notifications(of: bob, StatusPage()).count == 4)
        }
    }

    @Test("a note about a person is private to its author, and a follower can be removed")
    func notes() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.relationships.note("owes me a book", on: "carol", as: bob)
            try await blog.relationships.note("owes me two books", on: "carol", as: bob)
            #expect(blog.relationships.note(of: "bob", on: "carol") == "owes me two books")
            #expect(blog.relationships.note(of: "carol", on: "carol").isEmpty)
            let any = Template([.literal(.string("note")), .any, .any, .any])
            #expect(try await test.raw("carol").readAll(any, from: BlogSpaces.own, page: Page(limit: 9)).tuples.isEmpty)
            await expectProblem(.invalid) {
                try await blog.relationships.note(String(repeating: "a", count: 2_001), on: "carol", as: bob)
            }
            try await blog.relationships.note("", on: "carol", as: bob)
            #expect(blog.relationships.note(of: "bob", on: "carol").isEmpty)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.removeFollower("carol", as: bob)
            #expect(!blog.relationships.relationship(of: "bob", to: "carol").isFollowedBy)
        }
    }
}
