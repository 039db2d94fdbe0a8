import Testing

@testable import TestGateway

@Suite("Finding people")
struct FindingPeopleTests {
    private func withPeople(_ names: [String], _ body: ([TestBrowser]) async throws -> Void) async throws {
        try await withServer { client in
            let people = names.map { TestBrowser(client, $0) }
            try await people[0].setUp()
            for one in people.dropFirst() { try await one.signUp(invitedBy: people[0]) }
            try await body(people)
        }
    }

    private func press(_ action: String, by browser: TestBrowser) async throws {
        let form = [("set", "yes"), ("back", "/home"), ("token", try await browser.token())]
        #expect(try await browser.send(action, form).status == 200)
    }

    private func post(_ message: String, by browser: TestBrowser) async throws {
        let form = [("message", message), ("key", "key of \(message)"), ("token", try await browser.token())]
        #expect(try await browser.send("/posts", form).status == 303)
    }

    @Test("the home page suggests people to follow until the user follows a few")
    func home() async throws {
        try await withPeople(["alice", "bob", "carol", "dave", "erin"]) { people in
            let alice = people[0]
            for other in people.dropFirst() { try await post("I am \(other.name)", by: other) }
            func suggested() async throws -> [String] {
                try await alice.get("/home").body.matches(of: #/action="/users/(\w+)/follow"/#).map { String($0.1) }
            }
            #expect(try await suggested() == ["erin", "dave", "carol", "bob"])
            try await press("/users/dave/follow", by: alice)
            #expect(try await suggested() == ["erin", "carol", "bob"])
            for name in ["bob", "carol"] { try await press("/users/\(name)/follow", by: alice) }
            #expect(try await suggested() == [])
            #expect(try await people[1].get("/home").body.contains("People to follow"))
            // Other pages suggest nobody.
            #expect(try await !people[1].get("/latest").body.contains("People to follow"))
        }
    }

    @Test("new people land at home, which offers topics and a form for an avatar until they have one or say no")
    func firstMinute() async throws {
        try await withPeople(["alice"]) { people in
            let (alice, bob) = (people[0], TestBrowser(people[0].client, "bob"))
            try await post("A cup of #tea", by: alice)
            let entered = [
                ("name", "bob"), ("password", TestBrowser.password), ("invitation", try await alice.invitation()),
            ]
            #expect(try await bob.send("/signup", entered).headers["location"] == "/home")
            let first = try await bob.get("/home").body
            for text in ["action=\"/users/alice/follow\"", "action=\"/topics/tea/follow\"", "name=\"avatar\""] {
                #expect(first.contains(text), "\(text): \(first)")
            }
            try await press("/topics/tea/follow", by: bob)
            let second = try await bob.get("/home").body
            #expect(!second.contains("/topics/tea/follow") && second.contains("A cup of"))
            let token = ("token", try await bob.token())
            let steps = [
                ("picture", "name=\"avatar\""), ("follows", "/users/alice/follow"), ("recovery", "Add a passkey"),
            ]
            for (step, text) in steps {
                #expect(try await bob.get("/home").body.contains(text))
                let skipped = try await bob.send("/account/steps/\(step)/skip", [token])
                #expect(skipped.headers["location"] == "/home#steps")
                #expect(try await !bob.get("/home").body.contains(text), "\(step)")
            }
            #expect(try await bob.send("/account/steps/king/skip", [token]).status == 404)
        }
    }

    @Test("a person's page has only what belongs to that person, and a topic's page nobody from other topics")
    func belonging() async throws {
        try await withPeople(["alice", "bob"]) { people in
            try await post("A cup of #tea", by: people[0])
            try await post("A glass of #milk", by: people[1])
            #expect(try await people[0].get("/latest").body.contains("<a href=\"/@alice\"><bdi>"))
            let (person, topic) = (try await people[0].get("/@bob").body, try await people[0].get("/tags/milk").body)
            #expect(!person.contains("href=\"/tags/tea\"") && !person.contains("<a href=\"/@alice\"><bdi>"))
            #expect(topic.contains("href=\"/tags/tea\"") && !topic.contains("<a href=\"/@alice\"><bdi>"))
        }
    }

    @Test("completion suggests existing names and topics, with followed people first")
    func names() async throws {
        try await withPeople(["alice", "bo", "bob", "bobby"]) { people in
            let (alice, bo, bob) = (people[0], people[1], people[2])
            func names(_ begin: String, for browser: TestBrowser) async throws -> [String] {
                let reply = try await browser.get("/names?begin=\(begin)")
                #expect(reply.status == 200)
                return reply.body.matches(of: #/"name":"([^"]+)"/#).map { String($0.1) }
            }
            #expect(try await names("%40Bo", for: alice) == ["@bo", "@bob", "@bobby"])
            try await press("/users/bobby/follow", by: alice)
            #expect(try await names("%40bo", for: alice) == ["@bobby", "@bo", "@bob"])
            // Nobody writes to themselves, or to somebody who blocked them.
            try await press("/users/bob/block", by: bo)
            #expect(try await names("%40bo", for: bob) == ["@bobby"])

            try await post("A cup of #tea", by: alice)
            #expect(try await names("%23T", for: bob) == ["#tea"])
            for sign in ["%23", "%40"] { #expect(try await names(sign, for: alice) == []) }
            #expect(try await alice.get("/names?begin=tea").status == 400)
        }
    }
}
