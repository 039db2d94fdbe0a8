import Testing

@testable import TestGateway

@Suite("Pictures in feeds")
struct FeedPictureTests {
    private func upload(by app: Application) async throws -> Substring {
        let form = """
            --xyz\r\nContent-Disposition: form-data; name="description"\r\n\r\nTea & scones\r\n\
            --xyz\r\nContent-Disposition: form-data; name="file"; filename="a.gif"\r\n\
            Content-Type: image/gif\r\n\r\n\(smallGIF())\r\n--xyz--\r\n
            """
        let sent = try await app.ask("POST", "/api/v2/media", form, type: "multipart/form-data; boundary=xyz")
        return try #require(sent.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(sent)")
    }

    @Test("are included with their descriptions, unless they are sensitive", arguments: ["atom", "rss"])
    func pictures(kind: String) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            let (open, sensitive) = (try await upload(by: app), try await upload(by: app))
            _ = try await app.ask("POST", "/api/v1/statuses", #"{"status":"","media_ids":["\#(open)"]}"#)
            _ = try await app.ask(
                "POST", "/api/v1/statuses", #"{"status":"A bruise","sensitive":true,"media_ids":["\#(sensitive)"]}"#)
            let feed = try await client.get("/@alice.\(kind)").body
            let picture = #/&lt;img src=&quot;http:[^&]+\/media\/(\d+)&quot; alt=&quot;Tea &amp;amp; scones&quot;&gt;/#
            #expect(feed.matches(of: picture).map(\.1) == [open], "\(feed)")
            #expect(feed.contains("A bruise") && !feed.contains("<title></title>"))
        }
    }
}
