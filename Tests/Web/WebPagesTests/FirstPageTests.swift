import Testing

@testable import TestGateway

@Suite("Where a site and a visit begin")
struct FirstPageTests {
    @Test("the first admin chooses whom the site is for", arguments: [nil, "open", "members", "closed"] as [String?])
    func access(choice: String?) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            #expect(try await alice.get("/setup").body.contains("value=\"members\" selected"))
            var form = [("secret", "the secret"), ("name", "alice"), ("password", TestBrowser.password)]
            if let choice { form.append(("access", choice)) }
            let reply = try await alice.send("/setup", form)
            #expect(reply.status == 303)
            #expect(try await alice.get("/admin/access").body.contains("value=\"\(choice ?? "members")\" checked"))
            #expect(try await client.get("/").status == (choice == "closed" ? 303 : 200))
        }
    }

    @Test("members begin on Home, and visitors at the latest posts")
    func home() async throws {
        try await Club.use { club in
            let start = try await club.bob.browser.get("/")
            #expect(start.status == 303 && start.headers["location"] == "/home")
            for path in ["/latest", "/?after=1"] {
                #expect(try await club.bob.page(path).contains("<title>Latest posts "))
            }
            #expect(try await club.visitor.get("/").body.contains("<title>Latest posts "))
        }
    }
}
