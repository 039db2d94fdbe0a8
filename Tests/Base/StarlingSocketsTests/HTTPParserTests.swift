import ByteCoding
import StarlingSockets
import Testing

@Suite("The HTTP parser")
struct HTTPParserTests {
    private static let post = "POST / HTTP/1.1\r\nHost: a\r\n"
    private static let chunked = post + "Transfer-Encoding: chunked\r\n\r\n"
    private static let chunks = "3\r\nabc\r\n0\r\n\r\n"

    /// Messages, each with its bodies. A bar follows each complete body.
    private static let valid: [(String, String)] = [
        (post + "\r\n", "|"),
        ("GET / HTTP/1.0\r\n\r\n", "|"),
        ("BREW /é HTTP/1.1\r\nEmpty:\r\n\r\n", "|"),
        (post + "Content-Length: 0\r\n\r\n", "|"),
        (post + "content-length:\t003 \r\n\r\n\r\n\0", "\r\n\0|"),
        ("\r\n" + post + "Content-Length: 1\r\n\r\na\r\n\r\n" + post + "\r\n", "a||"),
        (chunked + "0\r\n\r\n", "|"),
        (chunked + "0000000000000001\r\na\r\n0000000000000000\r\n\r\n", "a|"),
        (chunked + chunks + chunked + chunks, "abc|abc|"),
        (post + "Transfer-Encoding: Chunked\r\n\r\n0A\r\n0123456789\r\n1\r\n\n\r\n000\r\n\r\n", "0123456789\n|"),
        (chunked + "3;a=\"b c\";d\r\nabc\r\n0;e\r\nF: g\r\nH: i\r\n\r\n", "abc|"),
    ]

    private static let badHeads: [String] = [
        "Content-Length: 3\r\nTransfer-Encoding: chunked", "Transfer-Encoding: chunked\r\nContent-Length: 3",
        "Transfer-Encoding: gzip\r\nContent-Length: 3", "Transfer-Encoding: gzip", "Transfer-Encoding:",
        "Transfer-Encoding: chunked, gzip", "Transfer-Encoding: gzip, chunked",
        "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked", "Content-Length: 3\r\nContent-Length: 3",
        "Content-Length: 3\r\nContent-Length: 4", "Content-Length: 3, 3", "Content-Length: +3", "Content-Length: -1",
        "Content-Length:", "Content-Length: 0x3", "Content-Length: 18446744073709551619", "Content-Length : 3",
        "Content-Length:\r\n 3", "A: b\r\n\tc", " A: b", "A: b\rC: d", "A: b\nC: d", "A: b\r\n\rC: d", "A: b\0",
        "A: \u{7f}",
        ": b", "A",
    ].map { post + $0 + "\r\n\r\n" }

    private static let badChunks: [String] = [
        "\r\n", "x\r\n", "0x3\r\nabc\r\n0\r\n\r\n", "-3\r\n", " 3\r\n", "10000000000000003\r\n", "3\nabc", "3;a\nb\r\n",
        "3;a=\"\n\"\r\n",
        "3\r\nabcd", "3\r\nabc\n", "3\r\nabc\r\n\r\n", "0\r\nA: b\r\n c\r\n\r\n", "0\r\nA\r\n\r\n", "0x\r\n\r\n",
        "0\r\n\n", "3 ;a\r\n", "0\t;a\r\n\r\n", "00000000000000003\r\n", "3;a=\"\r\n", "3;a=\"\r\n\"\r\nabc",
    ].map { chunked + $0 }

    private static let badLines: [String] = [
        "\u{16}\u{3}", "rubbish\r\n", "GET /\r\n", "GET / H\r\n", "GET  / HTTP/1.1\r\n", "GET /a b HTTP/1.1\r\n",
        "GET / HTTP/1.1\n", "PRI * HTTP/2.0\r\n", "POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n",
    ]

    private struct Outcome: Equatable {
        var heads: [String] = []
        var bodies: [UInt8] = []
        var problem: HTTPParser.Problem?
    }

