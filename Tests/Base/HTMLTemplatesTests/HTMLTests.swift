import HTMLTemplates
import Testing

@Suite("The HTML type") struct HTMLTests {
    @Test("Interpolated text is escaped once, and markup never") func interpolation() {
        let text = "<\"A\" & 'B'>"
        let name: HTML = "<b>\(text)</b>"
        let line: HTML = "<p title=\"\(text.prefix(2))\">\(name) \(3) \(0.5)</p>"
        #expect(line.markup == "<p title=\"&lt;&quot;\"><b>&lt;&quot;A&quot; &amp; &#39;B&#39;&gt;</b> 3 0.5</p>")
    }

    @Test("A literal within a literal is markup") func nestedLiterals() {
        let words = ["<", ">"]
        let html: HTML = "<p\(words.first.map { " lang=\"\($0)\"" } ?? "")>\(words.isEmpty ? "" : "<br>")"
        #expect(html.markup == "<p lang=\"&lt;\"><br>")
    }

    @Test("Control characters are replaced, except tabs and newlines") func controls() {
        let html = HTML(text: "\t\r\n\0\u{7F}\u{9F}\u{FFFF}\u{A0}é")
        #expect(html.markup == "\t\u{FFFD}\n\u{FFFD}\u{FFFD}\u{FFFD}\u{FFFD}\u{A0}é")
    }

    @Test("A separator stands between all parts, also empty ones") func joining() {
        let parts: [HTML] = ["", "<hr>", HTML(text: "&")]
        #expect(parts.joined(separator: "<br>").markup == "<br><hr><br>&amp;")
        #expect([HTML]().joined(separator: "<br>").isEmpty)
    }

    @Test("A template writes markup only from HTML in a raw tag, and reports the tags that do not fit")
    func rawTags() throws {
        struct View: Encodable {
            var text = "<"
            var html: HTML? = "<br>"
            var list: [HTML] = ["<hr>"]
        }
        let library = try TemplateLibrary(["page": "{{{html}}}{{#list}}{{{.}}}{{/list}}{{text}} {{{text}}} {{html}}"])
        var mismatches: [String] = []
        let page = try library.render(View(), with: "page") { mismatches.append($0) }
        #expect(String(decoding: page, as: UTF8.self) == "<br><hr>&lt; &lt; &lt;br&gt;")
        #expect(mismatches == ["text", "html"])
    }
}
