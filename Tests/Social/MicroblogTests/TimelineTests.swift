@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("Timelines")
struct TimelineTests {
    private func messages(_ list: StatusList) -> [String] { list.statuses.map(\.original.post.message) }

    @Test("home shows followed people and topics and the user's own posts, but no replies to strangers")
    func home() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            let (alice, bob, carol) = (
                try await test.signIn("alice"), try await test.signIn("bob"), try await test.signIn("carol")
            )
            try await blog.relationships.relate("bob", .follow, true, as: alice)
            try await blog.relationships.follow(topic: "Tea", true, as: alice)
            _ = try await blog.posts.post(.init(message: "by me"), as: alice)
            let first = try await blog.posts.post(.init(message: "by bob"), as: bob)
            let other = try await blog.posts.post(.init(message: "by carol"), as: carol)
            _ = try await blog.posts.post(.init(message: "carol has #tea"), as: carol)
            _ = try await blog.posts.post(.init(message: "to carol", inReplyTo: other), as: bob)
            try await blog.posts.mark(other, .boost, true, as: bob)
            // A raw tuple, with the hashtag in its text.
            _ = try await test.raw("mallory").write(
                PostTuple.plain(user: "mallory", topic: "x", message: "raw #TEA"), to: "blog", key: nil)
            let expected = ["raw #TEA", "by carol", "carol has #tea", "by bob", "by me"]
            try await eventually("the raw post is indexed") {
                try await messages(blog.timelines.statuses(.home, StatusPage(), for: "alice")) == expected
            }
            // Streams and the timeline agree.
            let home = Set(try await blog.timelines.statuses(.home, StatusPage(), for: "alice").statuses.map(\.id))
            for status in try await blog.timelines.statuses(.everything, StatusPage(), for: nil).statuses {
                let isPresent = blog.timelines.isAtHome(status.id, by: status.account.name, for: "alice")
                // A boosted post appears as the boost.
                #expect(isPresent == home.contains(status.id), "\(status.original.post.message)")
            }
            try await blog.relationships.relate("bob", .mute, true, as: alice)
            #expect(
                try await messages(blog.timelines.statuses(.home, StatusPage(), for: "alice")) == [
                    "raw #TEA", "carol has #tea", "by me",
                ])
            // Only conversations are shown as muted.
            #expect(try await !blog.timelines.status(first, for: "alice").original.post.readerState[.isMuted])
        }
    }

    @Test("home pages have the newest posts of all followed people, and reflect unfollows and blocks")
    func fullHome() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            var authors: [SignedInUser] = []
            for name in ["bob", "carol", "mallory"] as [AccountName] {
                authors.append(try await test.signIn(name))
                try await blog.relationships.relate(name, .follow, true, as: alice)
            }
            // Each writes more in a row than a page has, and the first of them has also the last word.
            var posts: [(id: TupleID, author: AccountName)] = []
            for author in authors + [authors[0]] {
                for number in 0..<(posts.count == 18 ? 1 : 6) {
                    posts.append((try await blog.posts.post(.init(message: "\(number)"), as: author), author.name))
                }
            }
            func expectHome(of names: Set<AccountName>) async throws {
                var left = posts.filter { names.contains($0.author) }.map(\.id).reversed()[...]
                var page = StatusPage(limit: 5)
                while !left.isEmpty {
                    let found = try await blog.timelines.statuses(.home, page, for: "alice").statuses.map(\.id)
                    #expect(found == Array(left.prefix(5)))
                    left = left.dropFirst(5)
                    page.maxID = found.last
                }
            }
            try await expectHome(of: ["bob", "carol", "mallory"])
            try await blog.relationships.relate("carol", .follow, false, as: alice)
            try await expectHome(of: ["bob", "mallory"])
            try await blog.relationships.relate("carol", .follow, true, as: alice)
            try await blog.relationships.relate("bob", .block, true, as: alice)
            try await expectHome(of: ["carol", "mallory"])
        }
    }

    @Test("a boost of a deleted post leaves no gap, and followed topics beyond the maximum are ignored")
    func bounds() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let alice = try await test.signIn("alice")
            try await blog.relationships.relate("bob", .follow, true, as: alice)
            let old = try await blog.posts.post(.init(message: "old"), as: bob)
            let gone = try await blog.posts.post(.init(message: "gone"), as: carol)
            try await blog.posts.mark(gone, .boost, true, as: bob)
            // A raw take, which knows nothing of the boost.
            _ = try await test.raw("carol").take(gone, from: "blog")
            try await eventually("the one before it is the newest") {
                try await blog.timelines.statuses(.home, StatusPage(limit: 1), for: "alice").statuses.map(\.id) == [old]
            }
            for number in 0...BlogLimits.followedTopics {
                _ = try await test.raw("alice").write(
                    Tuple(["topic", "alice", "t\(number)"].map { .string($0) }), to: "own", key: nil)
            }
            try await eventually("the index has heard") {
                blog.timelines.topics(followedBy: "alice", now: 0).count == BlogLimits.followedTopics
            }
            await expectProblem(.tooMany) { try await blog.relationships.follow(topic: "one-more", true, as: alice) }
        }
    }

    @Test("pages continue where the previous one ended, in both directions")
    func pages() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for number in 0..<25 { _ = try await blog.posts.post(.init(message: "\(number)"), as: bob) }
            let first = try await blog.timelines.statuses(.everything, StatusPage(limit: 10), for: nil)
            #expect(messages(first) == (15..<25).reversed().map(String.init))
            let second = try await blog.timelines.statuses(
                .everything, StatusPage(limit: 10, maxID: first.oldest), for: nil)
            #expect(messages(second) == (5..<15).reversed().map(String.init))
            let back = try await blog.timelines.statuses(
                .everything, StatusPage(limit: 5, minID: second.newest), for: nil)
            #expect(messages(back) == (15..<20).reversed().map(String.init))
            let since = try await blog.timelines.statuses(
                .everything, StatusPage(limit: 5, sinceID: second.newest), for: nil)
            #expect(messages(since) == (20..<25).reversed().map(String.init))
        }
    }

    @Test("repeating a like, boost or bookmark counts only once")
    func marks() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let id = try await blog.posts.post(.init(message: "hi"), as: bob)
            for _ in 0..<3 {
                for mark in [Mark.favourite, .boost, .bookmark] {
                    try await blog.posts.mark(id, mark, true, as: carol)
                }
            }
            let post = try await blog.timelines.status(id, for: "carol").original.post
            #expect(
                (post.favourites, post.boosts) == (1, 1) && post.readerState[.isFavourite]
                    && post.readerState[.isBoosted] && post.readerState[.isBookmarked])
            #expect(
                try await blog.notifications.notifications(of: bob, StatusPage()).map(\.notification.kind) == [
                    .boost, .favourite,
                ])
            for mark in [Mark.favourite, .boost, .bookmark] {
                try await blog.posts.mark(id, mark, false, as: carol)
            }
            let after = try await blog.timelines.status(id, for: "carol").original.post
            #expect(
                (after.favourites, after.boosts) == (0, 0) && !after.readerState[.isFavourite]
                    && !after.readerState[.isBoosted]
                    && !after.readerState[.isBookmarked])
        }
    }

    @Test("a topic taken from a hashtag changes when the hashtag is edited, and an explicit topic stays")
    func editedTopic() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for (topic, expected) in [(nil, "tea"), ("drinks", "drinks")] as [(String?, String)] {
                let id = try await blog.posts.post(.init(message: "I love #tae", topic: topic), as: bob)
                try await blog.posts.edit(id, "I love #tea", PostDetails(), as: bob)
                #expect(try await blog.timelines.status(id, for: nil).original.post.topic.text == expected)
                #expect(try await blog.timelines.statuses(.topic("tae"), StatusPage(), for: nil).statuses.isEmpty)
            }
        }
    }

    @Test("a reply to a boost replies to the post, and mentions from before an account existed do not notify it")
    func answeredBoost() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hello @erin"), as: carol)
            let boost = try #require(try await blog.posts.mark(post, .boost, true, as: bob))
            let answer = try await blog.posts.post(.init(message: "well said", inReplyTo: boost), as: bob)
            #expect(try await blog.timelines.status(answer, for: nil).original.post.parent?.post == post)

            let erin = try await blog.accounts.create(
                name: "erin", password: TestMicroblog.password, role: .user, by: "a test")
            let next = Microblog(store: test.store)
            try await test.following(next) {
                let user = try await test.signIn(erin.name)
                #expect(try await next.notifications.notifications(of: user, StatusPage()).isEmpty)
                _ = try await blog.posts.post(.init(message: "welcome @erin"), as: carol)
                try await eventually("she is told") {
                    try await next.notifications.notifications(of: user, StatusPage()).count == 1
                }
            }
        }
    }

    @Test("an edited post keeps its id and its earlier versions, and is listed under its new hashtags")
    func editing() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let id = try await blog.posts.post(.init(message: "one #red"), as: bob)
            await expectProblem(.notAllowed) { try await blog.posts.edit(id, "mine", PostDetails(), as: carol) }
            try await blog.posts.edit(id, "two #blue", PostDetails(), as: bob)
            try await blog.posts.edit(id, "three #blue", PostDetails(), as: bob)
            #expect(
                try await blog.timelines.history(of: id, for: nil).map(\.message) == [
                    "one #red", "two #blue", "three #blue",
                ])
            #expect(
                try await messages(blog.timelines.statuses(.topic("blue"), StatusPage(), for: nil)) == ["three #blue"])
            #expect(try await blog.timelines.statuses(.topic("red"), StatusPage(), for: nil).statuses.isEmpty)
            #expect(try await blog.posts.delete(id, as: bob).message == "three #blue")
            #expect(
                try await test.raw(nil).count(Template([.any, .any, .any, .any, .any]), in: "relations").count == 0)
        }
    }

    @Test("a block ends the blocked user's follow, and prevents a new one")
    func blocking() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            try await eventually("carol follows no more") {
                !blog.relationships.relationship(of: "carol", to: "bob").isFollowing
            }
            await expectProblem(.notAllowed) { try await blog.relationships.relate("bob", .follow, true, as: carol) }
            await expectProblem(.invalid) { try await blog.relationships.relate("bob", .follow, true, as: bob) }
        }
    }

    @Test("deep threads are returned in order, and a cycle of replies does not cause a loop")
    func threads() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var ids = [try await blog.posts.post(.init(message: "0"), as: bob)]
            for number in 1..<40 {
                ids.append(try await blog.posts.post(.init(message: "\(number)", inReplyTo: ids[number - 1]), as: bob))
            }
            let (above, below) = try await blog.timelines.context(of: ids[20], for: nil)
            #expect(above.map(\.id) == Array(ids[..<20]) && below.map(\.id) == Array(ids[21...]))
            // The first replies to the last.
            let ring = Tuple([
                .string("reply"), .string("bob"), .int(Int64(ids[0].rawValue)), .int(Int64(ids[39].rawValue)),
                .string("bob"),
            ])
            _ = try await test.raw("bob").write(ring, to: "relations", key: nil)
            try await eventually("the index has heard") {
                try await blog.timelines.status(ids[0], for: nil).original.post.parent != nil
            }
            #expect(try await blog.timelines.context(of: ids[20], for: nil).ancestors.count == 20)
        }
    }

    @Test("search finds posts that contain all the words, in many scripts and spellings")
    func search() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let id = try await blog.posts.post(
                .init(message: "The Café is open; bring \"quotes\" AND OR NEAR(x)"), as: bob)
            for query in ["cafe open", "caf", "quotes", "\"quotes\" and", "near or"] {
                try await eventually("'\(query)' finds it") {
                    ((try? await blog.timelines.search(query, limit: 9, for: nil)) ?? []).map(\.id) == [id]
                }
            }
            for (message, words) in [
                ("今日は東京で花見をしました", ["花見", "東京", "見", "花見 東京"]), ("我家在上海东边的小街上", ["上海", "小街"]),
                ("วันนี้ไปดูดอกไม้ที่สวน", ["ดอกไม้"]), ("남서울에서 ＢＵＳを待つ", ["서울", "bus", "を待"]),
                ("I\u{15E}IK in der Königstraße", ["\u{131}\u{15F}\u{131}k", "KONIGSTRASSE", "königstr"]),
                ("Donau\u{ad}dampf, שָׁלוֹם, ســـلام", ["donaudampf", "שלום", "سلام"]),
            ] {
                let id = try await blog.posts.post(.init(message: message), as: bob)
                for word in words {
                    try await eventually("'\(word)' finds '\(message)'") {
                        ((try? await blog.timelines.search(word, limit: 9, for: nil)) ?? []).map(\.id) == [id]
                    }
                }
            }
            #expect(try await blog.timelines.search("花東", limit: 9, for: nil).isEmpty)
            #expect(try await blog.timelines.search("ไม่", limit: 9, for: nil).isEmpty)
            for query in ["closed", "* \" ^", "\u{640}"] {
                #expect(try await blog.timelines.search(query, limit: 9, for: nil).isEmpty)
            }
            _ = try await blog.posts.delete(id, as: bob)
            #expect(try await blog.timelines.search("open", limit: 9, for: nil).isEmpty)
        }
    }
}
