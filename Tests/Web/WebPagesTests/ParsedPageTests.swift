import Testing

@testable import TestGateway

@Suite("The tests' parsed pages")
struct ParsedPageTests {
    @Test("give a form's fields as a browser would send them, and the links and posts")
    func reading() throws {
        let page = ParsedPage(
            """
            <article id="post-7"><p>Tea &amp;<br> <a href="/t?a=1&amp;b">cake</a></p></article><article>other</article>
            <form action="/posts"><input name="a" value="1"><input name="off" type="checkbox">
            <input name="on" type="checkbox" checked><input name="no" value="1" disabled>
            <select name="first"><option value="x">X</option><option>y</option></select>
            <select name="chosen"><option value="x">X</option><option value="y" selected>Y</option></select>
            <textarea name="text">\na &lt; b</textarea></form>
            """)
        let form = try #require(page.form(to: "/posts"))
        #expect(form.fields.map { "\($0)=\($1)" } == ["a=1", "on=on", "first=x", "chosen=y", "text=a < b"])
        #expect(form.options(of: "first") == ["x", "y"])
        #expect(page.links == [.init(address: "/t?a=1&b", text: "cake")])
        #expect(page.posts.map { "\($0.id) \($0.text)" } == ["7 Tea & cake"])
    }
}
