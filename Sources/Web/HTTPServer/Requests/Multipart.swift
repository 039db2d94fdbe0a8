import Glibc
import HTTPMessages

/// `multipart/form-data` (RFC 7578), as browsers and clients send files.
package struct Multipart: Equatable {
    package struct Part: Equatable {
        package var name: String
        /// Nil if this is a field, and not a file.
        package var fileName: String?
        package var type: String
        package var content: ArraySlice<UInt8>
    }

    package var parts: [Part] = []

    /// The boundary that the header names, or nil.
    package static func boundary(_ contentType: String) -> String? {
        parameter("boundary", of: contentType).flatMap { (1...70).contains($0.utf8.count) ? $0 : nil }
    }

    package init(_ bytes: [UInt8], boundary: String) throws {
        var reader = MultipartReader(boundary: boundary)
        try reader.add(bytes) { event in
            switch event {
            case .part(let part): parts.append(part)
            case .content(let content): parts[parts.count - 1].content += content
            }
        }
        try reader.end()
    }

    /// Finds the mark by `memchr`, because the library's own search takes a fifth of a second for each megabyte.
    package static func find(_ mark: [UInt8], in bytes: ArraySlice<UInt8>) -> Range<Int>? {
        let offset = bytes.withUnsafeBytes { bytes -> Int? in
            var start = 0
            while let begin = bytes.baseAddress, start + mark.count <= bytes.count,
                let found = memchr(begin + start, Int32(mark[0]), bytes.count - mark.count + 1 - start)
            {
                if memcmp(found, mark, mark.count) == 0 { return begin.distance(to: found) }
                start = begin.distance(to: found) + 1
            }
            return nil
        }
        return offset.map { bytes.startIndex + $0..<bytes.startIndex + $0 + mark.count }
    }

    static func malformed(_ what: String) -> APIError { .malformed("the multipart body \(what)") }

    /// Parses a part's head. The content comes later.
    static func part(_ head: String) throws(APIError) -> Part {
        var (name, fileName, type): (String?, String?, String) = (nil, nil, "")
        for line in head.split(separator: "\r\n") {
            let halves = line.split(separator: ":", maxSplits: 1)
            guard halves.count == 2 else { throw malformed("has a malformed head") }
            switch halves[0].lowercased() {
            case "content-disposition":
                name = parameter("name", of: String(halves[1]))
                fileName = parameter("filename", of: String(halves[1]))
            case "content-type": type = halves[1].filter { $0 != " " }.lowercased()
            default: continue
            }
        }
        guard let name else { throw malformed("has a part without a name") }
        return Part(name: name, fileName: fileName, type: type, content: [])
    }

    /// One of a header field's parameters, such as `; name=value; name="a value"` (RFC 2045, 5.1).
    private static func parameter(_ name: String, of field: String) -> String? {
        let (semicolon, equals, quote, backslash) = (
            UInt8(ascii: ";"), UInt8(ascii: "="), UInt8(ascii: "\""), UInt8(ascii: "\\")
        )
        var rest = field.utf8.drop { $0 != semicolon }
        while rest.popFirst() != nil {
            let found = String(rest.drop(while: isBlank).prefix { $0 != equals && $0 != semicolon && !isBlank($0) })
            rest = rest.drop { $0 != equals && $0 != semicolon }
            var value: [UInt8] = []
            if rest.first == equals {
                rest = rest.dropFirst().drop(while: isBlank)
                if rest.first == quote {
                    rest.removeFirst()
                    while let byte = rest.popFirst(), byte != quote {
                        // Browsers do not escape a backslash in a file's name.
                        let isEscape = byte == backslash && (rest.first == quote || rest.first == backslash)
                        value.append(isEscape ? rest.removeFirst() : byte)
                    }
                } else {
                    value = Array(rest.prefix { $0 != semicolon && !isBlank($0) })
                }
            }
            if found?.lowercased() == name { return String(decoding: value, as: UTF8.self) }
            rest = rest.drop { $0 != semicolon }
        }
        return nil
    }

    static func isBlank(_ byte: UInt8) -> Bool { byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }
}
