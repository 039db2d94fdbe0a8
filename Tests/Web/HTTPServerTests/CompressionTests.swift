import HTTPMessages
import Testing
import Zlib

@testable import HTTPServer
@testable import MicroblogHTTP
@testable import TestGateway

@Suite("Compressed responses")
struct CompressionTests {
    @Test(
        "are for clients that ask for them",
        arguments: [
            ("gzip", true), ("br, gzip;q=0.8", true), ("GZIP", true), ("deflate, gzip ; q=1.0", true), ("", false),
            ("gzip;q=0", false), ("identity", false), ("x-gzipped", false),
        ])
    func wantedCodings(_ codings: String, isWanted: Bool) { #expect(Compression.isWanted(codings) == isWanted) }

    @Test("include the new message that a page's script gets with the status 201")
    func created() {
        var response = Response(status: .created, headers: [.contentType: "text/html"])
        response.body = ResponseBody(bytes: Array(repeating: 32, count: 20_000))
        #expect(Compression.isDue(response))
    }

    @Test("have the same tag and Vary in every form, also for HEAD, and when nothing has changed")
    func cacheHeaders() async throws {
        try await withServer { client in
            _ = try await client.form("/posts", [("user", "ann"), ("topic", "tea"), ("message", "a cup")])
            for path in ["/tags/tea.atom", "/tags/tea.rss", Asset.script.url, Asset.bird.url] {
                let first = try await client.get(path)
                let tag = try #require(first.headers["etag"])
                #expect(tag.hasPrefix("W/") && first.headers["vary"] == "Accept-Encoding", "\(path): \(first.headers)")
                for more in [[:], ["If-None-Match": tag], ["If-None-Match": tag, "Cookie": "a=b"]] {
                    let headers = more.merging(["Accept-Encoding": "gzip"]) { own, _ in own }
                    for method in ["GET", "HEAD"] {
                        let reply = try await client.request(method, path, headers: headers)
                        #expect(reply.status == (more.isEmpty ? 200 : 304), "\(path)")
                        #expect(
                            reply.headers["etag"] == tag && reply.headers["vary"] == "Accept-Encoding",
                            "\(method) \(path): \(reply.headers)")
                    }
                }
            }
        }
    }

    @Test("are less than half the size, but pages are not compressed for requests with a cookie")
    func answers() async throws {
        try await withServer { client in
            for number in 0..<20 {
                _ = try await client.form("/posts", [("user", "ann"), ("topic", "tea"), ("message", "cup \(number)")])
            }
            let packed = ["Accept-Encoding": "gzip"]
            for path in ["/api/v1/timelines/public", Asset.script.url, "/", "/tags/tea.atom", "/tags/tea.rss"] {
                let (plain, short) = (try await client.get(path), try await client.get(path, headers: packed))
                let codings = [plain, short].map { $0.headers["content-encoding"] }
                #expect(codings == [nil, "gzip"], "\(path)")
                #expect([plain, short].allSatisfy { $0.headers["vary"] == "Accept-Encoding" }, "\(path)")
                let length = try #require(short.headers["content-length"].flatMap { Int($0) })
                #expect(length < plain.body.utf8.count / 2, "\(path): \(length)")
            }
            let signedIn = packed.merging(["Cookie": "a=b"]) { own, _ in own }
            for (path, headers) in [("/", signedIn), ("/api/v1/preferences", packed), ("/v1/spaces", packed)] {
                #expect(try await client.get(path, headers: headers).headers["content-encoding"] == nil, "\(path)")
            }
        }
    }
}
