import ByteCoding

/// Reads the tuples of one space or of all from a snapshot, piece by piece. It does not build the state, so it needs memory for one block only.
public struct SnapshotTuples: Sendable {
    package typealias Visitor = (_ stored: StoredTuple, _ space: String, _ isLeased: Bool) -> Void

    /// The cluster's time of the snapshot's last entry, in milliseconds since 1970; 0 until the header has been read.
    package private(set) var wallStamp: UInt64 = 0
    /// See `StateMachine.digest`.
    package private(set) var digest: UInt64 = 0
    /// These come after the tuples.
    package private(set) var corrections = ClockCorrections()
    /// Nil for all spaces.
    private let space: [UInt8]?
    /// The bytes of an incomplete block.
    private var pending: [UInt8] = []
    private var hasPreamble = false
    private var spaceHasOwner = false
    /// The names of the spaces by their numbers; nil for those that are skipped.
    private var names: [String?] = []

    public init(of space: String) { self.space = Array(space.utf8) }
    package init() { space = nil }

    /// - Parameters:
    ///   - piece: the next bytes of the stream from `StateImage.encode`, of any size.
    ///   - visit: called with each tuple, in the order of their ids.
    public mutating func consume(_ piece: [UInt8], _ visit: (Tuple) -> Void) throws(MalformedBytes) {
        try consumeStored(piece) { stored, _, _ in visit(stored.tuple) }
    }

    package mutating func consumeStored(_ piece: [UInt8], _ visit: Visitor) throws(MalformedBytes) {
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
        _ bytes: UnsafeRawBufferPointer, _ visit: Visitor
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
            case .clockCorrections:
                while !block.isAtEnd {
                    let (start, ahead) = (try block.readUInt64(), try block.readUInt64())
                    _ = corrections.restore(ClockCorrections.Entry(start: start, ahead: ahead), lastID: .max)
                }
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
        let name = Array(try reader.readPrefixed("space"))
        names.append(space == nil || name == space ? String(decoding: name, as: UTF8.self) : nil)
        if spaceHasOwner { _ = try reader.readUInt64("owner of a space") }
    }

    private func readTuple(_ reader: inout ByteReader, _ visit: Visitor) throws(MalformedBytes) {
        let id = try reader.readUInt64("tuple id")
        let space = try reader.readVarint("space")
        let flags = try reader.readByte("flags of a tuple")
        let bytes = try reader.readPrefixed("tuple")
        if flags & ImageFormat.leasedFlag != 0 { _ = try reader.readUInt64("end of a lease") }
        if flags & ImageFormat.ownedFlag != 0 { _ = try reader.readUInt64("owner of a tuple") }
        guard space < names.count, let name = names[Int(space)] else { return }
        var tuple = ByteReader(bytes)
        visit(StoredTuple(id: TupleID(id), tuple: try Tuple(from: &tuple)), name, flags & ImageFormat.leasedFlag != 0)
    }
}
