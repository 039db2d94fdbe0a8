import Testing

@testable import TestGateway
@testable import TupleJSON

@Suite("Quotes in apps and on the page")
struct QuoteAPITests {
    private struct Person {
        var browser: TestBrowser
        var app: Application

        @discardableResult
        func ask(_ method: String, _ path: String, _ body: String? = nil, status: Int = 200) async throws -> JSON {
            let reply = try await app.ask(method, "/api/v1/\(path)", body)
            try #require(reply.status == status, "\(method) \(path): \(reply)")
            return try JSONParser.parse(Array(reply.body.utf8))
        }

        /// - Returns: the post's id.
        func post(_ text: String, _ more: String = "") async throws -> String {
            let made = try await ask("POST", "statuses", #"{"status":"\#(text)"\#(more)}"#)
            return try #require(QuoteAPITests.text(made["id"]))
        }
    }

    private static func text(_ json: JSON?) -> String? { if case .string(let text)? = json { text } else { nil } }

    private func text(_ json: JSON?) -> String? { Self.text(json) }

    /// Alice, and bob, who does not follow her.
    private func withPeople(_ body: (Person, Person) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(
                Person(browser: alice, app: try await alice.application()),
                Person(browser: bob, app: try await bob.application()))
        }
    }

    @Test("An app quotes a post, shows it one level deep, and its author revokes the quote")
    func apps() async throws {
        try await withPeople { alice, bob in
            // Elk sends a policy with every post.
            let first = try await alice.post("first", #","quote_approval_policy":"public""#)
            let second = try await bob.post("second", #","quoted_status_id":"\#(first)""#)
            let made = try await alice.ask("POST", "statuses", #"{"status":"third","quoted_status_id":"\#(second)"}"#)
            let quoted = made["quote"]?["quoted_status"]
            #expect(text(made["quote"]?["state"]) == "accepted" && text(quoted?["id"]) == second)
            #expect(text(quoted?["quote"]?["quoted_status_id"]) == first)
            #expect(quoted?["quote"]?["quoted_status"] == nil && made["quote"]?["quoted_status_id"] == nil)
            let content = try #require(text(quoted?["content"]))
            #expect(content.contains(#/^<p class="quote-inline">RE: <a [^>]*href="[^"]*\/@alice\/\d+"/#), "\(content)")
            #expect(content.hasSuffix("</p><p>second</p>"))
            #expect(text(try await bob.ask("GET", "statuses/\(second)/source")["text"]) == "second")

            let status = try await bob.ask("GET", "statuses/\(first)")
            #expect(status["quotes_count"]?.integer == 1)
            #expect(text(status["quote_approval"]?["current_user"]) == "automatic")
            let list = try await alice.app.ask("GET", "/api/v1/statuses/\(first)/quotes")
            #expect(list.body.hasPrefix(#"[{"id":"\#(second)""#))
            let told = try await alice.app.ask("GET", "/api/v1/notifications?types[]=quote").body
            #expect(told.contains(#""type":"quote""#) && told.contains(second))

            try await bob.ask("POST", "statuses/\(first)/quotes/\(second)/revoke", status: 403)
            try await alice.ask("POST", "statuses/\(first)/quotes/\(first)/revoke", status: 404)
            let revoked = try await alice.ask("POST", "statuses/\(first)/quotes/\(second)/revoke")
            #expect(text(revoked["quote"]?["state"]) == "revoked" && text(revoked["content"]) == "<p>second</p>")
            #expect(try await alice.app.ask("GET", "/api/v1/statuses/\(first)/quotes").body == "[]\n")
        }
    }

    @Test("An app sets who may quote a post, and the default for new posts")
    func policies() async throws {
        try await withPeople { alice, bob in
            let post = try await alice.post("mine", #","quote_approval_policy":"followers""#)
            let refused = #"{"status":"x","quoted_status_id":"\#(post)"}"#
            let reason = try await bob.ask("POST", "statuses", refused, status: 404)
            #expect(text(reason["error"]) == "Only people who follow @alice can quote this post.")
            let policy = "statuses/\(post)/interaction_policy"
            for (name, state) in [("nobody", "denied"), ("public", "automatic")] {
                try await alice.ask("PUT", policy, #"{"quote_approval_policy":"\#(name)"}"#)
                let approval = try await bob.ask("GET", "statuses/\(post)")["quote_approval"]
                #expect(text(approval?["current_user"]) == state)
            }
            try await bob.ask("PUT", policy, #"{"quote_approval_policy":"nobody"}"#, status: 404)
            for (method, path) in [("PUT", policy), ("POST", "statuses"), ("PUT", "statuses/\(post)")] {
                let bad = #"{"status":"x","quote_approval_policy":"some"}"#
                try await alice.ask(method, path, bad, status: 422)
            }
            try await alice.ask("POST", "statuses", #"{"status":"x","quoted_status_id":"7"}"#, status: 404)

            let own = "accounts/update_credentials"
            try await alice.ask("PATCH", own, #"{"source":{"quote_policy":"some"}}"#, status: 422)
            let account = try await alice.ask("PATCH", own, #"{"source":{"quote_policy":"nobody"}}"#)
            #expect(text(account["source"]?["quote_policy"]) == "nobody")
            #expect(text(try await alice.ask("GET", "preferences")["posting:default:quote_policy"]) == "nobody")
            let usual = try await alice.ask("GET", "statuses/\(try await alice.post("usual"))")["quote_approval"]
            #expect(text(usual?["current_user"]) == "automatic")
            guard case .array(let automatic)? = usual?["automatic"] else {
                Issue.record("quote_approval.automatic is not a list")
                return
            }
            #expect(automatic.isEmpty)
        }
    }

    @Test("Streams report that a quoted post was withdrawn, and that it is shown again")
    func live() async throws {
        try await withPeople { alice, bob in
            let post = try await alice.post("first")
            let quote = try await bob.post("second", #","quoted_status_id":"\#(post)""#)
            let socket = try await TestSocket.open(alice.app.client, "/api/v1/streaming?stream=public")
            try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
            _ = try #require(await socket.text(with: "Unknown stream type"))
            for (value, state) in [("yes", "revoked"), ("no", "accepted")] {
                let button = [("set", value), ("back", "/@bob"), ("token", try await alice.browser.token())]
                _ = try await alice.browser.send("/posts/\(quote)/withdraw", button)
                let event = try #require(await socket.text(with: "status.update"))
                #expect(event.contains(#"\"state\":\"\#(state)\""#), "\(event)")
            }
            try await socket.hangUp()
        }
    }

    @Test("On the page, a form shows the post that it quotes, and the quote shows it as a card")
    func pages() async throws {
        try await withPeople { alice, bob in
            let post = try await alice.post("Earl <Grey>", #","spoiler_text":"tea""#)
            #expect(try await bob.browser.get("/@alice/\(post)").body.contains("href=\"/compose?quote=\(post)\""))
            let form = try await bob.browser.get("/compose?quote=\(post)").body
            #expect(form.contains("name=\"quote\" value=\"\(post)\" checked") && form.contains("Earl &lt;Grey&gt;"))
            let token = ("token", try await bob.browser.token())
            let fields = [("message", ""), ("quote", post), ("quotable", "nobody"), token]
            #expect(try await bob.browser.send("/posts", fields).status == 303)
            let card = #/<blockquote class="quoted">[^\n]*<summary><bdi>tea<\/bdi><\/summary>[^\n]*Earl &lt;Grey&gt;/#
            let page = try await alice.browser.get("/@bob").body
            #expect(page.contains(card) && !page.contains("RE: "))
            let quote = try #require(page.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            #expect(try await alice.browser.get("/posts/\(post)/quotes").body.contains("id=\"post-\(quote)\""))
            #expect(try await TestBrowser(alice.app.client, "").get("/@alice/\(post)").body.contains(">1 quote</a>"))
            // Feeds show a link.
            #expect(try await alice.browser.get("/@bob.atom").body.contains("/@alice/\(post)&quot;"))

            #expect(page.contains("formaction=\"/posts/\(quote)/withdraw\" name=\"set\" value=\"yes\""))
            let button = [("set", "yes"), ("back", "/@bob"), ("token", try await alice.browser.token())]
            #expect(try await alice.browser.send("/posts/\(quote)/withdraw", button).body.contains("no longer quoted"))
            let later = try await bob.browser.get("/@bob").body
            #expect(later.contains("has withdrawn it") && !later.contains("Grey"))
            #expect(try await !bob.browser.get("/@bob.atom").body.contains("/@alice/\(post)"))

            // If the post cannot be quoted any more, the text is kept.
            try await alice.ask("DELETE", "statuses/\(post)")
            let kept = try await bob.browser.send("/posts", [("message", "my words"), ("quote", post), token])
            #expect(kept.status == 404 && kept.body.contains("my words") && !kept.body.contains("name=\"quote\""))
        }
    }
}
