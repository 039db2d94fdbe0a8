import RichText
import Testing

@Suite("Text of remote HTML")
struct HTMLParserTests {
    @Test(
        "is the text that a browser would show",
        arguments: [
            ("a<!-- b > <i>c</i> -->d", "ad"), ("a<script>b</b> < c</SCRIPT >d", "ad"), ("a<style>b", "a"),
            ("a<!-- b", "a"), ("a<!-->b", "ab"), ("<h2>Title</h2>text", "Title\n\ntext"), ("a\n   b<br>\n c", "a b\nc"),
            ("<pre><code>if a {\n  b\n}</code></pre>", "if a {\n  b\n}"),
            ("<ul><li><p>a</p></li><li></li></ul><p>b", "- a\n- \n\nb"),
            ("a <img alt='x > y' src=z> b", "a x > y b"), ("1 < 2 <3 > 0", "1 < 2 <3 > 0"), ("a <b", "a <b"),
            ("a\u{0}b&#7;\u{85}c", "abc"), ("&&amp;&bogus;&#xFFFFFFFF;&#x1F600;", "&&&bogus;&#xFFFFFFFF;😀"),
            ("<table><tr><td>a</td><td>b</td></tr><tr><td>c</td></tr></table>", "a b\nc"),
        ])
    func text(_ html: String, _ expected: String) { #expect(HTMLText.text(of: html) == expected) }

    @Test(
        "links and mentions are written in many ways",
        arguments: [
            // Misskey, Friendica, Pleroma, and a link with a title.
            (#"<a href="https://b.example/@bea" class="u-url mention">@bea@b.example</a> hi"#, "@bea@b.example hi"),
            (#"@<a href="https://b.example/profile/bea" class="u-url mention"><span>bea</span></a>"#, "@bea@b.example"),
            (
                #"<span class="h-card"><a class="u-url mention" data-user="9" href="https://b.example/users/bea">@<span>bea</span></a></span>"#,
                "@bea@b.example"
            ),
            (#"<a title='a > b' href=https://b.example/x>b.example/x</a>"#, "https://b.example/x"),
            (#"<a href="https://www.b.example/a/long/path">b.example/a/lo…</a>"#, "https://www.b.example/a/long/path"),
            (#"<a href="https://b.example">words</a>"#, "words (https://b.example)"),
            (#"<a href="https://b.example/tags/x" class="mention hashtag">#<span>x</span></a>"#, "#x"),
            (#"<a class="mention" href="https://b.example/bea">Bea Smith</a>"#, "Bea Smith"),
        ])
    func links(_ html: String, _ expected: String) { #expect(HTMLText.text(of: html) == expected) }

    /// Quadratic work would take minutes here.
    @Test(
        "is extracted in linear time from pathological input",
        arguments: [
            "<", "<a", "<a href='", "<a \"", "<!--", "<!-->", "</", "&", "&a", "&#", "<p>", "<div><a href=x>", "</a>",
            "<a class=mention href=https://b.example>", "\u{301}<b>", "<li>", "<pre>\n", "<script", "<script></",
            "<b ' >",
            "x</p> ", "<a href=\"https://a\">https://a",
        ])
    func linear(_ part: String) {
        let html = String(repeating: part, count: (64 << 10) / part.utf8.count)
        #expect(HTMLText.text(of: html).utf8.count <= 4 * html.utf8.count)
        #expect(HTMLText.text(of: html + "\" ' -->").utf8.count <= 4 * html.utf8.count)
    }
}
