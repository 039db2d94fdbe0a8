/// The hash of the field index: one folded multiplication for each 16 bytes. It is the same in every process. Tuple files store its values (see
/// `FileKeys`), so changing it changes their format.
struct FieldHash {
    private(set) var value: UInt64 = 0x9E37_79B9_7F4A_7C15

    @inline(__always)
    mutating func mix(_ word: UInt64) { mix(word, 0) }

    @inline(__always)
    private mutating func mix(_ first: UInt64, _ second: UInt64) {
        let (high, low) = (value ^ first).multipliedFullWidth(by: 0xA076_1D64_78BD_642F ^ second)
        // Without this addition, a value of 0 would stay 0 whatever follows.
        value = (high ^ low) &+ 0xE703_7ED1_A0B4_28DB
    }

    @inline(__always)
    mutating func mix(_ bytes: UnsafeRawBufferPointer) {
        mix(UInt64(bytes.count))
        mixWords(of: bytes)
    }

    /// Mixes the bytes without their count, which the caller mixes in.
    @inline(__always)
    mutating func mixWords(of bytes: UnsafeRawBufferPointer) {
        guard bytes.count >= 8, let start = bytes.baseAddress else { return mix(bytes.shortWord) }
        let last = bytes.count &- 8
        var offset = 0
        while offset &+ 8 < last {
            mix(start.word(offset), start.word(offset &+ 8))
            offset &+= 16
        }
        // The last 16 bytes. Some of them may have been mixed in already.
        mix(start.word(max(0, last &- 8)), start.word(last))
    }
}
