/// The short codes that people read in one place and type in another.
package enum TypedDigits {
    /// Eight digits.
    /// - Parameter bytes: at least seven that nobody can predict.
    package static func make(from bytes: [UInt8]) -> String {
        let number = bytes.prefix(7).reduce(0) { $0 << 8 | Int($1) }
        return String(String(100_000_000 + number % 100_000_000).dropFirst())
    }

    /// Drops spaces and hyphens, and converts the digits of Arabic and Japanese keyboards.
    package static func plain(_ typed: String) -> String {
        typed.prefix(64).filter { !$0.isWhitespace && $0 != "-" }.map { $0.wholeNumberValue.map { String($0) } ?? "?" }
            .joined()
    }
}
