import Testing
import TupleJSON

@testable import Federation

@Suite("The search for the actor or post at an address")
struct AddressSearchTests {
    private static let bea = RemotePerson(
        id: "https://b.example/users/bea", name: "bea@b.example", inbox: "https://b.example/users/bea/inbox")
    private static let post = "https://b.example/users/bea/statuses/1"

    private let web: TestWeb

    init() {
        var web = TestWeb()
        web.add(Self.bea)
        web[Self.post] = Self.note()
        self.web = web
    }

    private static func note(_ to: String = "as:Public", id: String = post, by author: String = bea.id) -> String {
        #"{"id":"\#(id)","type":"Note","attributedTo":"\#(author)","content":"Hi","to":"\#(to)"}"#
    }

    private struct Result: Equatable {
        /// The name of the person, the id of the post with its author, or why there is none.
        var what: String
        var fetches: Int

        init(_ what: String, _ fetches: Int) { (self.what, self.fetches) = (what, fetches) }
    }

    private func find(_ text: String, _ web: TestWeb, _ state: TestState = TestState()) throws -> Result {
        let site = try #require(SiteAddress("https://a.example"))
        var (web, search) = (web, AddressSearch(try #require(RemoteAddress(text, at: site)), now: 1))
        var (step, fetches) = (search.begin(state), 0)
        while case .fetch(let fetch) = step {
            fetches += 1
            try #require(fetches <= FederationLimits.fetchesPerSearch)
            step = search.resume(web.get(fetch), state)
        }
        switch step {
        case .found(.person(let person)): return Result(person.name, fetches)
        case .found(.post(let found)): return Result("\(found.note.id) by \(found.author.name)", fetches)
        case .nothing, .fetch: return Result("nothing", fetches)
        case .silence: return Result("silence", fetches)
        }
    }

    @Test("a name or the URL of a profile leads to the person")
    func people() throws {
        var web = web
        #expect(try find("@bea@b.example", web) == Result("bea@b.example", 2))
        #expect(try find("https://third.example/@bea@b.example", web) == Result("bea@b.example", 2))
        #expect(try find(Self.bea.id, web) == Result("bea@b.example", 2))
        // The instance has no document at the page's URL, or the same one as at the person's id.
        #expect(try find("https://b.example/@bea", web) == Result("bea@b.example", 3))
        try web.copy(Self.bea.id, to: "https://b.example/@bea")
        #expect(try find("https://b.example/@bea", web) == Result("bea@b.example", 3))
        #expect(try find("@carl@b.example", web).what == "nothing")
        web.pages[Self.bea.id] = .silence
        #expect(try find("@bea@b.example", web).what == "silence")
    }

    @Test("the URL of a post leads to the post and its author, whichever page it is")
    func posts() throws {
        var web = web
        let found = "\(Self.post) by bea@b.example"
        #expect(try find(Self.post, web) == Result(found, 3))
        // Mastodon responds with the document; WordPress and others may name it in the page.
        try web.copy(Self.post, to: "https://b.example/@bea/1")
        #expect(try find("https://b.example/@bea/1", web) == Result(found, 4))
        web.pages["https://b.example/hello/"] = .page(document: Self.post)
        #expect(try find("https://b.example/hello/", web) == Result(found, 4))
        web["\(Self.post)/activity"] = #"{"id":"\#(Self.post)/activity","type":"Create","object":"\#(Self.post)"}"#
        #expect(try find("\(Self.post)/activity", web) == Result(found, 4))
        var state = TestState()
        state.people = [Self.bea]
        #expect(try find(Self.post, web, state) == Result(found, 1))
        // Another instance shows the post, but has no document of it.
        #expect(try find("https://third.example/@bea@b.example/9", web).what == "bea@b.example")
    }

    @Test("private and forged posts are not found")
    func forged() throws {
        var web = web
        web[Self.post] = Self.note("\(Self.bea.id)/followers")
        #expect(try find(Self.post, web) == Result("nothing", 1))
        // Evil has a copy of a post that does not exist, and a post by somebody at another instance.
        web["https://c.example/1"] = Self.note(id: "https://b.example/forged")
        #expect(try find("https://c.example/1", web) == Result("nothing", 2))
        web["https://c.example/2"] = Self.note(id: "https://c.example/2")
        #expect(try find("https://c.example/2", web) == Result("nothing", 1))
        // A local post must not come back as a remote one.
        web["https://c.example/3"] = Self.note(id: "https://a.example/posts/7", by: "https://a.example/users/ada")
        #expect(try find("https://c.example/3", web) == Result("nothing", 1))
    }

    @Test("circular links end the search, and blocked instances get no request")
    func limits() throws {
        var web = web
        for (one, other) in [("1", "2"), ("2", "1")] {
            web.pages["https://c.example/\(one)"] = .page(document: "https://c.example/\(other)")
            web["https://d.example/\(one)"] = Self.note(id: "https://d.example/\(other)")
        }
        #expect(try find("https://c.example/1", web) == Result("nothing", 2))
        #expect(try find("https://d.example/1", web) == Result("nothing", 2))
        var state = TestState()
        state.blockedHosts = ["b.example"]
        #expect(try find("@bea@b.example", web, state) == Result("nothing", 0))
        #expect(try find(Self.post, web, state) == Result("nothing", 0))
    }
}
