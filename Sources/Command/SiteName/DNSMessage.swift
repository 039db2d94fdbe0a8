import WebBasics

/// Writes DNS queries, and reads the few kinds of records that the check of the site's name needs (RFC 1035, section 4).
struct DNSMessage: Equatable {
    enum RecordType: UInt16 {
        case address = 1, nameServer = 2, alias = 5, authority = 6, mail = 15, address6 = 28
    }

    struct Record: Equatable {
        /// In lower case and without the final dot, as is `host`.
        var name: String
        var type: RecordType
        /// The target of an NS record.
        var host: String?
        var address: IPAddress?
        /// The serial number and the four timers of an SOA record.
        var numbers: [Int] = []
    }

    private static let headerBytes = 12
    private static let (longestLabel, longestName) = (63, 255)

    let id: UInt16
    let isTruncated: Bool
    /// Whether the server knows the answer, which may be that the name does not exist.
    let isAnswer: Bool
    /// The records of all sections.
    private(set) var records: [Record] = []

    /// - Returns: nil if the name cannot be in the DNS.
    static func query(_ type: RecordType, of name: String, id: UInt16, isRecursive: Bool) -> [UInt8]? {
        let labels = name.utf8.split(separator: UInt8(ascii: "."))
        guard name.utf8.count < longestName, labels.allSatisfy({ $0.count <= longestLabel }) else { return nil }
        let header = [id, isRecursive ? 0x100 : 0, 1, 0, 0, 0].flatMap(bytes)
        return header + labels.flatMap { [UInt8($0.count)] + $0 } + [0] + [type.rawValue, 1].flatMap(bytes)
    }

    static func bytes(_ number: UInt16) -> [UInt8] { [UInt8(number >> 8), UInt8(number & 0xff)] }

    /// Nil unless the bytes are a response. A truncated one has no records.
    init?(response bytes: [UInt8]) {
        func number(at offset: Int) -> Int { Int(bytes[offset]) << 8 | Int(bytes[offset + 1]) }
        guard bytes.count >= Self.headerBytes, bytes[2] & 0x80 != 0 else { return nil }
        (id, isTruncated, isAnswer) = (UInt16(number(at: 0)), bytes[2] & 2 != 0, [0, 3].contains(bytes[3] & 0xf))
        guard !isTruncated else { return }
        var offset = Self.headerBytes
        for _ in 0..<number(at: 4) {
            guard let question = Self.name(in: bytes, at: offset) else { return nil }
            offset = question.end + 4
        }
        for _ in 0..<number(at: 6) + number(at: 8) + number(at: 10) {
            guard let (name, end) = Self.name(in: bytes, at: offset), end + 10 <= bytes.count else { return nil }
            let data = end + 10..<end + 10 + number(at: end + 8)
            guard data.upperBound <= bytes.count else { return nil }
            offset = data.upperBound
            guard let type = RecordType(rawValue: UInt16(number(at: end))) else { continue }
            var record = Record(name: name, type: type)
            if type == .nameServer { record.host = Self.name(in: bytes, at: data.lowerBound)?.text }
            if type == .address || type == .address6 { record.address = IPAddress(bytes: Array(bytes[data])) }
            if type == .authority, data.count >= 20 {
                record.numbers = stride(from: offset - 20, to: offset, by: 4).map {
                    number(at: $0) << 16 | number(at: $0 + 2)
                }
            }
            records.append(record)
        }
    }

    /// Reads a name, which may end with a pointer to another one. Pages and commands show names, so unusual bytes become `?`.
    private static func name(in bytes: [UInt8], at start: Int) -> (text: String, end: Int)? {
        var (text, offset, end) = ([UInt8](), start, Int?.none)
        // Pointers may form a circle.
        for _ in 0..<longestName where offset < bytes.count && text.count <= longestName {
            let length = Int(bytes[offset])
            if length == 0 {
                return (String(decoding: text.dropFirst(), as: UTF8.self).lowercased(), end ?? offset + 1)
            }
            if length >= 0xc0, offset + 1 < bytes.count {
                end = end ?? offset + 2
                offset = (length & 0x3f) << 8 | Int(bytes[offset + 1])
                continue
            }
            guard length <= longestLabel, offset + length < bytes.count else { return nil }
            text +=
                [UInt8(ascii: ".")]
                + bytes[offset + 1...offset + length].map { (33..<127).contains($0) ? $0 : UInt8(ascii: "?") }
            offset += length + 1
        }
        return nil
    }

    func records(_ type: RecordType, of name: String) -> [Record] {
        records.filter { $0.type == type && $0.name == name }
    }

    func addresses(of name: String) -> [IPAddress] { records.filter { $0.name == name }.compactMap(\.address) }
}
