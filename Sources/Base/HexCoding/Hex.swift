/// Hexadecimal text in lower case, with two digits for each byte.
///
/// Names of files, ids and signatures contain this text, so each value has exactly one: `decode` refuses upper case.
/// The module imports nothing, so that pure modules such as `Raft` can use it.
package enum Hex {
    package static func encode(_ bytes: [UInt8]) -> String {
        String(unsafeUninitializedCapacity: 2 * bytes.count) { text in
            for (offset, byte) in bytes.enumerated() {
                text[2 * offset] = digit(byte >> 4)
                text[2 * offset + 1] = digit(byte & 15)
            }
            return 2 * bytes.count
        }
    }

    /// Always 16 digits, so that the texts sort like the numbers.
    package static func encode(_ number: UInt64) -> String {
        encode(withUnsafeBytes(of: number.bigEndian) { Array($0) })
    }

    /// Nil unless the text is the encoding of exactly `byteCount` bytes.
    package static func decode(_ text: String, byteCount: Int) -> [UInt8]? {
        guard text.utf8.count == 2 * byteCount else { return nil }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(byteCount)
        var digits = text.utf8.makeIterator()
        while let first = digits.next(), let second = digits.next() {
            guard let high = value(first), let low = value(second) else { return nil }
            bytes.append(high << 4 | low)
        }
        return bytes
    }

    private static func digit(_ value: UInt8) -> UInt8 {
        value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
    }

    private static func value(_ digit: UInt8) -> UInt8? {
        switch digit {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
        default: nil
        }
    }
}
