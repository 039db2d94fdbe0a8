import Federation
import TestReceiver
import Testing
import TupleJSON

@testable import TestGateway

@Suite("Whole posts and profiles")
struct WholePostTests {
    @Test("a remote post is complete in apps and on its page")
    func content() async throws {
        let long = String(repeating: "w", count: 1_500)
        let table: [(type: String, members: String, values: Exchange.Values, html: String)] = [
            (
                "Note",
                #""attachment":[{"mediaType":"video/mp4","url":"https://b.example/v","name":"\#(long)"},{"url":"https://b.example/a.mp3"}]"#,
                [
                    "media_attachments.0.type": "video", "media_attachments.0.description": long,
                    "media_attachments.1.type": "audio",
                ], #"<video src="/proxy/"#
            ),
            (
                "Note", #""attachment":{"mediaType":"image/svg+xml","url":"https://b.example/s"}"#,
                ["media_attachments.0.type": "unknown"], #"href="https://b.example/s""#
            ),
            (
                "Note",
                #""content":":fern:","tag":{"type":"Emoji","name":":fern:","icon":{"url":"https://b.example/f.png"}}"#,
                ["emojis.0.shortcode": "fern"], #"<img class="emoji" src="/proxy/"#
            ),
            (
                "Page",
                #""name":"Moss","attachment":{"type":"Link","href":"https://b.example/moss"},"likes":{"totalItems":12}"#,
                ["favourites_count": "12", "media_attachments": "[]"], #"href="https://b.example/moss""#
            ),
            (
                "Article", #""name":"Moss","url":"https://b.example/a","content":"<s>dry</s>""#,
                ["message": "Moss\n\nhttps://b.example/a\n\n~~dry~~"], "<del>dry</del>"
            ),
            (
                "Note",
                #""content":"<a href='https://c.example/@cy'>@cy</a>","tag":{"type":"Mention","href":"https://c.example/users/cy"}"#,
                ["mentions.0.acct": "cy@c.example"], #"href="/@cy%40c.example""#
            ),
        ]
        try await Exchange.use { both in
            for (number, row) in table.enumerated() {
                let id = try await both.create(number, row.members, type: row.type)
                try await both.expect("statuses/\(id)", row.values, waits: true)
                #expect(try await both.site.ada.get("/posts/\(id)").body.contains(row.html))
            }
        }
    }

