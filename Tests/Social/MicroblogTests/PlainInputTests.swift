import BlogIndexing
@testable import BlogModel
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("Input from users")
struct PlainInputTests {
    /// Swift takes two spellings of a letter for the same.
    private func hasSameBytes(_ a: String, _ b: String) -> Bool { a.utf8.elementsEqual(b.utf8) }

    @Test(
        "has its line endings normalized, and a leading byte order mark removed",
        arguments: [
            ("one\r\ntwo\r\n", "one\ntwo\n"), ("one\rtwo\r\r\nthree", "one\ntwo\n\nthree"), ("\u{feff}one", "one"),
            ("  a\tb \n", "  a\tb \n"), ("\u{feff}", ""), ("a\u{feff}b", "a\u{feff}b"),
        ])
    func messages(given: String, meant: String) {
        #expect(hasSameBytes(PostRules.plain(message: given), meant))
        #expect(hasSameBytes(PostRules.plain(message: meant), meant))
    }

    @Test(
        "as a topic loses its leading #, and its accents are normalized",
        arguments: [
            ("#tea", "tea"), (" ##Tea\r\n", "Tea"), ("C#", "C#"), ("cafe\u{301}", "caf\u{e9}"), ("#", ""),
            ("#\u{fe0f}\u{20e3}", "#\u{fe0f}\u{20e3}"),
        ])
    func topics(given: String, meant: String) {
        #expect(hasSameBytes(PostRules.plain(topic: given), meant))
        #expect(hasSameBytes(PostRules.plain(topic: meant), meant))
    }

    @Test("as a user name loses its leading @")
    func users() {
        #expect(PostRules.plain(user: " @ann ") == "ann" && PostRules.plain(user: "a@b") == "a@b")
        #expect(AccountName("@ANN").key == "ann")
    }

    @Test("is normalized when posted, and a query finds posts under both the given and the normalized topic")
    func blog() async throws {
        let store = InMemoryTupleStore()
        let blog = PostStore(store: store)
        _ = try await store.write(PostTuple.plain(user: "ann", topic: "#tea", message: "a\r\n0"), to: "blog", key: nil)
        for number in 1...6 {
            _ = try await blog.post(user: "@ann", topic: "#tea", message: "a\r\n\(number)")
            if number % 2 == 0 {
                let raw = PostTuple.plain(user: "bob", topic: "#tea", message: "raw \(number)")
                _ = try await store.write(raw, to: "blog", key: nil)
            }
        }
        #expect(try await store.count(Template.strings("ann", "tea", "a\n1"), in: "blog").count == 1)
        let plain = try await blog.page(of: .topic("tea"), limit: 99).posts.map(\.message)
        #expect(plain == (1...6).reversed().map { "a\n\($0)" })
        let all = ["raw 6", "a\n6", "a\n5", "raw 4", "a\n4", "a\n3", "raw 2", "a\n2", "a\n1", "a\r\n0"]
        // Page by page there is no gap, and nothing comes twice.
        for limit in [1, 3, 4, 10, 11] {
            var page = try await blog.page(of: .topic("#tea"), limit: limit)
            var found = page.posts
            while page.hasOlder, let last = page.posts.last {
                page = try await blog.page(of: .topic("#tea"), from: .before(last.id), limit: limit)
                found += page.posts
            }
            #expect(found.map(\.message) == all, "by \(limit)")
        }
    }

    @Test("matches a user name in any case, unless posts exist under that exact spelling")
    func people() async throws {
        try await TestMicroblog.use { test in
            let blog = PostStore(store: test.raw(nil))
            for name in ["alice", "ALICE", "@alice", " @Alice"] as [AccountName] {
                #expect(try await blog.timeline(.user(name)) == .user("alice"), "\(name)")
                #expect(test.microblog.timelines.timeline(.user(name), for: nil) == .user("alice"), "\(name)")
            }
            let old = PostTuple.plain(user: "ALICE", topic: "t", message: "before there were accounts")
            _ = try await test.store.acting(as: .operator).write(old, to: "blog", key: nil)
            try await eventually("the index has heard") {
                test.microblog.accounts.counts(of: "ALICE", isForOutsider: false).posts == 1
            }
            #expect(try await blog.timeline(.user("ALICE")) == .user("ALICE"))
            #expect(test.microblog.timelines.timeline(.user("ALICE"), for: nil) == .user("ALICE"))
            #expect(try await blog.timeline(.user("@nobody")) == .user("nobody"))
            #expect(await blog.accountName("@BOB") == "bob")
        }
    }

    @Test("does not resolve to an account that was forged before setup")
    func forgedAccount() async throws {
        let store = InMemoryTupleStore()
        let forged = ["bob", "mallory", "user", "active"].map { Value.string($0) } + [.map([])]
        _ = try await store.write(Tuple(forged), to: BlogSpaces.accounts, key: nil)
        #expect(await PostStore(store: store).accountName("bob") == nil)
    }

    @Test("is normalized in new posts, edits and imports")
    func microblog() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let id = try await blog.posts.post(.init(message: "one\r\ntwo", topic: "#tea"), as: bob)
            let post = try await blog.timelines.status(id, for: nil).original.post
            #expect(post.topic == "tea" && hasSameBytes(post.message, "one\ntwo"))
            try await blog.posts.edit(id, "three\r\nfour", PostDetails(), as: bob)
            let changed = try await blog.timelines.status(id, for: nil).original.post.message
            #expect(hasSameBytes(changed, "three\nfour"))

            var export = AccountExport()
            export.posts = [
                .init(time: nil, topic: "#tea", message: "three\r\nfour"),
                .init(time: nil, topic: "#rain", message: "a\r\nb"),
            ]
            #expect(try await blog.imports.importData(export, as: bob).posts == 1)
            #expect(try await blog.imports.importData(export, as: bob).posts == 0)
            #expect(blog.timelines.topic("#rain", for: nil, now: 0).summary.name == "rain")
        }
    }

    @Test("does not bypass a private topic whose stored name begins with #")
    func closedTopic() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            // As earlier programs wrote it.
            let right = Tuple([TopicRight.isPrivate, "#board"].map { .string($0) })
            _ = try await test.raw(BlogSpaces.server).write(right, to: BlogSpaces.topics, key: nil)
            try await eventually("the index has heard") {
                blog.index.read { $0.topicRights.name(ofKey: "#board") != nil }
            }
            let id = try await blog.posts.post(.init(message: "salaries", topic: "#board"), as: bob)
            await expectProblem(.notFound) { _ = try await blog.timelines.status(id, for: nil) }
            try await blog.site.change("#board", .reader("carol", true), by: "a test")
            #expect(try await blog.timelines.status(id, for: "carol").original.post.topic == "#board")
            // Others see the same as if there were none.
            #expect(blog.timelines.timeline(.topic("#board"), for: "mallory") == .topic("board"))
            // One that gets its rights now has them under its plain name.
            try await blog.site.change("#news", .restricted(true), by: "a test")
            #expect(try await blog.site.topicsForSome() == ["#board", "news"])
        }
    }

    @Test("keeps its other fields when it is imported")
    func imported() {
        let post = PostTuple.plain(user: "@ann", topic: "#tea", message: "a\r\nb")
        #expect(PostTuple.cleaned(post) == PostTuple.plain(user: "@ann", topic: "#tea", message: "a\nb"))
        let other = Tuple([.string("a\r\n"), .int(1)])
        #expect(PostTuple.cleaned(other) == other)
    }
}
