import BlogText
import RichText

/// Finds the private topics that a text names after a `#`. A topic's name need not be a hashtag: `2027` and `r&d` count, too.
package struct PrivateTopicNames {
    private let keys: [String]

    /// - Parameter keys: the topics to look for: see `Spelling.key`.
    package init(keys: [String]) { self.keys = keys }

    /// A quick check by bytes. 0xEF begins the wide sign `＃`.
    package static func hasSign(_ text: String) -> Bool { text.utf8.contains { $0 == UInt8(ascii: "#") || $0 == 0xEF } }

    /// - Parameter hashtags: those of the text, if the caller has them.
    package func keys(in text: String, _ details: PostDetails, hashtags: [String]? = nil) -> [String] {
        guard !keys.isEmpty else { return [] }
        // Editors escape a `#` at the beginning of a line by themselves.
        let hasEscapes = text.utf8.contains(UInt8(ascii: "\\"))
        let hasEscapedSign = hasEscapes && text.contains("\\#")
        let text = hasEscapedSign ? text.replacing("\\#", with: "#") : text
        var words = hashtags ?? details.hashtags(in: text)
        if hasEscapedSign { words += details.hashtags(in: text.filter { $0 != "\\" }) }
        let tagged = words.map(Spelling.key).filter(keys.contains)
        guard Self.hasSign(text), !keys.allSatisfy(Self.isHashtag) else { return tagged }
        var found = keys(in: details.body(of: Self.marked(text)))
        if details.isMarkdown || hasEscapes || text.utf8.contains(UInt8(ascii: "&")) {
            // Markdown would take the signs in `#a*b*` for formatting, and editors write `#r\&d` or `#r&amp;d`.
            let literal = HTMLText.unescaped(text.filter { $0 != "\\" })
            found += keys(in: FormattedText(plain: Self.marked(literal))).filter { !Self.isHashtag($0) }
        }
        // The hashtag in `#r&d` is only a part of the name.
        return found + tagged.filter { tag in !found.contains { $0.hasPrefix(tag) } }
    }

    private static func isHashtag(_ key: String) -> Bool {
        key.utf8.allSatisfy((UInt8(ascii: "a")...UInt8(ascii: "z")).contains)
            || MessagePart.parts(of: "#\(key)") == [.hashtag(key[...])]
    }

    private static let marker: Unicode.Scalar = "x"

    /// Puts a letter after each `#` that begins a word. The scanner then shows where a name can begin, which is not in code or links.
    private static func marked(_ text: String) -> String {
        var marked = String.UnicodeScalarView()
        var (last, isAfterSign): (Unicode.Scalar, Bool) = (" ", false)
        for scalar in text.unicodeScalars {
            if isAfterSign, !scalar.properties.isWhitespace { marked.append(marker) }
            marked.append(scalar)
            // `&#39;` is an entity, and `c#` a name.
            let isWithinWord = last == "&" || last.properties.isAlphabetic || last.properties.numericType != nil
            isAfterSign = (scalar == "#" || scalar == "\u{FF03}") && !isWithinWord
            last = scalar
        }
        return String(marked)
    }

    /// For each marked hashtag, the longest name that begins there, covers the hashtag, and does not end within a word.
    private func keys(in body: FormattedText) -> [String] {
        body.spans.filter { $0.kind == .hashtag }.compactMap { span in
            let start = span.range.lowerBound
            let rest = body[start..<start + PostRules.topicBytes].unicodeScalars.dropFirst()
            guard rest.first == Self.marker else { return nil }
            let word = Spelling.key(String(rest.dropFirst().prefix { !$0.properties.isWhitespace }))
            let hashtag = Spelling.key(String(body[span.range].unicodeScalars.dropFirst(2)))
            return keys.filter { key in
                guard word.hasPrefix(key), key.count >= hashtag.count else { return false }
                return word.dropFirst(key.count).first.map { !$0.isLetter && !$0.isNumber } ?? true
            }.max { $0.count < $1.count }
        }
    }
}
