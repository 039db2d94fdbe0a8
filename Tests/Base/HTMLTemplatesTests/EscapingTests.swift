import ByteCoding
import HTMLTemplates
import Testing

@Suite("Escaping in templates") struct EscapingTests {
    @Test(
        "Text cannot end its element or attribute, even with an accent on the sign",
        arguments: [
            ("<a href=\"x\" title='&'>", "&lt;a href=&quot;x&quot; title=&#39;&amp;&#39;&gt;"),
            ("\"\u{301}<\u{338}", "&quot;\u{301}&lt;\u{338}"),
        ])
    func signs(text: String, expected: String) throws {
        #expect(Array(try render("{{.}}", text).utf8) == Array(expected.utf8))
    }

    @Test(
        "Line ends become newlines and control characters are replaced, in HTML too", arguments: ["{{.}}", "{{{.}}}"])
    func controls(source: String) throws {
        func written(_ text: String) throws -> String {
            try source == "{{.}}" ? render(source, text) : render(source, HTML(trusted: text))
        }
        #expect(try written("a\r\nb\rc\n\td\r") == "a\nb\nc\n\td\n")
        #expect(
            try written("\0\u{1B}\u{7F}\u{80}\u{9F}\u{A0}") == String(repeating: "\u{FFFD}", count: 5) + "\u{A0}"
        )
    }

    /// The rules, one Unicode scalar at a time.
    private func model(_ text: String, isEscaped: Bool) -> String {
        let entities: [Unicode.Scalar: String] = [
            "&": "&amp;", "<": "&lt;", ">": "&gt;", "\"": "&quot;", "'": "&#39;", "\u{FFFE}": "\u{FFFD}",
            "\u{FFFF}": "\u{FFFD}",
        ]
        return zip(["a"] + text.unicodeScalars, text.unicodeScalars).map { previous, scalar in
            if scalar == "\n" { return previous == "\r" ? "" : "\n" }
            if scalar == "\r" { return "\n" }
            if scalar != "\t", scalar.properties.generalCategory == .control { return "\u{FFFD}" }
            return (isEscaped ? entities[scalar] : nil) ?? String(scalar)
        }.joined()
    }

    @Test("Random texts follow the rules", arguments: [true, false]) func randomTexts(isEscaped: Bool) throws {
        let library = try TemplateLibrary(["page": isEscaped ? "{{.}}" : "{{{.}}}"])
        let ranges: [Range<UInt64>] = [
            0x09..<0x0E, 0..<0x40, 0x70..<0xD0, 0x300..<0x302, 0xFFBD..<0xFFC0, 0xFFFC..<0x10002,
        ]
        var random = SplitMix(seed: 2)
        for _ in 0..<5_000 {
            let scalars = (0..<random.next(in: 0..<12)).compactMap { _ in
                ranges.randomElement(using: &random).flatMap { Unicode.Scalar(UInt32(random.next(in: $0))) }
            }
            let text = String(String.UnicodeScalarView(scalars))
            let page =
                try isEscaped ? library.render(text, with: "page") : library.render(HTML(trusted: text), with: "page")
            try #require(page == Array(model(text, isEscaped: isEscaped).utf8))
        }
    }

    @Test(
        "A control character is found at each position of long markup", arguments: ["\0", "\u{1F}", "\u{7F}", "\u{85}"])
    func longMarkup(control: String) throws {
        let library = try TemplateLibrary(["page": "{{{.}}}"])
        for count in 0...200 {
            let (before, after) = (String(repeating: "<", count: count), String(repeating: "é\n", count: 200 - count))
            let page = try library.render(HTML(trusted: before + control + after), with: "page")
            #expect(page == Array("\(before)\u{FFFD}\(after)".utf8))
        }
    }
}
