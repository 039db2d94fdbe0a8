@testable import BlogModel
@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Filters of posts")
struct PostFilterTests {
    private func fits(_ word: String, _ text: String, isWhole: Bool) -> Bool {
        var filter = PostFilter(title: "a", places: [.home])
        filter.words = [.init(word, isWhole: isWhole)]
        return !FilterSet([filter]).matches(FilterText([text]), []).isEmpty
    }

    @Test(
        "match keywords as search does, and respect the whole-word option",
        arguments: [
            ("tea", "Tea for two", true, true), ("tea", "a teapot", false, true), ("tea", "a teapot", true, false),
            ("tea", "a team of tea", true, true), ("pot", "a teapot", true, false), ("cafe", "Ein CAFÉ", true, true),
            ("CAFÉ", "ein cafe\u{301}", true, true), ("straße", "STRASSE 5", true, true), ("#tea", "tea", false, false),
            ("#tea", "my #Tea!", true, true), ("https://t.co/", "see https://t.co/abc", false, true),
            ("花見", "東京で花見をした", true, true), ("花", "東京で花見をした", true, true), ("見花", "東京で花見をした", false, false),
            ("two  ", "tea for two", true, true), ("tea for", "tea\nfor", false, false), ("a.b", "axb", false, false),
            ("long word", "word", false, false), ("tea", "", false, false),
        ])
    func words(word: String, text: String, isWhole: Bool, isFound: Bool) {
        #expect(fits(word, text, isWhole: isWhole) == isFound)
    }

