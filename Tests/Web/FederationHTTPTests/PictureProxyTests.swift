#if TLS
import Federation
import Foundation
import Microblog
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import FederationHTTP
@testable import TestGateway

@Suite("Remote pictures")
struct PictureProxyTests {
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

    @Test("stay on the disk until there are too many, and the least recently used one leaves first")
    func files() throws {
        let directory = "\(NSTemporaryDirectory())/pictures-\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let picture = [UInt8](repeating: 7, count: 100)
        var files = PictureFiles(directory: directory, limit: 1_000)
        for number in 1...10 { files.keep(picture, from: "\(number)") }
        #expect(files.picture(from: "1") == picture && files.picture(from: "11") == nil)
        files = PictureFiles(directory: directory, limit: 1_000)
        #expect((1...10).allSatisfy { files.picture(from: "\($0)") == picture })
        _ = files.picture(from: "1")
        files.keep(picture, from: "11")
        #expect(
            (1...11).map { files.picture(from: "\($0)") != nil } == [true, false, false]
                + Array(repeating: true, count: 8))
    }
}
#endif
