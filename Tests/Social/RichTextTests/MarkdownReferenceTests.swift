import BlogText
import RichText
import Testing

@Suite("Names and addresses in Markdown")
struct MarkdownReferenceTests {
    private func words(_ part: MessagePart) -> String {
        switch part {
        case .text(let text), .link(let text): String(text)
        case .hashtag(let word): "#\(word)"
        case .mention(let name): "@\(name)"
        case .handle(let name, let host): "@\(name)@\(host)"
        }
    }

    /// The references that readers see must be those that count.
    private func check(_ source: String, _ expected: String) {
        let text = FormattedText(markdownSource: source)
        let shown = text.spans.filter { [.link, .mention, .hashtag].contains($0.kind) }.map(text.address)
        let counted = MarkdownReference.all(in: source).map { words($0.part) }
        #expect(shown.joined(separator: " ") == expected)
        #expect(counted == shown)
    }

    @Test(
        "markup within a name never makes a shorter name",
        arguments: [
            (#"@bob\_lee@b.example"#, "@bob_lee@b.example"), (#"a #board\_only"#, "#board_only"),
            ("_thanks @bob_@b.example for this_", "@bob_@b.example"), (#"_a @b\_c_@b.example d_"#, "@b_c_@b.example"),
            (#"@bob\.lee\-x\@d\.example"#, "@bob.lee-x@d.example"), ("@bob&#95;lee #a&lowbar;b", "@bob_lee #a_b"),
            ("@bob**by** **@bob**@b.example @*ann*", "@bobby @bob@b.example @ann"), ("#caf&eacute;", "#café"),
            ("@bob`_lee` @bob[by](https://c.example)", "https://c.example"), ("_a @b*o*b_@b.example", ""),
            ("@_ann and @bob_ #__init__", "@_ann @bob_ #__init__"), (#"_a @bob\__ _b @ann__"#, "@bob_ @ann_"),
            (##"\@bob &#64;bob \#a `@bob` **ann**@bob"##, ""), ("**Minutes**#board `a`@bob", "#board @bob"),
            ("- @ann\n- by\n> @bob\n> by", "@ann @bob"), ("_@ann@b.example_, ~~@bob~~", "@ann@b.example @bob"),
        ] as [(String, String)])
    func names(_ source: String, _ expected: String) { check(source, expected) }

    @Test(
        "a link leads where its source says",
        arguments: [
            ("[a](https://c.example/?b[]=~c&d=https://e/f_g)", "https://c.example/?b[]=~c&d=https://e/f_g"),
            (#"[a](https://c.example/\(b\_?c&amp;d\&amp; 'e')"#, "https://c.example/(b_?c&d&amp;"),
            ("> [`]`](\n> <https://c.example/a b~>)", "https://c.example/a b~"), ("[a](http://b)\nc", "http://b"),
            ("[a](https://c.example/![1](2)]:)", "https://c.example/![1](2)]:"),
            ("<https://c.example/~a_b> <a_b@c.example>", "https://c.example/~a_b mailto:a_b@c.example"),
            ("Https://c.example/__init__.py", "Https://c.example/__init__.py"),
            ("Gemini://c.example/*a*/b", "Gemini://c.example/*a*/b"),
            (#"https://c.example/a\_b?c&amp;d&copy=1"#, "https://c.example/a_b?c&d&copy=1"),
            ("**https://c.example**s *a*https://d.example/`b`", "https://c.example https://d.example/"),
            ("[https://c.example/_a_](https://d.example)", "https://d.example"),
        ] as [(String, String)])
    func links(_ source: String, _ expected: String) { check(source, expected) }

    @Test("names count also beyond the limit of formatting")
    func beyondLimit() {
        let source = String(repeating: "*a* ", count: FormattedText.spanLimit) + "`@bob` #board"
        #expect(MarkdownReference.all(in: source).map { words($0.part) } == ["#board"])
    }
}
