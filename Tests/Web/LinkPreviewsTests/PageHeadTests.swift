import ByteCoding
import Microblog
import OutgoingHTTP
import Testing

@testable import LinkPreviews

@Suite("The heads of pages")
struct PageHeadTests {
    private func card(_ page: [UInt8], type: String = "text/html") throws -> PreviewCard {
        let url = try #require(OutgoingURL("https://news.example/a/b?utm_source=x"))
        return PageHead(page, type: type).card(of: "https://short.example/1", at: url)
    }

    @Test("Open Graph comes before the title, and entities become characters")
    func openGraph() throws {
        let card = try card(
            Array(
                """
                <!-- <title>a comment</title> --><!DOCTYPE html><HTML lang=fr-CA><head>
                <script>if (a < b) document.write("<title>a script</title>")</script><title>The title</title>
                <META content='Caf&eacute; &amp; &#8220;th&#xe9;&#148;' property=og:title>
                <meta name="description" content="What a > b means"/><meta property="og:site_name" content="Le Journal">
                <meta property="article:published_time" content="2026-02-28T23:59:07Z"><meta name="author" content="Ann">
                <link rel="canonical" href="/a/b"></head><body><meta property="og:site_name" content="a reader">
                """.utf8))
        #expect(card.title == "Café & “thé”" && card.description == "What a > b means" && card.site == "Le Journal")
        #expect(card.language == "fr-CA" && card.author == "Ann" && card.published?.milliseconds == 1_772_323_147_000)
        #expect(card.link == "https://short.example/1" && card.page == "https://news.example/a/b")
    }

    @Test("every encoding of browsers is decoded, by its label or its byte-order mark")
    func labels() throws {
        let titles: [(String, [UInt8], String)] = [
            ("IBM866", [0x8F, 0xE0], "Пр"), ("iso_8859-13", [0xC0], "Ą"), ("x-mac-roman", [0x8E], "é"),
            ("ISO-8859-16", [0xAA], "Ș"),
            ("iso-2022-jp", [0x1B, 0x24, 0x42, 0x3C, 0x22, 0x1B, 0x28, 0x42], "滋"),
            ("ks_c_5601-1987", [0x8C, 0x63], "똠"),
            ("gbk", [0xD6, 0xD0, 0xFF, 0x41], "中\u{FFFD}A"),
        ]
        for (label, bytes, title) in titles {
            #expect(
                try card(Array("<meta charset=\(label)><title>".utf8) + bytes + Array("</title>".utf8)).title == title,
                "\(label)")
        }
        #expect(try card([0xFF, 0xFE] + "<title>Café</title>".utf16.flatMap { [UInt8($0), 0] }).title == "Café")
    }

    @Test("a canonical link is ignored if it is invalid, or names another site or the home page")
    func canonical() throws {
        for address in ["https://other.example/x", "/", "javascript:alert(1)", "https://"] {
            let page = "<title>x</title><link rel=canonical href=\"\(address)\">"
            #expect(try card(Array(page.utf8)).page == "https://short.example/1", "\(address)")
        }
    }

    @Test(
        "text is read in the encoding of the header, of the page, or in the likely one",
        arguments: [
            ([0xC4, 0xE3, 0xBA, 0xC3], "gbk", "你好"), ([0x93, 0x8C, 0x8B, 0x9E], "Shift_JIS", "東京"),
            ([0xCF, 0xF0], "windows-1251", "Пр"), ([0xD0, 0xD2], "koi8-r", "пр"), ([0x63, 0xE9], "iso-8859-1", "cé"),
            // Wrong and unknown names harm nobody.
            ([0xC3, 0xA9], "iso-8859-1", "é"), ([0xC3, 0xA9], "nonsense", "é"), ([0x63, 0xE9], "", "cé"),
            ([0x63, 0xE9], "utf-8", "c\u{FFFD}"),
        ] as [([UInt8], String, String)])
    func encodings(_ title: [UInt8], _ name: String, _ text: String) throws {
        let page = Array("<title>".utf8) + title + Array("</title>".utf8)
        #expect(try card(page, type: "text/html; charset=\"\(name)\"").title == text)
        #expect(try card(Array("<meta charset=\(name)>".utf8) + page).title == text)
        #expect(try card(Array("<?xml version='1.0' encoding='\(name)'?>".utf8) + page).title == text)
        let former = "<meta http-equiv=Content-Type content='text/html; charset=\(name)'>"
        #expect(try card(Array(former.utf8) + page).title == text)
    }

    @Test("pages that end anywhere, or are no pages, are read to their end")
    func broken() throws {
        for page in [
            "", "<", "</", "<a", "<title", "<title>x", "<title>x</titl", "<!--", "<!-->", "<meta content=\"", "<meta =",
            "<meta content", "<script>", "<title></title>", "<html/lang=en/>", "< title>x</title>",
        ] {
            let title = try card(Array(page.utf8)).title
            #expect(title.isEmpty || title == "x" || title == "x</titl", "\(page)")
        }
    }

    @Test("Reading any bytes takes no quadratic time", arguments: 0..<21)
    func randomBytes(seed: Int) throws {
        var chance = SplitMix(seed: UInt64(seed))
        let parts: [[UInt8]] = [
            "<", ">", "/", "=", "\"", "'", " ", "<!--", "-->", "<meta ", "property=og:title ", "content=", "</head",
            "<title>",
            "</title>", "<script>", "&#x1F600;", "&", "é", "charset=gbk", "<link rel=canonical href=",
        ].map { Array($0.utf8) }
        var page: [UInt8] = []
        while page.count < 200_000 {
            page +=
                chance.next() % 4 == 0
                ? [UInt8(truncatingIfNeeded: chance.next())] : parts.randomElement(using: &chance) ?? []
        }
        let began = ContinuousClock.now
        _ = try card(page)
        // Each part could make a reader go over the rest again and again.
        let part = parts[seed % parts.count]
        _ = try card(Array(repeatElement(part, count: 200_000 / part.count).joined()))
        // A quadratic reader would need minutes.
        #expect(ContinuousClock.now - began < .seconds(20))
    }
}
