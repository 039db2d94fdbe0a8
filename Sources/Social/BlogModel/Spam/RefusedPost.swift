import Localization
import RecordCoding
import TupleSpace

/// The record of a refused post or edit: `("refused post", author, rule, value, excerpt)` in `BlogSpaces.settings`.
package struct RefusedPost: Sendable {
    package enum Reason: Error, Equatable, Sendable {
        case word(String)
        case link(String)
        /// The post mentions more people than this limit.
        case mentions(Int)

        package var phrase: Phrase {
            switch self {
            case .word(let word): Phrase("This site does not allow “\(word)” in posts.")
            case .link(let link): Phrase("This site does not allow links to \(link).")
            case .mentions(let limit): Phrase("The post mentions too many people. This site’s limit is \(limit).")
            }
        }

        /// The message for a local author.
        package var refusal: Phrase { Phrase("\(phrase) Change the post, or ask an admin.") }

        package var stored: (name: String, detail: Value) {
            switch self {
            case .word(let word): ("word", .string(word))
            case .link(let link): ("link", .string(link))
            case .mentions(let limit): ("mentions", .int(Int64(limit)))
            }
        }
    }

    package var id: TupleID
    package var author: AccountName
    package var reason: Reason
    /// The beginning of the text; empty for a private post.
    package var excerpt: String

    package enum Column: Int, CaseIterable { case author, reason, detail, excerpt }
    package static let layout = RecordLayout<Column>(
        "refused post", in: BlogSpaces.settings,
        limits: .servers(.large, .atMost(BlogLimits.refusedPosts, per: "site")),
        onAccountDeletion: .remove(whereNamedIn: [.author]),
        afterRestore: .fromBackup)

    package static func template(by author: AccountName? = nil) -> Template {
        layout.template([.author: author.map { .name($0) }])
    }

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let author = row[.author].name,
            let excerpt = row[.excerpt].text
        else { return nil }
        id = stored.id
        self.author = author
        self.excerpt = excerpt
        switch row[.reason].text {
        case "word": reason = .word(row[.detail].text ?? "")
        case "link": reason = .link(row[.detail].text ?? "")
        default: reason = .mentions(row[.detail].int ?? 0)
        }
    }
}

extension Post {
    /// The beginning of the text, for moderators.
    package var spamExcerpt: String {
        RemoteText.cut(SpamFilter.singleSpaced(String(message.prefix(1_000))), toBytes: 400)
    }
}
