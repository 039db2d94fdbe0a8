@testable import BlogTimelines
import Localization
import Microblog
@testable import MicroblogFixtures
import Storage
import Testing
import TupleSpace
import Waiting

@Suite("Searching posts")
struct SearchTests {
    private func found(_ blog: Microblog, _ text: String, for reader: AccountName? = nil) async -> [TupleID]? {
        try? await blog.timelines.search(PostQuery(text, blog.clock), limit: 9, for: reader.map(Reader.member)).statuses
            .map(\.id)
    }

    /// Waits until the index has heard of what was done.
    private func expect(
        _ text: String, _ ids: [TupleID], in blog: Microblog, for reader: AccountName? = nil
    ) async throws {
        try await eventually("'\(text)' finds \(ids)") { await found(blog, text, for: reader) == ids }
    }

    @Test("treats the last word as a prefix, however many words begin with it")
    func beginnings() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let many = (0...SQLiteDatabase.maximumCompletions).map { "stone\($0)" }.joined(separator: " ")
            var hidden = Draft(message: "cold Windmühle")
            hidden.details.warning = "Weather"
            var ids: [TupleID] = []
            for message in ["cold wind", "a Window", "windж winter", many, "stonework"] {
                ids.append(try await blog.posts.post(Draft(message: message), as: carol))
            }
            ids.append(try await blog.posts.post(hidden, as: carol))
            try await expect("WIND", [5, 2, 1, 0].map { ids[$0] }, in: blog)
            #expect(
                Set(blog.timelines.words.completions(of: "wind") ?? []) == ["wind", "window", "windж", "windmuhle"])
            #expect(blog.timelines.words.completions(of: "stone") == nil)
            for (text, places) in [
                ("cold wind", [5, 0]), ("windmu", [5]), ("windmü", [5]), ("stone", [4, 3]), ("windy", []),
                ("wind -cold", [2, 1]), ("wind cold", [0]), ("caro", []),
            ] as [(String, [Int])] { #expect(await found(blog, text) == places.map { ids[$0] }, "\(text)") }
        }
    }

    @Test("finds a word by its beginning even if the index has cut it within a character", .timeLimit(.minutes(2)))
    func endlessWord() async throws {
        try await TestMicroblog.use { test in
            let message = "hellox" + String(repeating: "\u{10330}", count: 8_200)
            let id = try await test.store.acting(as: .user("eve")).write(
                Tuple([.string("eve"), .string("tea"), .string(message)]), to: "blog", key: nil
            ).id
            try await expect("hello", [id], in: test.microblog)
        }
    }

    @Test("still finds the words after a NUL character when the post's details change")
    func zero() async throws {
        try await TestMicroblog.use { test in
            let id = try await test.store.acting(as: .user("eve")).write(
                PostTuple.plain(user: "eve", topic: "tea", message: "one\u{0} two"), to: "blog", key: nil
            ).id
            try await expect("two", [id], in: test.microblog)
            let details = PostDetails([.init(key: "language", value: .string("pt"))])
            let fact = Fact.details(by: "eve", post: id, details)
            _ = try await test.store.acting(as: .user(BlogSpaces.server)).write(
                Tuple(fact.fields), to: fact.space, key: nil)
            try await expect("language:pt two", [id], in: test.microblog)
        }
    }

    @Test("finds text in picture descriptions, content warnings and poll options")
    func besideTheMessage() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            var (picture, hidden, poll) = (
                Draft(message: "Look"), Draft(message: "Eight legs"), Draft(message: "Which?")
            )
            let image = try await blog.pictures.upload(
                Array(smallGIF().utf8), description: "The river at sunrise", as: carol)
            picture.details.attachments = try await blog.pictures.images([image.id], of: carol)
            picture.details.language = "pt-BR"
            hidden.details.warning = "Spiders"
            poll.details.question = .poll(
                try Poll(options: ["Earl Grey", "Water"], lasting: 300, from: blog.clock.now))
            var ids: [TupleID] = []
            for draft in [picture, hidden, poll] { ids.append(try await blog.posts.post(draft, as: carol)) }
            for (text, id) in [
                ("river look", ids[0]), ("has:media river", ids[0]), ("language:pt", ids[0]), ("spider", ids[1]),
                ("is:sensitive", ids[1]), ("\"earl grey\"", ids[2]), ("has:poll", ids[2]),
            ] { try await expect(text, [id], in: blog) }
            // Another description, and none of the old words.
            _ = try await blog.posts.describe(image.id, "A lake at noon", as: carol)
            try await expect("lake", [ids[0]], in: blog)
            #expect(await found(blog, "river") == [])
            // Somebody else says that the post has a poll with these words.
            let details = Tuple([
                .string("details"), .string("mallory"), .int(Int64(ids[0].rawValue)),
                .map(["warning": .string("scam")]),
            ])
            _ = try await test.raw("mallory").write(details, to: "relations", key: nil)
            let last = try await blog.posts.post(hidden, as: carol)
            try await expect("spiders", [last, ids[1]], in: blog)
            #expect(await found(blog, "scam") == [])
        }
    }

    @Test("a name finds the posts that say it, and conditions find those by, to and about somebody")
    func people() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let by = try await blog.posts.post(.init(message: "Rain again #weather"), as: carol)
            let about = try await blog.posts.post(.init(message: "Has anybody seen Carol? https://a.example"), as: bob)
            let named = try await blog.posts.post(.init(message: "Here is @carol"), as: bob)
            let answer = try await blog.posts.post(.init(message: "Still", inReplyTo: by), as: bob)
            for (text, ids) in [
                ("carol", [named, about]), ("from:carol", [by]), ("from:CAROL rain", [by]),
                ("to:carol", [answer, named]),
                ("from:bob -to:carol", [about]), ("from:bob from:carol rain", [by]), ("has:link", [about]),
                ("from:bob -has:link", [answer, named]), ("is:reply", [answer]), ("in:weather", [answer, by]),
                ("from:nobody", []), ("-from:bob", [by]), ("-carol", [answer, by]), ("from:carol before:2001", []),
                ("carol -\"seen carol\"", [named]), ("from:carol -during:2001", [by]), ("has:video", []),
            ] { try await expect(text, ids, in: blog) }
            let quote = Tuple([
                .string("quote"), .string("bob"), .int(Int64(named.rawValue)), .int(Int64(by.rawValue)),
            ])
            _ = try await test.raw("bob").write(quote, to: "relations", key: nil)
            try await expect("is:quote", [named], in: blog)
            try await expect("from:me", [by], in: blog, for: "carol")
            #expect(await found(blog, "from:me") == [])
            try await blog.posts.mark(about, .bookmark, true, as: carol)
            try await expect("in:library", [answer, named, about, by], in: blog, for: "carol")
            let all = try await blog.timelines.search(PostQuery("from:bob"), limit: 2, for: nil)
            #expect(all.statuses.map(\.id) == [answer, named] && all.next == named)
            let rest = try await blog.timelines.search(
                PostQuery("from:bob"), within: (all.next, nil), limit: 2, for: nil)
            #expect(rest.statuses.map(\.id) == [about] && rest.next == nil)
        }
    }

    @Test("says why a condition finds nothing")
    func problems() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await blog.posts.post(.init(message: "A cup of #tea"), as: bob)
            for (text, problem) in [
                ("from:bbo", "There is no account bbo."), ("to:bbo", "There is no account bbo."),
                ("in:te", "No posts about “te”"), ("from:me", "You are signed out. Sign in and try again."),
                ("from:bob", nil), ("in:tea", nil), ("has:poll", nil), ("before:2026", nil),
            ] as [(String, String?)] {
                let part = PostQuery(text).parts[0]
                #expect(blog.timelines.problem(with: part, for: nil)?.description == problem, "\(text)")
            }
            #expect(blog.timelines.problem(with: PostQuery("from:me").parts[0], for: "bob") == nil)
        }
    }

    @Test("finds people whom one blocks, but not those who block one")
    func blocked() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for relation in [Relation.block, .mute] {
                try await blog.relationships.relate("carol", relation, true, as: bob)
            }
            func found(_ name: String, _ withBlocked: Bool, for reader: AccountName) -> [AccountName] {
                blog.timelines.accounts(like: name, withBlocked: withBlocked, limit: 9, for: .member(reader)).map(
                    \.name)
            }
            try await eventually("the index knows of the block") { found("carol", false, for: "bob") == [] }
            #expect(found("carol", true, for: "bob") == ["carol"])
            #expect(found("bob", true, for: "carol") == [])
        }
    }

    @Test("topics are popular by how many people write about them")
    func popularTopics() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            for text in ["#tea", "more #tea", "even more #tea", "no topic"] {
                _ = try await blog.posts.post(.init(message: text), as: bob)
            }
            _ = try await blog.posts.post(.init(message: "#milk"), as: bob)
            _ = try await blog.posts.post(.init(message: "#rain and #milk"), as: carol)
            func names(isNew: Bool) -> [String] {
                blog.timelines.popularTopics(isNew: isNew, limit: 9, for: "carol").map(\.name)
            }
            #expect(names(isNew: false) == ["milk", "rain", "tea"])
            try await blog.relationships.follow(topic: "Milk", true, as: carol)
            #expect(names(isNew: true) == ["rain", "tea"])
        }
    }
}
