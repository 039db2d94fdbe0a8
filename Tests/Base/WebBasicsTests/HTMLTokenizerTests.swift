import Testing
import WebBasics

@Suite("The HTML tokenizer")
struct HTMLTokenizerTests {
    /// The text, with each tag and its attribute `x` in brackets.
    private func tokens(_ html: String) -> String {
        var tokenizer = HTMLTokenizer(Array(html.utf8))
        var all = ""
        while let token = tokenizer.next() {
            switch token {
            case .text(let text): all += String(decoding: text, as: UTF8.self)
            case .tag(let tag):
                let value = tag["x"].map { " x=" + String(decoding: $0, as: UTF8.self) } ?? ""
                all += "[\(tag.isEnd ? "/" : "")\(tag.name)\(value)]"
            }
        }
        return all
    }

    @Test(
        "reads tags and attributes as browsers do",
        arguments: [
            ("a<B>b</b >c<br/>", "a[b]b[/b]c[br]"), ("<p-card>", "[p-card]"), ("<a X=1>", "[a x=1]"),
            ("<a y='x=1' x = \"2>3\">b", "[a x=2>3]b"), ("<a x=1 x=2>", "[a x=1]"), ("<a x>", "[a x=]"),
            ("<a/x=b/c>", "[a x=b/c]"), ("<a y='1'x='&amp;'>", "[a x=&amp;]"),
        ])
    func tags(_ html: String, _ expected: String) { #expect(tokens(html) == expected) }

    @Test(
        "leaves out comments, declarations, scripts and styles",
        arguments: [
            ("a<!-- <b> -->c", "ac"), ("a<!-->b", "ab"), ("a<!-- \r\r> b", "a"), ("<!DOCTYPE html><?xml x?></ >a", "a"),
            ("<script>'<b>'</SCRIPT>a", "[script][/script]a"), ("<style><b>", "[style]"),
        ])
    func hidden(_ html: String, _ expected: String) { #expect(tokens(html) == expected) }

    @Test(
        "loses no text of broken HTML",
        arguments: [
            ("1 < 2 <3", "1 < 2 <3"), ("a<", "a<"), ("a</", "a</"), ("a<!", "a<!"), ("a <b x=", "a <b x="),
            ("<a x=\"1>b</a>", "[a x=1]b[/a]"),
        ])
    func broken(_ html: String, _ expected: String) { #expect(tokens(html) == expected) }
}
