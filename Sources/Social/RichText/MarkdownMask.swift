/// Hides from the parser those characters that CommonMark takes for markup, but people on a microblog do not.
///
/// The copy is as long as the source, and readers get their text from the source. So the replacements are never shown.
struct MarkdownMask {
    private(set) var bytes: [UInt8]

    init(_ source: [UInt8]) {
        bytes = source
        var offset = 0
        while offset < bytes.count { offset = max(offset + 1, mask(at: offset)) }
    }

    /// - Returns: the offset up to which there is nothing more to mask.
    private mutating func mask(at start: Int) -> Int {
        switch Unicode.Scalar(bytes[start]) {
        case "]" where has("(", at: start + 1):
            // `items[0](x)` stays text, because only a safe address makes a link.
            let address = has("<", at: start + 2) ? start + 3 : start + 2
            if isAddress(at: address) { return end(ofAddressAt: address) }
            bytes[start + 1] = UInt8(ascii: ",")
        // Definitions of links would hide lines, and pictures are not embedded.
        case "]" where has(":", at: start + 1): bytes[start + 1] = UInt8(ascii: ",")
        case "!" where has("[", at: start + 1): bytes[start] = UInt8(ascii: ",")
        case "<" where isAddress(at: start + 1): return end(ofAddressAt: start + 1)
        case "h" where has("http://", at: start) || has("https://", at: start):
            // Signs at the end of a bare address may close an emphasis.
            let end = end(ofAddressAt: start)
            let trailing = bytes[start..<end].reversed().prefix { "*_~.,;:!?\"'".utf8.contains($0) }.count
            hideEmphasis(in: start..<end - trailing)
            return end
        case ":":
            let code = bytes[(start + 1)...].prefix(CustomEmoji.codeLength.upperBound).prefix(while: Self.isOfCode)
            if has(":", at: code.endIndex) { hideEmphasis(in: code.indices) }
        // `@_ann and @bob_` names these two, and not `bob`.
        case "@", "#": hideEmphasis(in: bytes[(start + 1)...].prefix { $0 == UInt8(ascii: "_") }.indices)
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

    private func isAddress(at offset: Int) -> Bool {
        offset < bytes.count && FormattedText.isSafe(bytes[offset...].prefix(8).string)
    }

    private func end(ofAddressAt start: Int) -> Int {
        var depth = 0
        return bytes[start...].prefix { byte in
            depth += byte == UInt8(ascii: "(") ? 1 : byte == UInt8(ascii: ")") ? -1 : 0
            return depth >= 0 && byte > 0x20 && !"<>]`".utf8.contains(byte)
        }.endIndex
    }

    private static func isOfCode(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-") || (0x30...0x39).contains(byte)
            || (0x61...0x7a).contains(byte | 0x20)
    }

    private mutating func hideEmphasis(in range: Range<Int>) {
        for offset in range where "*_~".utf8.contains(bytes[offset]) { bytes[offset] = UInt8(ascii: "x") }
    }
}
