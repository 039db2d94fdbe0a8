extension String {
    /// Escapes control and invisible characters as JSON does: `\u001b`. People can then see them, and JSON keeps its meaning.
    /// - Parameter hasLines: whether line ends are our own, and must stay.
    func harmless(hasLines: Bool = false) -> String {
        // A shortcut, because most texts are plain, and some are long.
        if utf8.allSatisfy({ (0x20..<0x7F).contains($0) || hasLines && $0 == 0x0A }) { return self }
        var text = ""
        text.reserveCapacity(utf8.count)
        for scalar in unicodeScalars {
            if scalar == "\t" || hasLines && scalar == "\n" || !scalar.commandsOrHides {
                text.unicodeScalars.append(scalar)
            } else {
                for unit in String(scalar).utf16 {
                    let digits = String(unit, radix: 16)
                    text += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
                }
            }
        }
        return text
    }
}

extension Unicode.Scalar {
    /// Invisible characters that some languages and emoji need: joiners, direction marks (which have no more effect
    /// than a letter of such a language) and the soft hyphen.
    private static let ofWords: Set<Unicode.Scalar> = [
        "\u{ad}", "\u{61c}", "\u{200c}", "\u{200d}", "\u{200e}", "\u{200f}",
    ]

    /// Whether the character is an escape, ends a line, overrides the direction of the following text, or has no width.
    fileprivate var commandsOrHides: Bool {
        switch properties.generalCategory {
        case .control, .lineSeparator, .paragraphSeparator: true
        // Some characters of this category are visible.
        case .format: properties.isDefaultIgnorableCodePoint && !Self.ofWords.contains(self)
        default: false
        }
    }
}
