import Federation
import Foundation
import HTTPServer
import Microblog
import Sodium
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import FederationHTTP
@testable import TestGateway

@Suite("Remote files")
struct MediaProxyTests {
    @Test("are fetched once and shown under our own address, if they are pictures")
    func proxy() async throws {
        let picture = Array(smallGIF().utf8)
        let peer = try await TestPeer.start { request, _ in
            switch request.target {
            case "/bea.png": .init(200, headers: [("Content-Type", "text/html")], body: picture)
            case "/bea.svg": .init(200, headers: [("Content-Type", "image/svg+xml")], body: Array("<svg/>".utf8))
            default: nil
            }
        }
        try await FederatedSite.use(peer) { site in
            try await peer.follow("ada", site.client)
            let me = try await site.ask("GET", "/api/v1/accounts/verify_credentials")["id"]?.string ?? ""
            let followers = try await site.ask("GET", "/api/v1/accounts/\(me)/followers")
            let avatar = try #require(followers.elements.first?["avatar"]?.string)
            let path = String(avatar.drop { $0 != ":" }.dropFirst(3).drop { $0 != "/" })
            #expect(path.hasPrefix("/proxy/"), "\(avatar)")
            for _ in 1...3 {
                let reply = try await site.client.get(path)
                #expect(reply.status == 200 && reply.headers["content-type"] == "image/gif", "\(reply.headers)")
                #expect(reply.headers["content-length"] == String(picture.count))
            }
            #expect(peer.requests.count { $0.target == "/bea.png" } == 1)
            // Strangers cannot use our server to fetch anything.
            #expect(try await site.client.get(String(path.dropLast())).status == 404)
            try await site.administer("block", [("host", "b.example")])
            try await eventually("nothing comes from a blocked server") {
                try await site.client.get(path).status == 404
            }
        }
    }

    @Test("keep the addresses of release 0.1c, as long as an account or a post shows them")
    func formerAddresses() async throws {
        let store = InMemoryTupleStore()
        let peer = try await TestPeer.start { request, _ in
            request.target.hasSuffix(".png") ? .init(200, body: Array(smallGIF().utf8)) : nil
        }
        try await FederatedSite.use(peer, store: store) { site in
            let secret = try await Microblog(store: store, settings: Microblog.Settings()).secrets.first()
            func text(_ bytes: some Sequence<UInt8>) -> String {
                Data(bytes).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing(
                    "=", with: "")
            }
            func status(_ name: String, key: [UInt8]? = nil) async throws -> Int {
                let url = "https://b.example/\(name).png"
                let code = SHA256.authenticationCode(of: Array("proxy:\(url)".utf8), key: key ?? secret)
                return try await site.client.get("/proxy/\(text(url.utf8))/\(text(code.prefix(12)))").status
            }
            let both = Exchange(peer: peer, site: site)
            _ = try await both.create(1, #""attachment":{"mediaType":"image/png","url":"https://b.example/moss.png"}"#)
            #expect(try await [status("bea"), status("moss"), status("unshown")] == [200, 200, 404])
            #expect(try await status("moss", key: Array(secret.reversed())) == 404)
            try await both.send("Delete", "https://b.example/notes/1")
            try await eventually("the picture of a deleted post is gone") { try await status("moss") == 404 }
            try await site.administer("block", [("host", "b.example")])
            try await eventually("nothing comes from a blocked server") { try await status("bea") == 404 }
            #expect(!peer.requests.contains { $0.target == "/unshown.png" })
        }
    }

    @Test("stay on the disk until there are too many, and the least recently used one leaves first")
    func files() throws {
        let directory = "\(NSTemporaryDirectory())/pictures-\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let piece = [UInt8](repeating: 7, count: 5_000)
        var cache = MediaCache(directory: directory, limit: 50_000)
        func has(_ number: Int) -> Bool { cache.read(MediaCache.name("\(number)"), 0..<9_000) == piece }
        func missing() -> [Int] { (1...11).filter { !has($0) } }
        for number in 1...10 { cache.keep(piece[...], as: MediaCache.name("\(number)")) }
        #expect(missing() == [11])
        cache = MediaCache(directory: directory, limit: 50_000)
        #expect(missing() == [11])
        _ = has(1)
        cache.keep(piece[...], as: MediaCache.name("11"))
        cache.expire(at: Date(timeIntervalSinceNow: MediaCache.lifetime - 3_600))
        #expect(missing() == [2, 3])
        cache.expire(at: Date(timeIntervalSinceNow: MediaCache.lifetime + 3_600))
        #expect(missing().count == 11)
        #expect(try FileManager.default.contentsOfDirectory(atPath: directory).isEmpty)
    }

    @Test("are served in ranges, which never mix two versions", arguments: [true, false])
    func ranges(originHasRanges: Bool) async throws {
        let digits = Mutex("0123456789")
        let peer = try await TestPeer.start { request, _ in
            guard request.target == "/film.mp4" else { return nil }
            let version = digits.withLock { $0 }
            let film = Array("....ftyp..\(String(repeating: version, count: 249_999))".utf8)
            guard originHasRanges, case .part(let part) = ByteRange(request.header("Range"), length: film.count) else {
                return Receiver.Reply(200, body: film)
            }
            let range = "bytes \(part.lowerBound)-\(part.upperBound - 1)/\(film.count)"
            return Receiver.Reply(206, headers: [("Content-Range", range), ("ETag", version)], body: Array(film[part]))
        }
        try await FederatedSite.use(peer) { site in
            let id = try await Exchange(peer: peer, site: site).create(
                1, #""attachment":{"url":"https://b.example/film.mp4"}"#)
            let path = try await site.ask("GET", "/api/v1/statuses/\(id)").path(at: "media_attachments.0.url")
            func read(_ range: String) async throws -> RawClient.Reply {
                try await site.client.get(path, headers: ["Range": "bytes=\(range)"])
            }
            let across = try await read("1048574-1048578")
            #expect(across.status == 206 && across.body == "45678")
            #expect(across.headers["content-range"] == "bytes 1048574-1048578/2500000")
            #expect(across.headers["content-type"] == "video/mp4")
            let beyond = try await read("2500000-")
            #expect(beyond.status == 416 && beyond.headers["content-range"] == "bytes */2500000")
            #expect(peer.requests.count { $0.target == "/film.mp4" } == 2)
            digits.withLock { $0 = "abcdefghij" }
            // Without ranges, the whole first version is in the cache.
            if originHasRanges { #expect(try await read("-3").status == 404) }
            let ends = try await [read("10-12").body, read("-3").body]
            #expect(ends.joined() == (originHasRanges ? "abchij" : "012789"))
        }
    }
}
