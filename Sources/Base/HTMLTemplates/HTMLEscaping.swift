/// Escapes text, for templates and for `HTML`.
///
/// Control characters except tabs and newlines become U+FFFD, but templates turn `\r\n` and `\r` into `\n`. Escaping
/// also replaces the characters that end a text or a quoted attribute, and U+FFFE and U+FFFF, which XML does not allow.
///
/// This works on bytes. Swift's `Character` would hide a quotation mark that carries an accent.
enum HTMLEscaping {
    private static let inHTML: UInt8 = 1
    private static let inText: UInt8 = 2

    /// For each byte, the kinds of values in which a character that begins with it may need a replacement.
    private static let suspects: [UInt8] = (0...UInt8.max).map { byte in
        switch Unicode.Scalar(byte) {
        case "\n", "\t": 0
        case "\0"..<" ", "\u{7F}", "\u{C2}": inHTML | inText
        case "&", "<", ">", "\"", "'", "\u{EF}": inText
        default: 0
        }
    }

    /// Escapes a text for `HTML`.
    static func escaped(_ text: String) -> String {
        var text = text
        // Most texts need no change.
        guard text.withUTF8({ nextSuspect(in: $0, from: 0, inText) != nil }) else { return text }
        var output: [UInt8] = []
        output.reserveCapacity(text.utf8.count + 32)
        append(text, isEscaped: true, convertsLineEnds: false, to: &output)
        return String(decoding: output, as: UTF8.self)
    }

    static func append(_ value: String, isEscaped: Bool, convertsLineEnds: Bool = true, to output: inout [UInt8]) {
        var value = value
        let kind = isEscaped ? inText : inHTML
        value.withUTF8 { bytes in
            // The bytes before `copied` are in the output.
            var (copied, index) = (0, 0)
            while let suspect = nextSuspect(in: bytes, from: index, kind) {
                index = suspect + 1
                guard let (text, length) = replacement(at: suspect, in: bytes, convertsLineEnds) else { continue }
                output.append(contentsOf: bytes.extracting(copied..<suspect))
                output.append(contentsOf: text.utf8)
                index = suspect + length
                copied = index
            }
            output.append(contentsOf: bytes.extracting(copied...))
        }
    }

    private static func nextSuspect(in bytes: UnsafeBufferPointer<UInt8>, from start: Int, _ kind: UInt8) -> Int? {
        suspects.withUnsafeBufferPointer { suspects in
            var index = start
            while index < bytes.count {
                if kind == inHTML { index = endOfPlainBlocks(in: bytes, from: index) }
                let end = kind == inHTML ? min(bytes.count, index &+ blockBytes) : bytes.count
                while index < end {
                    if suspects[Int(bytes[index])] & kind != 0 { return index }
                    index &+= 1
                }
            }
            return nil
        }
    }

    private static let blockBytes = 64

    /// Skips the blocks of markup that have no suspect. The inner loop has no branch, so the compiler vectorises it.
    private static func endOfPlainBlocks(in bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> Int {
        func bit(_ isSet: Bool) -> UInt8 { isSet ? 1 : 0 }
        var index = start
        while index &+ blockBytes <= bytes.count {
            var found: UInt8 = 0
            for offset in 0..<blockBytes {
                let byte = bytes[index &+ offset]
                found |= bit(byte < 0x20) & bit(byte != 0x0A) | bit(byte == 0x7F) | bit(byte == 0xC2)
            }
            guard found == 0 else { break }
            index &+= blockBytes
        }
        return index
    }

    /// Returns the text that replaces a suspect character, and the number of bytes that it replaces. A `String` is valid UTF-8, so each
    /// character has all its bytes.
    private static func replacement(at index: Int, in bytes: UnsafeBufferPointer<UInt8>, _ convertsLineEnds: Bool)
        -> (text: String, length: Int)?
    {
        switch Unicode.Scalar(bytes[index]) {
        case "&": ("&amp;", 1)
        case "<": ("&lt;", 1)
        case ">": ("&gt;", 1)
        case "\"": ("&quot;", 1)
        case "'": ("&#39;", 1)
        case "\r" where convertsLineEnds:
            ("\n", index + 1 < bytes.count && bytes[index + 1] == UInt8(ascii: "\n") ? 2 : 1)
        // U+0080 to U+009F are C2 80 to C2 9F.
        case "\u{C2}": bytes[index + 1] <= 0x9F ? ("\u{FFFD}", 2) : nil
        // U+FFFE and U+FFFF are EF BF BE and EF BF BF.
        case "\u{EF}": bytes[index + 1] == 0xBF && bytes[index + 2] >= 0xBE ? ("\u{FFFD}", 3) : nil
        default: ("\u{FFFD}", 1)
        }
    }
}
