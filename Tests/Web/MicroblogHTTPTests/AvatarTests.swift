import Testing
import Zlib

@testable import HTTPServer
@testable import MicroblogHTTP
@testable import TestGateway

@Suite("Drawn avatars")
struct AvatarTests {
    /// Pixels of a file that `PalettePNG` wrote, as numbers in its palette. It reads what any decoder would: chunks, packed rows, the filter.
    private struct Decoded {
        var width = 0
        var height = 0
        var palette: [[UInt8]] = []
        var pixels: [UInt8] = []

        init(_ file: [UInt8]) throws {
            try #require(Array(file.prefix(8)) == [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a])
            var (rest, data) = (file.dropFirst(8), [UInt8]())
            func number(_ bytes: ArraySlice<UInt8>) -> Int { bytes.prefix(4).reduce(0) { $0 << 8 | Int($1) } }
            while !rest.isEmpty {
                let length = number(rest)
                let (name, body) = (rest.dropFirst(4).prefix(4), rest.dropFirst(8).prefix(length))
                switch String(decoding: name, as: UTF8.self) {
                case "IHDR": (width, height) = (number(body), number(body.dropFirst(4)))
                case "PLTE":
                    let all = Array(body)
                    palette = stride(from: 0, to: all.count, by: 3).map { Array(all[$0..<($0 + 3)]) }
                case "IDAT": data += body
                default: break
                }
                rest = rest.dropFirst(12 + length)
            }
            let rows = try Self.inflated(data)
            try #require(rows.count == height * (width / 2 + 1))
            var above = [UInt8](repeating: 0, count: width / 2)
            for row in 0..<height {
                let start = row * (width / 2 + 1)
                try #require(rows[start] == 2)
                above = zip(above, rows[(start + 1)...]).map { $0 &+ $1 }
                pixels += above.flatMap { [$0 >> 4, $0 & 15] }
            }
        }

        /// The data between zlib's header and its checksum.
        private static func inflated(_ data: [UInt8]) throws -> [UInt8] {
            let inflater = Inflater(.deflate)
            var bytes: [UInt8] = []
            let isWhole = inflater.add(data.dropFirst(2)) { bytes += $0 } && inflater.isOver
            try #require(isWhole)
            return bytes
        }
    }

    @Test("are small PNG files, always the same for one name and different for another")
    func avatar() throws {
        let file = Avatar.png(for: "alice")
        #expect(file == Avatar.png(for: "alice") && file != Avatar.png(for: "alicf") && file.count < 8_000)
        let picture = try Decoded(file)
        #expect(picture.width == 240 && picture.height == 240 && picture.palette.count == 16)
        // The top of the A, the ground beside it, and the whole letter's colour.
        #expect(picture.pixels[84 * 240 + 120] == 15 && picture.pixels[84 * 240 + 90] == 0)
        #expect(picture.palette[15] == [0xf6, 0xf1, 0xe4] && picture.palette[0] == picture.palette[8])
        #expect(Set(picture.pixels).count > 8)
    }

    @Test("show the first letter or digit of a name, and no letter for other characters")
    func letters() throws {
        for name in "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_" {
            #expect(try Decoded(Avatar.png(for: "\(name)")).pixels.contains(15), "\(name)")
        }
        for name in ["", "é", "👩‍👩‍👧"] { #expect(try !Decoded(Avatar.png(for: name)).pixels.contains(15), "\(name)") }
        let header = try Decoded(Avatar.header(for: "alice"))
        #expect(header.width == 720 && header.height == 240 && !header.pixels.contains(15) && header.pixels.contains(7))
    }

    @Test("profiles in apps have them, and so has the site itself")
    func served() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let account = try await client.get("/api/v1/accounts/lookup?acct=alice").body
            let instance = try await client.get("/api/v2/instance").body
            for (body, member) in [(account, "avatar"), (account, "header"), (instance, "url"), (instance, "src")] {
                let address = try #require(
                    body.firstMatch(of: try Regex("\"\(member)\":\"http://localhost(/[^\"]+)\"")))
                let reply = try await client.get(String(try #require(address[1].substring)))
                #expect(
                    reply.status == 200 && reply.headers["content-type"] == "image/png", "\(member): \(reply.headers)")
            }
            // A user who removes their own picture gets the drawn one again.
            let app = try await alice.application()
            for picture in ["avatar", "header"] {
                let reply = try await app.ask("DELETE", "/api/v1/profile/\(picture)")
                #expect(reply.status == 200 && reply.body.contains("/\(picture)s/alice.png"), "\(reply)")
            }
            // The address that there was before.
            #expect(try await client.get("/avatars/alice").headers["content-type"] == "image/svg+xml")
        }
    }
}
