/// Reads the name of a snapshot's tuple file, piece by piece. It does not build the state.
package struct TupleFileFinder {
    /// The kind and the length of a block.
    private static let headerBytes = 5

    /// Nil if the pieces so far name no file.
    package private(set) var name: UInt64?
    /// The bytes before the next block.
    private var skipped = ImageFormat.magic.count + 4
    /// The first bytes of that block.
    private var start: [UInt8] = []

    package init() {}

    /// - Parameter piece: the next bytes of the stream from `StateImage.encode`, of any size.
    package mutating func consume(_ piece: [UInt8]) {
        var offset = skipped
        while name == nil, offset < piece.count {
            start.append(piece[offset])
            offset += 1
            if start[0] == ImageBlock.tupleFile.rawValue {
                if start.count == Self.headerBytes + 8 { name = number(from: Self.headerBytes) }
            } else if start.count == Self.headerBytes {
                offset += Int(number(from: 1))
                start = []
            }
        }
        skipped = max(0, offset - piece.count)
    }

    private func number(from offset: Int) -> UInt64 { start[offset...].reversed().reduce(0) { $0 << 8 | UInt64($1) } }
}
