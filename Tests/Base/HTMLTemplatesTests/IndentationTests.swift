import HTMLTemplates
import Testing

@Suite("Indentation")
struct IndentationTests {
    private struct View: Encodable {
        let yes = true
        let name = "Ada"
        let lines = "\n a\n b"
        let html: HTML = "<hr>"
    }

    private func page(_ source: String) throws -> String {
        let others = ["rule": "<hr>\n", "layout": "<main>\n  {{$main}}{{/main}}\n</main>\n"]
        return try render(source, View(), others: others)
    }

    @Test(
        "A line break and its indentation vanish beside a tag",
        arguments: [
            ("<ul>\n  <li>\n\t a \r\n  </li>\n\n</ul>\n", "<ul><li>a</li></ul>"),
            ("<p>\n  {{#yes}}\n    {{name}}\n  {{/yes}}\n</p>", "<p>Ada</p>"),
            ("a\n{{>rule}}\nb\n{{{html}}}\nc", "a<hr>b<hr>c"),
            ("{{<layout}}\n  {{$title}}a{{/title}}\n  {{$main}}\n    b\n  {{/main}}\n{{/layout}}\n", "<main>b</main>"),
        ])
    func besideTags(source: String, expected: String) throws {
        #expect(try page(source) == expected)
    }

    @Test(
        "A line break is one space between words or attributes",
        arguments: [
            ("a  \n\n  ü\n  {{name}}\n  c", "a ü Ada c"), ("<input a\n    b>", "<input a b>"),
            ("<input\n  {{#yes}} a{{/yes}}\n  {{^yes}} b{{/yes}}\n  c>", "<input a c>"),
            ("a\n{{#yes}}\n  b\n{{/yes}}\n{{^yes}}\n  c\n{{/yes}}\nd", "a b d"),
        ])
    func betweenWords(source: String, expected: String) throws {
        #expect(try page(source) == expected)
    }

    @Test(
        "A space stays within a line, and as a character reference at its edge",
        arguments: ["<br> a", "<br>&#32;\n  a", "<br>\n  &#32;a", "<br>\n  &#32;\n  a"])
    func keptSpaces(source: String) throws {
        #expect(try page(source) == "<br> a")
    }

    @Test("Preformatted text and values keep their lines")
    func keptLines() throws {
        #expect(try page("  <pre id=a><b>a</b> \n\n  b\n</pre>\n  <p>") == "<pre id=a><b>a</b> \n\n  b\n</pre><p>")
        #expect(try page("<textarea\n  a>\n  {{lines}}\n</textarea>\n<p>") == "<textarea a>\n\n a\n b</textarea><p>")
    }

    @Test("A template is expanded after its lines are joined")
    func expanding() throws {
        let library = try TemplateLibrary(["page": "good\n  day"]) { $0 == "good day" ? "hello\n  {{name}}" : "" }
        #expect(try library.render(View(), with: "page") == Array("hello\n  Ada".utf8))
        #expect(throws: TemplateError.self) { try TemplateLibrary(["page": "a"]) { $0 + "{{" } }
    }
}
