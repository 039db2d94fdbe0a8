import Testing

@testable import TestGateway

@Suite("Lists of people on the page")
struct ListPageTests {
    @Test("are made, filled, read, changed and deleted")
    func lists() async throws {
        try await withServer { client in
            let (alice, bob, carol) = (
                TestBrowser(client, "alice"), TestBrowser(client, "bob"), TestBrowser(client, "carol")
            )
            try await alice.setUp()
            for somebody in [bob, carol] {
                try await somebody.signUp(invitedBy: alice)
                let form = [("message", "I am \(somebody.name)"), ("token", try await somebody.token())]
                #expect(try await somebody.send("/posts", form).status == 303)
            }
            let token = ("token", try await alice.token())
            let made = try await alice.send("/lists", [("title", "Friends"), ("replies_policy", "none"), token])
            let list = String(try #require(alice.ledTo.firstMatch(of: #/^\/lists\/\d+/#)?.0))
            #expect(made.body.contains("Now add people") && made.body.contains("<option value=\"none\" selected>"))
            #expect(try await alice.send("/lists", [("title", " "), token]).status == 422)

            // Only people whom she follows can be on it.
            let lists = try await alice.get("/users/bob/lists").body
            #expect(lists.contains("you also follow them") && lists.contains("action=\"\(list)/people/bob\""))
            let add = [("set", "yes"), ("back", "\(list)/edit"), token]
            for _ in 0..<2 {
                #expect(
                    try await alice.send("\(list)/people/bob", add).body.contains("@bob is on the list “Friends”."))
            }
            #expect(try await alice.get("/@bob").body.contains(">Unfollow<"))
            let page = try await alice.get(list).body
            #expect(page.contains("I am bob") && !page.contains("I am carol"))
            #expect(page.contains("href=\"\(list)/edit\"") && page.contains("data-stream=\"/live?list="))

            #expect(try await alice.get("/home").body.contains("I am bob"))
            let change = [("title", "Best friends"), ("exclusive", "no"), ("exclusive", "yes"), token]
            let changed = try await alice.send("\(list)/edit", change).body
            #expect(changed.contains("Best friends") && changed.contains("name=\"exclusive\" value=\"yes\" checked"))
            #expect(changed.contains("<option value=\"none\" selected>"))
            #expect(try await !alice.get("/home").body.contains("I am bob"))
            _ = try await alice.send("\(list)/people/bob", [("set", "no"), token])
            #expect(try await !alice.get(list).body.contains("I am bob"))
            // She may add him again: she still follows him.
            #expect(try await alice.get("\(list)/edit?q=bo").body.contains("Add<span class=\"unseen\"> – bob"))

            #expect(try await bob.get(list).status == 404)
            #expect(try await alice.send("\(list)/delete", [token]).body.contains("List deleted."))
            #expect(try await alice.get(list).status == 404)
        }
    }
}
