import BlogModel
import BlogText
import Localization
import TupleSpace

/// A search for posts: `tea "two sugars" -green from:ann has:media after:2026-01-31`. The page, apps and the command line all search by it.
///
/// The conditions are those that people know from Mastodon, with X's other names for them.
package struct PostQuery: Equatable, Sendable {
    package enum Condition: Equatable, Sendable {
        case words(String)
        /// Words that stand next to each other.
        case phrase(String)
        /// Posts by this person. `me` is the reader.
        case from(AccountName)
        /// Posts that reply to or mention this person.
        case to(AccountName)
        case trait(PostTrait)
        /// The first part of a language code, such as `pt` of `pt-BR`.
        case language(String)
        /// Posts whose ids are between these two.
        case time(above: TupleID, below: TupleID)
        case topic(String)
        /// Posts that the reader wrote, liked, boosted or bookmarked, or that reply to or mention the reader.
        case library
        case anywhere
    }

    package struct Part: Equatable, Sendable {
        /// The part as it was typed.
        package var text: String
        /// Whether the posts must not match, as in `-green`.
        package var isExcluded = false
        package var condition: Condition
        /// The reason why a condition is searched as words: it was mistyped.
        package var mistake: Phrase?
        /// The text that the person probably meant.
        package var correction: String?

        package var isWords: Bool {
            switch condition {
            case .words, .phrase: true
            default: false
            }
        }
    }

    package internal(set) var parts: [Part]

    /// - Parameters:
    ///   - clock: finds the posts of a day.
    ///   - localName: the name of a local user, from `ann`, `@ann` or `ann@here.example`; nil for a remote user.
    package init(
        _ text: String, _ clock: BlogClock = BlogClock(),
        localName: @escaping (String) -> AccountName? = { AccountName($0) }
    ) {
        let reader = ConditionReader(clock: clock, localName: localName)
        var (parts, rest) = ([Part](), Self.split(text)[...])
        while let text = rest.popFirst() {
            // Phones add a space after a colon: `from: ann`.
            if text.last == ":", let value = rest.first, case let whole = reader.part(text + value),
                !whole.isWords || whole.correction != nil
            {
                rest.removeFirst()
                parts.append(whole)
            } else {
                parts.append(reader.part(text))
            }
        }
        self.parts = parts
    }

    package var text: String { parts.map(\.text).joined(separator: " ") }

    /// Whether the search has only words, which may also name people and topics.
    package var isPlain: Bool { parts.allSatisfy { $0.isWords && !$0.isExcluded } }

    /// The mistyped conditions. If nothing is found, they are the likely reason.
    package var mistakes: [Part] { parts.filter { $0.mistake != nil } }

    /// The search with another text in place of this part, or without it.
    package func text(replacing offset: Int, by text: String? = nil) -> String {
        parts.enumerated().compactMap { $0 == offset ? text : $1.text }.joined(separator: " ")
    }

    // MARK: - Splitting

    private static let quotes: Set<Character> = ["\"", "“", "”", "„", "＂"]

    /// Splits the text at white space, but not within quotes. Phones write curly quotes, and Japanese keyboards wide colons.
    private static func split(_ text: String) -> [String] {
        var parts = [String]()
        var part = ""
        var isQuoted = false
        for character in text {
            if quotes.contains(character), isQuoted || ["", "-", "+"].contains(part) || part.last == ":" {
                part.append("\"")
                isQuoted.toggle()
                if isQuoted { continue }
            } else if isQuoted || !character.isWhitespace {
                part.append(character == "：" ? ":" : character)
                continue
            }
            if !part.isEmpty { parts.append(part) }
            part = ""
        }
        return part.isEmpty ? parts : parts + [part]
    }
}
