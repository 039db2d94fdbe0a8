/// A text in a YAML document, and its meaning according to the types of YAML 1.1.
public struct YAMLScalar: Equatable, Sendable {
    /// The text after escapes and folded lines have been resolved. It may contain NUL.
    public let text: String
    /// Whether the text can mean something other than a string. It cannot in quotes, in a block or with the tag `!!str`.
    let isPlain: Bool

    public var isNull: Bool { isPlain && ["", "~", "null", "Null", "NULL"].contains(text) }

    /// The value of `true`, `yes`, `on` and their opposites, in any case. The letters `y` and `n` are strings.
    public var bool: Bool? {
        guard isPlain else { return nil }
        switch text.lowercased() {
        case "true", "yes", "on": return true
        case "false", "no", "off": return false
        default: return nil
        }
    }

    /// The value of `12`, `1_000`, `0x1F`, `0b11`, the octal `017` or `0o17`, or `1:30` in base 60. Nil if it overflows.
    public var int: Int? {
        guard let (isNegative, digits) = signedNumber, let magnitude = Self.magnitude(of: digits) else { return nil }
        return Int(exactly: isNegative ? -Int128(magnitude) : Int128(magnitude))
    }

    /// The value of a finite number such as `1.5`, `1e3` or `1:30.5`.
    public var double: Double? {
        guard let (isNegative, digits) = signedNumber else { return nil }
        var magnitude = 0.0
        for place in digits.split(separator: ":", omittingEmptySubsequences: false) {
            // `Double` would also read a sign, hexadecimal digits, "inf" and "nan".
            guard Self.beginsNumber(place), place.allSatisfy("0123456789.eE+-".contains), let value = Double(place)
            else { return nil }
            magnitude = magnitude * 60 + value
        }
        return magnitude.isFinite ? (isNegative ? -magnitude : magnitude) : nil
    }

    /// The sign, and the rest without underscores. Nil if the text cannot be a number.
    private var signedNumber: (isNegative: Bool, digits: String)? {
        let digits = text.first == "-" || text.first == "+" ? text.dropFirst() : text[...]
        guard isPlain, Self.beginsNumber(digits) else { return nil }
        return (text.first == "-", digits.filter { $0 != "_" })
    }

    private static func beginsNumber(_ text: Substring) -> Bool { text.first.map("0123456789.".contains) ?? false }

    private static func magnitude(of digits: String) -> UInt64? {
        // `UInt64` would read a sign after a prefix or a colon.
        guard !digits.contains(where: "+-".contains) else { return nil }
        guard digits.contains(":") else {
            for (prefix, radix) in [("0x", 16), ("0b", 2), ("0o", 8)] where digits.hasPrefix(prefix) {
                return UInt64(digits.dropFirst(prefix.count), radix: radix)
            }
            return UInt64(digits, radix: digits.hasPrefix("0") ? 8 : 10)
        }
        var total: UInt64 = 0
        for place in digits.split(separator: ":", omittingEmptySubsequences: false) {
            guard let value = UInt64(place), let next = UInt64(exactly: UInt128(total) * 60 + UInt128(value)) else {
                return nil
            }
            total = next
        }
        return total
    }
}
