/// Splits HTML into text and tags. It leaves out comments, declarations, and the content of scripts and styles.
///
/// Strangers send this HTML, so the tokenizer accepts any bytes, and its time is proportional to their number. It needs
/// no character encoding, because the encodings of pages have `<`, `>` and quotation marks at the places of ASCII.
package struct HTMLTokenizer {
    package enum Token {
        /// Entities are not decoded.
        case text(ArraySlice<UInt8>)
        case tag(Tag)
    }

    package struct Tag {
        /// In lower case, without the slash of an end tag.
        package let name: String
        package let isEnd: Bool
        /// Most attributes are never read, so they are parsed on demand.
        fileprivate let attributes: ArraySlice<UInt8>

        /// The value of the first attribute with this name, or nil if there is none. Entities are not decoded.
        /// - Parameter wanted: in lower case.
        package subscript(wanted: String) -> ArraySlice<UInt8>? {
            var reader = HTMLTokenizer(rest: attributes)
            while let (name, value) = reader.attribute() {
                if name.elementsEqual(wanted.utf8, by: { $0.lowercased == $1 }) { return value }
            }
            return nil
        }
    }

    /// Longer names of tags are cut.
    private static let nameLimit = 32

    private var rest: ArraySlice<UInt8>

    package init(_ bytes: [UInt8]) { rest = bytes[...] }
    private init(rest: ArraySlice<UInt8>) { self.rest = rest }

    /// - Returns: nil at the end. If the bytes end within a tag, that tag is text.
    package mutating func next() -> Token? {
        while let first = rest.first {
            let start = rest
            rest = rest.dropFirst()
            guard first == UInt8(ascii: "<"), let second = rest.first, second.isLetter || "/!?".utf8.contains(second)
            else {
                // A `<` that begins no tag is text that was not escaped.
                take { $0 != UInt8(ascii: "<") }
                return .text(start[..<rest.startIndex])
            }
            if rest.starts(with: "!--".utf8) {
                // The search includes these dashes, because `<!-->` is a whole comment.
                skip(to: "-->")
                rest = rest.dropFirst(3)
                continue
            }
            let tag = tag()
            guard rest.popFirst() != nil else { return .text(start) }
            guard let tag else { continue }
            if !tag.isEnd, tag.name == "script" || tag.name == "style" { skip(to: "</\(tag.name)") }
            return .tag(tag)
        }
        return nil
    }

    /// Reads up to the end tag of an element that has no elements within it, such as `title`.
    /// - Parameter name: in lower case.
    package mutating func text(of name: String) -> ArraySlice<UInt8> {
        let start = rest
        skip(to: "</\(name)")
        return start[..<rest.startIndex]
    }

    /// Reads from after a `<` up to its `>`, or to the end.
    /// - Returns: nil for a declaration, such as `<!DOCTYPE html>`.
    private mutating func tag() -> Tag? {
        let isEnd = rest.first == UInt8(ascii: "/")
        if isEnd { rest = rest.dropFirst() }
        guard rest.first?.isLetter == true else {
            take { $0 != UInt8(ascii: ">") }
            return nil
        }
        let name = take { !$0.endsName }.prefix(Self.nameLimit)
        let start = rest
        while attribute() != nil {}
        return Tag(
            name: String(decoding: name, as: UTF8.self).lowercased(), isEnd: isEnd,
            attributes: start[..<rest.startIndex])
    }

    /// - Returns: nil at the tag's `>`, or at the end.
    private mutating func attribute() -> (name: ArraySlice<UInt8>, value: ArraySlice<UInt8>)? {
        take { $0.isSpace || $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "=") }
        guard let first = rest.first, first != UInt8(ascii: ">") else { return nil }
        let name = take { !$0.endsName && $0 != UInt8(ascii: "=") }
        take { $0.isSpace }
        guard rest.first == UInt8(ascii: "=") else { return (name, []) }
        rest = rest.dropFirst()
        take { $0.isSpace }
        return (name, value())
    }

    private mutating func value() -> ArraySlice<UInt8> {
        guard let quote = rest.first, quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'") else {
            return take { !$0.isSpace && $0 != UInt8(ascii: ">") }
        }
        rest = rest.dropFirst()
        // A quote that never closes ends with its tag. The search fails only for the last quote, so time stays linear.
        guard let end = rest.firstIndex(of: quote) else { return take { $0 != UInt8(ascii: ">") } }
        let value = rest[..<end]
        rest = rest[(end + 1)...]
        return value
    }

    /// Moves to the next place with this text in small or capital letters, or to the end.
    private mutating func skip(to text: String) {
        let text = Array(text.utf8)
        while true {
            take { $0 != text[0] }
            if rest.isEmpty || rest.starts(with: text, by: { $0.lowercased == $1 }) { return }
            rest = rest.dropFirst()
        }
    }

    @discardableResult
    private mutating func take(while belongs: (UInt8) -> Bool) -> ArraySlice<UInt8> {
        var end = rest.startIndex
        while end < rest.endIndex, belongs(rest[end]) { end += 1 }
        let taken = rest[rest.startIndex..<end]
        rest = rest[end..<rest.endIndex]
        return taken
    }
}

extension UInt8 {
    fileprivate var isSpace: Bool { self <= 0x20 }
    fileprivate var isLetter: Bool { self | 0x20 >= UInt8(ascii: "a") && self | 0x20 <= UInt8(ascii: "z") }
    fileprivate var lowercased: UInt8 { isLetter ? self | 0x20 : self }
    fileprivate var endsName: Bool { isSpace || self == UInt8(ascii: "/") || self == UInt8(ascii: ">") }
}
