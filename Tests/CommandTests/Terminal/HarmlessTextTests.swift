import Foundation
import Repository
import Microblog
import Testing
import TupleJSON

@testable import starling

/// Text from other users must not control the terminal that shows it.
@Suite("Terminal output")
struct HarmlessTextTests {
    @Test(
        "escapes control characters and invisible characters",
        arguments: [
            ("\u{1b}]0;owned\u{7}", #"\u001b]0;owned\u0007"#),
            // The same in one character, which terminals take in UTF-8 too.
            ("\u{9b}2J", #"\u009b2J"#),
            ("a\r\nb\u{7f}", #"a\u000d\u000ab\u007f"#),
            ("\u{202e}live\u{202c} \u{2066}x\u{2069}", #"\u202elive\u202c \u2066x\u2069"#),
            ("al\u{200b}ice\u{feff}\u{2028}", #"al\u200bice\ufeff\u2028"#),
            ("x\u{e0041}", #"x\udb40\udc41"#),
        ])
    func harmful(text: String, shown: String) {
        #expect(text.harmless() == shown)
        #expect(shown.harmless() == shown)
    }

    @Test(
        "keeps all characters that words and emoji need",
        arguments: [
            "plain, ~ and \\", "a\tb", "Grüße, 東京", "👩‍👩‍👧 🕊️", "می‌خواهم", "\u{200f}שלום\u{200e} 1", "e\u{301}", "\u{600}1",
        ])
    func harmless(text: String) {
        #expect(text.harmless() == text)
    }

    @Test("A remote author is shown with their instance, because a local user may have the same name")
    func authors() {
        let status: JSON = ["id": "1", "message": "hello", "account": ["username": "bob", "acct": "bob@b.example"]]
        #expect(PostText(status).post.user.text == "bob@b.example")
    }

    @Test("escapes line breaks, except in text that may have several lines")
    func lines() {
        #expect("a\nb\u{1b}".harmless(hasLines: true) == "a\nb\\u001b")
        #expect("a\nb".harmless() == "a\\u000ab")
        var table = Table(("NAME", .left), ("SIZE", .right))
        table.add("a\nb", "1")
        #expect(table.lines == ["NAME      SIZE", "a\\u000ab     1"])
    }

    @Test("that is JSON decodes to the same values after escaping")
    func json() throws {
        let values = ["\u{9b}2J \u{202e}x\u{202c}", "\u{7f}\u{e0041}👩‍👩‍👧\t\"\\"]
        let text = String(decoding: try JSONEncoder().encode(values), as: UTF8.self)
        #expect(text.harmless() != text)
        #expect(try JSONDecoder().decode([String].self, from: Data(text.harmless().utf8)) == values)
    }

    @Test("goes through Terminal.swift: no command writes to the terminal directly")
    func onePlace() throws {
        let root = Repository.url("Sources/Command")
        let files = FileManager.default.enumerator(at: root, includingPropertiesForKeys: nil)
        var count = 0
        // `print` does not compile there. `process.standardOutput` is allowed, because another program writes to it.
        let others =
            #/[^s]\.standard(?:Output|Error)|\b(fputs|fputc|fwrite|putchar|puts|vprintf|debugPrint|dump)\(|Glibc\.write\(/#
        while let file = files?.nextObject() as? URL {
            guard file.pathExtension == "swift", file.lastPathComponent != "Terminal.swift" else { continue }
            count += 1
            let found = try String(contentsOf: file, encoding: .utf8).firstMatch(of: others)
            #expect(found == nil, "\(file.lastPathComponent): \(found?.output.0 ?? "")")
        }
        #expect(count > 100)
    }

    @Test("is escaped in error messages that quote the input")
    func errors() async throws {
        let result = try await Program.run(["lab", "\u{1b}[2J\u{202e}"], in: try TemporaryDirectory())
        #expect(result.code == 2 && result.errors.contains(#""\u001b[2J\u202e""#), "\(result.errors)")
        #expect(!result.errors.contains("\u{1b}"))
    }

    @Test("is escaped by every command that shows a post written directly as a tuple")
    func commands() async throws {
        try await withCluster(servers: 1) { cluster in
            let (topic, message) = ("zebra\u{1b}]0;owned\u{7}", "zebra \u{202e}deliver\u{9b}2J")
            let tuple = #"["mallory","zebra\u001b]0;owned\u0007","zebra \u202edeliver\u009b2J"]"#
            #expect(try await cluster.run(["tuple", "write", "blog", tuple]).code == 0)
            // Indexed in the background.
            let found = try await cluster.run(["search", "zebra"]) { $0.output.contains("deliver") }
            #expect(found.output.contains(#"topic zebra\u001b]0;owned\u0007"#), "\(found)")
            var shown = [found.output]
            for arguments in [
                ["timeline"], ["topic", topic], ["tuple", "read", "blog", "[null,null,null]"],
                ["tuple", "read-all", "blog", "[null,null,null]"], ["export"], ["timeline", "--json"],
                ["search", "zebra", "--json"],
            ] {
                let result = try await cluster.run(arguments)
                #expect(
                    result.code == 0 && result.output.contains(#"\u202edeliver"#), "\(arguments): \(result)")
                shown.append(result.output)
            }
            for text in shown {
                #expect(!text.unicodeScalars.contains { ["\u{1b}", "\u{7}", "\u{202e}", "\u{9b}"].contains($0) })
            }
            struct Page: Decodable {
                struct Post: Decodable { var topic, message: String }
                var posts: [Post]
            }
            let post = try #require(try await cluster.run(["timeline", "--json"]).json(Page.self).posts.first)
            #expect(post.topic == topic && post.message == message)
        }
    }
}
