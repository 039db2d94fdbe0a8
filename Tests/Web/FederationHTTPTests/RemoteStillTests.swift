import Foundation
import Gateways
import Microblog
import Pictures
import TestReceiver
import Testing
import StarlingThreads
import TupleJSON

@testable import FederationHTTP
@testable import TestGateway

@Suite("Small and still versions of remote files")
struct RemoteStillTests {
    private func made(_ name: String, _ arguments: String) async throws -> [UInt8] {
        let path = "\(NSTemporaryDirectory())/\(UInt64.random(in: 0 ... .max))-\(name)"
        defer { try? FileManager.default.removeItem(atPath: path) }
        return try await blocking {
            let process = Process()
            process.executableURL = URL(fileURLWithPath: "/usr/bin/ffmpeg")
            process.arguments =
                "-nostdin -v error -f lavfi -i \(arguments)".split(separator: " ").map(String.init) + [path]
            try process.run()
            process.waitUntilExit()
            return Array(try Data(contentsOf: URL(fileURLWithPath: path)))
        }
    }

    private func withSite(serving files: [String: [UInt8]], _ body: (Exchange) async throws -> Void) async throws {
        let peer = try await TestPeer.start { request, _ in files[request.target].map { .init(200, body: $0) } }
        try await FederatedSite.use(
            peer,
            configured: {
                $0.limitsRequests = false
                $0.microblog.pictures = PictureProcessor(.thisProcess(withVips: true))
                $0.microblog.videos = VideoProcessor(launcher: nil)
            }
        ) { try await body(Exchange(peer: peer, site: $0)) }
    }

    /// The headers at an address of a page, once the server has stopped sending a substitute.
    private func headers(at address: Substring, _ site: FederatedSite) async throws -> [String: String] {
        var headers: [String: String] = [:]
        try await eventually("\(address) is made") {
            headers = try await site.client.get(String(address.replacing("&amp;", with: "&"))).headers
            return headers["cache-control"] == "public, max-age=86400"
        }
        return headers
    }

    @Test("lists have a small picture; an animation moves there, and an emoji stops if the reader wishes")
    func pictures() async throws {
        let files = [
            "/a.png": try await made("a.png", "testsrc2=s=1600x900 -frames:v 1"),
            "/b.gif": try await made("b.gif", "testsrc2=s=64x64:d=0.4"), "/c.png": Array(smallGIF().utf8.prefix(14)),
        ]
        try await withSite(serving: files) { both in
            let id = try await both.create(
                1,
                #"""
                "content":":fern:","tag":{"type":"Emoji","name":":fern:","icon":{"url":"https://b.example/b.gif"}},
                "attachment":[{"url":"https://b.example/a.png","width":1600,"height":900},
                {"url":"https://b.example/b.gif"},{"url":"https://b.example/c.png"}]
                """#)
            try await both.expect("statuses/\(id)", ["media_attachments.0.meta.small.size": "640x360"], waits: true)
            func lengths() async throws -> [Int?] {
                var lengths: [Int?] = []
                let page = try await both.site.ada.get("/posts/\(id)").body
                for match in page.matches(of: #/<img (?:class="emoji" )?src="(/proxy/[^"]+)"/#) {
                    lengths.append(try await headers(at: match.1, both.site)["content-length"].flatMap { Int($0) })
                }
                return lengths
            }
            let (photo, animation) = (files["/a.png"]?.count ?? 0, files["/b.gif"]?.count ?? 0)
            let moving = try await lengths()
            try #require(moving.count == 4)
            // A damaged picture is passed on, because the browser may show a part of it.
            #expect(moving[0] == animation && moving[1] ?? photo < photo / 2 && moving[2...] == [animation, 14])
            _ = try await both.site.ada.send(
                "/account/preferences", [("pages[stop_emoji]", "yes"), ("token", try await both.site.ada.token())])
            let stopped = try await lengths()
            #expect(stopped[0] ?? animation < animation && stopped[1...] == moving[1...])
            #expect(both.peer.requests.count { $0.target == "/a.png" } == 1)
        }
    }

    @Test("a video has a frame as its poster, which says whether it loops; an unreadable one has a blur")
    func videos() async throws {
        let mp4 = "-c:v libx264 -preset ultrafast -pix_fmt yuv420p -movflags +faststart"
        let files = [
            "/silent.mp4": try await made("a.mp4", "testsrc2=s=160x90:d=1 \(mp4)"),
            "/long.mp4": try await made(
                "b.mp4", "testsrc2=s=320x180:d=3,noise=alls=99:allf=t -f lavfi -i sine=d=3 -qp 0 \(mp4)"),
            "/broken.mp4": Array("....ftyp and nothing else".utf8),
        ]
        try #require(files["/long.mp4"]?.count ?? 0 > RemoteStills.videoBytes)
        try await withSite(serving: files) { both in
            var posters: [String] = []
            for (number, name) in ["silent", "long", "broken"].enumerated() {
                let id = try await both.create(number, #""attachment":{"url":"https://b.example/\#(name).mp4"}"#)
                let page = try await both.site.ada.get("/posts/\(id)").body
                let poster = try await headers(
                    at: try #require(page.firstMatch(of: #/poster="([^"]+)"/#)?.1), both.site)
                posters.append(
                    [poster["content-type"], poster["starling-loops"]].compactMap { $0 }.joined(separator: " "))
            }
            #expect(posters == ["image/jpeg ?1", "image/jpeg", "image/png"])
        }
    }
}
