extension UInt8 {
    /// The small letter for a capital letter of ASCII, and otherwise the byte itself.
    @inlinable public var asciiLowercased: UInt8 { self &- UInt8(ascii: "A") < 26 ? self | 0x20 : self }
}

// The standard library's searches compare characters, which is too slow for code that runs with each request. These compare bytes. They are for
// short, fixed texts that are not empty, because their time can grow with the product of both lengths.
extension String {
    public func containsBytes(of part: String) -> Bool { Array(utf8).offset(of: Array(part.utf8), from: 0) != nil }

    /// The bytes before, between and after the occurrences of a separator.
    public func bytes(separatedBy separator: String) -> [[UInt8]] {
        let (all, separator) = (Array(utf8), Array(separator.utf8))
        var (pieces, start) = ([[UInt8]](), 0)
        while let end = all.offset(of: separator, from: start) {
            pieces.append(Array(all[start..<end]))
            start = end + separator.count
        }
        return pieces + [start == 0 ? all : Array(all[start...])]
    }

    /// The texts before, between and after the occurrences of a separator.
    public func pieces(separatedByBytesOf separator: String) -> [String] {
        bytes(separatedBy: separator).map { String(decoding: $0, as: UTF8.self) }
    }

    public func replacingBytes(of part: String, with replacement: String) -> String {
        containsBytes(of: part) ? pieces(separatedByBytesOf: part).joined(separator: replacement) : self
    }
}

extension [UInt8] {
    fileprivate func offset(of part: [UInt8], from start: Int) -> Int? {
        guard let first = part.first, count - start >= part.count else { return nil }
        // Without optimisation, a loop over a range is many times slower.
        let last = count - part.count
        var offset = start
        while offset <= last {
            if self[offset] == first, self[offset...].starts(with: part) { return offset }
            offset += 1
        }
        return nil
    }
}
