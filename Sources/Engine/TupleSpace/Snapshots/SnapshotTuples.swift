import ByteCoding

/// Reads the tuples of one space from a snapshot, piece by piece. It does not build the state, so it needs memory for one block only.
public struct SnapshotTuples: Sendable {
    /// The cluster's time of the snapshot's last entry, in milliseconds since 1970; 0 until the header has been read.
    package private(set) var wallStamp: UInt64 = 0
    /// See `StateMachine.digest`.
    package private(set) var digest: UInt64 = 0
    private let space: [UInt8]
    /// The bytes of an incomplete block.
    private var pending: [UInt8] = []
    private var hasPreamble = false
    private var spaceHasOwner = false
    private var spaces: UInt64 = 0
    /// The number of the space; nil until it has been read.
    private var number: UInt64?

    public init(of space: String) { self.space = Array(space.utf8) }

    /// - Parameters:
    ///   - piece: the next bytes of the stream from `StateImage.encode`, of any size.
    ///   - visit: called with each tuple, in the order of their ids.
    public mutating func consume(_ piece: [UInt8], _ visit: (Tuple) -> Void) throws(MalformedBytes) {
        var bytes = pending
        pending = []
        bytes += piece
        let result: Result<Int, MalformedBytes> = bytes.withUnsafeBytes { raw in
            do throws(MalformedBytes) { return .success(try consumeBlocks(raw, visit)) } catch {
                return .failure(error)
            }
        }
        bytes.removeFirst(try result.get())
        pending = bytes
    }

    /// - Returns: the number of bytes in complete blocks.
    private mutating func consumeBlocks(
        _ bytes: UnsafeRawBufferPointer, _ visit: (Tuple) -> Void
    ) throws(MalformedBytes) -> Int {
        var reader = ByteReader(bytes)
        if !hasPreamble {
            guard reader.remaining >= ImageFormat.magic.count + 4 else { return 0 }
            let magic = try reader.readRaw(ImageFormat.magic.count)
            guard !magic.elementsEqual(ImageFormat.thinMagic) else { throw MalformedBytes(ImageFormat.isThin, at: 0) }
            guard magic.elementsEqual(ImageFormat.magic), try reader.readUInt32() == ImageFormat.version else {
                throw MalformedBytes("not a snapshot of tuples that this program reads", at: 0)
            }
            hasPreamble = true
        }
        while reader.remaining >= 5 {
            let start = reader.offset
            let kind = try reader.readByte()
            let length = Int(try reader.readUInt32())
            guard length <= ImageFormat.longestBlock else {
                throw MalformedBytes("unknown block in a snapshot", at: start)
            }
            guard length <= reader.remaining else { return start }
            var block = ByteReader(try reader.readRaw(length))
            switch ImageBlock(rawValue: kind) {
            case .header: try readHeader(&block)
            case .spaces: while !block.isAtEnd { try readSpace(&block) }
            case .tuples: while !block.isAtEnd { try readTuple(&block, visit) }
            default: break
            }
        }
        return reader.offset
    }

    private mutating func readHeader(_ reader: inout ByteReader) throws(MalformedBytes) {
        _ = try reader.readRaw(2 * 8, "header of a snapshot")
        wallStamp = try reader.readUInt64("time of a snapshot")
        digest = try reader.readUInt64("digest of a snapshot")
        // Skip the header's other numbers and counts.
        _ = try reader.readRaw(7 * 8, "header of a snapshot")
        _ = try Position(from: &reader)
        _ = try Position(from: &reader)
        guard !reader.isAtEnd else { return }
        spaceHasOwner = try reader.readUInt32("feature level") >= FeatureLevels.shares
    }

    private mutating func readSpace(_ reader: inout ByteReader) throws(MalformedBytes) {
        if try reader.readPrefixed("space").elementsEqual(space) { number = spaces }
        if spaceHasOwner { _ = try reader.readUInt64("owner of a space") }
        spaces += 1
    }

    private func readTuple(_ reader: inout ByteReader, _ visit: (Tuple) -> Void) throws(MalformedBytes) {
        _ = try reader.readUInt64("tuple id")
        let space = try reader.readVarint("space")
        let flags = try reader.readByte("flags of a tuple")
        let bytes = try reader.readPrefixed("tuple")
        if flags & ImageFormat.leasedFlag != 0 { _ = try reader.readUInt64("end of a lease") }
        if flags & ImageFormat.ownedFlag != 0 { _ = try reader.readUInt64("owner of a tuple") }
        guard space == number else { return }
        var tuple = ByteReader(bytes)
        visit(try Tuple(from: &tuple))
    }
}
