import MicroblogHTTP
import Testing

@testable import TestGateway
@testable import WebPages

@Suite("A refused form keeps what was typed")
struct SentFormTests {
    private func fill(_ html: String, _ values: [(String, String)], to action: String = "/save") -> String {
        SentForm(Parameters(values.map { (name: $0, value: $1) }), to: action).fill(html)
    }

    @Test("in every kind of field, but for passwords")
    func fields() {
        let page = """
            <input name="name" value="outside"><form method="post" action="/save"><input type="hidden" name="token" value="new">\
            <input name="name" value="old" maxlength="9"><input id="note" name="note"><input name="old" type="password">\
            <textarea name="text" rows="3">
            before</textarea><select name="who"><option value="a" selected>A</option><option value="b">B</option></select>\
            <input type="checkbox" name="one" value="yes" checked><input type="checkbox" name="two" value="yes">\
            <label><input type="radio" name="for" value="all" checked> All</label><input type="radio" name="for" value="some"></form>
            """
        let filled = fill(
            page,
            [
                ("name", "\"A\" & <b>"), ("note", "for Ann"), ("old", "secret"), ("text", "one\r\n<two>"), ("who", "b"),
                ("two", "yes"), ("for", "some"), ("token", "former"),
            ])
        let expected = """
            <input name="name" value="outside"><form method="post" action="/save"><input type="hidden" name="token" value="new">\
            <input name="name" value="&quot;A&quot; &amp; &lt;b&gt;" maxlength="9"><input value="for Ann" id="note" name="note">\
            <input name="old" type="password"><textarea name="text" rows="3">
            one
            &lt;two&gt;</textarea><select name="who"><option value="a">A</option><option value="b" selected>B</option></select>\
            <input type="checkbox" name="one" value="yes"><input type="checkbox" name="two" value="yes" checked>\
            <label><input type="radio" name="for" value="all"> All</label><input type="radio" name="for" value="some" checked></form>
            """
        #expect(filled == expected)
        #expect(fill(page, [("name", "x")], to: "/other") == page)
    }

    @Test("in the form that was sent, which is unfolded, and in no other one to the same address")
    func forms() {
        func form(_ topic: String, _ more: String = "") -> String {
            let hidden = "<input type=\"hidden\" name=\"topic\" value=\"\(topic)\">"
            return
                "<details><form action=\"/save\">\(hidden)<input name=\"readers\" value=\"\(more)\"></form></details>"
        }
        let filled = fill(form("tea") + form("rain"), [("topic", "rain"), ("readers", "annna")])
        #expect(filled == form("tea") + form("rain", "annna").replacing("<details>", with: "<details open>"))
        // A page may search at the same address.
        let search = "<form method=\"get\" action=\"/save\"><input name=\"reason\" value=\"\"></form>"
        let both = fill(search + search.replacing("get", with: "post"), [("reason", "spam")])
        #expect(both == search + search.replacing("get", with: "post").replacing("value=\"\"", with: "value=\"spam\""))
        // A button may lead elsewhere than its form.
        let button = "<form><input name=\"reason\" value=\"\"><button formaction=\"/save\">Save</button></form>"
        #expect(fill(button, [("reason", "spam")]).contains("value=\"spam\""))
    }

    @Test("on the pages of the administration, the settings and of who signs up")
    func pages() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let token = try await alice.token()
            let long = String(repeating: "x", count: 5_000)
            // The wrong field, then others with what the page must still show.
            let forms: [(path: String, fields: [(String, String)], shown: [String])] = [
                (
                    "/admin/topics",
                    [("topic", "board"), ("reading", "some"), ("readers", "alice annna"), ("posters", "alice")],
                    [
                        "There is no account annna", "value=\"board\" id=\"topic\"",
                        "name=\"readers\" value=\"alice annna\"",
                        "name=\"reading\" value=\"some\" checked", "name=\"posters\" value=\"alice\"",
                    ]
                ),
                (
                    "/admin/invitations", [("places", "0"), ("note", "The choir"), ("days", "30"), ("role", "user")],
                    ["value=\"The choir\"", "value=\"0\"", "<option value=\"30\" selected>"]
                ),
                (
                    "/admin/site", [("name", long), ("rules", "Be kind.\r\nNo ads."), ("about", "We live here.")],
                    ["\nBe kind.\nNo ads.</textarea>", "\nWe live here.</textarea>"]
                ),
                (
                    "/account/preferences",
                    [("source[privacy]", "nobody"), ("source[language]", "de"), ("indexable", "no")],
                    ["<option value=\"de\" selected>", "name=\"indexable\" value=\"yes\">"]
                ),
                (
                    "/admin/accounts/suspend", [("reason", "Spam")],
                    ["Choose somebody first.", "value=\"Spam\"", "<details class=\"compose\" open>"]
                ),
                (
                    "/signup", [("name", "not a name"), ("password", "a horse on"), ("invitation", "nothing")],
                    ["value=\"not a name\"", "value=\"nothing\""]
                ),
            ]
            for (path, fields, shown) in forms {
                let page = try await alice.send(path, fields + [("token", token)])
                #expect(
                    (400..<500).contains(page.status) && page.body.contains("role=\"alert\""), "\(path): \(page.status)"
                )
                for text in shown { #expect(page.body.contains(text), "\(path): \(text)") }
                #expect(!page.body.contains("a horse on"))
            }
        }
    }
}
