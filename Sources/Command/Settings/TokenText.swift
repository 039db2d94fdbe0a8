import ClientProtocol
import PluralNouns

/// Checks the text of a token. The file or variable must contain nothing else.
enum TokenText {
    /// - Parameter text: the text without white space around it.
    /// - Returns: why the text is no token, and what to do. Nil if it is one.
    static func problem(_ text: String) -> String? {
        if text.isEmpty { return "there is no token in it; `starling admin token create` prints one" }
        if text.split(whereSeparator: \.isNewline).contains(where: { $0.hasPrefix("#") }) {
            return "it contains a comment, but must contain only the token"
        }
        let words = text.split(whereSeparator: \.isWhitespace)
        if words[0].lowercased() == "bearer" || words[0].lowercased() == "authorization:" {
            return "give only the token, without the HTTP prefix \"\(words[0])\""
        }
        guard words.count == 1, text.utf8.count <= FrameLimits.tokenBytes else {
            let found = words.count > 1 ? "\(words.count, "word")" : "\(text.utf8.count, "byte")"
            return "a token has 1 to \(FrameLimits.tokenBytes, "byte") and no white space, but this has \(found)"
        }
        return nil
    }
}
