import BlogIndexing
@testable import BlogModel
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleJSON
import TupleSpace
import Waiting

@Suite("One definition of a word")
struct WordTests {
    /// Each spelling finds all of its row, and none of another row.
    private static let spellings = [
        ["Ελλάδα", "ΕΛΛΑΔΑ"], ["εκλογές", "ΕΚΛΟΓΕΣ"], ["ζωή", "ΖΩΗ"], ["ёлка", "ЕЛКА"], ["мой"], ["мои"],
        ["за\u{301}мок", "замок"], ["שָׁלוֹם", "שלום"], ["ｶﾞﾝﾀﾞﾑ", "ガンダム"], ["カンタム"], ["Łódź", "lodz"],
        ["Tromsø", "TROMSO"], ["Đoković", "dokovic"], ["Þingvellir", "thingvellir"], ["cœur", "coeur"],
        ["München", "Mu\u{308}nchen", "munchen"], ["Timișoara", "Timişoara", "timisoara"], ["Straße", "STRASSE"],
        ["İstanbul", "istanbul"], ["Diyarbakır", "DIYARBAKIR"], ["كتاب", "کتاب", "كِتَـاب"], ["ايران", "ایران", "إيران"],
        ["سال۱۴", "سال١٤", "سال14"], ["ＦＲＥＥ", "𝐟𝐫𝐞𝐞", "ꜰʀᴇᴇ", "free"], ["한글", "\u{1112}\u{1161}\u{11AB}글"], ["하"],
        ["काम"], ["कम"],
    ]

    private static let neighbours = [
        "🧵", "🥳", "🙂", "👍🏽", "👩‍💻", "🇩🇪", "❤️", "™", "ℹ️", "🅰️", "\u{1FAFF}", "₽", "…", "\u{E000}",
    ]

    private func filters(_ word: String, _ text: String) -> Bool {
        var filter = PostFilter(title: "a", places: [.home])
        filter.words = [.init(word, isWhole: true)]
        return !FilterSet([filter]).matches(FilterText([text]), []).isEmpty
    }

    private func refuses(_ word: String, _ text: String) -> Bool {
        var rules = SpamRules()
        rules.words = [word]
        let post = Post(id: TupleID(0), user: "bob", topic: .none, message: text)
        return SpamFilter(rules).reason(toRefuse: post) != nil
    }

    private func found(_ text: String, in blog: Microblog) async throws -> Set<TupleID> {
        Set(try await blog.timelines.search(PostQuery(text), limit: 40, for: nil).statuses.map(\.id))
    }

    private func listed(under hashtag: String, in blog: Microblog, for reader: Reader? = "carol") -> Set<TupleID> {
        Set(blog.index.read { $0.timelines.topic(hashtag, for: reader, StatusPage(limit: 40)).ids })
    }

    /// Returns once the search has all of the posts.
    private func post(_ messages: [String], in test: TestMicroblog) async throws -> [TupleID] {
        let (blog, bob) = (test.microblog, try await test.signIn("bob"))
        var ids: [TupleID] = []
        for message in messages { ids.append(try await blog.posts.post(Draft(message: message), as: bob)) }
        let last = try await blog.posts.post(Draft(message: "last"), as: bob)
        try await eventually("the search has the posts") { (try? await found("last", in: blog)) == [last] }
        return ids
    }

    @Test("The search, hashtags, filters and rules against spam agree on spellings")
    func table() async throws {
        try await TestMicroblog.use { test in
            let (blog, messages) = (test.microblog, Self.spellings.joined().map { "on #\($0) today" })
            let ids = try await post(messages, in: test)
            func posts(where matches: (String) -> Bool) -> Set<TupleID> {
                Set(zip(ids, messages).filter { matches($0.1) }.map(\.0))
            }
            for row in Self.spellings {
                let expected = posts { message in row.contains { message == "on #\($0) today" } }
                for word in row {
                    #expect(try await found(word, in: blog) == expected, "search: \(word)")
                    #expect(try await found("in:\(word)", in: blog) == expected, "search in a topic: \(word)")
                    #expect(listed(under: word, in: blog) == expected, "hashtag: \(word)")
                    #expect(posts { filters(word, $0) } == expected, "filter: \(word)")
                    #expect(posts { refuses(word, $0) } == expected, "spam: \(word)")
                }
            }
            #expect(blog.timelines.topics(like: "lod", limit: 9, for: nil, now: 0).map(\.name) == ["lodz", "Łódź"])
        }
    }

