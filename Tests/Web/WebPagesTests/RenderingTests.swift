import Foundation
import HTMLTemplates
import Repository
import Microblog
import Testing
import TupleSpace
import WebBasics

@testable import HTTPServer
@testable import MicroblogHTTP
@testable import TestGateway
@testable import StaffPages
@testable import WebPages

@Suite("Rendering")
struct RenderingTests {
    private func link(_ address: String) -> String {
        "<a href=\"\(address)\" rel=\"nofollow noopener noreferrer\">\(address.trimmingPrefix("https://"))</a>"
    }

    @Test("http and https addresses become links, without the punctuation around them")
    func links() {
        #expect(TextHTML().html(ofPlain: "see https://a.example/x.").markup == "see \(link("https://a.example/x")).")
        #expect(TextHTML().html(ofPlain: "(http://a.example/b_(c))").markup == "(\(link("http://a.example/b_(c)")))")
        #expect(TextHTML().html(ofPlain: "https://a.example/?x=1&y=2").markup == link("https://a.example/?x=1&amp;y=2"))
        #expect(
            TextHTML().html(ofPlain: "http://a.example\nhttps://b.example").markup
                == "\(link("http://a.example"))\n\(link("https://b.example"))")
    }

    @Test("nothing else becomes a link, and nothing escapes the quotes")
    func noLinks() {
        for text in [
            "javascript:alert(1)", "http://", "https:// x", "xhttp://a.example", "ftp://a.example", "http:/a",
            "https://...",
        ] {
            #expect(!TextHTML().html(ofPlain: text).markup.contains("<a"), "\(text)")
        }
        #expect(
            TextHTML().html(ofPlain: #"http://a.example/"onmouseover="x"#).markup
                == link("http://a.example/") + "&quot;onmouseover=&quot;x")
    }

    @Test("names lead to those who have them, local or remote")
    func names() {
        let bob = Account(id: TupleID(1), name: "bob")
        #expect(TextHTML(people: [bob]).html(ofPlain: "@Bob").markup == "<a href=\"/@bob\">@Bob</a>")
        // There is no eve.
        #expect(TextHTML(people: [bob]).html(ofPlain: "@Eve").markup == "@Eve")
        #expect(
            TextHTML(people: [bob]).html(ofPlain: "@bob@b.example").markup
                == "<a href=\"https://b.example/@bob\" rel=\"nofollow noopener noreferrer\">@bob@b.example</a>")
        let text = "\n@BOB\n\n\n\n@eve\nc"
        #expect(
            TextHTML(origin: "http://x", people: [bob]).html(ofPlain: text).markup
                == "<p><span class=\"h-card\"><a href=\"http://x/@bob\" class=\"u-url mention\">@<span>BOB</span></a></span></p><p>@eve<br />c</p>"
        )
    }

    @Test("a link that is only a picture has a name for screen readers")
    func namedLinks() {
        for name in Resource.templates {
            let text = String(decoding: Resource.bytes("\(name).mustache"), as: UTF8.self)
            let unnamed = text.matches(of: #/<a (?![^>]*aria-)[^>]*>\s*<img [^>]*alt=""[^>]*>\s*</a>/#)
            #expect(unnamed.isEmpty, "\(name).mustache")
        }
    }

    @Test("a designer's folder has every file that pages are made of")
    func drafts() {
        let folder = Repository.url("Sources/Social/WebResources").path
        let names = Resource.templates.map { "\($0).mustache" } + PageScript.modules.map { "\($0).js" }
        for name in names + ["starling.css", "icons.svg", "de.json", "openapi.json"] {
            #expect(Resource.draft(of: name, in: folder) == Resource.bytes(name), "\(name)")
        }
        #expect(Resource.draft(of: "missing.css", in: "/\(folder)") == nil)
    }

    @Test("text is escaped, and control characters become the replacement character")
    func escaping() {
        #expect(HTML(text: "<&>\"'\u{0}\t\n").markup == "&lt;&amp;&gt;&quot;&#39;\u{fffd}\t\n")
    }

    @Test("a quotation mark in a name ends no attribute, also if it carries an accent")
    func accentedQuotationMark() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let name = #"{"display_name":"Alice\"\u0301 data-x=\"1"}"#
            _ = try await alice.application().ask("PATCH", "/api/v1/accounts/update_credentials", name)
            for path in ["/@alice", "/account", "/@alice/followers"] {
                let page = try await alice.get(path).body
                #expect(page.contains("data-x=&quot;1"), "\(path)")
                #expect(Array(page.utf8).firstRange(of: Array("\"\u{301}".utf8)) == nil, "\(path)")
            }
        }
    }

    @Test("drawings keep their columns; prose with an indented author does not count as one")
    func verbatim() {
        #expect(TextHTML.isVerbatim("a     b\nc     d\ne     f"))
        #expect(!TextHTML.isVerbatim("To be or not to be.\nThat is it.\n\t\t-- William"))
    }

    @Test("dates are those of the calendar")
    func dates() {
        #expect(Timestamp.iso8601(milliseconds: 0) == "1970-01-01T00:00:00Z")
        #expect(Timestamp.iso8601(milliseconds: 951_782_399_999) == "2000-02-28T23:59:59Z")
        #expect(Timestamp.iso8601(milliseconds: 951_868_800_000) == "2000-03-01T00:00:00Z")
        #expect(Timestamp.precise(milliseconds: 951_782_399_099) == "2000-02-28T23:59:59.099Z")
        #expect(Timestamp.iso8601(milliseconds: 1_709_164_800_000) == "2024-02-29T00:00:00Z")
        #expect(Timestamp.readable(milliseconds: 4_102_444_799_000) == "2099-12-31 23:59:59 UTC")
        // The example of RFC 9110, 5.6.7.
        #expect(Timestamp.http(seconds: 784_111_777) == "Sun, 06 Nov 1994 08:49:37 GMT")
        #expect(Timestamp.http(seconds: 0) == "Thu, 01 Jan 1970 00:00:00 GMT")
        for text in [
            "Sun, 06 Nov 1994 08:49:37 GMT", "Sunday, 06-Nov-94 08:49:37 GMT", "Sun Nov  6 08:49:37 1994",
        ] { #expect(Timestamp.seconds(http: text) == 784_111_777, "\(text)") }
        #expect(Timestamp.seconds(http: "Tuesday, 22-Dec-26 00:00:00 GMT") == 1_797_897_600)
        for text in ["", "soon", "Sun, 06 Now 1994 08:49:37 GMT", "Sun, 06 Nov 1994 GMT", "1994-11-06T08:49:37Z"] {
            #expect(Timestamp.seconds(http: text) == nil, "\(text)")
        }
    }

    @Test("figures have the digits that matter")
    func figures() {
        #expect(Figures.count(1_234_567) == "1,234,567" && Figures.count(999) == "999" && Figures.count(nil) == "–")
        #expect(
            Figures.milliseconds(0.314) == "0.31" && Figures.milliseconds(12.44) == "12.4"
                && Figures.milliseconds(1_234.5) == "1,235")
        #expect(Figures.milliseconds(0.05) == "0.05" && Figures.milliseconds(.nan) == "–")
    }

    @Test("a user's avatar is the same every time and differs between users")
    func avatars() {
        #expect(
            Avatar.svg(for: "alice").markup == Avatar.svg(for: "alice").markup
                && Avatar.svg(for: "alice").markup != Avatar.svg(for: "alicf").markup
        )
        #expect(Avatar.svg(for: "<").markup.contains("&lt;") && !Avatar.svg(for: "").markup.contains("nil"))
    }
}
