import Foundation

/// A hash function whose results stay the same as long as the index file. Its key is secret, so nobody can choose texts that collide.
///
/// It is SipHash-2-4 (Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012). Swift's `Hasher` has a new key in each process.
struct StoredHash {
    struct Key: BitwiseCopyable, Sendable {
        var low = UInt64.random(in: .min ... .max)
        var high = UInt64.random(in: .min ... .max)
    }

    private let key: StoredTotal<Key>

    init(key: Key = Key()) { self.key = StoredTotal(key) }

    /// For a `StoredGroup`.
    var part: any StoredPart { key }

    /// The hash of a text's bytes.
    func of(_ text: String) -> UInt64 {
        var text = text
        return text.withUTF8 { of(UnsafeRawBufferPointer($0)) }
    }

    /// The same hash for all spellings that Swift takes for equal, as a `Dictionary` would.
    func of(equal text: String) -> UInt64 { of(text.decomposed) }

    func of(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
        let key = key.value
        var (v0, v1) = (key.low ^ 0x736f_6d65_7073_6575, key.high ^ 0x646f_7261_6e64_6f6d)
        var (v2, v3) = (key.low ^ 0x6c79_6765_6e65_7261, key.high ^ 0x7465_6462_7974_6573)
        func rotated(_ word: UInt64, by bits: UInt64) -> UInt64 { word &<< bits | word &>> (64 - bits) }
        func round() {
            (v0, v2) = (v0 &+ v1, v2 &+ v3)
            (v1, v3) = (rotated(v1, by: 13) ^ v0, rotated(v3, by: 16) ^ v2)
            (v0, v2) = (rotated(v0, by: 32) &+ v3, v2 &+ v1)
            (v1, v3) = (rotated(v1, by: 17) ^ v2, rotated(v3, by: 21) ^ v0)
            v2 = rotated(v2, by: 32)
        }
        func add(_ word: UInt64) {
            v3 ^= word
            round()
            round()
            v0 ^= word
        }
        let whole = bytes.count / 8 * 8
        for offset in stride(from: 0, to: whole, by: 8) {
            add(UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
        }
        add(bytes[whole...].reversed().reduce(0) { $0 << 8 | UInt64($1) } | UInt64(bytes.count) << 56)
        v2 ^= 0xff
        for _ in 0..<4 { round() }
        return v0 ^ v1 ^ v2 ^ v3
    }
}

extension String {
    /// Unicode's canonical decomposition. Equal texts have the same bytes in this form, and a prefix stays a prefix.
    var decomposed: String { utf8.allSatisfy { $0 < 0x80 } ? self : decomposedStringWithCanonicalMapping }
}
