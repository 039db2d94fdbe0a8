import Gateways
import Microblog
import Pictures
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Pictures that are sent")
struct PictureUploadTests {
    private static func part(_ name: String, _ content: String) -> String {
        "--xyz\r\nContent-Disposition: form-data; name=\"\(name)\"\r\n\r\n\(content)\r\n"
    }

    @Test("a form is the same however it arrives", arguments: [1, 2, 7, 64, 10_000])
    func pieces(size: Int) throws {
        // Beginnings of what ends a part, which do not.
        let large = String(repeating: "photo\r\n--xy\r\n", count: 100)
        let sent = [("message", "typed"), ("picture1", large), ("empty", ""), ("topic", "tea")]
        let body = Array(("for old programs\r\n" + sent.map(Self.part).joined() + "--xyz--\r\n").utf8)
        var reader = MultipartReader(boundary: "xyz")
        var (parts, longest): ([(String, String)], Int) = ([], 0)
        for start in stride(from: 0, to: body.count, by: size) {
            try reader.add(body[start..<min(start + size, body.count)]) { event in
                switch event {
                case .part(let part): parts.append((part.name, ""))
                case .content(let content):
                    parts[parts.count - 1].1 += String(decoding: content, as: UTF8.self)
                    longest = max(longest, content.count)
                }
            }
        }
        try reader.end()
        #expect(parts.map(\.0) == sent.map(\.0) && parts.map(\.1) == sent.map(\.1))
        // It comes out as it comes in, and is not gathered.
        #expect(longest <= size + 10)
    }

    @Test("endless blanks after a multipart boundary are refused")
    func blanks() throws {
        var reader = MultipartReader(boundary: "xyz")
        try reader.add(Array("--xyz ".utf8)) { _ in }
        #expect(throws: APIError.self) {
            for _ in 0..<20 { try reader.add([UInt8](repeating: 0x20, count: 1_000)) { _ in } }
        }
    }

    private func send(_ file: [UInt8], _ app: Application) async throws -> RawClient.Reply {
        let head = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\n"
        let body = Array(head.utf8) + file + Array("\r\n--b--\r\n".utf8)
        let connection = try await app.client.connect()
        let headers = [
            "Authorization": "Bearer \(app.token)", "Content-Type": "multipart/form-data; boundary=b",
            "Content-Length": String(body.count),
        ]
        try await connection.send(RawClient.head("POST", "/api/v2/media", headers: headers, body: nil, close: true))
        try await connection.send(body)
        return try RawClient.parse(try await connection.rest())
    }

    private func withApplication(
        _ processor: PictureProcessor, _ body: (Application) async throws -> Void
    ) async throws {
        try await withServer(configured: { $0.microblog.pictures = processor }) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await body(try await alice.application())
        }
    }

    private static let processor = PictureProcessor(.thisProcess(withVips: true))
    private static let plainProcessor = PictureProcessor(.thisProcess(withVips: false))

    @Test(
        "a photo is served in two sizes, and its metadata in the API matches them")
    func photo() async throws {
        try await withApplication(Self.processor) { app in
            let sent = try await send(samplePicture("large.png"), app)
            #expect(sent.status == 200 && sent.body.contains(#""original":{"width":3526,"height":2351"#), "\(sent)")
            let small = try #require(
                sent.body.firstMatch(of: #/"preview_url":"http:\/\/[^\/]+(\/media\/\d+\/small[^"]+)"/#))
            let reply = try await app.client.get(String(small.1))
            #expect(reply.status == 200 && reply.headers["content-type"] == "image/jpeg")
            #expect(try await app.client.get(String(small.1).replacing("key=", with: "key=x")).status == 404)
            let known = ["If-None-Match": try #require(reply.headers["etag"])]
            #expect(try await app.client.get(String(small.1), headers: known).status == 304)

            let photo = try await send(samplePicture("photo.jpg"), app)
            #expect(photo.body.contains(#""original":{"width":32,"height":48"#), "\(photo)")
            let id = try #require(photo.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1)
            let focused = try await app.ask("PUT", "/api/v1/media/\(id)", #"{"focus":"0.5,-0.25"}"#)
            #expect(focused.body.contains(#""focus":{"x":0.5,"y":-0.25}"#), "\(focused)")
            #expect(try await app.ask("PUT", "/api/v1/media/\(id)", #"{"focus":"2,0"}"#).status == 422)
            #expect(try await app.ask("DELETE", "/api/v1/media/\(id)").status == 200)
            #expect(try await app.ask("GET", "/api/v1/media/\(id)").status == 404)

            let instance = try await app.client.get("/api/v2/instance").body
            for format in PictureFormat.allCases {
                #expect(format.types.allSatisfy { instance.contains("\"\($0)\"") }, "\(format)")
            }
            #expect(instance.contains(#""image_size_limit":16777216"#) && instance.contains("134217728"), "\(instance)")
            #expect(try await send(Array("no picture".utf8), app).status == 422)
        }
    }

    @Test("without libvips a JPEG is accepted without a blurhash, and unusable files are refused with a reason")
    func plain() async throws {
        try await withApplication(Self.plainProcessor) { app in
            let photo = try await send(samplePicture("photo.jpg"), app)
            #expect(photo.status == 200 && photo.body.contains(#""blurhash":null"#), "\(photo)")
            let heic = try await send(samplePicture("photo.heic"), app)
            #expect(heic.status == 422 && heic.body.contains("cannot read HEIC"), "\(heic)")
            // Half of it, and a video, even if it is larger than a picture may be.
            for name in ["photo.jpg", "photo.webp", "transparent.png"] {
                let file = try samplePicture(name)
                let half = try await send(Array(file.prefix(file.count * 6 / 10)), app)
                #expect(half.status == 422 && half.body.contains("is damaged"), "\(half)")
            }
            for count in [100, PictureFile.byteLimit] {
                let film = [0, 0, 0, 24] + Array("ftypisom".utf8) + [UInt8](repeating: 0, count: count)
                let refusal = try await send(film, app)
                #expect(refusal.status == 422 && refusal.body.contains("Videos and audio"), "\(refusal)")
            }
            let text = try await send(Array("no picture".utf8), app)
            #expect(text.body.contains("It reads JPEG, PNG, GIF, WebP."), "\(text)")
            let large = try await send([UInt8](repeating: 7, count: PictureFile.byteLimit + 1), app)
            #expect(large.status == 422 && large.body.contains("at most 16 MB"), "\(large)")
            let formats = try await app.client.get("/api/v1/instance").body
            #expect(
                !formats.contains("heic") && !formats.contains("avif")
                    && formats.contains(#""image_matrix_limit":16777216"#))
        }
    }

    @Test("an upload with an invalid token or far too many bytes is refused before its body is read")
    func early() async throws {
        try await withApplication(Self.plainProcessor) { app in
            for (token, length, status) in [("none", 1_000, 401), (app.token, 128 << 20, 413)] {
                let connection = try await app.client.connect()
                let headers = [
                    "Authorization": "Bearer \(token)", "Content-Type": "multipart/form-data; boundary=b",
                    "Content-Length": String(length), "Expect": "100-continue",
                ]
                try await connection.send(RawClient.head("POST", "/api/v2/media", headers: headers, body: nil))
                let line = try #require(await connection.read(until: "\r\n"))
                #expect(line.contains("\(status)"), "\(line)")
                try await connection.close()
            }
        }
    }
}
