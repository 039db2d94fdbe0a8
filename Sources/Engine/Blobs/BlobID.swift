import HexCoding
import Sodium

/// The name of a blob: the SHA-256 of its bytes. So two equal files are one blob.
public struct BlobID: Hashable, Comparable, Sendable, BitwiseCopyable, CustomStringConvertible {
    /// The hash, most significant byte first. This is no array, because a server knows a hundred thousand of them. It has no SIMD4 or UInt128 either:
    /// async functions that take or return values aligned to 16 bytes or more can damage them, or end the program (Swift 6.3).
    private let words: (UInt64, UInt64, UInt64, UInt64)

    /// Nil unless there are 32 bytes.
    public init?(bytes: [UInt8]) {
        guard bytes.count == SHA256.byteCount else { return nil }
        func word(_ start: Int) -> UInt64 { bytes[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) } }
        words = (word(0), word(8), word(16), word(24))
    }

    public init(of content: [UInt8]) {
        guard let id = BlobID(bytes: SHA256.hash(content)) else { preconditionFailure("a hash has 32 bytes") }
        self = id
    }

    private init(words: (UInt64, UInt64, UInt64, UInt64)) { self.words = words }

    /// The lowest and the highest id of a folder.
    public static func range(ofFolder folder: UInt8) -> ClosedRange<BlobID> {
        let first = UInt64(folder) << 56
        return BlobID(words: (first, 0, 0, 0))...BlobID(words: (first | UInt64.max >> 8, .max, .max, .max))
    }

    /// The id in messages that concern no single blob.
    static let ofNothing = BlobID(of: [])

    public var bytes: [UInt8] {
        [words.0, words.1, words.2, words.3].flatMap { word in
            stride(from: 56, through: 0, by: -8).map { UInt8(truncatingIfNeeded: word >> $0) }
        }
    }

    /// Reads an id as written in tuples and names of files: 64 hexadecimal digits in lower case.
    public init?(_ text: String) {
        guard let bytes = Hex.decode(text, byteCount: SHA256.byteCount) else { return nil }
        self.init(bytes: bytes)
    }

    public var description: String { Hex.encode(bytes) }

    /// A number that differs for nearly every blob, and is the same at all servers.
    var spread: Int { Int(words.3 >> 1) }
    /// The blob's part of `BlobSummary.sum`.
    var summand: UInt64 { words.1 }
    /// The number of the blob's folder: the byte that the first two digits of the text stand for.
    public var folder: UInt8 { UInt8(words.0 >> 56) }

    /// A folder's number as two digits.
    public static func name(ofFolder folder: UInt8) -> String { Hex.encode([folder]) }

    public static func == (a: Self, b: Self) -> Bool { a.words == b.words }
    public static func < (a: Self, b: Self) -> Bool { a.words < b.words }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(words.0)
        hasher.combine(words.1)
    }
}
