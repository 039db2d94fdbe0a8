import BlogText

/// Text from a Markdown source without its escapes and entities. It remembers where each of its bytes was written.
struct UnescapedText {
    private(set) var bytes: [UInt8] = []
    /// For each byte, its place in the source. That includes the backslash before it, or its whole entity.
    private(set) var origins: [Range<Int>] = []

    init(capacity: Int) {
        bytes.reserveCapacity(capacity)
        origins.reserveCapacity(capacity)
    }

    /// Resolves the escapes and entities in a piece of the source, and keeps all other markup.
    init(_ source: ArraySlice<UInt8>) {
        self.init(capacity: source.count)
        var offset = source.startIndex
        while offset < source.endIndex {
            if source[offset] == UInt8(ascii: "&"), let (text, end) = Self.entity(atStartOf: source[offset...]) {
                for byte in text.utf8 { append(byte, from: offset..<end) }
                offset = end
            } else {
                let end = offset + (Self.isEscape(at: offset, in: source) ? 2 : 1)
                append(source[end - 1], from: offset..<end)
                offset = end
            }
        }
    }

    mutating func append(_ byte: UInt8, from origin: Range<Int>) {
        bytes.append(byte)
        origins.append(origin)
    }

    /// The mentions, hashtags and addresses, with their offsets in `bytes`. Only the Markdown parser knows what is code.
    var references: [(part: MessagePart, range: Range<Int>)] {
        MessagePart.references(in: bytes[...].string, upTo: bytes.count, skipsCode: false)
    }

    /// Whether a backslash stands here, and punctuation after it.
    static func isEscape(at offset: Int, in source: ArraySlice<UInt8>) -> Bool {
        source[offset] == UInt8(ascii: "\\") && offset + 1 < source.endIndex
            && (0x21...0x7E).contains(source[offset + 1]) && !Unicode.Scalar(source[offset + 1]).isWord
    }

    /// The characters of an entity such as `&amp;`, and its end.
    static func entity(atStartOf source: ArraySlice<UInt8>) -> (text: String, end: Int)? {
        let name = source.dropFirst().prefix(while: HTMLText.isOfName)
        guard source.first == UInt8(ascii: "&"), source[name.endIndex...].first == UInt8(ascii: ";"),
            let text = HTMLEntities.character(name.string[...])
        else { return nil }
        // Readers never see a control character, so one could divide a name unnoticed.
        return (ReadableText.filter(text).isEmpty ? "\u{FFFD}" : text, name.endIndex + 1)
    }
}