    @Test("a profile has its numbers and pins, and only a link that leads back is verified")
    func profile() async throws {
        let fields: [String] = ["mine", "other"].map {
            #"{"type":"PropertyValue","name":"Site","value":"<a href='https://c.example/\#($0)'>c.example/\#($0)</a>"}"#
        }
        let more = try JSONText.parse(
            #"{"featured":"https://b.example/pins","attachment":[\#(fields[0]),\#(fields[1])]}"#)
        let documents: [String: String] = [
            "/users/cy": TestPeer.person("cy", at: "b.example", key: "PEM").adding(more).text,
            "/users/cy/followers": #"{"type":"Collection","totalItems":321}"#,
            "/pins": #"{"type":"OrderedCollection","orderedItems":["https://b.example/notes/1"]}"#,
            "/notes/1": Exchange.note(1, #""content":"About me""#, by: "cy"),
            "/mine": "<a rel=me href='https://b.example/users/cy'>", "/other": "<a href='https://b.example/users/cy'>",
        ]
        try await Exchange.use(serving: documents) { both in
            let id = try await both.site.ask("GET", "/api/v2/search?resolve=true&q=@cy@b.example").value(
                at: "accounts.0.id")
            try await both.expect("accounts/\(id)/statuses?pinned=true", ["0.message": "About me"], waits: true)
            let account = try await both.expect(
                "accounts/\(id)", ["followers_count": "321", "fields.1.verified_at": "null"], waits: true)
            #expect(account.value(at: "fields.0.verified_at") != "null")
        }
    }

    @Test("a local profile's links are verified each time that it is saved")
    func localLinks() async throws {
        let documents = [
            "/mine": "<a rel=me href='https://blog.example/@ada'>",
            "/other": "<a rel=me href='https://blog.example/@adam'>",
        ]
        try await Exchange.use(serving: documents) { both in
            let fields =
                #"{"fields_attributes":[{"name":"A","value":"https://c.example/mine"},{"name":"B","value":"https://c.example/other"}]}"#
            for verified in [[true, false], [false, false]] {
                let id = try await both.site.ask("PATCH", "/api/v1/accounts/update_credentials", fields).value(at: "id")
                try await eventually("the links are checked") {
                    let account = try await both.site.ask("GET", "/api/v1/accounts/\(id)")
                    return [0, 1].map { account.value(at: "fields.\($0).verified_at") != "null" } == verified
                }
                both.serve("/mine", "<p>Sold")
            }
        }
    }

    @Test("a warning in angle brackets is no tag for other instances, and comes back unchanged")
    func warning() async throws {
        try await Exchange.use { both in
            _ = try await both.site.post("Rain", #","spoiler_text":"<rant> <3""#)
            let summary = try await both.arrival("Create", [:]).value(at: "object.summary")
            #expect(summary == "<\u{2060}rant> <3")
            let id = try await both.create(1, #""content":"Rain","summary":"\#(summary)""#)
            try await both.expect("statuses/\(id)", ["spoiler_text": "<rant> <3"])
        }
    }

    @Test("apps search for instances, and get the same id for their registration and their own token")
    func smallRoutes() async throws {
        try await Exchange.use { both in
            try await both.expect("peers/search?q=B.", ["0": "b.example"])
            try await both.expect("peers/search?q=x", ["0": "null"])
            try await both.expect("annual_reports", ["annual_reports": "[]"])
            try await both.expect("accounts/1/identity_proofs", ["0": "null"])
            let app = try await both.site.ask(
                "POST", "/api/v1/apps", #"{"client_name":"Fern","redirect_uris":"fern://back"}"#)
            let fields =
                #"{"grant_type":"client_credentials","client_id":"\#(app.value(at: "client_id"))","client_secret":"\#(app.value(at: "client_secret"))"}"#
            let token = try await both.site.ask("POST", "/oauth/token", fields).value(at: "access_token")
            let shown = try await both.site.client.get(
                "/api/v1/apps/verify_credentials", headers: ["Authorization": "Bearer \(token)"])
            #expect(shown.body.contains(#""id":"\#(app.value(at: "id"))""#))
        }
    }

    @Test("hashtags and the federated timeline have remote posts, but not for visitors")
    func timelines() async throws {
        try await Exchange.use { both in
            let id = try await both.create(1, #""content":"Sphagnum","tag":{"type":"Hashtag","name":"Moss"}"#)
            for list in ["home", "public?local=true", "tag/moss?local=true"] {
                try await both.expect("timelines/\(list)", ["0": "null"])
            }
            _ = try await both.site.ask("POST", "/api/v1/tags/moss/follow")
            for list in ["home", "public", "public?remote=true", "tag/moss"] {
                try await both.expect("timelines/\(list)", ["0.id": id])
                #expect(try await !both.site.client.get("/api/v1/timelines/\(list)").body.contains("Sphagnum"))
            }
            for page in ["/federated", "/tags/moss"] {
                #expect(try await both.site.ada.get(page).body.contains("Sphagnum"))
                #expect(try await !both.site.client.get(page).body.contains("Sphagnum"))
            }
        }
    }

    @Test("a relay brings and gets public posts once it has accepted")
    func relays() async throws {
        try await Exchange.use(serving: ["/notes/1": Exchange.note(1, #""content":"Relayed""#)]) { both in
            try await both.submit("/admin/relays", [("address", "https://c.example/inbox")])
            let follow = try await both.arrival("Follow", ["actor": "https://blog.example/actor"], at: "c.example")
                .value(at: "id")
            try await both.send("Announce", "https://b.example/notes/2", by: "relay", at: "c.example")
            try await both.send("Accept", follow, by: "relay", at: "c.example")
            try await both.send("Announce", "https://b.example/notes/2", by: "eve", at: "c.example")
            try await both.send("Announce", "https://b.example/notes/1", by: "relay", at: "c.example")
            try await both.expect("timelines/public", ["0.message": "Relayed"], waits: true)
            _ = try await both.site.post("Quiet", #","visibility":"unlisted""#)
            _ = try await both.site.post("Loud")
            try await both.arrival("Create", ["object.content": "<p>Loud</p>"], at: "c.example")
            try await both.submit("/admin/relays/remove", [("host", "c.example")])
            try await both.arrival("Undo", ["object.id": follow], at: "c.example")
            #expect(both.peer.types(at: "c.example") == ["Follow", "Create", "Undo"])
            #expect(!both.peer.requests.contains { $0.target == "/notes/2" })
        }
    }

    @Test("authors choose Markdown, and admins the length of posts")
    func writing() async throws {
        try await Exchange.use { both in
            let id = try await both.site.post("*a*", #","content_type":"text/markdown""#)
            try await both.arrival("Create", ["object.content": "<p><em>a</em></p>"])
            _ = try await both.site.ask("PUT", "/api/v1/statuses/\(id)", #"{"status":"*b*"}"#)
            try await both.expect("statuses/\(id)", ["content": "<p><em>b</em></p>", "message": "*b*"])
            for (choice, html) in [("yes", "<p><em>c</em></p>"), ("", "<p>*c*</p>")] {
                try await both.submit("/posts", [("message", "*c*"), ("markdown", choice)])
                try await both.expect("timelines/home", ["0.content": html])
            }
            for (asked, limit) in [("499", 500), ("5001", 500), ("5000", 5_000)] {
                try await both.submit("/admin/site", [("name", "Garden"), ("length", asked)])
                try await both.expect("instance", ["configuration.statuses.max_characters": String(limit)])
                let text = String(repeating: "東", count: limit)
                _ = try await both.site.post(text)
                let longer = try await both.site.app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)a"}"#)
                #expect(longer.status == 422)
            }
        }
    }

    @Test("admins add and delete custom emoji")
    func emoji() async throws {
        try await Exchange.use { both in
            let (client, token) = (both.site.client, try await both.site.ada.token())
            let parts = [
                "\"token\"\r\n\r\n\(token)", "\"code\"\r\n\r\nfern",
                "\"file\"; filename=\"f.gif\"\r\n\r\n\(smallGIF())",
            ]
            let form: String = parts.map { "--xyz\r\nContent-Disposition: form-data; name=\($0)\r\n" }.joined()
            let headers = ["Cookie": both.site.ada.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
            _ = try await client.request("POST", "/admin/emoji", headers: headers, body: form + "--xyz--\r\n")
            let path = try await both.expect("custom_emojis", ["0.shortcode": "fern"]).path(at: "0.url")
            #expect(try await client.get(path).status == 200)
            let id = try await both.site.post("A :fern: and :moss:")
            try await both.expect("statuses/\(id)", ["emojis.0.shortcode": "fern", "emojis.1": "null"])
            try await both.arrival("Create", ["object.tag.0.icon.url": "https://blog.example\(path)"])
            try await both.submit("/admin/emoji/delete", [("code", "fern")])
            try await both.expect("statuses/\(id)", ["emojis": "[]"])
        }
    }
}
