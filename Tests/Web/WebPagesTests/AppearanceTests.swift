import Base64Coding
import Microblog
import Sodium
import Testing
import TupleJSON

@testable import TestGateway

@Suite("A site that looks like its community", .timeLimit(.minutes(5)))
struct AppearanceTests {
    @discardableResult
    private func send(_ member: Club.Member, _ path: String, _ fields: (String, String)...) async throws
        -> RawClient.Reply
    {
        try await member.browser.send(path, fields + [("token", try await member.browser.token())])
    }

    private func upload(_ files: [String: String], by browser: TestBrowser) async throws -> RawClient.Reply {
        let head = "--xyz\r\nContent-Disposition: form-data; name="
        var body = "\(head)\"token\"\r\n\r\n\(try await browser.token())\r\n"
        for (name, content) in files { body += "\(head)\"\(name)\"; filename=\"a.gif\"\r\n\r\n\(content)\r\n" }
        let headers = ["Cookie": browser.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
        return try await browser.client.request(
            "POST", "/admin/appearance", headers: headers, body: body + "--xyz--\r\n")
    }

    @Test("pages contain the theme, and their policy allows it")
    func accent() async throws {
        try await Club.use { club in
            let (path, post) = ("/admin/appearance", try await club.bob.post("hello"))
            #expect(try await send(club.bob, path, ("accent", "#7a2e8e")).status == 403)
            #expect(try await send(club.alice, path, ("accent", "red}*{display:none")).status == 422)
            #expect(try await send(club.alice, path, ("accent", "#7a2e8e")).body.contains("Save and continue:"))
            for page in ["/", "/", "/about", "/login", "/@bob/\(post)/embed"] {
                let reply = try await club.visitor.get(page)
                let style = try #require(
                    reply.body.firstMatch(of: #/<style>(:root\{--accent:#7a2e8e[^<]+)/#)?.1, "\(page)")
                let digest = Base64.encode(SHA256.hash(Array(style.utf8)))
                #expect(reply.headers["content-security-policy"]?.contains("'sha256-\(digest)'") == true)
                #expect(!reply.body.contains("stylesheet"))
            }
            #expect(try await club.visitor.get("/manifest.webmanifest").body.contains("#7a2e8e"))
            #expect(
                try await send(club.alice, path, ("accent", "#7a2e8e"), ("next", "/admin/access")).body.contains(
                    "action=\"/admin/access\""))
            try await send(club.alice, path, ("accent", "#7a2e8e"), ("remove-accent", "yes"))
            #expect(try await !club.visitor.get("/").body.contains("#7a2e8e"))
        }
    }

    @Test("pictures reach pages, phones, shared links and apps")
    func pictures() async throws {
        try await Club.use { club in
            let refused = try await upload(
                ["logo": smallGIF(), "icon": "<svg><script/></svg>"], by: club.alice.browser)
            #expect(refused.status == 422 && refused.body.contains("Icon: This is not a picture"))
            #expect(try await club.visitor.get("/site/logo").status == 404)
            let files = ["logo": smallGIF(), "icon": smallGIF(), "cover": smallGIF()]
            #expect(try await upload(files, by: club.alice.browser).status == 303)
            for (path, parts) in [
                ("/", ["src=\"/site/logo/small?v=", "href=\"/site/icon/small?v=", "summary_large_image"]),
                ("/about", ["src=\"/site/cover?v=", "og:image"]), ("/manifest.webmanifest", ["/site/icon?v="]),
                ("/api/v1/instance", ["/site/cover?v="]), ("/api/v2/instance", ["/site/cover?v=", "/site/icon?v="]),
            ] {
                let body = try await club.visitor.get(path).body
                for part in parts { #expect(body.contains(part), "\(path): \(part)") }
            }
            #expect(try await club.visitor.get("/favicon.ico").headers["content-type"] == "image/gif")
            try await send(club.alice, "/admin/appearance", ("remove-icon", "yes"))
            #expect(try await club.visitor.get("/favicon.ico").headers["content-type"] == "image/svg+xml")
        }
    }

    @Test("the guide leads an admin from page to page, and members do not see it")
    func guide() async throws {
        try await Club.use { club in
            let ways = [
                ["/admin", "/admin/site", "/admin/mail"],
                [
                    "/admin/appearance", "/admin/access", "/admin/announcements", "/account/security",
                    "/cluster",
                ],
            ]
            for way in ways {
                var visited = [way[0]]
                while visited.count < 20, let path = visited.last,
                    let next = try await club.alice.page(path).firstMatch(
                        of: #/class="guide".*?class="button[^"]*" (?:href|form="step" name="next" value)="([^"]+)"/#)
                { visited.append(String(next.1)) }
                #expect(visited == way)
            }
            #expect(try await club.alice.page("/account/security").contains("First steps"))
            #expect(try await !club.bob.page("/account/security").contains("First steps"))
        }
    }

    @Test("texts are Markdown, and never HTML")
    func texts() async throws {
        try await Club.use { club in
            let text = "# Us\n\n**We** <script>x</script> [a](javascript:x)"
            try await send(club.alice, "/admin/site", ("about", text), ("privacy", text), ("rules", "Be *kind* <b>"))
            for path in ["/about", "/api/v1/instance/extended_description", "/api/v1/instance/privacy_policy"] {
                let body = try await club.visitor.get(path).body
                #expect(body.contains("<h2>Us</h2>") && body.contains("<strong>We</strong> &lt;script&gt;"), "\(path)")
                #expect(!body.contains("\"javascript:") && !body.contains("Cookies keep"))
            }
            #expect(try await club.visitor.get("/about").body.contains("Be <em>kind</em> &lt;b&gt;</li>"))
            #expect(try await club.visitor.get("/api/v1/instance/rules").body.contains("Be kind <b>"))
            try await send(club.alice, "/admin/site", ("privacy", ""))
            #expect(try await club.visitor.get("/about").body.contains("Cookies keep"))
        }
    }

    @Test("announcements reach the pages, apps and streams of members only")
    func announcements() async throws {
        try await Club.use { club in
            let (api, admin, app) = ("/api/v1/announcements", "/admin/announcements", club.bob.app)
            let socket = try await TestSocket.open(
                club.visitor, "/api/v1/streaming?stream=user&access_token=\(app.token)")
            try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
            _ = try #require(await socket.text(with: "Unknown stream type"))
            #expect(try await send(club.bob, admin, ("message", "mine")).status == 403)
            try await send(club.alice, admin, ("message", "**Picnic** <i>"), ("days", "7"))
            _ = try #require(await socket.text(with: #""event":"announcement""#))
            #expect(try await club.bob.page("/home").contains("<strong>Picnic</strong> &lt;i&gt;"))
            for path in ["/", api, "/announcements"] {
                #expect(try await !club.visitor.get(path).body.contains("Picnic"))
            }
            let list = try await app.ask("GET", api).body
            let id = String(try #require(list.firstMatch(of: #/"id":"(\d+)".*"read":false/#)?.1))
            let thumb = "\(api)/\(id)/reactions/%F0%9F%91%8D"
            for _ in 0..<2 { #expect(try await app.ask("PUT", thumb).status == 200) }
            try await send(club.carol, "/announcements", ("id", id), ("add", "👍"))
            _ = try #require(await socket.text(with: #"\"count\":2"#))
            for name in ["word", "1"] {
                #expect(try await app.ask("PUT", "\(api)/\(id)/reactions/\(name)").status == 422)
            }
            try await send(club.alice, "\(admin)/edit", ("id", id), ("message", "Picnic at noon"))
            _ = try #require(await socket.text(with: "at noon"))
            #expect(try await app.ask("GET", api).body.contains(#""count":2,"me":true"#))
            #expect(try await app.ask("DELETE", thumb).status == 200)
            _ = try #require(await socket.text(with: #"\"count\":1"#))
            for member in [club.bob, club.carol] { #expect(try await member.page("/latest").contains("Picnic")) }
            #expect(try await app.ask("POST", "\(api)/\(id)/dismiss").status == 200)
            try await send(club.carol, "/announcements", ("id", id))
            for member in [club.bob, club.carol] {
                #expect(try await !member.page("/latest").contains("Picnic"))
                #expect(try await member.page("/home").contains("Picnic"))
                #expect(try await member.page("/announcements").contains("Picnic"))
                #expect(try await member.app.ask("GET", api).body.contains(#""read":true"#))
            }
            try await send(club.alice, "\(admin)/delete", ("id", id))
            _ = try #require(await socket.text(with: "announcement.delete"))
            #expect(try await app.ask("POST", "\(api)/\(id)/dismiss").status == 404)
            #expect(try await club.alice.page("/admin/log").contains("alice deleted an announcement"))
        }
    }

    @Test("a rule for old posts is saved only after its owner has seen the number")
    func oldPosts() async throws {
        try await Club.use { club in
            let (path, isOn) = ("/account/old-posts", "Your old posts are deleted automatically.")
            #expect(try await send(club.bob, path, ("days", "0"), ("seen", "0")).status == 422)
            #expect(try await send(club.bob, path, ("days", "30")).body.contains("Posts to be deleted now: 0"))
            #expect(try await !club.bob.page(path).contains(isOn))
            let saved = try await send(
                club.bob, path, ("days", "30"), ("pinned", "true"), ("direct", "false"), ("seen", "0")
            ).body
            #expect(saved.contains(isOn) && saved.contains(#""pinned" value="yes" checked"#))
            #expect(saved.contains(#""direct" value="yes">"#))
            #expect(try await !send(club.bob, "\(path)/off").body.contains(isOn))
        }
    }
}
