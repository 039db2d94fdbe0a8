import TestIDs
import Testing
import TupleJSON
import TupleSpace

@testable import Federation

/// Threads and outboxes, in the shapes that real instances write.
@Suite("The thread resolver")
struct ThreadResolverTests {
    private static func person(_ user: String, _ host: String) -> RemotePerson {
        let id = "https://\(host)/users/\(user)"
        var person = RemotePerson(id: id, name: "\(user)@\(host)", inbox: "\(id)/inbox")
        person.outbox = "\(id)/outbox"
        return person
    }

    private static let bea = person("bea", "b.example")
    private static let carl = person("carl", "c.example")

    private static func note(
        _ number: Int, by author: RemotePerson = bea, answers: String? = nil, at second: Int? = nil, _ more: String = ""
    ) -> String {
        let (id, answered) = (url(number, author), answers.map { #","inReplyTo":"\#($0)""# } ?? "")
        let time = "2026-12-20T08:00:\(String(second ?? number).count == 1 ? "0" : "")\(second ?? number)Z"
        return """
            {"id":"\(id)","type":"Note","attributedTo":"\(author.id)","content":"\(number)","published":"\(time)",
            "to":"as:Public"\(answered)\(more)}
            """
    }

    private static func url(_ number: Int, _ author: RemotePerson = bea) -> String {
        "https://\(author.host)/p/\(number)"
    }

    private struct Result: Equatable {
        /// The texts of the notes; nil if nothing was found.
        var texts: [String]?
        var fetches: Int

        init(_ texts: [String]?, _ fetches: Int) { (self.texts, self.fetches) = (texts, fetches) }
    }

    private func find(_ place: ThreadResolver.Place, _ web: TestWeb, known: [String] = []) throws -> Result {
        var (web, state, search) = (web, TestState(), ThreadResolver(place, now: 1))
        state.people = [Self.bea, Self.carl]
        for uri in known { state.posts[uri] = KnownPost(id: 1, author: "bea@b.example", isForAll: true) }
        var (step, fetches) = (search.begin(state), 0)
        while case .fetch(let fetch) = step {
            fetches += 1
            try #require(fetches <= FederationLimits.fetchesPerThread)
            step = search.resume(web.get(fetch), state)
        }
        guard case .found(let notes) = step else { return Result(nil, fetches) }
        return Result(notes.map(\.note.message), fetches)
    }

    // MARK: - Above

    @Test("a post's ancestors are fetched up to the first known one, and returned oldest first")
    func above() throws {
        var web = TestWeb()
        web[Self.url(3)] = Self.note(3, answers: Self.url(2, Self.carl))
        web[Self.url(2, Self.carl)] = Self.note(2, by: Self.carl, answers: Self.url(1))
        web[Self.url(1)] = Self.note(1)
        #expect(try find(.above(Self.url(3)), web) == Result(["1", "2", "3"], 3))
        #expect(try find(.above(Self.url(3)), web, known: [Self.url(1)]) == Result(["2", "3"], 2))
        #expect(try find(.above(Self.url(3)), web, known: [Self.url(3)]) == Result([], 0))
        web.pages[Self.url(2, Self.carl)] = .silence
        #expect(try find(.above(Self.url(3)), web) == Result(["3"], 2))
        web.pages[Self.url(3)] = .missing
        #expect(try find(.above(Self.url(3)), web) == Result(nil, 1))
    }

    @Test("circular and endless threads end")
    func endless() throws {
        var web = TestWeb()
        web[Self.url(1)] = Self.note(1, answers: Self.url(2))
        web[Self.url(2)] = Self.note(2, answers: Self.url(1))
        #expect(try find(.above(Self.url(1)), web) == Result(["2", "1"], 2))
        for number in 1...50 { web[Self.url(number)] = Self.note(number, answers: Self.url(number + 1), at: 1) }
        #expect(try find(.above(Self.url(1)), web).fetches == FederationLimits.fetchesPerThread)
    }

    // MARK: - Below

    @Test("replies are listed in many ways")
    func below() throws {
        var web = TestWeb()
        let (root, own, other) = (Self.url(1), Self.note(2, answers: Self.url(1)), Self.url(3, Self.carl))
        web[other] = Self.note(3, by: Self.carl, answers: root)
        let list = "\(root)/replies"
        func check(_ replies: String, _ fetches: Int, _ comment: Comment) throws {
            web[root] = Self.note(1, #","replies":\#(replies)"#)
            #expect(try find(.below(root), web) == Result(["2", "3"], fetches), comment)
        }
        // The first page has the author's own replies, and the next one those of others.
        web["\(list)?page=2"] =
            #"{"id":"\#(list)?page=2","type":"CollectionPage","partOf":"\#(list)","items":["\#(other)"]}"#
        let first = #"{"type":"CollectionPage","next":"\#(list)?page=2","partOf":"\#(list)","items":[\#(own)]}"#
        try check(#"{"id":"\#(list)","type":"Collection","first":\#(first)}"#, 3, "Mastodon")
        web[Self.url(2)] = own
        try check(#"{"id":"\#(list)","type":"Collection","items":["\#(Self.url(2))","\#(other)"]}"#, 3, "Pleroma")
        web["\(list)?limit=40"] =
            #"{"id":"\#(list)?limit=40","type":"OrderedCollectionPage","orderedItems":["\#(other)","\#(Self.url(2))"]}"#
        web[list] = #"{"id":"\#(list)","type":"OrderedCollection","totalItems":2,"first":"\#(list)?limit=40"}"#
        try check("\"\(list)\"", 5, "GoToSocial and we")
        try check(#"{"id":"\#(list)","type":"Collection","totalItems":2}"#, 5, "only the size")
        try check(#"["\#(Self.url(2))","\#(other)"]"#, 3, "a list")
        web[root] = Self.note(1)
        #expect(try find(.below(root), web) == Result([], 1))
    }

    @Test("replies to replies are found, too, and come after them")
    func deep() throws {
        var web = TestWeb()
        web[Self.url(1)] = Self.note(1, #","replies":["\#(Self.url(2))"]"#)
        // The clock of one instance is wrong.
        web[Self.url(2)] = Self.note(2, answers: Self.url(1), at: 30, #","replies":["\#(Self.url(3))"]"#)
        web[Self.url(3)] = Self.note(3, answers: Self.url(2), at: 4)
        #expect(try find(.below(Self.url(1)), web) == Result(["2", "3"], 3))
    }

    @Test("unrelated and forged posts in a list of replies are ignored")
    func forged() throws {
        var web = TestWeb()
        let root = Self.url(1)
        web[Self.url(5)] = Self.note(5)
        // Carl's instance does not have this post.
        let forged = Self.note(6, by: Self.carl, answers: root)
        web[root] = Self.note(1, #","replies":["\#(Self.url(5))",\#(forged),"https://b.example/x/../1","\#(root)"]"#)
        #expect(try find(.below(root), web).texts == [])
        // A list at another instance, and one that leads in a circle.
        web["https://c.example/list"] = #"{"type":"Collection","items":["\#(Self.url(5))"]}"#
        web[root] = Self.note(1, #","replies":"https://c.example/list""#)
        #expect(try find(.below(root), web) == Result([], 1))
        web["\(root)/a"] = #"{"type":"CollectionPage","next":"\#(root)/b"}"#
        web["\(root)/b"] = #"{"type":"CollectionPage","next":"\#(root)/a"}"#
        web[root] = Self.note(1, #","replies":"\#(root)/a""#)
        #expect(try find(.below(root), web) == Result([], 3))
    }

    // MARK: - Profiles

    @Test("outboxes have activities, notes or ids, and boosts are left out")
    func outboxes() throws {
        var web = TestWeb()
        let outbox = "\(Self.bea.id)/outbox"
        web[Self.url(1)] = Self.note(1)
        func create(_ object: String) -> String { #"{"id":"\#(outbox)/1","type":"Create","object":\#(object)}"# }
        let boost = #"{"type":"Announce","object":"https://c.example/p/9"}"#
        func check(_ items: String, _ fetches: Int, _ comment: Comment) throws {
            web[outbox] = #"{"id":"\#(outbox)","type":"OrderedCollection","orderedItems":\#(items)}"#
            #expect(try find(.by(Self.bea), web) == Result(["1", "2"], fetches), comment)
        }
        try check("[\(create(Self.note(2))),\(boost),\(create(Self.note(1)))]", 1, "Pixelfed, snac and WordPress")
        try check("[\(create(Self.note(2))),\(create("\"\(Self.url(1))\""))]", 2, "GoToSocial")
        try check("[\(Self.note(2)),\(Self.note(1))]", 1, "Takahe")
        let page =
            #"{"type":"OrderedCollectionPage","orderedItems":[\#(create(Self.note(2))),\#(create(Self.note(1)))]}"#
        web[outbox] = #"{"type":"OrderedCollection","totalItems":2,"first":"\#(outbox)?page=true"}"#
        web["\(outbox)?page=true"] = page
        #expect(try find(.by(Self.bea), web) == Result(["1", "2"], 2))
    }

    @Test("other actors' posts in an outbox are ignored, and only a limited number of posts and pages is read")
    func limits() throws {
        var (web, silent) = (TestWeb(), Self.bea)
        let outbox = "\(Self.bea.id)/outbox"
        web[outbox] =
            #"{"type":"OrderedCollection","orderedItems":[\#(Self.note(1, by: Self.carl)),"\#(Self.url(2, Self.carl))"]}"#
        web[Self.url(2, Self.carl)] = Self.note(2, by: Self.carl)
        #expect(try find(.by(Self.bea), web).texts == [])
        let notes = (1...50).map { Self.note($0) }.joined(separator: ",")
        web[outbox] = #"{"type":"OrderedCollection","orderedItems":[\#(notes)],"next":"\#(outbox)?2"}"#
        let found = try find(.by(Self.bea), web)
        #expect(
            found.texts?.count == FederationLimits.postsPerProfile && found.texts?.last == "1" && found.fetches == 1)
        for page in 1...9 {
            web["\(outbox)?\(page)"] = #"{"type":"OrderedCollectionPage","next":"\#(outbox)?\#(page + 1)"}"#
        }
        web[outbox] = #"{"type":"OrderedCollection","first":"\#(outbox)?1"}"#
        #expect(try find(.by(Self.bea), web) == Result([], 3))
        silent.outbox = nil
        #expect(try find(.by(silent), web) == Result(nil, 0))
    }
}
