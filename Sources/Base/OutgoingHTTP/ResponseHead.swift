/// Collects the status and the headers of a response from the lines that libcurl has checked.
struct ResponseHead {
    /// The limit for all lines of a response together, including those of interim responses and trailers.
    static let byteLimit = 128 << 10

    private(set) var status = 0
    private(set) var headers: [(name: String, value: String)] = []
    /// Whether the head of the final response has ended.
    private(set) var isComplete = false
    private var byteCount = 0
    private var expectsStatus = true

    /// - Returns: false if the lines exceed the limit.
    mutating func take(_ line: some BidirectionalCollection<UInt8>) -> Bool {
        byteCount += line.count
        guard byteCount <= Self.byteLimit else { return false }
        // Later lines are trailers, which must not pass for headers.
        guard !isComplete else { return true }
        if expectsStatus {
            // The headers of an interim response do not apply to the final one.
            headers = []
            status = Int(Self.text(line.drop { $0 != UInt8(ascii: " ") }).prefix(3)) ?? 0
            expectsStatus = false
        } else if line.first == UInt8(ascii: "\r") || line.first == UInt8(ascii: "\n") {
            isComplete = status >= 200
            expectsStatus = true
        } else if line.first.map(Self.isSpace) == true {
            // An obsolete folded line continues the last header (RFC 9112, section 5.2).
            if !headers.isEmpty { headers[headers.count - 1].value += " " + Self.text(line) }
        } else if let colon = line.firstIndex(of: UInt8(ascii: ":")) {
            headers.append((Self.text(line[..<colon]), Self.text(line[colon...].dropFirst())))
        }
        return true
    }

    /// Whether the head names at most one length, and that is a number. libcurl believes the last of several, and ignores one that is too large.
    var hasValidLength: Bool {
        let lengths = Set(values(of: "content-length").map { UInt($0) })
        return lengths.count <= 1 && lengths.allSatisfy { $0.map { $0 <= Int.max } == true }
    }

    /// Whether the body has no transfer coding except chunks. Our requests allow no other, and libcurl must not unpack one.
    var hasPlainBody: Bool {
        values(of: "transfer-encoding").allSatisfy { ["chunked", "identity"].contains($0.lowercased()) }
    }

    private func values(of name: String) -> [String] { headers.filter { $0.name.lowercased() == name }.map(\.value) }

    private static func isSpace(_ byte: UInt8) -> Bool { byte <= UInt8(ascii: " ") }

    /// The text without surrounding white space.
    private static func text(_ bytes: some BidirectionalCollection<UInt8>) -> String {
        guard let last = bytes.lastIndex(where: { !isSpace($0) }) else { return "" }
        return String(decoding: bytes[...last].drop(while: isSpace), as: UTF8.self)
    }
}
