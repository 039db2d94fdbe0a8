/// A sentence for people that can be translated. Its English text is the key of the translations.
///
/// A literal becomes a phrase: the key of `"At maximum \(limit) characters"` is `At maximum {1} characters`.
package struct Phrase: Equatable, Sendable, CustomStringConvertible {
    package indirect enum Argument: Equatable, Sendable {
        case text(String)
        case number(Int)
        case phrase(Phrase)
    }

    package let key: String
    package let arguments: [Argument]
    /// Whether the text begins with a capital and ends with a full stop.
    private(set) var isSentence = false

    package init(key: String, arguments: [Argument]) {
        self.key = key
        self.arguments = arguments
    }

    /// Makes a phrase that is the same in every language, such as a user's own words.
    package init(verbatim text: String) { self.init(key: "{1}", arguments: [.text(text)]) }

    package var sentence: Phrase {
        var phrase = self
        phrase.isSentence = true
        return phrase
    }

    /// The phrase in English.
    package var description: String {
        let text = Self.fill(key, arguments) { argument in
            switch argument {
            case .text(let text): text
            case .number(let number): String(number)
            case .phrase(let phrase): phrase.description
            }
        }
        return isSentence ? text.sentence : text
    }

    /// Replaces the numbers in braces by the arguments.
    static func fill(_ text: String, _ arguments: [Argument], _ write: (Argument) -> String) -> String {
        guard !arguments.isEmpty else { return text }
        // Searching characters instead of bytes would take most of a translation's time.
        var text = text
        return text.withUTF8 { bytes in
            func piece(_ range: Range<Int>) -> String { String(decoding: bytes.extracting(range), as: UTF8.self) }
            var (filled, start) = ("", 0)
            while let open = bytes[start...].firstIndex(of: UInt8(ascii: "{")),
                let close = bytes[open...].firstIndex(of: UInt8(ascii: "}"))
            {
                let number = Int(piece(open + 1..<close)) ?? 0
                filled += piece(start..<open)
                filled +=
                    (1...arguments.count).contains(number) ? write(arguments[number - 1]) : piece(open..<close + 1)
                start = close + 1
            }
            filled += piece(start..<bytes.count)
            return filled
        }
    }
}

extension Phrase: ExpressibleByStringInterpolation {
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var key = ""
        fileprivate var arguments: [Argument] = []

        package init(literalCapacity: Int, interpolationCount: Int) {}

        package mutating func appendLiteral(_ literal: String) { key += literal }
        package mutating func appendInterpolation(_ number: some BinaryInteger) { add(.number(Int(clamping: number))) }
        package mutating func appendInterpolation(_ phrase: Phrase) { add(.phrase(phrase)) }
        package mutating func appendInterpolation(_ text: String) { add(.text(text)) }
        package mutating func appendInterpolation(_ number: Int) { add(.number(number)) }
        package mutating func appendInterpolation(_ text: some StringProtocol) { add(.text(String(text))) }
        package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
            add(.text(value.description))
        }

        private mutating func add(_ argument: Argument) {
            arguments.append(argument)
            key += arguments.count == 1 ? "{1}" : "{\(arguments.count)}"
        }
    }

    package init(stringLiteral text: String) { self.init(key: text, arguments: []) }
    package init(stringInterpolation text: StringInterpolation) { self.init(key: text.key, arguments: text.arguments) }
}

extension String {
    /// The text with a capital at the beginning and a full stop at the end.
    package var sentence: String {
        prefix(1).uppercased() + dropFirst() + (last.map { ".!?。؟".contains($0) } == true ? "" : ".")
    }
}
