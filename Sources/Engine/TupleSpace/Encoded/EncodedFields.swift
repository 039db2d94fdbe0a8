import ByteCoding

/// The fields of a stored tuple, still encoded, so that a reader of millions of tuples decodes only the fields it
/// needs.
///
/// It is valid only as long as the memory of the tuple.
public struct EncodedFields {
    private let tuple: UnsafeRawBufferPointer
    private var scan: ByteScan
    /// The number of all fields.
    public let count: Int

    /// - Parameter tuple: a valid tuple.
    init(_ tuple: UnsafeRawBufferPointer) {
        self.tuple = tuple
        scan = ByteScan(tuple)
        count = Int(truncatingIfNeeded: scan.varint())
    }

    /// The UTF-8 of the next field if it is a string. Otherwise returns nil, and stays there.
    public mutating func nextString() -> UnsafeRawBufferPointer? { scan.skips(ValueTag.string) ? scan.prefixed() : nil }

    /// The next field if it is an integer. Otherwise returns nil, and stays there.
    public mutating func nextInt() -> Int64? { scan.skips(ValueTag.int) ? ZigZag.decode(scan.varint()) : nil }

    /// The encoding of the next field.
    public mutating func next() -> UnsafeRawBufferPointer {
        let start = scan.offset
        EncodedValue.skip(&scan)
        return UnsafeRawBufferPointer(rebasing: tuple[start..<scan.offset])
    }

    /// The whole tuple.
    public var decoded: Tuple? {
        var reader = ByteReader(tuple)
        return try? Tuple(from: &reader)
    }
}
