import HTTPServer
import Microblog
import Testing
import TupleSpace
@testable import TestGateway
@testable import WebPages

@Suite("Administration of the site")
struct SitePageTests {
    @Test("the site's description appears on its page, in apps and on phones")
    func site() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let fields = [
                ("name", "Elm <Street>"), ("description", "For neighbours"), ("rules", "Be kind.\r\n\r\nNo ads."),
                ("contact", "ann@elm.example"), ("about", "We <b>live</b> here.\n\nSee https://elm.example"),
            ]
            #expect(try await bob.get("/admin/site").status == 403)
            let foreign = try await bob.send("/admin/site", fields + [("token", try await bob.token())])
            #expect(foreign.status == 403)
            let token = ("token", try await alice.token())
            let long = try await alice.send("/admin/site", [("name", String(repeating: "x", count: 31)), token])
            #expect(long.status == 422 && long.body.contains("this one has 31") && long.body.contains("value=\"xxx"))
            _ = try await alice.send("/admin/site", fields + [token])

            let about = try await client.get("/about").body
            for text in [
                "Elm &lt;Street&gt;", "For neighbours", ">Be kind.</li>", ">No ads.</li>", "mailto:ann@elm.example",
                "We &lt;b&gt;live", "href=\"https://elm.example\"", "href=\"/@alice\"", "You need an invitation",
            ] { #expect(about.contains(text), "\(text): \(about)") }
            for (path, parts) in [
                (
                    "/api/v1/instance",
                    [#""title":"Elm <Street>""#, #""email":"ann@elm.example""#, #""id":"2","text":"No ads.""#]
                ),
                (
                    "/api/v2/instance",
                    [#""description":"For neighbours""#, #""text":"Be kind.""#, #""username":"alice""#]
                ),
                ("/api/v1/instance/rules", [#"[{"id":"1","text":"Be kind.""#]),
                ("/api/v1/instance/extended_description", ["<p>We &lt;b&gt;live&lt;/b&gt; here.</p>"]),
                ("/nodeinfo/2.1", [#""nodeName":"Elm <Street>""#]),
                ("/@alice.atom", ["<title>alice on Elm &lt;Street&gt;</title>"]),
                ("/manifest.webmanifest", [#""name":"Elm <Street>""#, #""description":"For neighbours""#]),
            ] {
                let reply = try await client.get(path)
                for part in parts { #expect(reply.status == 200 && reply.body.contains(part), "\(part): \(reply)") }
            }
        }
    }

    @Test("pages link to the manifest, which is revalidated by its ETag")
    func manifest() async throws {
        try await withServer { client in
            #expect(try await client.get("/").body.contains(#"<link rel="manifest" href="/manifest.webmanifest">"#))
            let reply = try await client.get("/manifest.webmanifest")
            #expect(reply.headers["content-type"] == "application/manifest+json")
            let tag = try #require(reply.headers["etag"])
            #expect(try await client.get("/manifest.webmanifest", headers: ["If-None-Match": tag]).status == 304)
        }
    }

    @Test("first steps go away as they are done or skipped")
    func firstSteps() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            let made = try await alice.send(
                "/setup",
                [("secret", "the secret"), ("name", "alice"), ("password", TestBrowser.password), ("access", "open")])
            #expect(made.headers["location"] == "/admin")
            let first = try await alice.get("/admin").body
            for step in FirstStep.allCases { #expect(first.contains("/admin/steps/\(step.rawValue)/skip"), "\(step)") }
            #expect(first.contains("Server c does not answer") && first.contains("None yet"))
            let token = ("token", try await alice.token())
            _ = try await alice.send("/admin/site", [("name", "Elm Street"), ("rules", "Be kind."), token])
            try await bob.signUp(invitedBy: alice)
            try await Microblog(store: store).site.remember(Backup(file: "/backups/<one>", machine: "atlas"))
            let second = try await alice.get("/admin").body
            #expect(second.contains("/admin/steps/servers/skip") && !second.contains("/admin/steps/name/skip"))
            #expect(second.contains("First steps"))
            #expect(second.contains("Within the last 24 hours"))
            let backups = try await alice.get("/admin/backups").body
            #expect(backups.contains("/backups/&lt;one&gt;") && backups.contains("atlas"))
            for step in FirstStep.allCases where ![.name, .rules, .people, .backup, .servers].contains(step) {
                _ = try await alice.send("/admin/steps/\(step.rawValue)/skip", [token])
            }
            let skipped = try await alice.send("/admin/steps/servers/skip", [token]).body
            #expect(skipped.contains("You can still do it later.") && !skipped.contains("First steps"))
            let theirs = ("token", try await bob.token())
            #expect(try await bob.send("/admin/steps/name/skip", [theirs]).status == 403)
            for path in ["/admin", "/admin/backups"] { #expect(try await bob.get(path).status == 403, "\(path)") }
        }
    }

    @Test("a link brings many people, says so, and ends when it is revoked")
    func invitations() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            let token = ("token", try await alice.token())
            let form = [("places", "2"), ("days", "30"), ("note", "<choir>"), token]
            let page = try await alice.send("/admin/invitations", form).body
            let code = try String(#require(page.firstMatch(of: #/invitation=([\w-]+)/#)?.1))
            #expect(page.contains("&lt;choir&gt;") && page.contains("0 of 2 signed up"))
            let entered = [("name", "bob"), ("password", TestBrowser.password), ("invitation", code)]
            #expect(try await bob.send("/signup", entered).status == 303)
            // The code is not stored, so it was shown only once.
            let later = try await alice.get("/admin/invitations").body
            #expect(!later.contains(code) && later.contains("1 of 2 signed up"))
            #expect(try await bob.get("/admin/invitations").status == 403)
            let revoke = try #require(later.firstMatch(of: #/\/admin\/invitations\/\d+\/take-back/#)?.0)
            let revoked = try await alice.send(String(revoke), [token]).body
            #expect(revoked.contains("Revoked.") && !revoked.contains(revoke))
            let late = [("name", "carl"), ("password", TestBrowser.password), ("invitation", code)]
            #expect(try await TestBrowser(client, "carl").send("/signup", late).status == 403)
            for (field, value) in [("places", "x"), ("places", "0"), ("days", "1000"), ("role", "king")] {
                #expect(try await alice.send("/admin/invitations", [(field, value), token]).status == 422, "\(value)")
            }
        }
    }

    @Test("a user who cannot sign in is told how to reach the contact, if that is only a user name")
    func contactForVisitors() async throws {
        for (contact, isForVisitors) in [
            ("", false), ("@paul", false), ("@paul or @mary", false), ("@paul, 030 123 45", true),
            ("ann@elm.example", true), ("Ask @paul: https://elm.example", true), ("ring the bell", true),
        ] {
            var site = Site()
            site.contact = contact
            #expect(site.isContactForVisitors == isForVisitors, "\(contact)")
        }
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let (help, advice) = ("ask in person, by phone or by e-mail", "Add a phone number, e-mail address")
            for (contact, isAdvised) in [("@alice", true), ("030 123 45", false)] {
                let saved = try await alice.send(
                    "/admin/site", [("contact", contact), ("token", try await alice.token())])
                #expect(saved.body.contains(advice) == isAdvised, "\(saved)")
                for path in ["/login", "/signup"] {
                    let page = try await client.get(path).body
                    #expect(page.contains(contact) && page.contains(help) == isAdvised, "\(path)")
                }
            }
        }
    }

    @Test("a contact becomes a link only if it is a mail address, a user name or a web address")
    func contacts() {
        for (text, url) in [
            ("ann@elm.example", "mailto:ann@elm.example"), ("@ann", "/@ann"),
            ("https://elm.example/x", "https://elm.example/x"),
            ("javascript:alert(1)", nil), ("ring the bell", nil), ("mailto:x@y?bcc=z", nil),
        ] as [(String, String?)] { #expect(ContactView(text).url == url, "\(text)") }
    }
}
