import RichText
import Federation
import Microblog
import OutgoingHTTP
import TupleJSON
import WebBasics

/// The metadata in the head of an HTML page, for previews: Open Graph (https://ogp.me), the same for Twitter, and the
/// page's title.
struct PageHead {
    /// No text of a head has more bytes that matter.
    private static let valueLimit = 4_000

    private static let wanted: Set = [
        "og:title", "og:description", "og:image", "og:image:url", "og:image:alt", "og:site_name", "og:locale", "og:url",
        "twitter:title", "twitter:description", "twitter:image", "twitter:image:src", "twitter:image:alt",
        "description", "author", "application-name", "article:published_time",
    ]
    /// Elements whose text is not HTML. The tokenizer skips scripts and styles itself.
    private static let opaque: Set = ["noscript", "template", "textarea", "iframe", "svg"]

    private let values: [String: ArraySlice<UInt8>]

    /// - Parameters:
    ///   - page: the beginning of a page.
    ///   - type: the value of its header `Content-Type`.
    init(_ page: [UInt8], type: String) {
        let (values, declared) = Self.read(page)
        let converted = PageEncoding.converted(page, header: PageEncoding.name(in: type), declared: declared)
        self.values = converted.map { Self.read($0).values } ?? values
    }

    private static func read(_ page: [UInt8]) -> (values: [String: ArraySlice<UInt8>], encoding: String?) {
        var (name, tags) = (String?.none, HTMLTokenizer(page))
        var values: [String: ArraySlice<UInt8>] = [:]
        /// The first value counts, unless it is empty.
        func keep(_ name: String, _ value: ArraySlice<UInt8>?) {
            guard let value, values[name] == nil, value.contains(where: { $0 > 0x20 }) else { return }
            values[name] = value.prefix(Self.valueLimit)
        }
        // Some frameworks put the tags into the body.
        while let token = tags.next() {
            guard case .tag(let tag) = token, !tag.isEnd else { continue }
            switch tag.name {
            case "html": keep("language", tag["lang"])
            case "title": keep("title", tags.text(of: "title"))
            case "link" where Self.ascii(tag["rel"]) == "canonical":
                keep("canonical", tag["href"])
            case "meta":
                name = name ?? Self.encoding(in: tag)
                for key in ["property", "name"].map({ Self.ascii(tag[$0]) }) where Self.wanted.contains(key) {
                    keep(key, tag["content"])
                }

            case let element where Self.opaque.contains(element): _ = tags.text(of: element)
            default: continue
            }
        }
        return (values, name ?? PageEncoding.name(inXMLDeclarationOf: page))
    }

    /// The encoding that a `meta` element names.
    private static func encoding(in tag: HTMLTokenizer.Tag) -> String? {
        if let name = tag["charset"] { return ascii(name) }
        guard ascii(tag["http-equiv"]) == "content-type" else { return nil }
        return PageEncoding.name(in: ascii(tag["content"]))
    }

    private static func ascii(_ bytes: ArraySlice<UInt8>?) -> String {
        String(decoding: (bytes ?? []).prefix(200), as: UTF8.self).lowercased()
    }

    /// The first of these values that the page has.
    private func text(_ names: String...) -> String {
        names.lazy.compactMap { values[$0] }.first.map { HTMLText.unescaped(String(decoding: $0, as: UTF8.self)) } ?? ""
    }

    /// The address of the page's picture, perhaps relative to the page.
    var picture: String { text("og:image", "og:image:url", "twitter:image", "twitter:image:src") }

    /// - Parameters:
    ///   - link: the link in the posts.
    ///   - page: the address to which it led.
    func card(of link: String, at page: OutgoingURL) -> PreviewCard {
        // A page may only name a page of its own site. Some sites name their first page everywhere.
        let preferred = page.address(of: text("canonical", "og:url")).flatMap {
            $0.host == page.host && $0.target != "/" ? $0 : nil
        }
        var card = PreviewCard(link: link, page: preferred?.description)
        card.title = text("og:title", "twitter:title", "title")
        card.description = text("og:description", "twitter:description", "description")
        card.site = text("og:site_name", "application-name")
        card.author = text("author")
        card.pictureDescription = text("og:image:alt", "twitter:image:alt")
        card.language = text("language", "og:locale").replacing("_", with: "-")
        card.published = WallTime(written: text("article:published_time"))
        return card
    }
}