    private func parse(_ bytes: [UInt8], with parser: HTTPParser, pieceSize: () -> Int) -> Outcome {
        var (outcome, rest) = (Outcome(), bytes[...])
        do throws(HTTPParser.Problem) {
            while !rest.isEmpty {
                let piece = rest.prefix(pieceSize())
                rest = rest.dropFirst(piece.count)
                parser.append(Array(piece))
                while let event = try parser.next() {
                    switch event {
                    case .head(let head):
                        let fields = head.fields.map { $0.name + "=" + $0.value }.joined(separator: "\n")
                        outcome.heads.append(
                            "\(head.method) \(head.target) \(head.status) \(head.keepsAlive) \(fields)")
                    case .body(let part): outcome.bodies += part
                    case .end: outcome.bodies.append(UInt8(ascii: "|"))
                    }
                }
            }
        } catch {
            outcome.problem = error
        }
        return outcome
    }

    /// Parses the text at once and byte by byte, which must give the same.
    private func parse(_ text: String, parser: () -> HTTPParser = { HTTPParser(.requests) }) -> Outcome {
        let whole = parse(Array(text.utf8), with: parser()) { .max }
        #expect(whole == parse(Array(text.utf8), with: parser()) { 1 })
        return whole
    }

    private func head(_ text: String, _ kind: HTTPParser.Kind = .requests) throws -> HTTPHead? {
        let parser = HTTPParser(kind)
        parser.append(Array(text.utf8))
        return if case .head(let head) = try parser.next() { head } else { nil }
    }

    @Test("finds the bodies of valid requests", arguments: valid)
    func bodies(_ text: String, _ expected: String) {
        let outcome = parse(text)
        #expect(outcome.problem == nil)
        #expect(outcome.bodies == Array(expected.utf8))
    }

