import ByteCoding

/// A message between servers about a blob. docs/formats/peer-messages.md describes the bytes.
public struct BlobMessage: Equatable, Sendable {
    /// The maximum bytes of a piece. It is so short that nothing urgent has to wait for one.
    public static let pieceBytes: UInt64 = 128 << 10
    /// The maximum bytes of a whole blob.
    public static let maximumBytes: UInt64 = 64 << 20

    public enum Content: Equatable, Sendable {
        /// The sender has the blob, and wants others to store it. A server that has it durably answers `stored` with the same number.
        case offer(number: UInt64)
        case stored(number: UInt64)
        /// Asks for `count` bytes from this offset on.
        case want(offset: UInt64, count: UInt64)
        case piece(offset: UInt64, total: UInt64, [UInt8])
        /// The sender does not have the blob. As an answer to an offer: it has no room for the blob.
        case absent
        /// The sender received other bytes than the blob's. The server that sent them has to check its file.
        case mismatch
        /// The number of blobs that the sender still has to get. This concerns no single blob, and earlier programs ignore it.
        case lacks(UInt64)
        /// Bytes for which the sender's disk still has room. Otherwise like `lacks`.
        case room(UInt64)
    }

    public var id: BlobID
    public var content: Content

    public init(_ id: BlobID, _ content: Content) {
        self.id = id
        self.content = content
    }

    private enum Code {
        static let offer: UInt8 = 1
        static let stored: UInt8 = 2
        static let want: UInt8 = 3
        static let piece: UInt8 = 4
        static let absent: UInt8 = 5
        static let mismatch: UInt8 = 6
        static let lacks: UInt8 = 7
        static let room: UInt8 = 8
    }

    public func encode(into writer: inout ByteWriter) {
        func begin(_ code: UInt8) {
            writer.write(code)
            writer.write(raw: id.bytes)
        }
        switch content {
        case .offer(let number):
            begin(Code.offer)
            writer.write(number)
        case .stored(let number):
            begin(Code.stored)
            writer.write(number)
        case .want(let offset, let count):
            begin(Code.want)
            writer.write(offset)
            writer.write(count)
        case .piece(let offset, let total, let bytes):
            begin(Code.piece)
            writer.write(offset)
            writer.write(total)
            writer.writePrefixed(bytes)
        case .absent: begin(Code.absent)
        case .mismatch: begin(Code.mismatch)
        case .lacks(let count):
            begin(Code.lacks)
            writer.write(count)
        case .room(let count):
            begin(Code.room)
            writer.write(count)
        }
    }

    public init(decoding bytes: UnsafeRawBufferPointer) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        let code = try reader.readByte("kind of a blob's message")
        guard let id = BlobID(bytes: [UInt8](try reader.readRaw(32, "hash"))) else {
            throw MalformedBytes("hash", at: 1)
        }
        self.id = id
        switch code {
        case Code.offer: content = .offer(number: try reader.readUInt64("number of an offer"))
        case Code.stored: content = .stored(number: try reader.readUInt64("number of an offer"))
        case Code.want:
            let (offset, count) = (try reader.readUInt64("offset"), try reader.readUInt64("size of a piece"))
            guard offset < Self.maximumBytes, (1...Self.pieceBytes).contains(count) else {
                throw MalformedBytes("piece of a blob that is wanted", at: reader.offset)
            }
            content = .want(offset: offset, count: count)
        case Code.piece:
            let offset = try reader.readUInt64("offset")
            let total = try reader.readUInt64("size of a blob")
            let bytes = try reader.readPrefixedArray("piece of a blob")
            guard total <= Self.maximumBytes, offset < max(1, total),
                (min(1, total)...min(Self.pieceBytes, total - offset)).contains(UInt64(bytes.count))
            else { throw MalformedBytes("piece of a blob", at: reader.offset) }
            content = .piece(offset: offset, total: total, bytes)
        case Code.absent: content = .absent
        case Code.mismatch: content = .mismatch
        case Code.lacks: content = .lacks(try reader.readUInt64("number of blobs"))
        case Code.room: content = .room(try reader.readUInt64("room for blobs"))
        default: throw MalformedBytes("kind of a blob's message", at: 0)
        }
        try reader.requireEnd("a blob's message")
    }
}
