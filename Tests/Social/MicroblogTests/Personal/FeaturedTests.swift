import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Profiles")
struct FeaturedTests {
    @Test("show up to five pinned posts, all by their owner")
    func pins() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var posts: [TupleID] = []
            for number in 0..<6 { posts.append(try await blog.posts.post(.init(message: "number \(number)"), as: bob)) }
            var secret = Draft(message: "for @carol")
            secret.visibility = .direct
            let direct = try await blog.posts.post(secret, as: bob)
            await expectProblem(.invalid) { try await blog.accounts.pin(direct, true, as: bob) }
            await expectProblem(.invalid) { try await blog.accounts.pin(posts[0], true, as: carol) }
            for post in posts.dropLast() { for _ in 0..<2 { try await blog.accounts.pin(post, true, as: bob) } }
            await expectProblem(.tooMany) { try await blog.accounts.pin(posts[5], true, as: bob) }
            func pinned(_ reader: AccountName?) async throws -> [TupleID] {
                try await blog.accounts.pinned(by: "bob", for: reader.map(Reader.member)).map(\.id)
            }
            #expect(try await pinned(nil) == posts.dropLast().reversed())
            #expect(try await blog.timelines.status(posts[0], for: "bob").original.post.readerState[.isPinned])
            #expect(try await !blog.timelines.status(posts[0], for: "carol").original.post.readerState[.isPinned])
            try await blog.accounts.pin(posts[4], false, as: bob)
            _ = try await blog.posts.delete(posts[3], as: bob)
            #expect(try await pinned("carol") == [posts[2], posts[1], posts[0]])
            try await blog.relationships.relate("carol", .block, true, as: bob)
            #expect(try await pinned("carol").isEmpty)
        }
    }

    @Test("raw tuples cannot pin other people's posts or exceed the maximum number of pins")
    func rawPins() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "by bob"), as: bob)
            let mallory = test.raw("mallory")
            for number in [post] + Array(1...20) {
                _ = try await mallory.write(
                    Tuple(PersonalRecord(.pin, by: "mallory", [.id(number)]).fields), to: BlogSpaces.relations, key: nil
                )
            }
            try await eventually("the index has heard") {
                blog.index.read { $0.personal.pins(of: "mallory").count } == BlogLimits.pins
            }
            #expect(try await blog.accounts.pinned(by: "mallory", for: nil).isEmpty)
            // Nor do they keep her from pinning her own.
            let user = try await test.signIn("mallory")
            let own = try await blog.posts.post(.init(message: "by mallory"), as: user)
            try await blog.accounts.pin(own, true, as: user)
            #expect(try await blog.accounts.pinned(by: "mallory", for: nil).map(\.id) == [own])
        }
    }

    @Test("feature up to ten hashtags, and feature people only while the owner follows them")
    func featured() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await blog.posts.post(.init(message: "one #Tea"), as: bob)
            let last = try await blog.posts.post(.init(message: "two #tea"), as: bob)
            #expect(blog.accounts.topicsToFeature(of: "bob", limit: 5, now: 0).map(\.name) == ["Tea"])
            let topic = try await blog.accounts.feature(topic: "#TEA", as: bob)
            #expect(topic.posts == 2 && topic.lastPost == last)
            #expect(try await blog.accounts.feature(topic: "tea", as: bob).id == topic.id)
            #expect(blog.accounts.featuredTopics(of: "bob", for: nil).count == 1)
            await expectProblem(.invalid) { _ = try await blog.accounts.feature(topic: "no tag", as: bob) }
            await expectProblem(.notFound) { try await blog.accounts.unfeature(last, as: bob) }
            for number in 1..<10 { _ = try await blog.accounts.feature(topic: "tag\(number)", as: bob) }
            await expectProblem(.tooMany) { _ = try await blog.accounts.feature(topic: "tag", as: bob) }
            var rights = TopicRights()
            (rights.isPrivate, rights.readers) = (true, ["carol"])
            try await blog.site.setRights(rights, of: "tea", by: try await test.signIn("alice"))
            let counts = [nil, "mallory", "carol", "bob"].map { blog.accounts.featuredTopics(of: "bob", for: $0).count }
            #expect(counts == [9, 9, 10, 10])
            try await blog.accounts.unfeature(topic.id, as: bob)
            #expect(blog.accounts.featuredTopics(of: "bob", for: nil).count == 9)

            await expectProblem(.invalid) { try await blog.accounts.endorse("carol", true, as: bob) }
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            try await blog.accounts.endorse("carol", true, as: bob)
            func endorsed() -> [AccountName] {
                blog.accounts.accounts(endorsedBy: "bob", StatusPage(), for: nil).accounts.map(\.name)
            }
            #expect(endorsed() == ["carol"] && blog.relationships.relationship(of: "bob", to: "carol").isEndorsed)
            try await blog.relationships.relate("carol", .follow, false, as: bob)
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            #expect(endorsed().isEmpty)
        }
    }

    @Test("can opt out of search, the directory and popular posts, and can hide their followers")
    func preferences() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "a rare word"), as: bob)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            func found(_ reader: AccountName) async throws -> Int {
                try await blog.timelines.search("rare", limit: 5, for: reader).count
            }
            try await eventually("the words are indexed") { (try? await found("carol")) == 1 }
            #expect(blog.timelines.directory(.active, limit: 9, offset: 0, for: nil).first?.name == "bob")
            #expect(try await blog.timelines.popular(limit: 5, offset: 0, for: nil).map(\.id) == [post])
            #expect(try await blog.timelines.popular(limit: 5, offset: 1, for: nil).isEmpty)
            var preferences = Preferences()
            (preferences.isDiscoverable, preferences.isIndexable, preferences.hidesFollows) = (false, false, true)
            try await blog.accounts.set(preferences, as: bob)
            #expect(blog.accounts.preferences(of: "bob") == preferences)
            #expect(try await found("carol") == 0)
            #expect(try await found("bob") == 1)
            for order in [DirectoryOrder.active, .new] {
                let names = blog.timelines.directory(order, limit: 9, offset: 0, for: nil).map(\.name)
                #expect(Set(names) == ["alice", "carol", "mallory"])
            }
            #expect(try await blog.timelines.popular(limit: 5, offset: 0, for: nil).isEmpty)
            func followers(_ reader: AccountName?) -> Int {
                blog.timelines.accounts(following: "bob", StatusPage(), for: reader.map(Reader.member)).accounts.count
            }
            #expect(followers("carol") == 0 && followers(nil) == 0 && followers("bob") == 1)

            try await blog.accounts.set(Preferences(), as: bob)
            #expect(followers("mallory") == 1)
            try await blog.relationships.relate("mallory", .block, true, as: bob)
            #expect(followers("mallory") == 0 && followers("carol") == 1)
            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: try await test.signIn("alice"))
            #expect(!blog.timelines.directory(.active, limit: 9, offset: 0, for: nil).contains { $0.name == "bob" })
        }
    }

    @Test("suggestions list friends' follows and recent authors once each, except those who were dismissed")
    func suggestions() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            func suggested() -> [AccountName] { blog.timelines.suggestions(for: "bob", limit: 9).map(\.account.name) }
            _ = try await blog.posts.post(.init(message: "hello"), as: try await test.signIn("alice"))
            #expect(suggested() == ["alice"])
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            // A person whom he follows already takes nobody's place.
            _ = try await blog.posts.post(.init(message: "hello"), as: carol)
            #expect(blog.timelines.suggestions(for: "bob", limit: 1).map(\.account.name) == ["alice"])
            for name in ["mallory", "bob", "alice"] as [AccountName] {
                try await blog.relationships.relate(name, .follow, true, as: carol)
            }
            #expect(suggested() == ["alice", "mallory"])
            #expect(blog.timelines.familiarFollowers(of: "mallory", for: "bob").map(\.name) == ["carol"])
            var followOptions = FollowOptions()
            followOptions.isNotSuggested = true
            try await blog.relationships.setFollowOptions(followOptions, about: "alice", as: bob)
            #expect(suggested() == ["mallory"])
            var preferences = Preferences()
            preferences.hidesFollows = true
            try await blog.accounts.set(preferences, as: carol)
            #expect(suggested().isEmpty && blog.timelines.familiarFollowers(of: "mallory", for: "bob").isEmpty)
        }
    }
}
