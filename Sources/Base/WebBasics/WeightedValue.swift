/// One wish in a header such as `Accept-Language: de-AT, en;q=0.7` (RFC 9110, 12.4.2).
public struct WeightedValue: Equatable, Sendable {
    /// The value in lower case, without spaces.
    public let value: String
    /// 1 unless the header names another one. 0 means that the client refuses the value.
    public let weight: Double

    /// Later wishes of a header are ignored.
    public static let limit = 20

    /// The header's wishes in their order. This reads bytes, because it runs for each request of a browser, and characters cost ten times as much.
    public static func list(_ header: String) -> [WeightedValue] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(header.utf8.count)
        for byte in header.utf8 where byte != UInt8(ascii: " ") && byte != UInt8(ascii: "\t") {
            bytes.append(byte.asciiLowercased)
        }
        return bytes.split(separator: UInt8(ascii: ",")).prefix(limit).map(WeightedValue.init)
    }

    private init(_ wish: ArraySlice<UInt8>) {
        guard let end = wish.firstIndex(of: UInt8(ascii: ";")) else {
            (value, weight) = (String(decoding: wish, as: UTF8.self), 1)
            return
        }
        value = String(decoding: wish[..<end], as: UTF8.self)
        let quality = wish[end...].split(separator: UInt8(ascii: ";")).first { $0.starts(with: "q=".utf8) }
        weight = quality.flatMap { Double(String(decoding: $0.dropFirst(2), as: UTF8.self)) } ?? 1
    }
}
