import Testing

@testable import TestGateway

@Suite("Changes through the Mastodon API")
struct MastodonChangesTests {
    private func withApplication(_ body: (Application) async throws -> Void) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await body(try await alice.application())
        }
    }

    @Test("fields of a profile are those that were sent last, in whatever form")
    func profileFields() async throws {
        try await withApplication { app in
            let path = "/api/v1/accounts/update_credentials"
            func change(_ body: String, type: String = "application/json", to expected: [String]) async throws {
                let reply = try await app.ask("PATCH", path, body, type: type)
                let source = try #require(reply.body.firstMatch(of: #/"source":.*/#)?.0, "\(reply)")
                let fields = source.matches(of: #/"name":"(\w+)","value":"(\w*)"/#).map { "\($0.1)=\($0.2)" }
                #expect(fields == expected, "\(body)")
            }
            let two = #"{"fields_attributes":{"1":{"name":"b","value":"2"},"0":{"name":"a","value":"1"}}}"#
            let none = #"{"name":"","value":""}"#
            for empty in [#"{"0":\#(none),"1":\#(none)}"#, "[\(none)]", "[]", "{}"] {
                try await change(two, to: ["a=1", "b=2"])
                try await change(#"{"note":"x"}"#, to: ["a=1", "b=2"])
                try await change("{\"fields_attributes\":\(empty)}", to: [])
            }
            let list = #"{"fields_attributes":[{"name":"c","value":"3"},{"name":"d","value":"4"}]}"#
            try await change(list, to: ["c=3", "d=4"])
            let form = "fields_attributes[][name]=e&fields_attributes[][value]=5&fields_attributes[][name]=f"
            try await change(form, type: "application/x-www-form-urlencoded", to: ["e=5", "f="])
        }
    }

    /// - Returns: its id.
    private func upload(_ app: Application, width: UInt8) async throws -> String {
        let picture = smallGIF(width: width)
        let head = "--xyz\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.gif\"\r\n\r\n"
        let reply = try await app.ask(
            "POST", "/api/v2/media", "\(head)\(picture)\r\n--xyz--\r\n", type: "multipart/form-data; boundary=xyz")
        return try String(#require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    @Test("a picture can be described after it was posted, with the post or by itself")
    func pictureDescriptions() async throws {
        try await withApplication { app in
            let picture = try await upload(app, width: 1)
            let posted = try await app.ask(
                "POST", "/api/v1/statuses", #"{"status":"look","media_ids":["\#(picture)"]}"#)
            let path = "/api/v1/statuses/\(try #require(posted.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1))"
            let change =
                #"{"status":"look","media_ids":["\#(picture)"],"media_attributes":[{"id":"\#(picture)","description":"Two herons"}]}"#
            #expect(try await app.ask("PUT", path, change).body.contains(#""description":"Two herons""#))
            #expect(
                try await app.ask("PUT", "/api/v1/media/\(picture)", #"{"description":"Three herons"}"#).status == 200)
            #expect(try await app.ask("GET", path).body.contains(#""description":"Three herons""#))
        }
    }

    @Test("each reader sees the current version of a post with their own likes, until the author blocks them")
    func readers() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (hers, his) = (try await alice.application(), try await bob.application())
            func id(_ text: String) throws -> Substring { try #require(text.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1) }
            let posted = try await hers.ask("POST", "/api/v1/statuses", #"{"status":"hello"}"#)
            let path = "/api/v1/statuses/\(try id(posted.body))"
            func expect(_ app: Application, _ parts: String...) async throws {
                let seen = try await app.ask("GET", path).body
                for part in parts { #expect(seen.contains(part), "\(part): \(seen)") }
            }
            let (marked, plain) = (#""favourited":true"#, #""favourited":false"#)
            try await expect(his, plain, #""favourites_count":0"#)
            _ = try await his.ask("POST", path + "/favourite")
            for _ in 0..<2 {
                try await expect(his, marked, #""favourites_count":1"#)
                try await expect(hers, plain, #""favourites_count":1"#)
            }
            _ = try await his.ask("POST", path + "/unfavourite")
            try await expect(his, plain, #""favourites_count":0"#)

            _ = try await hers.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"Alice L."}"#)
            _ = try await hers.ask("PUT", path, #"{"status":"good bye"}"#)
            try await expect(his, #""display_name":"Alice L.""#, #""message":"good bye""#, #""statuses_count":1"#)
            let person = try id(try await his.ask("GET", "/api/v1/accounts/verify_credentials").body)
            _ = try await hers.ask("POST", "/api/v1/accounts/\(person)/block")
            #expect(try await his.ask("GET", path).status == 404)
        }
    }

    @Test("an edited post keeps its language, and a private boost is refused")
    func languagesAndBoosts() async throws {
        try await withApplication { app in
            let posted = try await app.ask("POST", "/api/v1/statuses", #"{"status":"hallo","language":"de"}"#)
            let path = "/api/v1/statuses/\(try #require(posted.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1))"
            #expect(try await app.ask("PUT", path, #"{"status":"Hallo"}"#).body.contains(#""language":"de""#))
            let refused = try await app.ask("POST", path + "/reblog", #"{"visibility":"private"}"#)
            #expect(refused.status == 422 && refused.body.contains("none can be 'private'"), "\(refused)")
            #expect(try await app.ask("POST", path + "/reblog", #"{"visibility":"public"}"#).status == 200)
            #expect(try await app.ask("GET", path + "/reblogged_by?limit=1").headers["link"] != nil)
        }
    }

    @Test("local users are notified, also by their full names; and nobody undoes another's boost")
    func othersHere() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (hers, his) = (try await alice.application(), try await bob.application())
            func id(_ reply: RawClient.Reply) throws -> String {
                try String(#require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
            }
            let text = "@alice@here.example hello, @carol@elsewhere.example"
            let sent = try await his.ask(
                "POST", "/api/v1/statuses", #"{"status":"\#(text)","visibility":"private"}"#,
                headers: ["Host": "here.example"])
            let direct = try id(sent)
            #expect(sent.body.contains(#""message":"@alice hello, @carol@elsewhere.example""#), "\(sent)")
            #expect(try await hers.ask("GET", "/api/v1/statuses/\(direct)").status == 200)

            let post = try id(try await his.ask("POST", "/api/v1/statuses", #"{"status":"hello"}"#))
            for app in [hers, his] { _ = try await app.ask("POST", "/api/v1/statuses/\(post)/reblog") }
            let boosts = try await hers.ask("GET", "/api/v1/accounts/lookup?acct=bob")
            let list = try await hers.ask("GET", "/api/v1/accounts/\(try id(boosts))/statuses?limit=1")
            let boost = try #require(list.body.firstMatch(of: #/^\[\{"id":"(\d+)"/#)?.1)
            #expect(try await hers.ask("DELETE", "/api/v1/statuses/\(boost)").status == 404)
            #expect(try await hers.ask("GET", "/api/v1/statuses/\(post)").body.contains(#""reblogs_count":2"#))

            let made = try id(try await hers.ask("POST", "/api/v1/lists", #"{"title":"friends"}"#))
            #expect(try await hers.ask("GET", "/api/v1/lists/\(made)/accounts?limit=0").headers["link"] == nil)
        }
    }

    @Test("a request that comes again under its key, but with another picture, is a conflict")
    func keyWithOtherPicture() async throws {
        try await withApplication { app in
            let (first, second) = (try await upload(app, width: 1), try await upload(app, width: 2))
            func post(_ picture: String) async throws -> RawClient.Reply {
                try await app.ask(
                    "POST", "/api/v1/statuses", #"{"status":"look","media_ids":["\#(picture)"]}"#,
                    headers: ["Idempotency-Key": "a key"])
            }
            let posted = try await post(first)
            #expect(posted.status == 200)
            #expect(try await post(first).body.prefix(30) == posted.body.prefix(30))
            #expect(try await post(second).status == 422)
        }
    }
}
