import ByteCoding

/// The payload of a `blobPiece` request: bytes of a picture's file, for a backup.
public struct BlobPieceRequest: Equatable, Sendable {
    /// The SHA-256 hash that names the picture: 32 bytes.
    public var hash: [UInt8]
    public var offset: UInt64

    public static let hashBytes = 32

    /// - Precondition: the hash has 32 bytes.
    public init(hash: [UInt8], offset: UInt64) {
        precondition(hash.count == Self.hashBytes, "a blob is named by 32 bytes")
        self.hash = hash
        self.offset = offset
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(raw: hash)
        writer.write(offset)
    }

    public init(_ payload: UnsafeRawBufferPointer) throws(MalformedBytes) {
        var reader = ByteReader(payload)
        hash = [UInt8](try reader.readRaw(Self.hashBytes, "hash"))
        offset = try reader.readUInt64("offset")
        try reader.requireEnd("blob piece request")
    }
}

/// The payload of a `blobPiece` response.
public struct BlobPiece: Equatable, Sendable {
    public static let maximumBytes = 1 << 20

    /// The size of the whole blob, or nil if no server that answers has it.
    public var total: UInt64?
    /// The rest of the payload. There are 1 MiB, or fewer at the end of the blob.
    public var bytes: [UInt8]

    public init(total: UInt64?, bytes: [UInt8]) {
        self.total = total
        self.bytes = bytes
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(total != nil)
        guard let total else { return }
        writer.write(total)
        writer.write(raw: bytes)
    }

    /// Reads the rest of the payload.
    public init(from reader: inout ByteReader) throws(MalformedBytes) {
        total = try reader.readBool("whether there is such a blob") ? try reader.readUInt64("size") : nil
        bytes = total == nil ? [] : [UInt8](try reader.readRaw(reader.remaining, "bytes"))
        try reader.requireEnd("piece of a blob")
    }
}
