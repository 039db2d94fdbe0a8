import Testing
import TupleJSON

@testable import Federation

@Suite("The actor resolver")
struct ActorResolverTests {
    private static let bea = RemotePerson(
        id: "https://b.example/users/bea", name: "bea@b.example", inbox: "https://b.example/users/bea/inbox")

    private enum Outcome: Equatable {
        case found(String, id: String)
        case nobody, gone, silence
    }

    private func run(_ search: ActorResolver, _ web: inout TestWeb) -> Outcome {
        var search = search
        var step = search.begin()
        while case .fetch(let fetch) = step { step = search.resume(web.get(fetch)) }
        switch step {
        case .found(let person): return .found(person.name, id: person.id)
        case .silence: return .silence
        case .nobody, .fetch: return search.isGone ? .gone : .nobody
        }
    }

    @Test("a full name leads to a person by two fetches, and so does an id")
    func simple() {
        var web = TestWeb()
        web.add(Self.bea)
        let found = Outcome.found("bea@b.example", id: Self.bea.id)
        #expect(run(ActorResolver(name: "@Bea@B.example", now: 1), &web) == .nobody)
        #expect(run(ActorResolver(name: "@bea@B.example", now: 1), &web) == found && web.fetched.count == 3)
        #expect(run(ActorResolver(id: Self.bea.id, now: 1), &web) == found && web.fetched.count == 5)
        #expect(run(ActorResolver(id: Self.bea.id + "#main-key", now: 1), &web) == found)
        #expect(run(ActorResolver(refreshing: Self.bea, now: 1), &web) == found && web.fetched.count == 8)
        for name in ["bea", "", "bea@127.0.0.1", "bea@b.example/x"] {
            #expect(run(ActorResolver(name: name, now: 1), &web) == .nobody)
        }
        #expect(run(ActorResolver(id: "https://127.0.0.1/x", now: 1), &web) == .nobody && web.fetched.count == 8)
    }

    /// `ann@example.com` lives at `social.example.com`.
    @Test("a name may belong to another instance than the id")
    func split() {
        let id = "https://social.example.com/ann"
        var web = TestWeb()
        web.add(RemotePerson(id: id, name: "ann@social.example.com", inbox: "\(id)/inbox"))
        web.name("ann@example.com", at: "social.example.com", id)
        web.name("ann@example.com", at: "example.com", id)
        let found = Outcome.found("ann@example.com", id: id)
        #expect(run(ActorResolver(name: "ann@example.com", now: 1), &web) == found && web.fetched.count == 3)
        #expect(run(ActorResolver(name: "ann@social.example.com", now: 1), &web) == found && web.fetched.count == 6)
        #expect(run(ActorResolver(id: id, now: 1), &web) == found && web.fetched.count == 9)
    }

    @Test("no instance can name the people of another one")
    func stolenNames() {
        var web = TestWeb()
        web.add(Self.bea)
        // Evil claims that Bea is called evil@c.example, and that its own person is called bea@b.example.
        web.name("evil@c.example", at: "c.example", Self.bea.id)
        #expect(run(ActorResolver(name: "evil@c.example", now: 1), &web) == .found("bea@b.example", id: Self.bea.id))
        let evil = RemotePerson(id: "https://c.example/bea", name: "bea@c.example", inbox: "https://c.example/inbox")
        web.add(evil)
        web.name("bea@b.example", at: "c.example", evil.id)
        #expect(run(ActorResolver(id: evil.id, now: 1), &web) == .nobody)
        #expect(run(ActorResolver(name: "bea@c.example", now: 1), &web) == .nobody)
    }

    @Test("a key that is a document of its own leads to its owner")
    func keys() {
        var web = TestWeb()
        web.add(Self.bea)
        let key = "\(Self.bea.id)/main-key"
        web[key] = #"{"id":"\#(Self.bea.id)","type":"Person","publicKey":{"id":"\#(key)","owner":"\#(Self.bea.id)"}}"#
        #expect(run(ActorResolver(id: key, now: 1), &web) == .found("bea@b.example", id: Self.bea.id))
        web[key] = #"{"id":"\#(key)","owner":"https://c.example/x"}"#
        #expect(run(ActorResolver(id: key, now: 1), &web) == .nobody)
    }

    @Test("a document counts only at its own URL")
    func elsewhere() throws {
        var web = TestWeb()
        web.add(Self.bea)
        // A page redirects to the document, and a file that somebody uploaded claims to be Bea.
        let document = try #require(web.pages[Self.bea.id])
        web.pages["https://b.example/@bea"] = document
        #expect(
            run(ActorResolver(id: "https://b.example/@bea", now: 1), &web) == .found("bea@b.example", id: Self.bea.id))
        guard case .found(let json, _) = document else {
            Issue.record("the test web lacks the document")
            return
        }
        var redirected = web
        redirected.pages[Self.bea.id] = .found(json, url: "https://c.example/file")
        #expect(run(ActorResolver(id: Self.bea.id, now: 1), &redirected) == .nobody)
        web.pages["https://c.example/file"] = .found(json, url: "https://c.example/file")
        #expect(run(ActorResolver(id: "https://c.example/file", now: 1), &web) == .nobody)
    }

    @Test("people who are gone differ from those who cannot be found now")
    func gone() {
        var web = TestWeb()
        #expect(run(ActorResolver(id: Self.bea.id, now: 1), &web) == .nobody)
        web.pages[Self.bea.id] = .silence
        #expect(run(ActorResolver(id: Self.bea.id, now: 1), &web) == .silence)
        web.pages[Self.bea.id] = .gone
        #expect(run(ActorResolver(id: Self.bea.id, now: 1), &web) == .gone)
        web[Self.bea.id] = #"{"id":"\#(Self.bea.id)","type":"Tombstone"}"#
        #expect(run(ActorResolver(id: Self.bea.id, now: 1), &web) == .gone)
    }

    @Test("two instances that refer to each other get three requests")
    func circle() {
        var web = TestWeb()
        for (one, other) in [("b", "c"), ("c", "b")] {
            web["https://b.example/\(one)"] =
                #"{"id":"https://b.example/\#(other)","type":"Person","owner":"https://b.example/\#(other)"}"#
        }
        #expect(run(ActorResolver(id: "https://b.example/b", now: 1), &web) == .nobody && web.fetched.count == 3)
    }
}
