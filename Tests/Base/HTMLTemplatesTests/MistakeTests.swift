import ByteCoding
import HTMLTemplates
import Testing

@Suite("Mistakes in templates") struct MistakeTests {
    private func problem(_ source: String, others: [String: String] = [:]) -> String? {
        #expect(throws: TemplateError.self) { try render(source, ["a": "b"], others: others) }?.description
    }

    @Test(
        "A mistake is reported with its template and line",
        arguments: [
            ("a\n{{name", "line 2: a tag has no end"), ("{{", "line 1: a tag has no end"),
            ("{{{name}} ", "line 1: a tag that begins with {{{ must end with }}}"),
            ("{{}}", "line 1: {{}} is not a known kind of tag"), ("{{#}}", "line 1: {{#}} is not a known kind of tag"),
            ("{{a}}\n\n{{^last()}}", "line 3: {{^last()}} is not a known kind of tag"),
            ("{{! note }}", "line 1: {{! note }} is not a known kind of tag"),
            ("{{a..b}}", "line 1: {{a..b}} is not a known kind of tag"),
            ("\n{{#a}}\n{{#b}}{{/b}}", "line 2: {{/a}} is missing"),
            ("{{#a}}\n{{/b}}", "line 2: {{/b}} does not close the innermost open tag"),
            ("{{/a}}", "line 1: {{/a}} does not close the innermost open tag"),
            ("\n{{>other}}", "line 2: there is no template other"),
        ])
    func mistakes(source: String, expected: String) {
        #expect(problem(source) == "template page, \(expected)")
    }

    @Test("A template cannot include itself") func cycles() {
        #expect(problem("{{>page}}{{>page}}")?.contains("it includes itself") == true)
        #expect(
            problem("{{>other}}", others: ["other": "{{#a}}{{>page}}{{/a}}"])?.contains("it includes itself") == true)
        #expect(problem("{{<other}}{{$a}}{{>page}}{{/a}}{{/other}}", others: ["other": ""])?.contains("itself") == true)
    }

    @Test("Tags may be nested 64 deep") func depth() throws {
        func nested(_ depth: Int) -> String {
            String(repeating: "{{#a}}", count: depth) + "{{.}}" + String(repeating: "{{/a}}", count: depth)
        }
        #expect(try render(nested(64), ["a": "b"]) == "b")
        #expect(problem(nested(65)) == "template page, line 1: tags are nested more than 64 deep")
    }

    @Test("Rendering reports an unknown template, and a view that no tag could read") func rendering() throws {
        enum Side: Encodable { case left }
        let library = try TemplateLibrary(["page": ""])
        let unknown = #expect(throws: TemplateError.self) { try library.render("", with: "other") }
        #expect(unknown?.description == "template other: it does not exist")
        let unreadable = #expect(throws: TemplateError.self) { try library.render(["side": Side.left], with: "page") }
        #expect(unreadable?.description == "template page: its view cannot be read: Side uses nested containers")
    }

    @Test("No source crashes the compiler or the renderer") func randomSources() {
        let pieces = [
            "{{", "}}", "{", "}", "#", "/", ".", "a", " ", "\n", "ü", "{{a}}", "{{{.}}}", "{{#a}}", "{{^a}}", "{{/a}}",
            "{{<a}}", "{{$a}}", "{{>a}}",
        ]
        var random = SplitMix(seed: 1)
        var rendered = 0
        for _ in 0..<5_000 {
            let source = (0..<random.next(in: 0..<8)).compactMap { _ in pieces.randomElement(using: &random) }.joined()
            if (try? render(source, ["a": ["b"]], others: ["a": "{{$a}}\n{{/a}}"])) != nil { rendered += 1 }
        }
        #expect(rendered > 1_000)
    }
}
