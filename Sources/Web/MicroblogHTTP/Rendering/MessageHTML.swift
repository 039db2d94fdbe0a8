import Microblog
import RichText

/// Helpers for users' texts in HTML. `TextHTML` renders whole texts.
package enum MessageHTML {
    package static func escape(_ text: some StringProtocol) -> String { HTMLText.escaped(text) }

    /// Replaces control characters with U+FFFD, except newline and tab.
    package static func withoutControls(_ text: String) -> String {
        func isControl(_ scalar: Unicode.Scalar) -> Bool {
            scalar.properties.generalCategory == .control && scalar != "\n" && scalar != "\t"
        }
        var last: UInt8 = 0
        // Whole pages pass here, so look at bytes. Control characters from U+0080 on have two bytes, and the first is 0xC2.
        let hasAny = text.utf8.contains { byte in
            defer { last = byte }
            return byte < 0x20 && byte != 0x0a && byte != 0x09 || byte == 0x7f || last == 0xc2 && byte < 0xa0
        }
        guard hasAny else { return text }
        let scalars = PostRules.plain(message: text).unicodeScalars.map { isControl($0) ? "\u{fffd}" : $0 }
        return String(String.UnicodeScalarView(scalars))
    }

    /// Whether the message is laid out in columns, as drawings and tables are: several lines contain runs of spaces.
    package static func isVerbatim(_ message: String) -> Bool {
        // Nearly no message has so many lines.
        guard message.utf8.count(where: { $0 == UInt8(ascii: "\n") }) >= 2 else { return false }
        let lines = message.split(separator: "\n")
        let drawn = lines.filter { line in
            let inner = line.drop { $0 == " " || $0 == "\t" }
            return !inner.hasPrefix("--") && (inner.contains("    ") || (inner.contains("\t") && !inner.hasPrefix("—")))
        }
        return lines.count >= 3 && drawn.count * 2 >= lines.count
    }
}
