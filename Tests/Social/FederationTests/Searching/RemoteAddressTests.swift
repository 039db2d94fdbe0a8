import Testing

@testable import Federation

@Suite("Addresses as people copy them")
struct RemoteAddressTests {
    private func read(_ text: String) throws -> RemoteAddress? {
        RemoteAddress(text, at: try #require(SiteAddress("https://a.example")))
    }

    @Test(
        "a handle is recognized despite surrounding punctuation, and inside another instance's profile URL",
        arguments: [
            "@bea@b.example", "bea@b.example", "acct:bea@b.example", " @bea@b.example\n", "ACCT:bea@B.Example",
            "\u{2068}@bea@b.example\u{2069}", "\u{200B}@bea@b.example", "<bea@b.example>", "“@bea@b.example”,",
            "(@bea@b.example)", "`@bea@b.example`", "＠bea＠b.example", "@bea@b.example.", "@bea@b.example/",
            // Other instances show Bea's profile.
            "https://third.example/@bea@b.example", "third.example/@bea@b.example/",
            "https://t.example/@bea%40b.example",
            "https://third.example/users/bea@b.example", "https://lemmy.example/u/bea@b.example?page=2",
            "https://third.example/web/@bea@b.example", "https://third.example/@bea@b.example/with_replies",
        ])
    func names(_ text: String) throws { #expect(try read(text) == .name("bea@b.example")) }

    @Test(
        "the URL of a profile or post is normalized",
        arguments: [
            ("https://b.example/@bea", "https://b.example/@bea"), ("b.example/@bea/", "https://b.example/@bea"),
            ("HTTPS://B.Example/@Bea?utm_source=x#top", "https://b.example/@Bea"),
            ("http://b.example/users/bea", "https://b.example/users/bea"),
            ("web+ap://b.example/users/bea", "https://b.example/users/bea"),
            ("b.example/users/bea", "https://b.example/users/bea"),
            ("https://b.example:443/@bea/media", "https://b.example/@bea"),
            ("<https://b.example/@bea/113>", "https://b.example/@bea/113"),
            ("https://b.example/deck/@bea/113", "https://b.example/@bea/113"),
            ("https://b.example/@bea/113/favourites", "https://b.example/@bea/113"),
            ("https://b.example/@bea/tagged/tea", "https://b.example/@bea"),
            ("b.example/notes/9abc", "https://b.example/notes/9abc"),
            ("https://third.example/@bea@b.example/113", "https://third.example/@bea@b.example/113"),
            // WordPress needs the query and the last slash.
            ("https://b.example/?p=12", "https://b.example/?p=12"),
            ("https://b.example/2026/hello/", "https://b.example/2026/hello/"),
            ("https://b.example", "https://b.example/"),
            ("https://b.example/Mercury_(planet)", "https://b.example/Mercury_(planet)"),
            ("(https://b.example/x)", "https://b.example/x"), ("https://b.example/ü", "https://b.example/%C3%BC"),
            ("https://bücher.example/@bea", "https://xn--bcher-kva.example/@bea"),
        ])
    func urls(_ text: String, _ url: String) throws { #expect(try read(text) == .url(url)) }

    @Test(
        "other text and this site's own addresses are not remote addresses",
        arguments: [
            "", "@", "rain", "@bea", "#rain", "two words", "tea and cake", "and/or", "b.example", "node.js/deno", "a@b",
            "bea+news@b.example", "mailto:bea@b.example", "bea@@b.example", "bea@b.example and carl", "@bea@127.0.0.1",
            "https://127.0.0.1/@bea", "https://b.example:8443/@bea", "https://x@b.example/", "https://[::1]/",
            "https://",
            "ftp://b.example/@bea", "https://localhost/@bea", "@ada@a.example", "https://a.example/@ada",
            "a.example/@ada",
            "https://A.example/@bea@b.example/7", "https://a.example/@bea@b.example",
            "https://third.example/@ada@a.example", "javascript:alert(1)",
        ])
    func others(_ text: String) throws { #expect(try read(text) == nil) }

    @Test("international names are written as other instances know them")
    func international() throws { #expect(try read("@bea@Bücher.example") == .name("bea@xn--bcher-kva.example")) }

    @Test("long, repetitive text is parsed without hanging", arguments: [")", "@", "/@", "\u{301}", "(", ".", "ü."])
    func long(_ part: String) throws {
        _ = try read(String(repeating: part, count: 2_000 / part.utf8.count))
        #expect(try read(String(repeating: part, count: 1_000_000)) == nil)
    }

    @Test("the URL of a profile suggests a name")
    func suggestedNames() {
        func name(_ url: String) -> String? { RemoteAddress.url(url).suggestedName }
        #expect(
            name("https://b.example/@bea") == "bea@b.example" && name("https://b.example/users/bea") == "bea@b.example")
        #expect(name("https://third.example/@bea@b.example/113") == "bea@b.example")
        for url in [
            "https://b.example/@bea/113", "https://b.example/", "https://b.example/bea", "https://b.example/a/b",
        ] {
            #expect(name(url) == nil, "\(url)")
        }
        #expect(RemoteAddress.url("https://b.example/@bea").host == "b.example")
        #expect(RemoteAddress.name("bea@b.example").host == "b.example")
    }

    @Test("a page names its document in its head")
    func pages() {
        func address(_ page: String) -> String? {
            Documents.address(inPage: Array(page.utf8), at: "https://b.example/hello/")
        }
        let link = #"<link rel="alternate" type="application/activity+json" href="https://b.example/?p=1&amp;x=2">"#
        #expect(address("<!doctype html><head><title>x</title>\(link)") == "https://b.example/?p=1&x=2")
        #expect(
            address(#"<link href='/p/1' type='application/ld+json; profile="x"' rel='me alternate' />"#)
                == "https://b.example/p/1")
        #expect(
            address(#"<link rel=alternate type=application/activity+json href=//c.example/1>"#) == "https://c.example/1"
        )
        for page in [
            "", "<body>\(link)", #"<link rel="alternate" type="application/rss+xml" href="/feed">"#,
            String(repeating: " ", count: FederationLimits.pageBytes) + link,
            #"<link rel="alternate" type="application/activity+json" href="http://b.example/1">"#,
        ] {
            #expect(address(page) == nil)
        }
    }
}
