import ByteCoding
import Raft

/// The first 80 bytes of every file in a data directory. Their layout is the same in every format version. So a program can distinguish files of a
/// newer version, files of another server, and damaged files.
struct FileHeader: Equatable, Sendable {
    /// The type of the file, in eight bytes that people can recognise in a dump.
    enum Magic: String, CaseIterable, Sendable {
        case identity = "STARIDEN"
        case genesis = "STARGENE"
        case repair = "STARREPA"
        case removal = "STARREMO"
        case recovery = "STARRECO"
        case origin = "STARORIG"
        case segment = "STARSEGM"
        case snapshot = "STARSNAP"

        /// The maximum length of a body. A longer one cannot be valid. The body of an origin grows with the site.
        var maximumBody: Int { self == .origin ? Int(UInt32.max) : 16 << 20 }
    }

    static let byteCount = 80
    /// The newest format version that this program reads and writes.
    static let supportedVersion: UInt32 = 2
    /// The version of an identity with a secret. All other files have version 1.
    static let secretVersion: UInt32 = 2

    var magic: Magic
    var version: UInt32 = 1
    var cluster: ClusterID
    var node: NodeID
    /// Numbers whose meaning depends on the file: see docs/formats/write-ahead-log.md.
    var fields: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)
    /// The length of the body after the header, and its checksum.
    var bodyLength: UInt32 = 0
    var bodyChecksum: UInt32 = 0
    /// Used only in identities from version 2 on: see `LogIdentity.secret`.
    var secret: UInt64 = 0

    static func == (a: FileHeader, b: FileHeader) -> Bool {
        a.magic == b.magic && a.version == b.version && a.cluster == b.cluster && a.node == b.node
            && a.fields == b.fields && a.bodyLength == b.bodyLength && a.bodyChecksum == b.bodyChecksum
            && a.secret == b.secret
    }

    func encode(into writer: inout ByteWriter) {
        let start = writer.count
        writer.write(raw: Array(magic.rawValue.utf8))
        writer.write(version)
        writer.write(bodyLength)
        writer.write(cluster.rawValue)
        writer.write(node.rawValue)
        writer.write(fields.0)
        writer.write(fields.1)
        writer.write(fields.2)
        writer.write(fields.3)
        writer.write(bodyChecksum)
        writer.write(secret)
        let checksum = writer.bytes.withUnsafeBytes { crc32c(UnsafeRawBufferPointer(rebasing: $0[start...])) }
        writer.write(checksum)
    }

    /// The encoded header, followed by a body.
    func encoded(body: [UInt8] = []) -> [UInt8] {
        var header = self
        header.bodyLength = UInt32(body.count)
        header.bodyChecksum = crc32c(body)
        var writer = ByteWriter(reserving: FileHeader.byteCount + body.count)
        header.encode(into: &writer)
        writer.write(raw: body)
        return writer.take()
    }

    enum Reading: Equatable {
        case valid(FileHeader)
        /// The checksum is right, but the version exceeds `supportedVersion`.
        case newer(version: UInt32)
        /// The file is of another type, or damaged.
        case damaged(String)
    }

    static func read(_ bytes: UnsafeRawBufferPointer, expecting magic: Magic) -> Reading {
        do throws(MalformedBytes) {
            return try readThrowing(bytes, expecting: magic)
        } catch {
            return .damaged(error.description)
        }
    }

    private static func readThrowing(
        _ bytes: UnsafeRawBufferPointer, expecting magic: Magic
    ) throws(MalformedBytes) -> Reading {
        var reader = ByteReader(bytes)
        let found = try reader.readRaw(8, "magic of a \(magic) file")
        guard found.elementsEqual(magic.rawValue.utf8) else { return .damaged("this is not a \(magic) file") }
        let version = try reader.readUInt32("version")
        let bodyLength = try reader.readUInt32("body length")
        let cluster = ClusterID(try reader.readUInt64("cluster"))
        let node = NodeID(try reader.readUInt64("node"))
        let fields = (
            try reader.readUInt64("field"), try reader.readUInt64("field"), try reader.readUInt64("field"),
            try reader.readUInt64("field")
        )
        let bodyChecksum = try reader.readUInt32("body checksum")
        let secret = try reader.readUInt64("secret")
        let covered = UnsafeRawBufferPointer(rebasing: bytes[..<reader.offset])
        guard crc32c(covered) == (try reader.readUInt32("checksum")) else {
            return .damaged("the checksum of the file's header does not match")
        }
        guard version <= supportedVersion else { return .newer(version: version) }
        guard version > 0 else { return .damaged("the file's header names the invalid version 0") }
        guard bodyLength <= magic.maximumBody else {
            return .damaged("the file's header names a body of \(bodyLength) bytes")
        }
        return .valid(
            FileHeader(
                magic: magic, version: version, cluster: cluster, node: node, fields: fields, bodyLength: bodyLength,
                bodyChecksum: bodyChecksum, secret: version >= secretVersion ? secret : 0))
    }

    /// Reads the header and the body of a whole small file, and checks both.
    static func readWithBody(_ bytes: [UInt8], expecting magic: Magic) -> (Reading, body: [UInt8]) {
        let reading = bytes.withUnsafeBytes { read($0, expecting: magic) }
        guard case .valid(let header) = reading else { return (reading, []) }
        let body = Array(bytes[byteCount...].prefix(Int(header.bodyLength)))
        guard body.count == Int(header.bodyLength), crc32c(body) == header.bodyChecksum else {
            return (.damaged("the checksum of the file's body does not match"), [])
        }
        return (reading, body)
    }
}
