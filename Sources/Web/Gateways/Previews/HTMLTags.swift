/// Finds the tags of an HTML page, whatever its bytes are. Every encoding of pages has `<`, `>` and quotation marks at the places of ASCII, and never
/// within other characters. Like browsers, this reads broken pages, too. Its time is proportional to the number of bytes.
struct HTMLTags {
    struct Tag {
        /// In lower case. The name of an end tag begins with a slash.
        var name: String
        var attributes: [String: ArraySlice<UInt8>] = [:]
    }

    /// The maximum number of attributes that are kept of a tag, and the longest name.
    private static let (attributeLimit, nameLimit) = (32, 32)

    private let bytes: [UInt8]
    private var place = 0

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// - Returns: nil at the end of the bytes, or if they end within a tag.
    mutating func next() -> Tag? {
        while let start = bytes[place...].firstIndex(of: UInt8(ascii: "<")) {
            place = start + 1
            if bytes[place...].starts(with: "!--".utf8) {
                // `<!-->` is a whole comment.
                place += 1
                skip(to: "-->")
            } else if let first = bytes[place...].first, Self.isLetter(first) || first == UInt8(ascii: "/") {
                return tag()
            }
        }
        place = bytes.count
        return nil
    }

    /// The text up to the end tag of an element that has no elements within it, such as `title` and `script`.
    mutating func text(of name: String) -> ArraySlice<UInt8> {
        let start = place
        skip(to: "</\(name)")
        return bytes[start..<place]
    }

    /// Moves to the next place with this text in small or capital letters, or to the end.
    private mutating func skip(to text: String) {
        let text = Array(text.utf8)
        while let next = bytes[place...].firstIndex(of: text[0]) {
            place = next
            if bytes[next...].prefix(text.count).elementsEqual(text, by: { $0 == $1 || $0 | 0x20 == $1 }) { return }
            place += 1
        }
        place = bytes.count
    }

    private mutating func tag() -> Tag? {
        let isEnd = bytes[place] == UInt8(ascii: "/")
        if isEnd { place += 1 }
        let name = Self.name(take { !Self.isSpace($0) && $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: ">") })
        var tag = Tag(name: isEnd ? "/\(name)" : name)
        while true {
            _ = take { Self.isSpace($0) || $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "=") }
            guard place < bytes.count else { return nil }
            if bytes[place] == UInt8(ascii: ">") {
                place += 1
                return tag
            }
            let name = take { !Self.isSpace($0) && !"/>=".utf8.contains($0) }
            _ = take(while: Self.isSpace)
            guard place < bytes.count, bytes[place] == UInt8(ascii: "=") else { continue }
            place += 1
            _ = take(while: Self.isSpace)
            let value = value()
            if tag.attributes.count < Self.attributeLimit, tag.attributes[Self.name(name)] == nil {
                tag.attributes[Self.name(name)] = value
            }
        }
    }

    private mutating func value() -> ArraySlice<UInt8> {
        guard place < bytes.count, "\"'".utf8.contains(bytes[place]) else {
            return take { !Self.isSpace($0) && $0 != UInt8(ascii: ">") }
        }
        let quote = bytes[place]
        place += 1
        let value = take { $0 != quote }
        if place < bytes.count { place += 1 }
        return value
    }

    private mutating func take(while belongs: (UInt8) -> Bool) -> ArraySlice<UInt8> {
        let start = place
        while place < bytes.count, belongs(bytes[place]) { place += 1 }
        return bytes[start..<place]
    }

    private static func name(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes.prefix(nameLimit), as: UTF8.self).lowercased()
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
    }

    private static func isSpace(_ byte: UInt8) -> Bool { byte <= 0x20 }
}
