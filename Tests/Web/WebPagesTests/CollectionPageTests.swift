import Testing

@testable import TestGateway

@Suite("Collections of people on the page")
struct CollectionPageTests {
    /// Alice has the collection “Bakers” with bob and carol.
    private func withCollection(
        _ body: (_ alice: TestBrowser, _ bob: TestBrowser, _ dave: TestBrowser, _ path: String) async throws -> Void
    ) async throws {
        try await withServer { client in
            let people = ["alice", "bob", "carol", "dave"].map { TestBrowser(client, $0) }
            try await people[0].setUp()
            for other in people.dropFirst() { try await other.signUp(invitedBy: people[0]) }
            let token = ("token", try await people[0].token())
            let fields = [("title", "Bakers"), ("description", "They bake."), ("topic", "#bread"), token]
            let made = try await people[0].send("/collections", fields)
            #expect(made.body.contains("Now add people to it."), "\(made)")
            let path = String(try #require(people[0].ledTo.firstMatch(of: #/^\/collections\/\d+/#)?.0))
            for name in ["bob", "carol"] {
                let added = try await people[0].send("\(path)/people/\(name)", [("set", "yes"), token])
                #expect(added.status == 200 || added.status == 303, "\(added)")
            }
            try await body(people[0], people[1], people[3], path)
        }
    }

    @Test("everybody sees them, and follows all people in them at once, which can be undone")
    func following() async throws {
        try await withCollection { _, _, dave, path in
            let visitor = try await dave.client.get(path).body
            #expect(visitor.contains("They bake.") && visitor.contains("href=\"/@carol\""), "\(visitor)")
            #expect(visitor.contains("property=\"og:title\" content=\"Bakers\"") && visitor.contains("#<bdi>bread"))
            #expect(visitor.contains("Sign in to follow them") && !visitor.contains("Follow all"))
            #expect(try await dave.get("/@alice").body.contains("<a href=\"/@alice/collections\">1 collection</a>"))
            #expect(try await dave.get("/@alice/collections").body.contains("href=\"\(path)\""))

            let token = ("token", try await dave.token())
            #expect(try await dave.get(path).body.contains("Follow all"))
            let followed = try await dave.send("\(path)/follow", [token]).body
            #expect(followed.contains("You now follow 2 more people.") && !followed.contains("Follow all"))
            #expect(try await dave.get("/@dave/following").body.contains("href=\"/@bob\""))
            let again = try await dave.send("\(path)/follow", [token]).body
            #expect(again.contains("You already follow everybody in this collection."))
            // The Undo button has sent the names.
            let undo = try #require(followed.firstMatch(of: #/name="people" value="([^"]+)"/#)?.1)
            #expect(undo == "bob carol")
            _ = try await dave.send("\(path)/follow", [("people", String(undo)), token])
            #expect(try await !dave.get("/@dave/following").body.contains("href=\"/@bob\""))
        }
    }

    @Test("their owner changes and deletes them, nobody else does, and whoever is in one can leave")
    func editing() async throws {
        try await withCollection { alice, bob, dave, path in
            let token = ("token", try await alice.token())
            #expect(try await bob.get("/collections").body.contains("Collections that include you"))
            // The page's menu links to his profile, too.
            let entry = "<a href=\"/@bob\"><bdi>"
            #expect(try await bob.get(path).body.contains(entry))
            let left = try await bob.send("\(path)/leave", [("token", try await bob.token())]).body
            #expect(left.contains("You are no longer in this collection.") && !left.contains(entry))
            #expect(try await !bob.get("/collections").body.contains("Collections that include you"))
            #expect(try await dave.get("\(path)/edit").status == 404)
            let foreign = [("title", "Mine"), ("token", try await dave.token())]
            #expect(try await dave.send("\(path)/edit", foreign).status == 404)

            // A user who does not want to be found is not offered.
            _ = try await bob.send(
                "/account/profile", [("discoverable", "no"), ("token", try await bob.token())])
            #expect(try await alice.get("\(path)/edit?q=bob").body.contains("Nobody else with that name can be added."))
            #expect(try await alice.get("\(path)/edit?q=dav").body.contains("action=\"\(path)/people/dave\""))

            let refused = try await alice.send("\(path)/edit", [("title", " "), ("description", "kept"), token])
            #expect(refused.status == 422 && refused.body.contains("value=\"kept\""), "\(refused)")
            #expect(try await dave.get("/@alice/collections").body.contains("Bakers"))
            let change = [("title", "Cooks"), ("discoverable", "no"), ("sensitive", "yes"), token]
            #expect(try await alice.send("\(path)/edit", change).body.contains("Collection saved."))
            let seen = try await dave.get(path).body
            #expect(seen.contains("Cooks") && seen.contains("<summary>Sensitive content</summary>"))
            #expect(seen.contains("name=\"robots\" content=\"noindex\""))
            #expect(try await !dave.get("/@alice/collections").body.contains("Cooks"))
            #expect(try await alice.get("/users/carol/lists").body.contains("Remove<span class=\"unseen\"> – Cooks"))
            #expect(try await alice.send("\(path)/delete", [token]).body.contains("Collection deleted."))
            #expect(try await dave.get(path).status == 404)
        }
    }
}
