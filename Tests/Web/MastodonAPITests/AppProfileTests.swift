import Testing

@testable import TestGateway

@Suite("Profiles in the API of Mastodon 4.6")
struct AppProfileTests {
    private func id(_ reply: RawClient.Reply) throws -> String {
        String(try #require(reply.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    @Test("a profile is edited in one place, with descriptions of its pictures")
    func profile() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            let empty = try await app.ask("GET", "/api/v1/profile")
            #expect(empty.status == 200 && empty.body.contains(#""avatar":null,"avatar_static":null"#), "\(empty)")
            #expect(try await client.get("/@alice").body.contains(#"href="/@alice/media""#))
            let form = """
                --xyz\r\nContent-Disposition: form-data; name="avatar_description"\r\n\r\nAlice with a hat\r\n\
                --xyz\r\nContent-Disposition: form-data; name="show_media"\r\n\r\nfalse\r\n\
                --xyz\r\nContent-Disposition: form-data; name="note"\r\n\r\n*I* paint\r\n\
                --xyz\r\nContent-Disposition: form-data; name="avatar"; filename="a.gif"\r\n\
                Content-Type: image/gif\r\n\r\n\(smallGIF())\r\n--xyz--\r\n
                """
            let changed = try await app.ask("PATCH", "/api/v1/profile", form, type: "multipart/form-data; boundary=xyz")
            #expect(changed.status == 200 && changed.body.contains(#""note":"*I* paint""#), "\(changed)")
            for path in ["profile", "accounts/lookup?acct=alice"] {
                let body = try await app.ask("GET", "/api/v1/\(path)").body
                #expect(body.contains(#""avatar_description":"Alice with a hat""#), "\(body)")
                #expect(body.contains(#""show_media":false"#) && body.contains(#""show_featured":true"#), "\(body)")
            }
            #expect(try await !client.get("/@alice").body.contains(#"href="/@alice/media""#))
            let described = try await app.ask("PATCH", "/api/v1/profile", #"{"avatar_description":"Me"}"#)
            #expect(described.body.contains(#""avatar_description":"Me""#), "\(described)")
            #expect(try await app.ask("DELETE", "/api/v1/profile/avatar").body.contains(#""avatar_description":"""#))
        }
    }

    @Test("a reply's content has only its author's text, and its inherited topic is no hashtag")
    func topics() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            let post = try await app.ask("POST", "/api/v1/statuses", #"{"status":"a loaf","topic":"bread"}"#)
            #expect(post.body.contains("<p>a loaf</p><p><a "), "\(post)")
            let answer = try await app.ask(
                "POST", "/api/v1/statuses", #"{"status":"thanks!","in_reply_to_id":"\#(try id(post))"}"#)
            #expect(answer.body.contains(#""content":"<p>thanks!</p>""#), "\(answer)")
            #expect(answer.body.contains(#""tags":[]"#) && answer.body.contains(#""topic":"bread""#), "\(answer)")
        }
    }

    @Test("collections of people are for everybody, and whoever is in one can leave it")
    func collections() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (hers, his) = (try await alice.application(), try await bob.application())
            let (aliceID, bobID) = (
                try id(try await hers.ask("GET", "/api/v1/accounts/lookup?acct=alice")),
                try id(try await hers.ask("GET", "/api/v1/accounts/lookup?acct=bob"))
            )
            let path = "/api/v1/collections"
            let body = #"{"name":"Bakers","description":"bread & more","tag_name":"Bread","account_ids":["\#(bobID)"]}"#
            let made = try await hers.ask("POST", path, body)
            #expect(made.status == 200 && made.body.contains(#""item_count":1"#), "\(made)")
            #expect(made.body.contains(#""tag":{"name":"Bread""#) && made.body.contains("bread &amp; more"), "\(made)")
            let collection = try id(made)
            #expect(
                try await hers.ask("POST", path, #"{"name":"\#(String(repeating: "x", count: 41))"}"#).status == 422)
            let seen = try await client.get("\(path)/\(collection)")
            #expect(seen.body.contains(#""accounts":[{"id":"\#(aliceID)""#) && seen.body.contains(#""username":"bob""#))
            #expect(try await client.get("/api/v1/accounts/\(aliceID)/collections").body.contains("Bakers"))
            #expect(try await his.ask("GET", "/api/v1/accounts/\(bobID)/in_collections").body.contains("Bakers"))
            #expect(try await his.ask("DELETE", "\(path)/\(collection)").status == 403)

            let hidden = try await hers.ask("PATCH", "\(path)/\(collection)", #"{"discoverable":false}"#)
            #expect(
                hidden.body.contains(#""name":"Bakers""#) && hidden.body.contains(#""discoverable":false"#), "\(hidden)"
            )
            let list = try await client.get("/api/v1/accounts/\(aliceID)/collections")
            #expect(list.body == #"{"collections":[]}"# + "\n", "\(list)")

            let item = try #require(seen.body.firstMatch(of: #/"items":\[\{"id":"(\d+)"/#)?.1)
            #expect(try await hers.ask("POST", "\(path)/\(collection)/items/\(item)/revoke").status == 403)
            #expect(try await his.ask("POST", "\(path)/\(collection)/items/\(item)/revoke").status == 200)
            #expect(try await client.get("\(path)/\(collection)").body.contains(#""item_count":0"#))
            _ = try await his.ask("PATCH", "/api/v1/profile", #"{"discoverable":false}"#)
            let refused = try await hers.ask("POST", "\(path)/\(collection)/items", #"{"account_id":"\#(bobID)"}"#)
            #expect(refused.status == 422 && refused.body.contains("does not want"), "\(refused)")
            #expect(try await hers.ask("DELETE", "\(path)/\(collection)").status == 200)
            #expect(try await client.get("\(path)/\(collection)").status == 404)
        }
    }
}
