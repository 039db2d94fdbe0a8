import HTMLTemplates
import RichText
import Testing

@Suite("Formatted text")
struct FormattingTests {
    private func html(_ text: FormattedText) -> String {
        HTMLRenderer(.paragraphs).html(of: text).markup.replacing(" rel=\"nofollow noopener noreferrer\"", with: "")
    }

    private func markdown(_ source: String) -> FormattedText { FormattedText(markdown: source) }

    @Test(
        "HTML keeps its meaning, also as plain text",
        arguments: [
            ("<b onclick=x>a</b> <s>b</s>", "<p><strong>a</strong> <del>b</del></p>", "a ~~b~~"),
            ("<blockquote>a<br>b</blockquote>c", "<blockquote><p>a<br />b</p></blockquote><p>c</p>", "> a\n> b\n\nc"),
            ("<ol start=3><li>a<li>b</ol>", "<ol start=\"3\"><li>a</li><li>b</li></ol>", "3. a\n4. b"),
            ("<li>a", "<ul><li>a</li></ul>", "- a"),
            ("<h1>a</h1>2<sup>8</sup>", "<p><strong>a</strong></p><p>2<sup>8</sup></p>", "a\n\n2^8"),
            ("<pre><code>a\n &lt;b</code></pre>", "<pre><code>a\n &lt;b</code></pre>", "a\n <b"),
            ("<u>a<i>b</u>c</i>", "<p><u>a<em>b</em></u><em>c</em></p>", "abc"),
        ] as [(String, String, String)])
    func meaning(_ source: String, _ rendered: String, _ plain: String) {
        #expect(html(FormattedText(html: source)) == rendered)
        #expect(FormattedText(html: source).text == plain)
    }

    @Test(
        "Markdown is rendered, and its plain text is its source",
        arguments: [
            ("**a *b*** ~~c~~", "<p><strong>a <em>b</em></strong> <del>c</del></p>"),
            ("`*a*` \\*b <i> c_d_e 2 * 3", "<p><code>*a*</code> *b &lt;i&gt; c_d_e 2 * 3</p>"),
            ("[a](https://b.example/(c))", "<p><a href=\"https://b.example/(c)\">a</a></p>"),
            ("# a\n> b\n\nc", "<p><strong>a</strong></p><blockquote><p>b</p></blockquote><p>c</p>"),
            ("“_a_” :_o_: 5~6 or 7~8", "<p>“<em>a</em>” :_o_: 5~6 or 7~8</p>"),
            ("_https://a.example/_b_/c_ d[0](e)", "<p><em>https://a.example/_b_/c</em> d[0](e)</p>"),
            ("[a](https://b.example/~c/_d_?e&f)", "<p><a href=\"https://b.example/~c/_d_?e&amp;f\">a</a></p>"),
            ("2024.", "<p>2024.</p>"), ("a\n\n---\n\n[b]: c", "<p>a</p><p>---</p><p>[b]: c</p>"),
            ("```\n  a\n\tb\n```", "<pre><code>  a\n\tb</code></pre>"),
            ("- a\n  1. b\n- c", "<ul><li>a<ol><li>b</li></ol></li><li>c</li></ul>"),
            ("1. a\n2.\n3. c", "<ol><li>a</li><li></li><li>c</li></ol>"), ("-\n  a", "<ul><li>a</li></ul>"),
            ("``\na\n``", "<p><code>a</code></p>"), ("[a](http://b\n'c')", "<p><a href=\"http://b\">a</a></p>"),
            ("```swift\n*a*\n\nb\n```", "<pre><code>*a*\n\nb</code></pre>"),
        ] as [(String, String)])
    func markup(_ source: String, _ rendered: String) {
        #expect(html(markdown(source)) == rendered)
        #expect(markdown(source).text == source)
    }

    @Test("Markdown knows all entities of HTML, except in code")
    func entities() {
        let text = markdown("&AElig;&rcaron;&ngE;&zwnj; &#42;a&#x2A; &#0; &no; \\&lt; `&lt;`")
        #expect(text.visibleText == "Æř≧\u{338}\u{200C} *a* \u{FFFD} &no; &lt; &lt;")
    }

    @Test(
        "unsafe addresses are no links",
        arguments: ["JavaScript:x", "java&#9;script:x", "data:text/html,x", "//b.example", "/admin"])
    func unsafeLinks(_ address: String) {
        let stored = FormattedText("a", spans: [.init(.link, 0..<1, target: address)])
        for text in [FormattedText(html: "<a href='\(address)'>a</a>"), markdown("[a](\(address))"), stored] {
            #expect(!html(text).contains("<a"))
        }
    }

    @Test("text beyond the formatting limits is kept, and a truncated link is no longer a link")
    func limits() {
        let deep = FormattedText(html: String(repeating: "<b>", count: 5_000) + "a")
        #expect(deep.text == "a" && deep.spans.count == FormattedText.depthLimit)
        let many = FormattedText(html: String(repeating: "<b>a</b>", count: 5_000))
        #expect(many.text.count == 5_000 && many.spans.count == FormattedText.spanLimit)
        let link = FormattedText("https://b.example/äää", as: .link)
        #expect(link.shortened(toBytes: 24) == link)
        #expect(link.shortened(toBytes: 22) == FormattedText("https://b.example/…"))
    }

    /// Quadratic work would take minutes here.
    @Test("Markdown takes bounded time", arguments: ["*a ", "[a](", "[", ">", "- a\n ", "```\n", "*_~~a"])
    func bounded(_ part: String) {
        let source = String(repeating: part, count: 200_000 / part.utf8.count) + "z"
        let isWhole = markdown(source).text == source
        #expect(isWhole)
    }

    @Test("no invisible separator lets accents stack", arguments: ["", "\u{200D}", "<b></b>", "<s></s>", "<rp>x</rp>"])
    func accents(_ separator: String) {
        let text = FormattedText(html: "e" + String(repeating: "&#x301;" + separator, count: 300))
        let marks = html(text).unicodeScalars.count { $0.value == 0x301 }
        #expect(marks == 8)
    }
}
