@testable import HTTPServer
import Microblog
import Testing
import TupleSpace

@testable import TestGateway

@Suite("Accounts on the page")
struct AccountPageTests {
    @Test("the first account needs the secret that the log says, and comes once")
    func setUp() async throws {
        try await withServer { client in
            let eve = TestBrowser(client, "eve")
            let refused = try await eve.send(
                "/setup", [("secret", "a guess"), ("name", "eve"), ("password", TestBrowser.password)])
            #expect(
                refused.status == 403 && refused.body.contains("This is not the secret")
                    && refused.headers["set-cookie"] == nil)
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            #expect(try await alice.get("/latest").body.contains("<bdi>alice</bdi>"))
            let again = try await eve.send(
                "/setup", [("secret", "the secret"), ("name", "eve"), ("password", TestBrowser.password)])
            #expect(again.status == 409, "\(again.body)")
        }
    }

    @Test("a visitor who changes the language on a form returns to that form")
    func language() async throws {
        try await withServer { client in
            for path in ["/setup?secret=abc", "/signup?invitation=abc", "/new-password?code=abc"] {
                let page = try await client.get(path).body
                #expect(page.contains("name=\"back\" value=\"\(path)\""), "\(path)")
            }
        }
    }

    @Test("signing in ends the browser's previous session, and signing out clears its cache")
    func oneAtATime() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let former = ["Cookie": alice.cookie]
            #expect(try await client.get("/latest", headers: former).body.contains("<bdi>alice</bdi>"))
            #expect(
                try await alice.send("/login", [("name", "alice"), ("password", TestBrowser.password)]).status == 303)
            #expect(try await !client.get("/latest", headers: former).body.contains("<bdi>alice</bdi>"))
            let out = try await alice.send("/logout", [("token", try await alice.token())])
            #expect(out.status == 303 && out.headers["clear-site-data"] == #""cache""#)
        }
    }

    @Test("cookies are out of scripts' and other sites' reach")
    func cookies() async throws {
        try await withServer { client in
            let reply = try await client.form(
                "/setup", [("secret", "the secret"), ("name", "alice"), ("password", TestBrowser.password)])
            let cookie = try #require(reply.headers["set-cookie"])
            // Without TLS its name says of which cluster it is.
            #expect(
                cookie.hasPrefix("starling-00000000000000c1=") && cookie.contains("; HttpOnly")
                    && cookie.contains("; SameSite=Lax"))
        }
    }

    @Test("nobody posts in another's name, without an account, or by another site's form")
    func posting() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let form = [("topic", "tea"), ("message", "hello"), ("key", "0123456789")]
            // Nothing is posted, but what was typed is not lost.
            let stranger = try await TestBrowser(client, "x").send("/posts", form)
            #expect(stranger.status == 403 && stranger.body.contains("You are signed out"))
            #expect(stranger.body.contains("\nhello</textarea>") && stranger.body.contains("href=\"/login\""))
            let old = try await alice.send("/posts", form)
            #expect(
                old.status == 403 && old.body.contains("\nhello</textarea>") && !old.body.contains("href=\"/login\""))
            let whole = form + [("token", try await alice.token()), ("user", "bob")]
            for headers in [["Origin": "https://evil.example"], ["Sec-Fetch-Site": "cross-site"]] {
                #expect(try await alice.send("/posts", whole, headers: headers).status == 403)
            }
            #expect(try await alice.send("/posts", whole).status == 303)
            let posts = try await PostStore(store: store).page(of: .everyone, limit: 9).posts
            #expect(posts.map(\.user) == ["alice"] && posts.map(\.message) == ["hello"])
            // The token of another session.
            let bob = TestBrowser(client, "bob")
            try await bob.signUp(invitedBy: alice)
            #expect(try await bob.send("/posts", whole).status == 403)
        }
    }

    @Test(
        "signing in leads to pages of ours only",
        arguments: ["//evil.example", "/\\evil.example", "https://evil.example", "/a\r\nX: y"])
    func redirects(_ back: String) async throws {
        try await withServer { client in
            try await TestBrowser(client, "alice").setUp()
            let reply = try await TestBrowser(client, "alice").send(
                "/login", [("name", "alice"), ("password", TestBrowser.password), ("back", back)])
            #expect(reply.status == 303 && reply.headers["location"] == "/home")
        }
    }

    @Test("an app's token does not work as a session cookie")
    func tokenAsCookie() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application(scopes: "read")
            #expect(
                try await client.get("/account", headers: ["Cookie": "starling-00000000000000c1=\(app.token)"]).status
                    == 303)
            #expect(try await client.get("/account", headers: ["Cookie": alice.cookie]).status == 200)
        }
    }

    @Test("deleting an account is confirmed, and its pages then look like those of an unknown user")
    func deletedAccount() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let token = ("token", try await bob.token())
            _ = try await bob.send("/account/profile", [("note", "lives in Elm Street 5"), token])
            #expect(try await client.get("/users/bob").body.contains("Elm Street"))
            let gone = try await bob.send("/account/delete", [("password", TestBrowser.password), token])
            #expect(gone.status == 303 && gone.headers["location"] == "/account/deleted", "\(gone)")
            #expect(try await bob.get("/account/deleted").body.contains("Your account has been deleted"))
            let (theirs, nobodys) = (try await client.get("/users/bob"), try await client.get("/users/nix"))
            #expect(theirs.status == 404 && nobodys.status == 404)
            #expect(try await client.get("/users/bob/atom").status == 404)
            #expect(theirs.body.replacing("bob", with: "nix") == nobodys.body)
            let follow = try await alice.send(
                "/users/bob/follow", [("set", "yes"), ("token", try await alice.token())])
            #expect(follow.status == 404)
        }
    }

    @Test("repeated wrong passwords get 429 by the sixth attempt")
    func guessing() async throws {
        try await withServer { client in
            try await TestBrowser(client, "alice").setUp()
            var statuses: [Int] = []
            for number in 0..<6 {
                statuses.append(
                    try await TestBrowser(client, "x").send(
                        "/login", [("name", "alice"), ("password", "guess \(number)")]
                    )
                    .status)
            }
            #expect(statuses.first == 403 && statuses.last == 429, "\(statuses)")
        }
    }

    @Test("moderators see what was reported, and others do not")
    func moderation() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let app = try await bob.application()
            let posted = try await app.ask("POST", "/api/v1/statuses", #"{"status":"<script>buy</script>"}"#)
            let id = try #require(posted.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1)
            let account = try #require(posted.body.firstMatch(of: #/"account":\{"id":"(\d+)"/#)?.1)
            let report = #"{"account_id":"\#(account)","status_ids":["\#(id)"],"comment":"no <b>","category":"spam"}"#
            #expect(try await app.ask("POST", "/api/v1/reports", report).status == 200)
            #expect(try await bob.get("/moderation").status == 403)
            let page = try await alice.get("/moderation")
            #expect(page.body.contains("&lt;script&gt;buy") && page.body.contains("no &lt;b&gt;"))
            let token = ("token", try await alice.token())
            let resolve = try #require(page.body.firstMatch(of: #/"(\/moderation\/reports\/\d+\/)resolve"/#)?.1)
            #expect(try await alice.send("\(resolve)resolve", [token]).body.contains("action=\"\(resolve)reopen\""))
            #expect(try await alice.send("\(resolve)reopen", [token]).body.contains("buy"))
            let gone = try await alice.send("/moderation/posts/\(id)/delete", [token]).body
            #expect(gone.contains("The post is deleted.") && gone.contains("action=\"/posts/\(id)/restore\""))
            #expect(try await alice.send("/moderation/users/bob/suspend", [token]).body.contains("bob is suspended,"))
            #expect(try await app.ask("GET", "/api/v1/accounts/verify_credentials").status == 401)
            #expect(try await bob.get("/account").status == 303)
        }
    }
}
