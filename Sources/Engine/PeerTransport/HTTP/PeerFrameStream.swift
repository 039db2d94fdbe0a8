/// Finds frames in a stream of bytes that arrives in parts of any size. Each frame follows its length, which has 4 bytes and is unsigned and
/// little-endian. A length of 0 is a sign of life, and no frame.
struct PeerFrameStream {
    struct TooLarge: Error, Equatable {
        var length: Int
    }

    static let prefixByteCount = 4

    private let limit: Int
    /// The bytes from `start` on belong to frames that have not been returned yet.
    private var bytes: [UInt8] = []
    private var start = 0

    /// - Parameter limit: the maximum bytes of one frame, including the envelope.
    init(limit: Int) { self.limit = limit }

    mutating func append(_ part: [UInt8]) {
        guard !bytes.isEmpty else { return bytes = part }
        bytes += part
    }

    /// - Returns: the next whole frame; nil if more has to arrive.
    /// - Throws: if a frame is longer than the limit. No later frame can be found then.
    mutating func next() throws(TooLarge) -> ArraySlice<UInt8>? {
        while bytes.count - start >= Self.prefixByteCount {
            let prefix = bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: start, as: UInt32.self) }
            let length = Int(UInt32(littleEndian: prefix))
            guard length <= limit else { throw TooLarge(length: length) }
            let end = start + Self.prefixByteCount + length
            guard end <= bytes.count else { break }
            start = end
            if length > 0 { return bytes[end - length..<end] }
        }
        // The returned frames share the array. If it stayed here, the next part would copy all of them.
        if start > 0 { (bytes, start) = (Array(bytes[start...]), 0) }
        return nil
    }
}
