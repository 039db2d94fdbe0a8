/// Removes control characters, and combining marks in stacks that would cover the lines above and below.
package struct ReadableText {
    /// The highest stack of marks on one letter. Words of all languages need fewer.
    private static let markLimit = 8
    private var marks = 0

    package static func filter(_ text: String) -> String {
        if text.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F || $0 == 0x0A }) { return text }
        var filter = ReadableText()
        return String(text.unicodeScalars.filter { filter.admits($0) })
    }

    mutating func admits(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.value < 0x20 && scalar != "\n" && scalar != "\t" || (0x7F...0x9F).contains(scalar.value) {
            return false
        }
        switch scalar.isASCII ? .otherLetter : scalar.properties.generalCategory {
        case .nonspacingMark, .enclosingMark: marks += 1
        // An invisible character does not end the stack.
        case .format: break
        default: marks = 0
        }
        return marks <= Self.markLimit
    }
}
