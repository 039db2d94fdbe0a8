import HTMLTemplates
import Microblog

/// Marks the words of a search in the HTML of a post's text.
struct SearchHighlight {
    private let terms: SearchTerms

    init(_ query: PostQuery) {
        let texts = query.parts.filter { !$0.isExcluded }.compactMap { part -> String? in
            switch part.condition {
            case .words(let text), .phrase(let text): text
            default: nil
            }
        }
        terms = SearchTerms(texts.joined(separator: " "))
    }

    /// - Parameter html: from `HTMLRenderer`, which escapes `<`, `>` and `&` in texts and attributes.
    func marked(_ html: HTML) -> HTML {
        guard !terms.isEmpty else { return html }
        // A combining mark would join a sign of the HTML into one character, so the signs are found among the bytes.
        var (result, rest) = ("", html.markup.utf8[...])
        while let start = rest.firstIndex(where: { $0 == UInt8(ascii: "<") || $0 == UInt8(ascii: "&") }) {
            let closing = UInt8(ascii: rest[start] == UInt8(ascii: "<") ? ">" : ";")
            guard let end = rest[start...].firstIndex(of: closing) else { break }
            append(Substring(rest[..<start]), to: &result)
            result += Substring(rest[start...end])
            rest = rest[rest.index(after: end)...]
        }
        append(Substring(rest), to: &result)
        return HTML(trusted: result)
    }

    private func append(_ text: Substring, to result: inout String) {
        guard !text.isEmpty else { return }
        for piece in terms.divide(text) { result += piece.isFound ? "<mark>\(piece.text)</mark>" : piece.text }
    }
}
