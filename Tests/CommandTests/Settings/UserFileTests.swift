import Foundation
import Testing
import TupleSpace

@testable import starling

/// Files as people save them, where commands take them.
@Suite struct UserFileTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private func write(_ bytes: [UInt8], to name: String) throws -> String {
        let path = "\(directory.path)/\(name)"
        try Data(bytes).write(to: URL(fileURLWithPath: path))
        return path
    }

    @Test("A setting that is left empty is not set")
    func emptySettings() throws {
        let text = "user: ada\ntoken-file:\nlog-level:\ndata: ''\nservers: []\n"
        #expect(try ConfigFile(path: directory.write(text, to: "config.yaml")).values == [.user: "ada"])
        let servers = """
            logs:
            defaults:
              log-level: debug
            servers:
              - name: a
                data: d
                log-level:
                plan:
            """
        let file = try UpFile(path: directory.write(servers, to: "cluster.yaml"))
        #expect(file.logs == directory.path + "/logs")
        #expect(file.servers.map(\.settings) == [[.data: directory.path + "/d", .logLevel: "debug"]])
    }

    @Test("Settings that `config validate` accepts can start a server: it also reads the files that they name")
    func validate() async throws {
        _ = try directory.write("user: ada\ntoken-file:\nlog-level:\n", to: "good.yaml")
        // The home directory is what HOME says.
        let good = try await Program.run(["config", "validate", "~/good.yaml"], in: directory)
        #expect(good.code == 0 && good.output == "\(directory.path)/good.yaml: good\n", "\(good)")
        _ = try directory.write("token-file: none\n", to: "bad.yaml")
        let bad = try await Program.run(["config", "validate", "bad.yaml"], in: directory)
        #expect(bad.code == 2 && bad.errors.contains("/none (from token-file in"), "\(bad)")
        #expect(bad.errors.contains("cannot be read: there is no such file"), "\(bad)")
    }

    @Test("Settings may come from a pipe, and name files beside the place where the command runs")
    func pipedSettings() async throws {
        let shown = try await Program.run(
            ["config", "show", "--config", "/dev/stdin"], in: directory, input: "\u{FEFF}client-file: c.json\r\n")
        #expect(shown.code == 0 && shown.output.contains("\(directory.path)/c.json"), "\(shown)")
        // Asked twice: whose file it is, and what is in it.
        let validated = try await Program.run(
            at: "/bin/sh",
            ["-c", "echo 'user: {}' | \"$0\" config validate /dev/stdin", try Program.executable().path], in: directory)
        #expect(validated.code == 2 && validated.errors.contains("line 1: user must be a plain value"), "\(validated)")
    }

    @Test("Fortunes with a byte order mark and CRLF line ends are posted without them")
    func fortunes() async throws {
        _ = try directory.write("\u{FEFF}One\r\n%\r\nTwo\r\n", to: "fortunes/wisdom")
        let store = InMemoryTupleStore()
        let summary = try await FortuneLoader(directory: directory.path + "/fortunes", store: store).load { _ in }
        #expect(summary.posted == 2 && summary.altered.isEmpty)
        for message in ["One", "Two"] {
            let post = Template([.any, .literal(.string("wisdom")), .literal(.string(message))])
            #expect(try await store.count(post, in: "blog").count == 1)
        }
    }

    @Test(
        "A token that is empty, too long or surrounded by other text is refused with the reason",
        arguments: [
            ("", "there is no token in it"), ("Bearer abc", "without the HTTP prefix \"Bearer\""),
            ("# mine\nabc", "a comment"),
            ("abc\ndef", "but this has 2 words"), (String(repeating: "x", count: 4_097), "but this has 4097 bytes"),
        ])
    func tokens(text: String, words: String) {
        #expect(TokenText.problem(text)?.contains(words) == true)
        #expect(TokenText.problem("abc") == nil)
    }

    @Test("A password that nobody could type is refused before any server hears of it")
    func passwords() async throws {
        let password = "grüne Tinte 1848"
        let latin = try write(password.unicodeScalars.map { UInt8($0.value) }, to: "latin")
        let unmarked = try write(password.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }, to: "unmarked")
        for (path, words) in [(latin, "Latin-1"), (unmarked, "UTF-16 without"), ("/dev/null", "is missing")] {
            let said = try await Program.run(
                at: "/bin/sh",
                ["-c", "exec \"$0\" admin user create ada < \"$1\"", try Program.executable().path, path], in: directory
            )
            #expect(said.code == 2 && said.errors.contains(words), "\(said)")
        }
    }
}