    @Test("A word ends at any emoji or symbol")
    func ends() async throws {
        try await TestMicroblog.use { test in
            let messages = Self.neighbours.map { "\($0)Happy\($0) #birthday\($0)" }
            let ids = Set(try await post(messages, in: test))
            #expect(try await found("\"happy birthday\"", in: test.microblog) == ids)
            #expect(listed(under: "birthday", in: test.microblog) == ids)
            for text in messages { #expect(filters("happy", text) && refuses("happy", text), "\(text)") }
        }
    }

    @Test("Markup does not divide a word")
    func markup() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for (message, word) in [("un**believ**able", "unbelievable"), ("caf&eacute;", "café")] {
                var draft = Draft(message: message)
                draft.details.isMarkdown = true
                let id = try await blog.posts.post(draft, as: bob)
                try await eventually("'\(word)' is found") { (try? await found("\"\(word)\"", in: blog)) == [id] }
            }
        }
    }

    @Test("A filter tells the flags of England and Scotland apart")
    func regionalFlags() {
        let england = "\u{1F3F4}\u{E0067}\u{E0062}\u{E0065}\u{E006E}\u{E0067}\u{E007F}"
        let scotland = "\u{1F3F4}\u{E0067}\u{E0062}\u{E0073}\u{E0063}\u{E0074}\u{E007F}"
        #expect(filters(england, "go\(england)go") && !filters(england, "go \(scotland)"))
        #expect(filters("goal", "\(england)goal") && filters("goal", "go\u{E0067}al"))
    }

    @Test("An emoji is a word")
    func emoji() async throws {
        try await TestMicroblog.use { test in
            let messages = ["good👍🏽", "👍", "I ❤️ tea", "🇩🇪🇸🇪", "🇪🇸", "👩‍💻"]
            let ids = try await post(messages, in: test)
            for (word, places) in [("👍", [0, 1]), ("👍🏽", [0]), ("❤", [2]), ("🇸🇪", [3]), ("🇪🇸", [4]), ("👩‍💻", [5])] {
                #expect(try await found(word, in: test.microblog) == Set(places.map { ids[$0] }), "\(word)")
                #expect(messages.indices.filter { filters(word, messages[$0]) } == places, "\(word)")
                #expect(messages.indices.filter { refuses(word, messages[$0]) } == places, "\(word)")
            }
            #expect(try await found("\"I ❤️ tea\" -👍", in: test.microblog) == [ids[2]])
        }
    }

    @Test("A private topic never becomes one with a topic that is spelled like it")
    func rights() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for (topic, reader) in [("Łódź", "carol"), ("Łodz", "mallory")] as [(String, AccountName)] {
                try await blog.site.change(topic, .isPrivate(true), by: "a test")
                try await blog.site.change(topic, .reader(reader, true), by: "a test")
            }
            let secret = try await blog.posts.post(Draft(message: "secret", topic: "Łódź"), as: bob)
            let open = try await blog.posts.post(Draft(message: "open", topic: "lodz"), as: bob)
            #expect(listed(under: "ŁÓDŹ", in: blog) == [secret] && listed(under: "lodz", in: blog) == [open])
            #expect(listed(under: "lodz", in: blog, for: nil) == [open])
            await expectProblem(.notFound) { _ = try await blog.timelines.status(secret, for: "mallory") }
            #expect(blog.timelines.topics(like: "lod", limit: 9, for: "mallory", now: 0).map(\.name) == ["lodz"])
        }
    }

    @Test("A remote hashtag shows as it is written, and is also listed under the name that its instance sent")
    func sentName() async throws {
        try await FederatedMicroblog.use { site in
            let note = try FederatedMicroblog.note(
                "<a href='https://b.example/tags/x' class='hashtag'>#Köln</a>",
                tags: [["type": "Hashtag", "name": "#koeln"]])
            await site.receive(.post(note, answers: nil))
            let id = try #require(listed(under: "köln", in: site.blog).first)
            #expect(listed(under: "koeln", in: site.blog) == [id])
            let post = try await site.blog.timelines.status(id, for: "carol").original.post
            #expect(post.hashtags(in: post.body) == ["Köln"])
        }
    }
}
