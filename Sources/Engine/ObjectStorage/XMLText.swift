/// Reads single values of the short XML documents that object stores send.
enum XMLText {
    /// The text of the first element with this name that contains nothing but text.
    static func first(_ element: String, in document: Substring) -> String? {
        guard let start = document.firstRange(of: "<\(element)>") else { return nil }
        return plain(document[start.upperBound...].prefix { $0 != "<" })
    }

    /// A text without escapes.
    private static func plain(_ text: Substring) -> String {
        guard text.utf8.contains(UInt8(ascii: "&")) else { return String(text) }
        let signs = [
            ("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#34;", "\""), ("&apos;", "'"), ("&#39;", "'"),
            ("&amp;", "&"),
        ]
        return signs.reduce(String(text)) { $0.replacing($1.0, with: $1.1) }
    }
}
