/// Reads text as people save it: UTF-8 with or without a byte-order mark, UTF-16 with one, and any line ends.
public enum InputText {
    /// The text with plain line ends and without its mark. Text with a mark is converted to UTF-8.
    public static func plain(_ bytes: [UInt8]) -> [UInt8] {
        var decoder = MarkDecoder()
        return withPlainLineEnds(decoder.decode(bytes, isLast: true))
    }

    /// - Parameter name: the input's name for errors.
    /// - Throws: an error with the first place that is not UTF-8, and the encoding that the text seems to have.
    public static func text(_ bytes: [UInt8], of name: String) throws(InputError) -> String {
        do throws(NoText) { return try text(bytes) } catch { throw problem(error, name) }
    }

    package static func text(_ bytes: [UInt8]) throws(NoText) -> String {
        let plain = plain(bytes)
        guard !plain.contains(0), let text = String(validating: plain, as: UTF8.self) else {
            let (line, column) = place(in: plain)
            throw NoText(line: line, column: column, encoding: encoding(of: bytes))
        }
        return text
    }

    private static func withPlainLineEnds(_ bytes: [UInt8]) -> [UInt8] {
        let (feed, carriageReturn) = (UInt8(ascii: "\n"), UInt8(ascii: "\r"))
        guard bytes.contains(carriageReturn) else { return bytes }
        var plain: [UInt8] = []
        plain.reserveCapacity(bytes.count)
        var last: UInt8 = 0
        for byte in bytes {
            if byte == carriageReturn {
                plain.append(feed)
            } else if byte != feed || last != carriageReturn {
                plain.append(byte)
            }
            last = byte
        }
        return plain
    }

    // MARK: - Invalid text

    /// The first place that is not UTF-8.
    package struct NoText: Error {
        package var line: Int
        package var column: Int
        fileprivate var encoding: Encoding

        /// The encoding that the text seems to have; nil if it is damaged, or no text.
        package var encodingName: String? {
            switch encoding {
            case .latin: "Latin-1 (Windows-1252)"
            case .unmarkedUTF16(let name): name
            case .damagedUTF16, .none: nil
            }
        }
    }

    private static func problem(_ found: NoText, _ name: String) -> InputError {
        let words =
            switch found.encoding {
            case .latin: "Latin-1 (Windows-1252). \(advice("WINDOWS-1252"))"
            case .unmarkedUTF16(let name): "UTF-16 without a byte-order mark. \(advice(name))"
            case .damagedUTF16: "UTF-16 that is damaged or cut short there"
            case .none: "binary data, such as a picture, an archive or a program"
            }
        return InputError(
            "\(name), line \(found.line), column \(found.column)", "is not UTF-8: the file seems to be \(words)")
    }

    private static func advice(_ encoding: String) -> String {
        "Save it as UTF-8, in an editor or with: iconv -f \(encoding) -t UTF-8 OLD > NEW"
    }

    /// The place of the first character that is 0 or not valid UTF-8.
    private static func place(in text: [UInt8]) -> (line: Int, column: Int) {
        var (line, column) = (1, 1)
        var bytes = text.makeIterator()
        var parser = Unicode.UTF8.ForwardParser()
        while case .valid(let scalar) = parser.parseScalar(from: &bytes), scalar.first != 0 {
            if scalar.first == UInt8(ascii: "\n") {
                line = line + 1
                column = 1
            } else {
                column += 1
            }
        }
        return (line, column)
    }

    fileprivate enum Encoding {
        case latin
        /// UTF-16 without a mark. The text is iconv's name for it.
        case unmarkedUTF16(String)
        case damagedUTF16
        case none
    }

    /// Guesses the encoding from the distribution of zero bytes.
    private static func encoding(of bytes: [UInt8]) -> Encoding {
        if MarkDecoder.isMarkedUTF16(bytes) { return .damagedUTF16 }
        let head = bytes.prefix(1_024)
        let zeros = head.indices.filter { head[$0] == 0 }
        guard let first = zeros.first else { return .latin }
        // In UTF-16, every second byte of ASCII letters is 0.
        let isHalf = zeros.count * 4 > head.count && zeros.allSatisfy { $0 % 2 == first % 2 }
        return isHalf ? .unmarkedUTF16(first % 2 == 0 ? "UTF-16BE" : "UTF-16LE") : .none
    }
}

/// Converts text with a byte-order mark to UTF-8, piece by piece. Text without a mark stays as it is.
package struct MarkDecoder {
    private enum Encoding {
        case unknown, plain
        case utf16(isBigEndian: Bool)
    }

    private var encoding = Encoding.unknown
    /// Bytes that have no meaning before more arrive.
    private var pending: [UInt8] = []

    package init() {}

    static func isMarkedUTF16(_ bytes: [UInt8]) -> Bool {
        bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
    }

    /// - Returns: the converted bytes, which may be none yet.
    package mutating func decode(_ piece: [UInt8], isLast: Bool) -> [UInt8] {
        var bytes = pending.isEmpty ? piece : pending + piece
        pending = []
        if case .unknown = encoding {
            guard bytes.count >= 3 || isLast else {
                pending = bytes
                return []
            }
            if Self.isMarkedUTF16(bytes) {
                encoding = .utf16(isBigEndian: bytes[0] == 0xFE)
                bytes.removeFirst(2)
            } else {
                encoding = .plain
                if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { bytes.removeFirst(3) }
            }
        }
        guard case .utf16(let isBigEndian) = encoding else { return bytes }
        return utf8(bytes, isBigEndian, isLast: isLast)
    }

    /// Converts UTF-16 to UTF-8. Invalid characters become 0xFF, which UTF-8 never contains.
    private mutating func utf8(_ bytes: [UInt8], _ isBigEndian: Bool, isLast: Bool) -> [UInt8] {
        func unit(_ index: Int) -> UInt32 {
            let (first, second) = (UInt32(bytes[index]), UInt32(bytes[index + 1]))
            return isBigEndian ? first << 8 | second : second << 8 | first
        }
        var text: [UInt8] = []
        text.reserveCapacity(bytes.count)
        var index = 0
        while index + 1 < bytes.count {
            var value = unit(index)
            var length = 2
            // This is the first half of a character beyond the first 65,536.
            if (0xD800..<0xDC00).contains(value) {
                guard index + 3 < bytes.count else { break }
                let second = unit(index + 2)
                if (0xDC00..<0xE000).contains(second) {
                    value = 0x10000 + (value - 0xD800) << 10 + (second - 0xDC00)
                    length = 4
                }
            }
            if let scalar = Unicode.Scalar(value) {
                text.append(contentsOf: scalar.utf8)
            } else {
                text.append(0xFF)
            }
            index += length
        }
        pending = Array(bytes[index...])
        if isLast, !pending.isEmpty { text.append(0xFF) }
        return text
    }
}