    @Test("refuses a bad head without reporting it", arguments: badHeads + badLines)
    func malformedHeads(_ text: String) { #expect(parse(text) == Outcome(problem: .malformed)) }

    @Test("refuses bad chunks without ending the message", arguments: badChunks)
    func malformedChunks(_ text: String) {
        let outcome = parse(text)
        #expect(outcome.problem == .malformed)
        #expect(!outcome.bodies.contains(UInt8(ascii: "|")))
    }

    @Test("accepts exactly the bytes of RFC 9112 in methods, names, values, lengths and chunk sizes")
    func alphabets() {
        let digits = Array("0123456789".utf8)
        let letters = Array(UInt8(ascii: "a")...UInt8(ascii: "z"))
        let token = digits + letters + letters.map { $0 - 32 } + "!#$%&'*+-.^_`|~".utf8
        let places: [(before: String, after: String, allowed: [UInt8])] = [
            ("G", "T / HTTP/1.1\r\n\r\n", token), (Self.post + "A", "B: c\r\n\r\n", token + ":".utf8),
            (Self.post + "A: b", "c\r\n\r\n", [9] + Array(0x20...0x7e) + Array(0x80...0xff)),
            (Self.post + "Content-Length: 1", "1\r\n\r\n", digits),
            (Self.chunked + "1", "1\r\n", digits + "abcdefABCDEF;".utf8),
        ]
        for (before, after, allowed) in places {
            let accepted = (0...UInt8.max).filter { byte in
                parse(Array(before.utf8) + [byte] + after.utf8, with: HTTPParser(.requests)) { .max }.problem == nil
            }
            #expect(accepted == allowed.sorted(), "after \(before.debugDescription)")
        }
    }

    @Test("reports the parts of a head")
    func parts() throws {
        let request = try #require(try head("\r\nPUT /a?b HTTP/1.1\r\nA:  b c \r\na:\r\nContent-Length: 1\r\n\r\n"))
        #expect((request.method, request.target, request.minorVersion, request.hasBody) == ("PUT", "/a?b", 1, true))
        #expect(request.fields.map { [$0.name, $0.value] } == [["A", "b c"], ["a", ""], ["Content-Length", "1"]])
        let response = try #require(try head("HTTP/1.0 204 No Content\r\n\r\n", .responses))
        #expect((response.status, response.minorVersion, response.hasBody) == (204, 0, false))
        let stream = parse("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + Self.chunks) {
            HTTPParser(.responses)
        }
        #expect(stream.bodies == Array("abc|".utf8))
    }

    @Test(
        "knows whether the connection stays open",
        arguments: [
            ("1.1", "A: b", true), ("1.1", "Connection: TE, Close", false), ("1.0", "A: b", false),
            ("1.0", "Connection: keep-alive", true), ("1.0", "Connection: keep-alive, close", false),
            ("1.0", "Connection: close\r\nConnection: keep-alive", false),
            ("1.0", "Proxy-Connection: keep-alive", false),
        ])
    func keepAlive(_ version: String, _ field: String, _ expected: Bool) throws {
        #expect(try head("GET / HTTP/\(version)\r\n\(field)\r\n\r\n")?.keepsAlive == expected)
    }

    @Test("applies its limits exactly")
    func limits() {
        func problem(_ text: String) -> HTTPParser.Problem? {
            parse(text) { HTTPParser(.requests, fieldBytes: 30, headBytes: 80, fields: 3) }.problem
        }
        func text(_ count: Int, _ part: String = "x") -> String { String(repeating: part, count: count) }
        let line = "GET / HTTP/1.1\r\n"
        for (extra, expected) in [(0, nil), (1, HTTPParser.Problem.tooLarge)] {
            #expect(problem("GET \(text(30 + extra)) HTTP/1.1\r\n\r\n") == expected)
            #expect(problem(line + "A: \(text(30 + extra))\r\n\r\n") == expected)
            #expect(problem(line + text(3 + extra, "A: b\r\n") + "\r\n") == expected)
            #expect(problem(text(2, line + "A: \(text(26))\r\nB: \(text(26 + extra))\r\n\r\n")) == expected)
        }
        for endless in [
            text(81), text(41, "\r\n"), Self.chunked + "1;" + text(80), Self.chunked + "0\r\n" + text(20, "A: b\r\n"),
        ] {
            #expect(problem(endless) == .tooLarge)
        }
        #expect(problem(Self.chunked + text(100, "1\r\nx\r\n") + "0\r\n\r\n") == nil)
    }

    @Test("repeats a problem, and finds no request after it")
    func afterProblem() {
        let parser = HTTPParser(.requests)
        for text in ["\0", Self.post + "\r\n"] {
            parser.append(Array(text.utf8))
            #expect(throws: HTTPParser.Problem.malformed) { try parser.next() }
        }
    }

    @Test("hands over the bytes that follow an upgrade")
    func upgrade() throws {
        let parser = HTTPParser(.requests)
        parser.append(Array("GET / HTTP/1.1\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n\r\n".utf8) + [0x81])
        for _ in 0..<2 { #expect(try parser.next() != nil) }
        #expect(parser.unusedCount == 3)
        #expect(parser.takeUnused() == [13, 10, 0x81])
        #expect(parser.unusedCount == 0)
    }

    @Test("finds the same messages and problems however damaged bytes are split", arguments: UInt64(0)..<4)
    func splits(_ seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let samples = (Self.valid + Self.valid + Self.valid).map(\.0) + Self.badChunks
        let alphabet = Array("\r\n \t:;,=\"019af\0\u{7f}é".utf8)
        func pick<Element>(_ list: [Element]) -> Element { list[Int.random(in: list.indices, using: &random)] }
        for _ in 0..<500 {
            var bytes = Array((pick(samples) + pick(samples)).utf8)
            for _ in 0..<pick([0, 1, 1, 3]) {
                let index = Int.random(in: bytes.indices, using: &random)
                bytes.replaceSubrange(index..<index + pick([0, 1]), with: pick([[], [pick(alphabet)]]))
            }
            let limit: UInt32 = pick([56, 60, 1_000, 1_000])
            let whole = parse(bytes, with: HTTPParser(.requests, headBytes: limit)) { .max }
            let split = parse(bytes, with: HTTPParser(.requests, headBytes: limit)) { pick([1, 1, 2, 3, 7, 40]) }
            try #require(whole == split, "\(String(decoding: bytes, as: UTF8.self).debugDescription)")
        }
    }
}
