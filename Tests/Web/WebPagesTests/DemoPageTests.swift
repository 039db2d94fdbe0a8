import Gateways
import Microblog
import Testing
import TupleSpace

@testable import TestGateway

@Suite("The pages of a demo")
struct DemoPageTests {
    private let store = InMemoryTupleStore()

    private func withDemo(_ body: (RawClient) async throws -> Void) async throws {
        try await withServer(store: store, configured: { $0.isDemo = true }, body)
    }

    @Test("let a visitor post, like, reply and follow at once")
    func guest() async throws {
        try await withDemo { client in
            #expect(try await client.form("/demo/sample", []).status == 200)
            let welcome = try #require(try await client.get("/").body.firstMatch(of: /id="post-(\d+)"/)?.1)
            let token = ("token", try await TestBrowser(client, "guest").token())
            let set = ("set", "yes")
            let forms = [
                ("/posts", [("message", "Hello")]), ("/posts", [("message", "Thanks"), ("answers", String(welcome))]),
                ("/posts/\(welcome)/favourite", [set]), ("/users/wren/follow", [set]),
            ]
            for (path, fields) in forms {
                #expect(try await client.form(path, fields + [token]).status == 303, "\(path)")
            }
            #expect(try await client.get("/posts/\(welcome)").body.contains(">Thanks</p>"))
            #expect(try await client.get("/posts/\(welcome)/favourites").body.contains(#"href="/@guest""#))
            let home = try await client.get("/home").body
            #expect(home.contains(">Hello</p>") && home.contains("Thousands of starlings"))
            #expect(!home.contains("Add a profile picture"))
            #expect(try await client.get("/admin").status == 403)
        }
    }

    @Test("take forms and tuples under any name, like every cluster without accounts")
    func anyName() async throws {
        try await withDemo { client in
            let page = try await client.get("/").body
            #expect(page.contains("<bdi>guest</bdi>"))
            #expect(try await client.form("/posts", [("user", "kim"), ("message", "Hello")]).status == 303)
            #expect(try await client.json("/v1/spaces/blog/tuples", #"{"tuple":["ada","tea","hot"]}"#).status == 201)
            #expect(
                try await PostStore(store: store).page(of: .everyone, limit: 5).posts.map(\.user) == ["ada", "kim"])
        }
    }

    @Test("need a password after the first account")
    func firstAccount() async throws {
        try await withDemo { client in
            let token = ("token", try await TestBrowser(client, "guest").token())
            try await TestBrowser(client, "alice").setUp()
            #expect(try await client.get("/home").headers["location"]?.hasPrefix("/login") == true)
            for fields in [[token], [("user", "kim")]] {
                #expect(try await client.form("/posts", fields + [("message", "Hello")]).status == 403)
            }
            #expect(try await client.form("/demo/sample", []).body == "0")
        }
    }

    @Test("are not on other servers, even with the data of a demo")
    func otherServer() async throws {
        try await withDemo { client in
            let page = try await client.get("/home")
            #expect(page.status == 200)
        }
        try await withServer(store: store) { client in
            let page = try await client.get("/notifications")
            #expect(page.headers["location"]?.hasPrefix("/login") == true)
            #expect(try await client.form("/demo/sample", []).status == 404)
        }
    }

    @Test("name the demo's command for a server that does not answer")
    func hint() async throws {
        try await withDemo { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("<code>start c</code>") && !page.contains("systemctl"))
            #expect(page.contains("<code>heal</code>"))
        }
    }
}
