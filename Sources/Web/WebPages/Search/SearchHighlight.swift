import Foundation
import HTMLTemplates
import Microblog

/// Marks the words of a search in the HTML of a post's text.
struct SearchHighlight {
    /// The words without case and accents.
    private let words: [String]

    init(_ query: PostQuery) {
        let texts = query.parts.filter { !$0.isExcluded }.compactMap { part -> String? in
            switch part.condition {
            case .words(let text), .phrase(let text): text
            default: nil
            }
        }
        words = texts.flatMap { $0.split { !Self.isOfWord($0) } }.prefix(Self.wordLimit).map(Self.key)
            .filter { !$0.isEmpty }
    }

    /// The search itself ignores further words, too.
    private static let wordLimit = 16

    private static func isOfWord(_ character: Character) -> Bool { character.isLetter || character.isNumber }

    /// Whether a word is in a script such as Thai, Chinese or Japanese, where it may be a whole sentence.
    private static func isUnspaced(_ word: String) -> Bool {
        word.unicodeScalars.contains { (0xE00..<0x1E00).contains($0.value) || $0.value >= 0x2E80 }
    }

    private static func key(_ word: Substring) -> String {
        let key = Spelling.key(String(word))
        return key.utf8.allSatisfy { $0 < 0x80 } || isUnspaced(key)
            ? key : key.folding(options: .diacriticInsensitive, locale: nil)
    }

    /// - Parameter html: from `HTMLRenderer`, which escapes `<`, `>` and `&` in texts and attributes.
    func marked(_ html: HTML) -> HTML {
        guard !words.isEmpty else { return html }
        // A combining mark would join a sign of the HTML into one character, so the signs are found among the bytes.
        var (result, rest) = ("", html.markup.utf8[...])
        while let start = rest.firstIndex(where: { $0 == UInt8(ascii: "<") || $0 == UInt8(ascii: "&") }) {
            let closing = UInt8(ascii: rest[start] == UInt8(ascii: "<") ? ">" : ";")
            guard let end = rest[start...].firstIndex(of: closing) else { break }
            result += marked(text: Substring(rest[..<start])) + Substring(rest[start...end])
            rest = rest[rest.index(after: end)...]
        }
        return HTML(trusted: result + marked(text: Substring(rest)))
    }

    private func marked(text: Substring) -> String {
        var (result, rest) = ("", text)
        while let start = rest.firstIndex(where: Self.isOfWord) {
            let word = rest[start...].prefix(while: Self.isOfWord)
            result += rest[..<start] + marked(word: word)
            rest = rest[word.endIndex...]
        }
        return result + rest
    }

    private func marked(word: Substring) -> String {
        let key = Self.key(word)
        guard Self.isUnspaced(key) else {
            return words.contains(where: key.hasPrefix) ? "<mark>\(word)</mark>" : String(word)
        }
        let inner = words.filter { key.contains($0) }
        guard !inner.isEmpty else { return String(word) }
        var (result, rest) = ("", word)
        while !rest.isEmpty {
            let length = inner.first { Self.key(rest.prefix($0.count)) == $0 }?.count
            result += length.map { "<mark>\(rest.prefix($0))</mark>" } ?? String(rest.prefix(1))
            rest = rest.dropFirst(length ?? 1)
        }
        return result
    }
}