    @Test(
        "do not match a whole word inside another word, a link or a mention",
        arguments: [
            ("j'ai faim", false), ("J’ai faim", false), ("Ai-je raison ?", false), ("J'AI FAIM", false),
            ("AI is everywhere", true), ("is it “AI”?", true), ("the AI's errors", true), ("AI-made pictures", true),
            ("l'AI", true), ("L'AI generativa è qui", true), ("No more AI.It is over", true), ("(ai)", true),
            ("see https://ai.example/ai", false), ("see ai.example", false), ("at x.ai", false),
            ("example.com/ai", false), ("info@ai.example", false), ("ask @ai", false),
            ("ask @ai@social.example", false),
            ("#AI", true), ("#ai is here", true), ("my_ai", false), ("_AI_", true), ("ai2", false),
            ("AI, 2 of them", true),
            ("samurai", false), ("aí está", false), ("aï", false), ("ＡＩ", true), ("AIが来た", true), ("AI가 왔다", true),
            ("ИИ", false), ("and/or AI/ML", true),
        ])
    func partsOfWords(text: String, isFound: Bool) {
        for word in ["AI", "ai"] { #expect(fits(word, text, isWhole: true) == isFound, "\(word) in \(text)") }
    }

    @Test(
        "respect the word boundaries, case and accents of many languages",
        arguments: [
            ("IT", "it's late", false), ("IT", "IT's fault", true), ("Don", "don't", false), ("Don", "Don's car", true),
            ("haven", "we haven't", false), ("war", "war-torn", true), ("Ukraine", "l'Ukraine", true),
            ("UN", "l'un d'eux", false), ("ИИ", "ИИ-модели уже здесь", true), ("зелёный", "Зеленый чай", true),
            ("thé", "the tea", false), ("uber", "über uns", false), ("ano", "un año", false), ("Αθήνα", "ΑΘΗΝΑ", true),
            ("istanbul", "İSTANBUL", true), ("ısı", "ISI", true), ("sinir", "sınır", false), ("11", "9,11", false),
            ("アイ", "アイスが好き", false), ("アイス", "アイスが好き", true), ("비", "준비", false), ("비", "비가 온다", true),
            ("schon", "schön", false), ("hore", "høre", false), ("thé", "théâtre", false), ("좋아", "좋아ㅠㅠ", true),
            ("col", "col·legi", false), ("ai.example", "see https://www.ai.example/b", true), ("@ai", "ask @ai", true),
        ])
    func languages(word: String, text: String, isFound: Bool) { #expect(fits(word, text, isWhole: true) == isFound) }

    /// The numbers of the words that stand in a text.
    private func found(_ words: [String], isWhole: Bool, in text: FilterText) -> [Int] {
        SoughtWords(words.map { .init(word: SoughtWord($0), isWhole: isWhole) }).found(in: text)
    }

    @Test("find every keyword in a text, even if keywords overlap")
    func search() {
        var state: UInt64 = 7
        func text(_ length: Int) -> String {
            String(
                (0..<length).map { _ in
                    state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                    return Character(["a", "b", " "][Int(state >> 33 % 3)])
                })
        }
        for _ in 0..<500 {
            let words = (0..<5).map { _ in text(1 + Int(state >> 40 % 5)) }.filter { $0.contains { $0 != " " } }
            let said = text(12)
            let anywhere = words.indices.filter { said.contains(words[$0]) }
            #expect(found(words, isWhole: false, in: FilterText([said])) == anywhere, "\(words) in \(said)")
            let whole = words.filter { !$0.hasPrefix(" ") && !$0.hasSuffix(" ") }
            let alone = whole.indices.filter { place in
                " \(said) ".replacing(" ", with: "  ").contains(" \(whole[place].replacing(" ", with: "  ")) ")
            }
            #expect(found(whole, isWhole: true, in: FilterText([said])) == alone, "\(whole) in \(said)")
        }
    }

    @Test("take far less than 100 times as long for 500 keywords as for 5, even if all nearly match everywhere")
    func manyWords() {
        let text = FilterText([String(repeating: "e", count: 100_000)])
        func words(_ count: Int) -> SoughtWords {
            let beginning = String(repeating: "e", count: 100)
            return SoughtWords((0..<count).map { .init(word: SoughtWord("\(beginning)\($0)"), isWhole: true) })
        }
        let (few, many) = (words(5), words(500))
        let costs = [few, many].map { words in
            (0..<3).map { _ in processorTime { #expect(words.found(in: text).isEmpty) } }.min() ?? .zero
        }
        #expect(costs[1] < costs[0] * 20, "\(costs)")
    }

    @Test("ignore the default topic, and paging reaches newer posts past hidden ones")
    func newer() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let read = try await blog.posts.post(.init(message: "nice weather"), as: carol)
            var filter = PostFilter(title: "a", places: [.public])
            (filter.action, filter.words) = (
                .hide, [.init("general", isWhole: true), .init("football", isWhole: true)]
            )
            _ = try await blog.timelines.add(filter, as: bob)
            for _ in 0..<8 { _ = try await blog.posts.post(.init(message: "football"), as: carol) }
            let new = try await blog.posts.post(.init(message: "the news"), as: carol)
            let page = StatusPage(limit: 3, minID: read)
            #expect(try await blog.timelines.statuses(.everything, page, for: "bob").statuses.map(\.id) == [new])
            #expect(
                try await blog.timelines.statuses(.everything, StatusPage(), for: "bob").statuses.map(\.id) == [
                    new, read,
                ])
        }
    }

    @Test("are read back unchanged from their records, and malformed fields are ignored")
    func records() throws {
        var filter = PostFilter(title: "Tea", places: [.home, .thread])
        (filter.action, filter.end) = (.hide, 5)
        filter.words = [.init("tea", isWhole: true), .init("pot", isWhole: false)]
        filter.posts = [.init(TupleID(7))]
        filter.id = TupleID(9)
        let record = filter.record(by: "bob")
        #expect(PostFilter(record, id: TupleID(9)) == filter)
        #expect(PersonalRecord(record.fields) == record)
        var many = filter
        many.words = (0..<1_000).map { .init("\($0)", isWhole: true) }
        #expect(PostFilter(many.record(by: "bob"), id: TupleID(9))?.words.count == PostFilter.wordLimit)
        let odd = Value.map(["words": .list([.int(1), .map([]), .string("x")]), "places": .string("home")])
        let read = try #require(PostFilter(PersonalRecord(.filter, by: "bob", [.string("a"), odd]), id: TupleID(1)))
        #expect(read.words.isEmpty && read.places.isEmpty)
    }

    @Test("report their matches on a post, and hide it only in the chosen contexts")
    func hiding() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let tea = try await blog.posts.post(.init(message: "Earl Grey #tea"), as: carol)
            let coffee = try await blog.posts.post(.init(message: "an espresso"), as: carol)
            let own = try await blog.posts.post(.init(message: "my tea"), as: bob)
            func shown(_ selection: PostSelection, to name: AccountName) async throws -> [TupleID] {
                try await blog.timelines.statuses(selection, StatusPage(), for: .member(name)).statuses.map(\.id)
            }
            var filter = PostFilter(title: "No tea", places: [.public])
            (filter.action, filter.words) = (.hide, [.init("tea", isWhole: true)])
            filter = try await blog.timelines.add(filter, as: bob)
            #expect(try await shown(.everything, to: "bob") == [own, coffee])
            #expect(try await shown(.everything, to: "carol") == [own, coffee, tea])
            #expect(try await shown(.by("carol"), to: "bob") == [coffee, tea])
            let match = try #require(try await blog.timelines.status(tea, for: "bob").original.post.filters.first)
            #expect(match.filter.id == filter.id && match.words == ["tea"])
            // A whole page of hidden posts does not end the list.
            #expect(
                try await blog.timelines.statuses(.everything, StatusPage(limit: 1, maxID: coffee), for: "bob")
                    .statuses
                    .isEmpty)
            _ = try await blog.posts.post(.init(message: "more tea"), as: carol)
            #expect(
                try await blog.timelines.statuses(.everything, StatusPage(limit: 1), for: "bob").statuses.map(\.id) == [
                    own
                ])

            let changed = try await blog.timelines.changeFilter(filter.id, as: bob) { filter in
                (filter.words, filter.posts, filter.action) = ([], [.init(coffee)], .warn)
            }
            #expect(changed.id == filter.id && blog.timelines.filters(of: "bob") == [changed])
            #expect(try await shown(.everything, to: "bob").count == 4)
            #expect(try await blog.timelines.status(coffee, for: "bob").original.post.filters.first?.posts == [coffee])
            _ = try await blog.timelines.changeFilter(filter.id, as: bob) { $0.end = 0 }
            #expect(try await blog.timelines.status(coffee, for: "bob").original.post.filters.isEmpty)
            await expectProblem(.notFound) { try await blog.timelines.deleteFilter(filter.id, as: carol) }
            try await blog.timelines.deleteFilter(filter.id, as: bob)
            #expect(blog.timelines.filters(of: "bob").isEmpty)
        }
    }

    @Test("hide notifications and replies in a thread, if they apply to those contexts")
    func otherPlaces() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let first = try await blog.posts.post(.init(message: "hello"), as: bob)
            _ = try await blog.posts.post(.init(message: "spoiler: he dies", inReplyTo: first), as: carol)
            func places(_ places: [PostFilter.Place]) async throws -> (notices: Int, answers: Int) {
                for filter in blog.timelines.filters(of: "bob") {
                    try await blog.timelines.deleteFilter(filter.id, as: bob)
                }
                var filter = PostFilter(title: "a", places: places)
                (filter.action, filter.words) = (.hide, [.init("dies", isWhole: true)])
                _ = try await blog.timelines.add(filter, as: bob)
                return (
                    try await blog.notifications.notifications(of: bob, StatusPage()).count,
                    try await blog.timelines.context(of: first, for: "bob").descendants.count
                )
            }
            #expect(try await places([.home]) == (1, 1))
            #expect(try await places([.notifications]) == (0, 1))
            #expect(try await places([.thread]) == (1, 0))
            // Hidden posts leave no gap on a page.
            _ = try await places([.notifications])
            let shown = try await blog.posts.post(.init(message: "well said", inReplyTo: first), as: carol)
            _ = try await blog.posts.post(.init(message: "he dies, I say", inReplyTo: first), as: carol)
            try await eventually("bob is told") {
                try await blog.notifications.notifications(of: bob, StatusPage(limit: 1)).first?.status?.id == shown
            }
        }
    }

    @Test("are deleted even if another app changes them concurrently")
    func changedMeanwhile() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let filter = try await blog.timelines.add(PostFilter(title: "a", places: [.home]), as: bob)
            let (other, moment) = test.interrupted()
            moment.set(afterReading: BlogSpaces.own) {
                _ = try await blog.timelines.changeFilter(filter.id, as: bob) { $0.title = "b" }
            }
            try await other.timelines.deleteFilter(filter.id, as: bob)
            try await eventually("it is gone") { blog.timelines.filters(of: "bob").isEmpty }
        }
    }

    @Test("are limited in number and size, and need a title and a context")
    func bounds() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            func add(_ title: String, _ places: [PostFilter.Place], words: Int = 0, length: Int = 1) async throws {
                var filter = PostFilter(title: title, places: places)
                filter.words = (0..<words).map { _ in .init(String(repeating: "a", count: length), isWhole: true) }
                _ = try await blog.timelines.add(filter, as: bob)
            }
            await expectProblem(.invalid) { try await add(" ", [.home]) }
            await expectProblem(.invalid) { try await add("a", []) }
            await expectProblem(.invalid) { try await add("a", [.home], words: 1, length: 0) }
            await expectProblem(.invalid) { try await add("a", [.home], words: 1, length: 201) }
            await expectProblem(.tooMany) { try await add("a", [.home], words: PostFilter.wordLimit + 1) }
            for _ in 0..<2 { try await add("a", [.home], words: PostFilter.wordLimit) }
            await expectProblem(.tooMany) { try await add("a", [.home], words: PostFilter.wordLimit) }
            for _ in 0..<(BlogLimits.filters - 2) { try await add("a", [.home]) }
            await expectProblem(.tooMany) { try await add("a", [.home]) }

            // The limit on words also holds for filters that a program writes.
            var filter = PostFilter(title: "a", places: [.home])
            filter.words = (0..<PostFilter.wordLimit).map { _ in .init("tea", isWhole: true) }
            let fields = filter.record(by: "carol").fields
            for _ in 0..<3 { _ = try await test.raw("carol").write(Tuple(fields), to: BlogSpaces.own, key: nil) }
            try await eventually("they are heard of") { blog.timelines.filters(of: "carol").count == 3 }
            let tea = try await blog.posts.post(.init(message: "tea"), as: bob)
            #expect(try await blog.timelines.status(tea, for: "carol").original.post.filters.count == 2)
        }
    }
}
