import Testing

@testable import TestGateway

@Suite("Posts on pages of other sites")
struct EmbeddingTests {
    @Test("a post's page leads to a frame with the post, which other sites may show")
    func frame() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            func post(_ text: String, _ visibility: String) async throws -> String {
                let body = #"{"status":"\#(text)","visibility":"\#(visibility)"}"#
                let reply = try await app.ask("POST", "/api/v1/statuses", body).body
                return String(try #require(reply.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
            }
            let (open, closed) = (try await post("Earl <Grey>", "public"), try await post("a secret", "private"))
            let page = try await client.get("/@alice/\(open)").body
            #expect(page.contains("<meta name=\"twitter:card\" content=\"summary\">"))
            let link = try #require(
                page.firstMatch(of: #/type="application\/json\+oembed" href="http:\/\/localhost([^"]+)"/#)?.1)
            let reply = try await client.get(String(link.replacing("&amp;", with: "&")))
            #expect(reply.status == 200 && reply.body.contains(#""type":"rich","version":"1.0","author_name":"alice""#))
            let address = "/@alice/\(open)/embed"
            #expect(reply.body.contains("<iframe src=\\\"http://localhost\(address)\\\""), "\(reply)")

            let frame = try await client.get(address)
            #expect(frame.status == 200 && frame.body.contains("Earl &lt;Grey&gt;") && !frame.body.contains("<script"))
            #expect(frame.headers["content-security-policy"]?.contains("frame-ancestors *") == true)
            let policy = try await client.get("/@alice/\(open)").headers["content-security-policy"] ?? ""
            #expect(page.contains("Earl") && policy.contains("frame-ancestors 'none'"))
            // The same holds for its author, who is signed in.
            let other = try await alice.get("/@alice/\(closed)/embed")
            #expect(other.status == 404 && other.body.contains("This post is gone") && !other.body.contains("secret"))
            let oembed = "/api/oembed?url=http://localhost/@alice/"
            #expect(try await client.get(oembed + closed).status == 404)
            #expect(try await client.get(oembed + open + "&format=xml").status == 501)
            #expect(
                try await client.get(oembed + open + "&maxwidth=300&maxheight=90").body.contains(
                    #""width":300,"height":90"#))
            #expect(try await alice.get("/posts/\(open)/embedding").body.contains("&lt;iframe src="))
        }
    }

    @Test(
        "buttons of other sites open a new post with their text, after signing in, too",
        arguments: ["/share", "/intent/post", "/intent/tweet", "/intent/compose"])
    func sharing(path: String) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let place = try #require(
                try await client.get("\(path)?text=Read%20this&url=https://news.example/1").headers["location"])
            #expect(
                try await client.get(place).headers["location"]?.hasPrefix("/login?back=%2Fcompose%3Ftext%3DRead")
                    == true)
            let form = try #require(try await alice.get(place).headers["location"])
            #expect(try await alice.get(form).body.contains("\nRead this\nhttps://news.example/1</textarea>"))
        }
    }

    @Test("people who come to reply to somebody are led to the post or person")
    func interaction() async throws {
        try await withServer { client in
            for (address, place) in [
                ("http://localhost/@ann/7", "/posts/7#compose"), ("http://localhost/@ann", "/@ann"),
                ("https://other.example/@bob", "/search?q=https%3A%2F%2Fother.example%2F%40bob"),
            ] {
                let reply = try await client.get("/authorize_interaction?uri=\(address)")
                #expect(reply.headers["location"] == place)
            }
        }
    }
}
