import HTMLTemplates
import Testing

@Suite("The tags of templates") struct TagTests {
    private struct Person: Encodable {
        var name: String
        var note: String?
        var isAdmin = false
    }

    private enum Colour: String, Encodable { case darkRed = "dark red" }

    private struct Hidden: Encodable {
        func encode(to encoder: any Encoder) {}
    }

    private struct View: Encodable {
        var title = "A & B"
        var markup: HTML = "A & B"
        var note = "outer"
        var empty = ""
        var zero = 0
        var large = UInt64.max
        var share = 0.5
        var yes = true
        var no = false
        var missing: String?
        var colour = Colour.darkRed
        var hidden = Hidden()
        var owner = Person(name: "Ada", isAdmin: true)
        var people = [Person(name: "Bob", note: "inner"), Person(name: "Eve")]
        var nobody: [Person] = []
        var words = ["a", nil, "b"]
        var rows = [[1, 2], [], [3]]
    }

    @Test(
        "A tag writes a field",
        arguments: [
            ("{{title}}", "A &amp; B"), ("{{{title}}}", "A &amp; B"), ("{{{markup}}}", "A & B"),
            ("{{owner.name}}", "Ada"), ("{{colour}}", "dark red"),
            ("{{zero}} {{large}} {{share}}", "0 18446744073709551615 0.5"), ("{{yes}} {{no}}", "true false"),
            ("[{{missing}}{{unknown}}{{owner.unknown}}{{title.unknown}}{{hidden}}{{owner}}{{people}}]", "[]"),
            ("a { b } c }} ü {", "a { b } c }} ü {"), ("{{zero}}}", "0}"), ("", ""),
        ])
    func values(source: String, expected: String) throws {
        #expect(try render(source, View()) == expected)
    }

    @Test(
        "Only nil, false and empty lists skip a section",
        arguments: [
            ("yes", true), ("empty", true), ("zero", true), ("owner", true), ("owner.isAdmin", true), ("no", false),
            ("missing", false), ("unknown", false), ("nobody", false), ("hidden", false), ("owner.note", false),
        ])
    func conditions(name: String, isShown: Bool) throws {
        let source = "{{#\(name)}}shown{{/\(name)}}{{^\(name)}}skipped{{/\(name)}}"
        #expect(try render(source, View()) == (isShown ? "shown" : "skipped"))
    }

    @Test(
        "A section's value is the innermost scope",
        arguments: [
            ("{{#people}}{{name}},{{/people}}", "Bob,Eve,"), ("{{#title}}{{.}}{{/title}}", "A &amp; B"),
            ("{{#words}}({{.}}){{/words}}", "(a)(b)"), ("{{#rows}}[{{#.}}{{.}}{{/.}}]{{/rows}}", "[12][][3]"),
            ("{{#words}}{{#yes}}{{.}}{{/yes}}{{^no}}{{.}}{{/no}}{{/words}}", "aabb"),
            ("{{#owner}}{{/owner}}[{{name}}]", "[]"), ("{{^people}}nobody{{/people}}", ""),
        ])
    func scopes(source: String, expected: String) throws {
        #expect(try render(source, View()) == expected)
    }

    @Test("A field that is nil comes from the enclosing scope, but false does not, and nor does the rest of a path")
    func enclosingScopes() throws {
        #expect(try render("{{#people}}{{note}} {{/people}}", View()) == "inner outer ")
        #expect(try render("{{#owner}}{{#people}}{{isAdmin}} {{/people}}{{/owner}}", View()) == "false false ")
        #expect(try render("[{{owner.note}}]", View()) == "[]")
    }

    @Test("A value is never read as a template") func noInjection() throws {
        #expect(try render("{{title}}{{{title}}}", View(title: "{{note}}")) == "{{note}}{{note}}")
        #expect(try render("{{{markup}}}", View(markup: "{{note}}")) == "{{note}}")
    }

    @Test("A partial sees the scopes around it") func partials() throws {
        let others = ["person": "<{{name}}{{>zero}}>", "zero": "{{zero}}"]
        #expect(try render("{{#people}}{{>person}}{{/people}}", View(), others: others) == "<Bob0><Eve0>")
    }

    @Test("The outermost template fills a block, and other blocks keep their content") func inheritance() throws {
        let others = [
            "layout": "{{$head}}head{{/head}}|{{#owner}}{{$main}}main{{/main}}{{/owner}}|{{$foot}}foot{{/foot}}",
            "narrow": "{{<layout}}{{$main}}narrow{{/main}}{{$foot}}narrow foot{{/foot}}{{/layout}}",
        ]
        let source = "{{<narrow}}ignored{{$main}}{{name}}{{/main}}{{/narrow}}"
        #expect(try render(source, View(), others: others) == "head|Ada|narrow foot")
        #expect(try render("{{>layout}}", View(), others: others) == "head|main|foot")
    }
}
