import Foundation
import InputFiles
import Testing
import TupleJSON
import TupleSpace

@testable import starling

@Suite("The history that the first platform kept")
struct ManifestTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private func manifest(_ lines: String..., skipping: Set<String> = [], once: Bool = false) throws -> Manifest {
        let path = try directory.write(lines.joined(separator: "\n"), to: "history")
        return try Manifest(InputLines(path, .historyLine), skipping: skipping, once: once)
    }

    private func line(_ event: String, _ message: String, _ name: String = "alice") -> String {
        ManifestLine(name: name, event: event, message: message).text
    }

    /// With a question mark behind what may have been taken back.
    private func texts(_ manifest: Manifest) async throws -> [String] {
        var texts: [String] = []
        try await manifest.forEach { item in
            guard case .string(let text)? = item.tuple.fields.last else { return texts.append("?") }
            texts.append((item.copies == 1 ? text : "\(text) ×\(item.copies)") + (item.suspect == nil ? "" : "?"))
        }
        return texts
    }

    @Test("A digest keeps all bytes of its hash, in their order")
    func digests() {
        #expect(TupleDigest(bytes: 0..<16).bytes == Array(0..<16))
        // Async functions can damage values with a larger alignment (Swift 6.3).
        #expect(MemoryLayout<TupleDigest>.alignment == 8)
    }

    @Test("yields the tuples that were written and not taken, in the order of writing")
    func contents() async throws {
        let manifest = try manifest(
            line("start", "druby://x"), line("adapter", "http://x"), line("write", #"["a","one"]"#),
            line("write", #"["a","two"]"#), line("write", #"["a","three"]"#), line("take", #"["a","one"]"#),
            line("delete", #"["a","three"]"#), line("write", #"["a","one"]"#), line("write", #"["a","one"]"#), "")
        #expect(try await texts(manifest) == ["two", "one ×2"])
        #expect(manifest.problems.count == 0 && manifest.lines == 9 && manifest.total == 3)
    }

    @Test("yields a post once, although it was written to every user's tuplespace and each one logged it")
    func everybody() async throws {
        let writes = ["alice", "bob", "carol"].map { line("write", #"["alice","hi"]"#, $0) }.joined(separator: "\n")
        #expect(try await texts(manifest(writes)) == ["hi"])
        #expect(
            try await texts(manifest(writes, line("take", #"["alice","hi"]"#, "bob"))) == ["hi"],
            "taken from one of three")
        // In Starling's own one space, whoever takes it takes it from all.
        #expect(
            try await texts(manifest(line("write", #"["alice","hi"]"#), line("take", #"["alice","hi"]"#, "bob"))) == [])
    }

    @Test("can skip the name server's tuples, and count repeated writes once")
    func options() async throws {
        let lines = [
            line("write", #"["users",{}]"#, "nameserv"), line("write", #"["a","b"]"#), line("write", #"["a","b"]"#),
        ]
        .joined(separator: "\n")
        #expect(try await texts(manifest(lines, skipping: ["nameserv"])) == ["b ×2"])
        #expect(try await texts(manifest(lines, skipping: ["nameserv"], once: true)) == ["b"])
    }

    @Test("accepts a tuple as plain JSON, too, and reports unusable lines by number")
    func problems() async throws {
        let manifest = try manifest(
            line("eat", "[]"), line("write", "[1,"), line("write", "[]"), #"{"name":"a"}"#, "[1]", "rubbish",
            #"{"name":"a","event":"write","message":["a","plain"]}"#, line("write", #"["a","good"]"#),
            #"{"name":"a","event":"write","mess"#)
        #expect(try await texts(manifest) == ["plain", "good"])
        #expect(manifest.problems.count == 7)
        for (number, problem) in zip([1, 2, 3, 4, 5, 6, 9], manifest.problems.first) {
            #expect(problem.hasPrefix("line \(number): "))
        }
        #expect(manifest.problems.first[0].contains("the event eat is not known"))
    }

    /// Like an editor, or a program of other times.
    private func inLatin(_ text: String) -> [UInt8] { text.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) } }

    @Test(
        "holds back only the tuples that an unusable line may have taken",
        arguments: [
            (#"{"name":"a","event":"take","message":"[\"a\",\"Jürgen\"]"}"#, ["Jürgen?", "Jörg", "Ann", "new"]),
            (#"{"name":"a","event":"take","message":"[\"a\",\"Jür"#, ["Jürgen?", "Jörg?", "Ann?", "new"]),
            (#"{"name":"a","event":"undo","message":["a","Ann"]}"#, ["Jürgen", "Jörg", "Ann?", "new"]),
            (#"{"name":"a","event":"write","message":"[\"a\",\"Jür"#, ["Jürgen", "Jörg", "Ann", "new"]),
            (
                #"{"name":"a","event":"write","mess{"name":"a","event":"take","#,
                ["Jürgen?", "Jörg?", "Ann?", "new"]
            ),
        ])
    func heldBack(unusable: String, expected: [String]) async throws {
        let before = ["Jürgen", "Jörg", "Ann"].map { line("write", "[\"a\",\"\($0)\"]") + "\n" }.joined()
        let after = "\n" + line("write", #"["a","new"]"#)
        let path = directory.path + "/mixed"
        try Data(Array(before.utf8) + inLatin(unusable) + Array(after.utf8)).write(to: URL(fileURLWithPath: path))
        let manifest = try Manifest(InputLines(path, .historyLine))
        #expect(try await texts(manifest) == expected)
        #expect(manifest.problems.count == 1 && manifest.problems.first[0].hasPrefix("line 4: "))
        let store = InMemoryTupleStore()
        let summary = try await HistoryImport.run(manifest, to: store)
        #expect(summary.heldBack.count == expected.count { $0.hasSuffix("?") })
        #expect(summary.written == 4 - summary.heldBack.count)
    }

    @Test("reports a line that is too long, and continues after it")
    func longLine() async throws {
        let long = line("write", "[\"a\",\"\(String(repeating: "x", count: InputKind.token.bytes))\"]")
        let lines = [line("write", #"["a","one"]"#), long, line("write", #"["a","two"]"#)].joined(separator: "\n")
        // As a token, which is short: millions of bytes would take half a minute.
        let manifest = try Manifest(InputLines(directory.write(lines, to: "long"), .token))
        #expect(try await texts(manifest) == ["one", "two"])
        #expect(manifest.problems.first == ["line 2: longer than \(InputKind.historyLine.bytes) bytes"])
    }

    // They get into each other's way only now and then.
    @Test(
        "is imported once, even by repeated or concurrent imports, and taken tuples do not return", arguments: 0..<30)
    func importing(_ round: Int) async throws {
        let store = InMemoryTupleStore()
        _ = try await store.write(Tuple([.string("a"), .int(3)]), to: "blog", key: nil)
        let lines = (0..<40).map { line("write", "[\"a\",\($0)]") } + [line("write", #"["a",7]"#)]
        let path = try directory.write(lines.joined(separator: "\n"), to: "history")
        @Sendable func run() async throws -> HistoryImport.Summary {
            try await HistoryImport.run(Manifest(InputLines(path, .historyLine)), to: store)
        }
        let blog = Template([.any, .any])

        try await withThrowingTaskGroup(of: HistoryImport.Summary.self) { group in
            for _ in 0..<4 { group.addTask { try await run() } }
            var written = 0
            for try await summary in group { written += summary.written }
            #expect(written == 40, "41, of which one was there")
        }
        #expect(try await store.count(blog, in: "blog").count == 41)

        _ = try await store.take(Template([.any, .literal(.int(5))]), from: "blog", timeout: .none, key: nil)?
            .acknowledge()
        #expect(try await run() == .init(written: 0, present: 41))
        #expect(try await store.count(blog, in: "blog").count == 40)
    }

    @Test("is imported except for a tuple too large to carry the import's mark, which is reported")
    func tooLarge() async throws {
        let store = InMemoryTupleStore()
        let large = Tuple([.string("a"), .string(String(repeating: "x", count: Limits.tupleBytes - 20))])
        try large.validate()
        let manifest = try manifest(line("write", PlainJSON.text(large)), line("write", #"["b"]"#))
        let summary = try await HistoryImport.run(manifest, to: store)
        #expect(summary.written == 1 && summary.refused.count == 1)
        #expect(summary.refused.first[0].contains("exceeds the limit"), "\(summary.refused)")
    }
}
