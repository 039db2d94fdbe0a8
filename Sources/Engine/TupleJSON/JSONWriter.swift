import HexCoding

extension JSON {
    /// The JSON text in UTF-8, without superfluous space. Reading it gives the same value again, bit for bit.
    package var bytes: [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(writtenCount * 3 / 2)
        write(into: &bytes)
        return bytes
    }

    /// Bytes of the finished texts in this value, which are most of a large answer.
    private var writtenCount: Int {
        switch self {
        case .array(let elements): elements.reduce(0) { $0 + $1.writtenCount }
        case .object(let members): members.reduce(0) { $0 + ($1.written?.count ?? $1.value.writtenCount) }
        default: 0
        }
    }

    package func write(into bytes: inout [UInt8]) {
        switch self {
        case .null: bytes.append("null")
        case .bool(let value): bytes.append(value ? "true" : "false")
        case .int(let value): Self.write(value, into: &bytes)
        // Swift always writes a fraction or an exponent, so that readers get a double again.
        case .double(let value): bytes += value.description.utf8
        case .string(let value): Self.write(value, into: &bytes)
        case .array(let elements):
            var separator = UInt8(ascii: "[")
            if elements.isEmpty { bytes.append(separator) }
            // A span lends its elements. Iterating over the array would copy each.
            let span = elements.span
            for index in span.indices {
                bytes.append(separator)
                span[index].write(into: &bytes)
                separator = UInt8(ascii: ",")
            }
            bytes.append(UInt8(ascii: "]"))
        case .object(let members):
            var separator = UInt8(ascii: "{")
            if members.isEmpty { bytes.append(separator) }
            let span = members.span
            for index in span.indices {
                bytes.append(separator)
                span[index].write(into: &bytes)
                separator = UInt8(ascii: ",")
            }
            bytes.append(UInt8(ascii: "}"))
        }
    }

    /// The members of an object as text for `Member.init(written:)`.
    package var writtenMembers: [UInt8] { Array(bytes.dropFirst().dropLast()) }

    private static func write(_ number: Int64, into bytes: inout [UInt8]) {
        // Most numbers are small counts.
        if (0..<10).contains(number) { return bytes.append(UInt8(ascii: "0") + UInt8(number)) }
        bytes += String(number).utf8
    }

    fileprivate static func write(_ text: String, into bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "\""))
        // Use the string's memory directly. Going through its bytes one by one takes many times as long.
        if text.utf8.withContiguousStorageIfAvailable({ write($0, into: &bytes) }) == nil {
            Array(text.utf8).withUnsafeBufferPointer { write($0, into: &bytes) }
        }
        bytes.append(UInt8(ascii: "\""))
    }

    private static func write(_ text: UnsafeBufferPointer<UInt8>, into bytes: inout [UInt8]) {
        var start = 0
        for offset in text.indices where !isPlain(text[offset]) {
            bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[start..<offset]))
            escape(text[offset], into: &bytes)
            start = offset + 1
        }
        bytes.append(contentsOf: UnsafeBufferPointer(rebasing: text[start...]))
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        byte >= 0x20 && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\") && byte != 0x7f
    }

    private static func escape(_ byte: UInt8, into bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "\\"))
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"): bytes.append(byte)
        case UInt8(ascii: "\n"): bytes.append(UInt8(ascii: "n"))
        case UInt8(ascii: "\r"): bytes.append(UInt8(ascii: "r"))
        case UInt8(ascii: "\t"): bytes.append(UInt8(ascii: "t"))
        default:
            bytes += "u00".utf8
            bytes += Hex.encode([byte]).utf8
        }
    }
}

extension JSON.Member {
    fileprivate func write(into bytes: inout [UInt8]) {
        if let written { return bytes.append(contentsOf: written) }
        JSON.write(name, into: &bytes)
        bytes.append(UInt8(ascii: ":"))
        value.write(into: &bytes)
    }
}

extension [UInt8] {
    fileprivate mutating func append(_ text: StaticString) {
        append(contentsOf: UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
    }
}
