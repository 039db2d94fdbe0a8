/// Finds the body and the end of a request by RFC 9112, sections 6 and 7. It shares no code with the parser that it judges.
struct RequestFraming {
    private(set) var body: [UInt8] = []
    private var rest: ArraySlice<UInt8>

    /// The offset in the stream at which the request ends.
    var end: Int { rest.startIndex }

    /// Nil if the request is incomplete, or if two readers could disagree about its end.
    init?(_ bytes: ArraySlice<UInt8>) {
        rest = bytes.drop { $0 == 13 || $0 == 10 }
        guard line() != nil, let fields = fields() else { return nil }
        let framing = fields.filter { $0.name == "content-length" || $0.name == "transfer-encoding" }
        guard let field = framing.first else { return }
        guard framing.count == 1 else { return nil }
        if field.name == "content-length" {
            guard field.value.utf8.allSatisfy({ (48...57).contains($0) }), take(Int(field.value)) else { return nil }
        } else {
            guard field.value == "chunked", takeChunks() else { return nil }
        }
    }

    private mutating func line() -> ArraySlice<UInt8>? {
        let line = rest.prefix { $0 != 13 && $0 != 10 && $0 != 0 }
        guard rest[line.endIndex...].starts(with: [13, 10]) else { return nil }
        rest = rest[(line.endIndex + 2)...]
        return line
    }

    /// The fields up to the empty line, in lower case.
    private mutating func fields() -> [(name: String, value: String)]? {
        func text(_ bytes: ArraySlice<UInt8>) -> String {
            String(decoding: bytes.map { (65...90).contains($0) ? $0 + 32 : $0 }, as: UTF8.self)
        }
        var fields: [(String, String)] = []
        while let line = line() {
            if line.isEmpty { return fields }
            let name = line.prefix { $0 != 58 }
            guard !name.isEmpty, name.count < line.count, name.allSatisfy({ (33...126).contains($0) }) else { break }
            var value = line.dropFirst(name.count + 1).drop(while: Self.isSpace)
            while value.last.map(Self.isSpace) == true { value.removeLast() }
            fields.append((text(name), text(value)))
        }
        return nil
    }

    private static func isSpace(_ byte: UInt8) -> Bool { byte == 32 || byte == 9 }

    private mutating func take(_ count: Int?) -> Bool {
        guard let count, count <= rest.count else { return false }
        body += rest.prefix(count)
        rest = rest.dropFirst(count)
        return true
    }

    private mutating func takeChunks() -> Bool {
        while let first = line() {
            let digits = first.prefix { Character(Unicode.Scalar($0)).isHexDigit }
            let extensions = first[digits.endIndex...].drop(while: Self.isSpace)
            guard extensions.isEmpty || extensions.first == UInt8(ascii: ";") else { break }
            let size = Int(String(decoding: digits, as: UTF8.self), radix: 16)
            if size == 0 { return fields() != nil }
            guard take(size), line()?.isEmpty == true else { break }
        }
        return false
    }
}
