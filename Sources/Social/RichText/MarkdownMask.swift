import BlogText

/// Hides from the parser those characters that CommonMark takes for markup, but people on a microblog do not.
///
/// The copy is as long as the source, and readers get their text and addresses from the source. So the replacements are never shown.
struct MarkdownMask {
    private(set) var bytes: [UInt8]

    init(_ source: [UInt8]) {
        bytes = source
        if source.withUnsafeBytes(MessagePart.mayHaveMore), source.contains(where: Self.isInlineMarkup) {
            maskReferences(in: UnescapedText(source[...]))
        }
        var offset = 0
        while offset < bytes.count { offset = max(offset + 1, mask(at: offset)) }
    }

    /// Signs within a name or address belong to it, as in `@bob_@b.example`. Those at its end may close an emphasis.
    private mutating func maskReferences(in text: UnescapedText) {
        for (_, range) in text.references {
            let trailing = text.bytes[range].reversed().prefix { "*_~.,;:!?'".utf8.contains($0) }.count
            for origin in text.origins[range.dropLast(trailing)] where origin.count == 1 { hideMarkup(in: origin) }
        }
    }

    /// - Returns: the offset up to which there is nothing more to mask.
    private mutating func mask(at start: Int) -> Int {
        switch Unicode.Scalar(bytes[start]) {
        case "\\" where UnescapedText.isEscape(at: start, in: bytes[...]): return start + 2
        case "]" where has("(", at: start + 1):
            // `items[0](x)` stays text, because only a safe address makes a link.
            let address = bytes[Self.startOfAddress(after: start, in: bytes)...].prefix(16).prefix { $0 > 0x20 }
            if !FormattedText.isSafe(UnescapedText(address).bytes[...].string) { bytes[start + 1] = UInt8(ascii: ",") }
        // Definitions of links would hide lines, and pictures are not embedded.
        case "]" where has(":", at: start + 1): bytes[start + 1] = UInt8(ascii: ",")
        case "!" where has("[", at: start + 1): bytes[start] = UInt8(ascii: ",")
        case ":":
            let code = bytes[(start + 1)...].prefix(CustomEmoji.codeLength.upperBound).prefix(while: Self.isOfCode)
            if has(":", at: code.endIndex) { hideMarkup(in: code.indices) }
        case "~":
            let run = bytes[start...].prefix { $0 == UInt8(ascii: "~") }
            // `5~10 or 20~30` is not struck.
            if run.count == 1 { bytes[start] = UInt8(ascii: ",") }
            return run.endIndex
        default: break
        }
        return start
    }

    private func has(_ text: String, at offset: Int) -> Bool {
        offset <= bytes.count && bytes[offset...].starts(with: text.utf8)
    }

    /// Skips the `](` at an offset, and what may stand before the address: white space, the marks of a quotation, and `<`.
    static func startOfAddress(after label: Int, in bytes: [UInt8]) -> Int {
        let rest = bytes[label...].dropFirst(2).drop { $0 <= 0x20 || $0 == UInt8(ascii: ">") }
        return rest.startIndex + (rest.first == UInt8(ascii: "<") ? 1 : 0)
    }

    private static func isInlineMarkup(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "*", "_", "~", "[", "]": true
        default: false
        }
    }

    private static func isOfCode(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-") || (0x30...0x39).contains(byte)
            || (0x61...0x7a).contains(byte | 0x20)
    }

    private mutating func hideMarkup(in range: Range<Int>) {
        for offset in range where Self.isInlineMarkup(bytes[offset]) { bytes[offset] = UInt8(ascii: "x") }
    }
}
