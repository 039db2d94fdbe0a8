/// Splits HTML into text and tags. It leaves out comments, scripts and styles.
struct HTMLTags {
    struct Tag {
        /// In lower case, without `/`.
        var name: String
        var isEnd: Bool
        fileprivate var rest: ArraySlice<UInt8>

        /// The value of an attribute; nil if the tag does not have it.
        subscript(wanted: String) -> String? {
            let wanted = Array(wanted.utf8)
            var rest = rest
            while true {
                rest = rest.drop { HTMLTags.isSpace($0) || $0 == UInt8(ascii: "/") }
                guard !rest.isEmpty else { return nil }
                let name = rest.prefix { !HTMLTags.isSpace($0) && $0 != UInt8(ascii: "=") }
                rest = rest[name.endIndex...].drop(while: HTMLTags.isSpace)
                var value: ArraySlice<UInt8> = []
                if rest.first == UInt8(ascii: "=") {
                    rest = rest.dropFirst().drop(while: HTMLTags.isSpace)
                    if let quote = rest.first, HTMLTags.isQuote(quote) {
                        value = rest.dropFirst().prefix { $0 != quote }
                        rest = rest[value.endIndex...].dropFirst()
                    } else {
                        value = rest.prefix { !HTMLTags.isSpace($0) }
                        rest = rest[value.endIndex...]
                    }
                }
                if name.elementsEqual(wanted) { return HTMLText.unescaped(String(decoding: value, as: UTF8.self)) }
            }
        }
    }

    enum Part {
        case text(String)
        case tag(Tag)
    }

    private let bytes: [UInt8]
    private var place = 0
    /// The place of the last `>`. No tag begins after it, so nothing is searched there again and again.
    private let lastEnd: Int

    init(_ html: String) {
        bytes = Array(html.utf8)
        lastEnd = bytes.lastIndex(of: UInt8(ascii: ">")) ?? -1
    }

    mutating func next() -> Part? {
        while place < bytes.count {
            let start = place
            if bytes[start] == UInt8(ascii: "<"), let end = end(ofTagAt: start) {
                place = end + 1
                guard let tag = tag(bytes[(start + 1)..<end]) else { continue }
                if !tag.isEnd, ["script", "style"].contains(tag.name) { skip(tag.name) }
                return .tag(tag)
            }
            // A `<` that begins no tag is text that was not escaped.
            place = bytes[(start + 1)...].firstIndex(of: UInt8(ascii: "<")) ?? bytes.count
            return .text(String(decoding: bytes[start..<place], as: UTF8.self))
        }
        return nil
    }

    /// The place of the `>` that ends a tag or comment; nil if there is none.
    private func end(ofTagAt start: Int) -> Int? {
        guard start + 1 < bytes.count else { return nil }
        switch bytes[start + 1] {
        case UInt8(ascii: "!") where bytes[(start + 2)...].starts(with: "--".utf8):
            // A comment that does not end reaches to the end of the text.
            return first("-->", from: start + 2) ?? bytes.count - 1
        case UInt8(ascii: "!"), UInt8(ascii: "?"), UInt8(ascii: "/"): break
        case let byte where Self.isLetter(byte): break
        default: return nil
        }
        var end = start + 1
        while end <= lastEnd {
            if bytes[end] == UInt8(ascii: ">") { return end }
            // A value in quotes may contain `>`.
            if Self.isQuote(bytes[end]), bytes[end - 1] == UInt8(ascii: "="),
                let quote = bytes[(end + 1)...].firstIndex(of: bytes[end]), quote < lastEnd
            {
                end = quote
            }
            end += 1
        }
        return nil
    }

    /// The place of the last byte of a text.
    private func first(_ text: String, from start: Int) -> Int? {
        let wanted = Array(text.utf8)
        guard start + wanted.count <= bytes.count else { return nil }
        return (start...(bytes.count - wanted.count)).first { bytes[$0...].starts(with: wanted) }.map {
            $0 + wanted.count - 1
        }
    }

    /// - Returns: nil for comments and the like.
    private func tag(_ bytes: ArraySlice<UInt8>) -> Tag? {
        let isEnd = bytes.first == UInt8(ascii: "/")
        let rest = isEnd ? bytes.dropFirst() : bytes
        let name = rest.prefix { Self.isLetter($0) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        guard !name.isEmpty else { return nil }
        return Tag(
            name: String(decoding: name, as: UTF8.self).lowercased(), isEnd: isEnd, rest: rest[name.endIndex...])
    }

    /// Goes to the tag that ends a script or style.
    private mutating func skip(_ name: String) {
        let wanted = Array("</\(name)".utf8)
        while place < bytes.count {
            if bytes[place] == wanted[0],
                bytes[place...].prefix(wanted.count).elementsEqual(wanted, by: { $0 == $1 || $0 | 0x20 == $1 })
            {
                return
            }
            place += 1
        }
    }

    fileprivate static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
    fileprivate static func isQuote(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") }
    private static func isLetter(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
    }
}
