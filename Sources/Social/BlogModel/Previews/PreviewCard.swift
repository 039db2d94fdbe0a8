import BlogText
import RecordCoding
import TupleSpace

/// The preview of a page to which posts link.
///
/// It is kept as a picture that belongs to the servers: `(server, media type, link, width, height, map)` in `BlogSpaces.media`. The map also has the
/// entry `preview`, and no files if there is no picture. All releases store the files that such a tuple names, and backups contain them.
package struct PreviewCard: Equatable, Sendable {
    package static let titleLength = 200
    package static let descriptionLength = 400

    /// The address in the posts.
    package var link: String
    /// The address that the page itself prefers, often without the parts by which sites count their readers.
    package var page: String
    /// Empty if the page has no preview. Then the servers do not ask for it again for a while.
    package var title = ""
    package var description = ""
    /// The name of the site; empty if the page names none.
    package var site = ""
    package var author = ""
    /// An ISO 639 code, perhaps with a country.
    package var language: String?
    package var published: WallTime?
    /// A description of the picture; empty if there is none.
    package var pictureDescription = ""
    /// The picture with its address. It is nil until the card is shown.
    package var picture: ShownPicture?

    package init(link: String, page: String? = nil) {
        self.link = link
        self.page = page ?? link
    }

    /// The card with texts that fit into a line each, whatever a page says.
    package func plain() -> PreviewCard {
        var card = self
        card.title = Self.plain(title, upTo: Self.titleLength)
        card.description = Self.plain(description, upTo: Self.descriptionLength)
        card.site = Self.plain(site, upTo: 60)
        card.author = Self.plain(author, upTo: 60)
        card.pictureDescription = Self.plain(pictureDescription, upTo: Self.descriptionLength)
        // The card is stored without an invalid language code.
        if let code = language, (try? PostDetails.check(language: code)) == nil { card.language = nil }
        if page.utf8.count > link.utf8.count + 500 { card.page = link }
        return card
    }

    private static func plain(_ text: String, upTo limit: Int) -> String {
        let scalars = text.unicodeScalars.map { PostRules.isControl($0) || $0.properties.isWhitespace ? " " : $0 }
        let words = PostRules.plain(title: String(String.UnicodeScalarView(scalars))).split(separator: " ")
        let plain = words.joined(separator: " ")
        // Bytes are limited, too, because a character may have any number of accents.
        guard plain.count > limit || plain.utf8.count > limit * 8 else { return plain }
        var byteCount = 0
        let beginning = plain.prefix(limit - 1).prefix { character in
            byteCount += character.utf8.count
            return byteCount < limit * 8
        }
        return beginning.isEmpty ? "" : String(beginning).trimmed + "…"
    }

    // MARK: - The tuple

    /// The owner of the pictures.
    package static let owner = AccountName(BlogSpaces.server)

    /// Finds the card of a link.
    package static func template(of link: String) -> Template {
        PictureRecord.layout.template([.owner: .name(owner), .description: .string(link)])
    }

    /// Finds all cards.
    package static let all = PictureRecord.layout.template([.owner: .name(owner)])

    package init?(_ fields: [Value]) {
        guard let row = PictureRecord.layout.row(fields), row[.owner].name == Self.owner,
            let link = row[.description].text, let entries = row[.content].entries?["preview"]?.entries
        else { return nil }
        func text(_ key: String) -> String { entries[key]?.text ?? "" }
        self.init(link: link, page: entries["page"]?.text)
        title = text("title")
        description = text("description")
        site = text("site")
        author = text("author")
        language = entries["language"]?.text
        published = entries["published"]?.time
        pictureDescription = text("picture")
    }

    /// - Parameter picture: nil if there is none.
    package func fields(_ picture: PictureRecord?) -> [Value] {
        func entry(_ text: String) -> Value? { text.isEmpty ? nil : .string(text) }
        let preview = Value.map([
            "page": page == link ? nil : .string(page), "title": entry(title), "description": entry(description),
            "site": entry(site), "author": entry(author), "language": language.map { .string($0) },
            "published": published.map { .time($0) }, "picture": entry(pictureDescription),
        ])
        var record = picture ?? PictureRecord(owner: Self.owner, type: "", description: "", width: 0, height: 0)
        record.description = link
        let entries = (record.files?.value.entries ?? []) + [Value.MapEntry(key: "preview", value: preview)]
        return record.fields(.map(entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }))
    }

    /// After this time, a page is fetched again if somebody posts the link again.
    package static let refreshInterval = TimeSpan.days(14)
}
