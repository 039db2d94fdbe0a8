import Foundation

/// Brings the input of people into its plain form, for commands, pages, APIs and imported files alike. Raw tuples stay as they are.
extension PostRules {
    /// The message with `\n` at the ends of lines, whichever system wrote it, and without a byte-order mark.
    package static func plain(message: String) -> String {
        let text = message.utf8.first == 0xEF ? message.drop { $0 == byteOrderMark } : message[...]
        guard text.utf8.contains(UInt8(ascii: "\r")) else { return String(text) }
        // A Windows line end is a single character in Swift.
        return text.split(omittingEmptySubsequences: false) { $0 == "\r\n" || $0 == "\n" || $0 == "\r" }
            .joined(separator: "\n")
    }

    /// The topic without a leading `#`, and with accents in one form, however they were typed.
    package static func plain(topic: String) -> String {
        if topic.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "#") }) { return topic }
        return bare(topic, signs: ["#", "\u{FF03}"]).precomposedStringWithCanonicalMapping
    }

    /// The user's name without a leading `@`.
    package static func plain(user: String) -> String {
        if user.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "@") }) { return user }
        return bare(user, signs: ["@", "\u{FF20}"])
    }

    /// A display name or title without characters that turn the direction of the text after it. It is empty if nothing of it is visible.
    package static func plain(title: String) -> String {
        if title.utf8.allSatisfy({ (0x21..<0x7F).contains($0) }) { return title }
        let scalars = title.unicodeScalars.filter { !$0.properties.isBidiControl || $0.isDirectionMark }
        return bare(String(String.UnicodeScalarView(scalars)), signs: [])
    }

    private static let byteOrderMark: Character = "\u{feff}"

    /// The name without these signs before it, and without invisible characters around it.
    private static func bare(_ name: String, signs: [Character]) -> String {
        func isBlank(_ character: Character) -> Bool { character.unicodeScalars.allSatisfy(\.isBlank) }
        let rest = name.drop { isBlank($0) || signs.contains($0) }
        return rest.lastIndex { !isBlank($0) }.map { String(rest[...$0]) } ?? ""
    }
}
