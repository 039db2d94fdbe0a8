import Microblog
import OutgoingHTTP
import WebBasics

@testable import LinkPreviews

extension FuzzTarget {
    static let pages = [
        FuzzTarget(
            "page-head",
            decoders: [
                "LinkPreviews.PageHead.init(_:type:)", "WebBasics.HTMLTokenizer.next()",
                "LinkPreviews.PageEncoding.converted(_:header:declared:)",
            ],
            factor: 1_024, base: 1 << 20, seeds: pageSeeds, check: checkPage)
    ]

    /// The texts of any page can be written into another page, which says the same.
    private static func checkPage(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        guard let address = OutgoingURL("https://a.example/b") else { throw Finding("the address is refused") }
        func read(_ page: [UInt8]) -> PreviewCard {
            PageHead(page, type: "text/html").card(of: address.description, at: address)
        }
        let card = read([UInt8](bytes))
        let (title, description) = (escaped(card.title), escaped(card.description))
        // No longer text of a page is read.
        guard !(card.title + card.description).isEmpty, max(title.utf8.count, description.utf8.count) <= 4_000 else {
            return .refused
        }
        let page = "<meta charset=utf-8><title>\(title)</title><meta content=\"\(description)\" name=description>"
        let again = read(tamper(Array(page.utf8)))
        for (old, new) in [(card.title, again.title), (card.description, again.description)] {
            let isBlank = old.utf8.allSatisfy { $0 <= 0x20 }
            try require(old.utf8.elementsEqual(new.utf8) || isBlank, "\(old) is read as \(new)")
        }
        return .accepted
    }

    private static func escaped(_ text: String) -> String {
        text.unicodeScalars.map { scalar in
            let isPlain = scalar.isASCII && scalar.properties.isAlphabetic || scalar == " "
            // Numbers from 128 to 159 mean other characters.
            return isPlain || (128..<160).contains(scalar.value) ? String(scalar) : "&#\(scalar.value);"
        }.joined()
    }

    private static func pageSeeds() -> [[UInt8]] {
        let pages = [
            "<title>A page about many different things</title><meta name=description content='and what it says'>",
            "<!DOCTYPE html><HTML lang=fr-CA><script>if (a < b) '<title>'</script><meta property=og:title content=\"Caf&eacute; &#8220;\">",
            "<!-- <title>a</title> --><meta property=\"og:image\" content=\"/a.png\"><link rel=canonical href=../c>x",
            "<meta http-equiv=content-type content='text/html; charset=windows-1251'><title>", "<!--><title/>b</titl",
        ]
        let encodings = ["gbk", "shift_jis", "euc-jp", "iso-2022-jp", "koi8-r", "big5", "euc-kr", "windows-1252"]
        let others = encodings.map { Array("<meta charset=\($0)><title>a ".utf8) + [0xC4, 0xE3, 0x8C, 0x1B, 0x24] }
        return pages.map { Array($0.utf8) } + others
    }
}
