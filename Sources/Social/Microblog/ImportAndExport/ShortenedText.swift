/// Finds the post to which a shortened text belongs. Twitter exports only the beginnings of long posts.
package enum ShortenedText {
    /// The minimum number of bytes to compare. Fewer could match any text.
    package static let fewestSigns = 20

    /// - Returns: the words before the `…` and the links after it, or nil if the text does not seem to be shortened.
    package static func cut(_ message: String) -> (words: Substring, links: [Substring])? {
        guard let end = message.lastIndex(of: "…") else { return nil }
        let links = message[message.index(after: end)...].split(whereSeparator: \.isWhitespace)
        return links.allSatisfy({ $0.hasPrefix("http") }) ? (message[..<end], links) : nil
    }

    /// - Parameter message: the text of a post here. Long posts are split, and this is the first part.
    static func isBeginning(_ beginning: String, of message: String) -> Bool {
        let isPart = message.hasPrefix("(1/")
        let (signs, whole) = (
            signs(of: cut(beginning)?.words ?? beginning[...]),
            signs(of: isPart ? message.drop { $0 != " " } : message[...])
        )
        return signs.count >= fewestSigns && (whole.starts(with: signs) || isPart && signs.starts(with: whole))
    }

    /// The letters and digits of the text, for comparisons. Links differ in each file, and names before a reply may be
    /// missing, so both are left out.
    package static func signs(of text: some StringProtocol) -> [UInt8] {
        var signs = ""
        for word in withoutNames(Substring(text)).split(whereSeparator: \.isWhitespace) {
            let end = word.firstRange(of: "http")?.lowerBound ?? word.endIndex
            signs.unicodeScalars += word[..<end].unicodeScalars.filter {
                $0.properties.isAlphabetic || $0.properties.numericType != nil
            }
        }
        return Array(signs.utf8)
    }

    package static func withoutNames(_ text: Substring) -> Substring {
        var rest = text.drop(while: \.isWhitespace)
        while rest.first == "@" { rest = rest.drop { !$0.isWhitespace }.drop(while: \.isWhitespace) }
        return rest
    }
}
