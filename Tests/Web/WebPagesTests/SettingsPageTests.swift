import Microblog
import HTTPServer
import MicroblogHTTP
import Localization
import Testing

@testable import TestGateway
@testable import WebPages

@Suite("Settings on the page")
struct SettingsPageTests {
    /// Alice, an admin, and bob.
    private func withPeople(_ body: (_ alice: TestBrowser, _ bob: TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob)
        }
    }

    /// As much of an image of one pixel as is looked at, all of it text.
    private static let dot = smallGIF()

    private func saveProfile(
        _ fields: [(String, String)], files: [(name: String, content: String)] = [], by somebody: TestBrowser
    ) async throws -> RawClient.Reply {
        var body = ""
        for (name, value) in fields + [("token", try await somebody.token())] {
            body += "--xyz\r\nContent-Disposition: form-data; name=\"\(name)\"\r\n\r\n\(value)\r\n"
        }
        for (name, content) in files {
            body +=
                "--xyz\r\nContent-Disposition: form-data; name=\"\(name)\"; filename=\"a.gif\"\r\n\r\n\(content)\r\n"
        }
        let headers = ["Cookie": somebody.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
        return try await somebody.client.request(
            "POST", "/account/profile", headers: headers, body: body + "--xyz--\r\n")
    }

    @Test("a profile has pictures, a bio and fields, and values that a form omits stay unchanged")
    func profile() async throws {
        try await withPeople { _, bob in
            let texts = [
                ("display_name", "Bob <b>"), ("note", "Bread"), ("fields_attributes[0][name]", "Home"),
                ("fields_attributes[0][value]", "Elm Street"), ("bot", "no"), ("bot", "yes"),
            ]
            #expect(try await saveProfile(texts, files: [("avatar", Self.dot), ("header", "")], by: bob).status < 400)
            let page = try await bob.get("/@bob").body
            #expect(page.contains("Bob &lt;b&gt;") && page.contains("Elm Street"), "\(page)")
            let settings = try await bob.get("/account").body
            let picture = try #require(settings.firstMatch(of: #/src="(\/media\/\d+)"/#)?.1)
            #expect(page.contains("src=\"\(picture)\"") && settings.contains("name=\"bot\" value=\"yes\" checked"))
            // As earlier pages sent it.
            #expect(
                try await bob.send("/account/profile", [("note", "Rye"), ("token", try await bob.token())]).status < 400
            )
            let later = try await bob.get("/@bob").body
            #expect(later.contains("Rye") && later.contains("Elm Street") && later.contains("src=\"\(picture)\""))
            _ = try await saveProfile([("remove", "avatar")], by: bob)
            #expect(try await !bob.get("/@bob").body.contains("src=\"\(picture)\""))
        }
    }

    @Test("a refused profile shows the error, and keeps the entered text")
    func wrongProfile() async throws {
        try await withPeople { _, bob in
            let name = String(repeating: "b", count: 31)
            let long = try await saveProfile([("display_name", name), ("note", "typed")], by: bob)
            #expect(long.status == 422 && long.body.contains("at most 30 characters"), "\(long)")
            #expect(long.body.contains("value=\"\(name)\"") && long.body.contains("\ntyped</textarea>"))
            let picture = try await saveProfile([("note", "typed")], files: [("avatar", "no picture")], by: bob)
            #expect(picture.status == 422 && picture.body.contains("\ntyped</textarea>"), "\(picture)")
            let nameless = [("fields_attributes[0][name]", ""), ("fields_attributes[0][value]", "x")]
            #expect(try await saveProfile(nameless, by: bob).body.contains("needs a label"))
        }
    }

    @Test("a user signs out one device, or all other devices")
    func devices() async throws {
        try await withPeople { alice, bob in
            let agent = "Mozilla/5.0 (Android 15; Mobile; rv:140.0) Gecko/140.0 Firefox/140.0"
            func signIn() async throws -> TestBrowser {
                let phone = TestBrowser(bob.client, "bob", headers: ["User-Agent": agent])
                _ = try await phone.send("/login", [("name", "bob"), ("password", TestBrowser.password)])
                return phone
            }
            let (first, second) = (try await signIn(), try await signIn())
            let page = try await first.get("/account/devices").body
            #expect(page.matches(of: #/Firefox on Android<\/strong>/#).count == 2 && page.contains("Full access"))
            #expect(page.matches(of: #/This device/#).count == 1)
            let end = try #require(
                try await bob.get("/account/devices").body.firstMatch(of: #/\/account\/sessions\/\d+\/end/#))
            let token = ("token", try await alice.token())
            // Nobody ends another's.
            _ = try await alice.send(String(end.0), [token])
            for phone in [first, second] { #expect(try await phone.get("/account").status == 200) }
            _ = try await bob.send(String(end.0), [("token", try await bob.token())])
            let statuses = [try await first.get("/account").status, try await second.get("/account").status]
            #expect(statuses.sorted() == [200, 303])
            _ = try await bob.send("/account/devices", [("token", try await bob.token())])
            for phone in [first, second] { #expect(try await phone.get("/account").status == 303) }
            #expect(try await bob.get("/account").status == 200)
        }
    }

    @Test(
        "a User-Agent header becomes a familiar name, such as Safari on iPhone",
        arguments: [
            (
                "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) AppleWebKit/605 Version/18.0 Mobile/15E Safari/604",
                "Safari on iPhone"
            ),
            (
                "Mozilla/5.0 (Windows NT 10.0; Win64) AppleWebKit/537 Chrome/140.0 Safari/537 Edg/140.0",
                "Edge on Windows"
            ),
            ("Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537 Chrome/140.0 Safari/537", "Chrome on Linux"),
            ("Mozilla/5.0 (X11; Linux x86_64)", "A browser on Linux"), ("curl/8.5", "curl"), ("", "A browser"),
            ("Mozilla/5.0", "A browser"),
        ])
    func browserNames(_ agent: String, _ name: String) {
        #expect(BrowserName.title(agent, Languages.english) == name)
    }

    @Test("preferences apply to posts from the page, and hidden follows are shown to nobody")
    func preferences() async throws {
        try await withPeople { alice, bob in
            for browser in [alice, bob] {
                let other = browser.name == "bob" ? "alice" : "bob"
                _ = try await browser.send(
                    "/users/\(other)/follow", [("set", "yes"), ("token", try await browser.token())])
            }
            for page in ["/@bob/following", "/@bob/followers"] {
                #expect(try await alice.get(page).body.contains("<a href=\"/@alice\"><bdi>alice"), "\(page)")
            }
            let form = [
                ("source[privacy]", "unlisted"), ("source[language]", "eo"), ("hide_collections", "yes"),
                ("token", try await bob.token()),
            ]
            #expect(try await bob.send("/account/preferences", form).status < 400)
            let shown = try await bob.get("/account/preferences").body
            #expect(shown.contains("value=\"unlisted\" selected") && shown.contains("value=\"eo\" selected"))
            _ = try await bob.send(
                "/posts", [("message", "Saluton"), ("key", "0123456789abcdef"), ("token", try await bob.token())])
            #expect(try await bob.get("/@bob").body.contains("<div class=\"content\" lang=\"eo\""))
            // Earlier forms do not say who can read a post.
            #expect(try await !alice.get("/latest").body.contains("Saluton"))
            for page in ["/@bob/following", "/@bob/followers"] {
                #expect(try await alice.get(page).body.contains("keeps this private"), "\(page)")
                #expect(try await !TestBrowser(bob.client, "x").get(page).body.contains("<bdi>alice"), "\(page)")
                #expect(try await bob.get(page).body.contains("<bdi>alice"), "\(page)")
            }
            #expect(try await alice.get("/@nobody/followers").status == 404)
        }
    }

    @Test("an edit changes text and warning, and the earlier versions are for whoever may read the post")
    func history() async throws {
        try await withPeople { alice, bob in
            let token = ("token", try await bob.token())
            let post = [("message", "Rye"), ("visibility", "private"), ("key", "0123456789abcdef"), token]
            #expect(try await bob.send("/posts", post).status == 303)
            let id = try #require(try await bob.get("/@bob").body.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            _ = try await bob.send("/posts/\(id)/edit", [("message", "Spelt"), ("warning", "Gluten"), token])
            #expect(try await bob.get("/posts/\(id)").body.contains("<summary><bdi>Gluten</bdi></summary>"))
            // As earlier pages sent it.
            _ = try await bob.send("/posts/\(id)/edit", [("message", "Wheat"), token])
            let page = try await bob.get("/posts/\(id)/history").body
            for word in ["Rye", "Spelt", "Wheat"] { #expect(page.contains(">\(word)</div>"), "\(page)") }
            #expect(page.matches(of: #/<bdi>Gluten/#).count == 2)
            #expect(try await alice.get("/posts/\(id)/history").status == 404)
            #expect(try await TestBrowser(bob.client, "x").get("/posts/\(id)/history").status == 404)
        }
    }

    @Test("a profile shows posts first, and replies on a page of their own")
    func tabs() async throws {
        try await withPeople { alice, bob in
            func post(_ message: String, answers: String = "", by somebody: TestBrowser) async throws {
                let key = String(UInt64.random(in: 1 << 60 ... .max), radix: 16)
                let form = [
                    ("message", message), ("answers", answers), ("key", key), ("token", try await somebody.token()),
                ]
                #expect(try await somebody.send("/posts", form).status == 303)
            }
            try await post("What bread?", by: alice)
            let id = try #require(try await alice.get("/@alice").body.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            try await post("Rye, of course", answers: String(id), by: bob)
            #expect(try await !alice.get("/@bob").body.contains("Rye, of course"))
            #expect(try await alice.get("/@bob/with_replies").body.contains("Rye, of course"))
            #expect(try await alice.get("/@bob/media").body.contains("No media yet."))
        }
    }

    @Test("a user who forgot their password sees whom to ask")
    func forgotten() async throws {
        try await withPeople { alice, _ in
            let page = try await TestBrowser(alice.client, "x").get("/login").body
            #expect(
                page.contains("Forgot your password?") && page.contains("<a href=\"/@alice\">@alice</a>"), "\(page)")
            let wrong = try await alice.send(
                "/account/password",
                [("old", "a guess"), ("password", "another horse, another day"), ("token", try await alice.token())])
            #expect(wrong.body.contains("Your current password is wrong."), "\(wrong)")
        }
    }
}
