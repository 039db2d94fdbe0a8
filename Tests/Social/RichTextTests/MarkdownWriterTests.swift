import Testing

@testable import RichText

@Suite("Formatted text as Markdown")
struct MarkdownWriterTests {
    @Test(
        "keeps the formatting, and gives other characters no meaning",
        arguments: [
            ("<p><b>bold <i>both</i></b> 2*3*4</p>", #"**bold *both*** 2\*3\*4"#),
            ("<p><code>#define @x *</code></p>", "`#define @x *`"),
            (#"<p>see <a href="https://b.example/a">this</a>.</p>"#, "see [this](https://b.example/a)."),
            ("<ul><li>one</li><li>two</li></ul>", "- one\n- two"),
            ("<b>a</b> &amp; &amp;lt;", #"**a** & \&lt;"#), (#"<a href="https://b.example/\_">a</a>"#, nil),
            ("<p>2*3*4</p>", nil), ("<p><code>a`b</code></p>", nil),
        ] as [(String, String?)])
    func written(html: String, markdown: String?) { #expect(FormattedText(html: html).markdown == markdown) }
}
