import ByteCoding
import Raft

/// The 40 bytes before every record's payload. All records begin at offsets that are divisible by 8.
struct RecordHeader: Equatable {
    enum Kind: UInt8 {
        /// `term` is the term, and `index` the vote (0 for none). The payload is the index up to which the log is known to be committed, or empty.
        case hardState = 1
        /// `detail` is the `Entry.Kind`, and the payload is that of the entry.
        case entry = 2
        /// All entries from `index` on are dropped.
        case truncation = 3
        /// `detail` has the `SnapshotMark` bits. The payload is the configuration's index and encoding.
        case snapshot = 4
        /// Ends a batch: `index` counts its records, `term` their bytes, and `payloadChecksum` is the chain over them.
        case commit = 5
    }

    static let byteCount = 40
    /// The number of bytes that the header's own checksum covers.
    private static let covered = 36

    var kind: Kind
    var detail: UInt8 = 0
    var payloadLength: Int
    var index: UInt64
    var term: UInt64
    var batch: UInt64
    var payloadChecksum: UInt32
    /// The checksum of the header, including the payload's checksum. It starts with the segment's salt, so that a record is not valid in any other
    /// segment or in another server's log. Clients cannot forge a record, because they do not know the secret in the salt.
    var checksum: UInt32 = 0

    /// The size of header, payload and padding.
    var byteCountInFile: Int { RecordHeader.byteCount + paddedToEight(payloadLength) }

    /// Appends the header, and returns its checksum.
    @inline(__always)
    func encode(into bytes: inout [UInt8], salt: UInt32) -> UInt32 {
        withUnsafeTemporaryAllocation(byteCount: RecordHeader.byteCount, alignment: 8) { raw in
            raw.storeBytes(of: UInt32(payloadLength).littleEndian, toByteOffset: 0, as: UInt32.self)
            raw[4] = kind.rawValue
            raw[5] = detail
            raw.storeBytes(of: UInt16(0), toByteOffset: 6, as: UInt16.self)
            raw.storeBytes(of: index.littleEndian, toByteOffset: 8, as: UInt64.self)
            raw.storeBytes(of: term.littleEndian, toByteOffset: 16, as: UInt64.self)
            raw.storeBytes(of: batch.littleEndian, toByteOffset: 24, as: UInt64.self)
            raw.storeBytes(of: payloadChecksum.littleEndian, toByteOffset: 32, as: UInt32.self)
            let checksum = crc32c(UnsafeRawBufferPointer(rebasing: raw[..<RecordHeader.covered]), continuing: salt)
            raw.storeBytes(of: checksum.littleEndian, toByteOffset: 36, as: UInt32.self)
            bytes.append(contentsOf: raw)
            return checksum
        }
    }

    /// The header at an offset; nil unless its checksum is right and its payload ends within the bytes.
    /// - Precondition: offset is not negative.
    static func read(_ bytes: UnsafeRawBufferPointer, at offset: Int, salt: UInt32) -> RecordHeader? {
        guard bytes.count - offset >= byteCount else { return nil }
        // The cheap checks come first, because a search for later batches calls this for every eighth byte.
        guard let kind = Kind(rawValue: bytes[offset + 4]), bytes[offset + 6] == 0, bytes[offset + 7] == 0 else {
            return nil
        }
        let length = Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
        guard length <= bytes.count - offset - byteCount else { return nil }
        let checksum = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + covered, as: UInt32.self))
        let body = UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + covered])
        guard crc32c(body, continuing: salt) == checksum else { return nil }
        return RecordHeader(
            kind: kind, detail: bytes[offset + 5], payloadLength: length,
            index: UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 8, as: UInt64.self)),
            term: UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 16, as: UInt64.self)),
            batch: UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 24, as: UInt64.self)),
            payloadChecksum: UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 32, as: UInt32.self)),
            checksum: checksum)
    }

    /// Whether this commit mark belongs to records of this number, length and chain.
    func ends(records: Int, bytes: Int, chain: UInt32) -> Bool {
        index == UInt64(records) && term == UInt64(bytes) && payloadChecksum == chain
    }

    /// Continues the chain of checksums over a batch's records, which is part of the commit mark.
    @inline(__always)
    static func chain(_ before: UInt32, _ checksum: UInt32) -> UInt32 {
        withUnsafeBytes(of: checksum.littleEndian) { crc32c($0, continuing: before) }
    }
}

/// Bits of `RecordHeader.detail` of a snapshot record.
enum SnapshotMark {
    static let keepsTail: UInt8 = 1
    /// Marks a snapshot record that repeats an earlier segment's, at the beginning of a segment, so that the earlier one can be removed.
    static let restated: UInt8 = 2
}

@inline(__always)
func paddedToEight(_ count: Int) -> Int { (count + 7) & ~7 }

extension SnapshotMetadata {
    /// The part of a snapshot's metadata that does not fit a record's or a file's header.
    func encodeConfiguration(into writer: inout ByteWriter) {
        writer.write(configurationIndex.rawValue)
        configuration.encode(into: &writer)
    }

    /// Whether the output of `encodeConfiguration` can be read again. Nothing else may be stored.
    var isReadable: Bool {
        var writer = ByteWriter()
        encodeConfiguration(into: &writer)
        let read = writer.bytes.withUnsafeBytes { try? SnapshotMetadata(index: index, term: term, body: $0) }
        return read == self
    }

    init(index: LogIndex, term: Term, body: UnsafeRawBufferPointer) throws(MalformedBytes) {
        guard index.rawValue < LogLimits.counterBound, term.rawValue < LogLimits.counterBound else {
            throw MalformedBytes("index \(index) of term \(term) is out of range", at: 0)
        }
        var reader = ByteReader(body)
        let configurationIndex = LogIndex(try reader.readUInt64("configuration index"))
        let configuration = try Configuration(from: &reader)
        try reader.requireEnd("snapshot metadata")
        self.init(index: index, term: term, configuration: configuration, configurationIndex: configurationIndex)
    }
}

extension Configuration {
    /// Reads the payload of a configuration entry; nil if it is malformed.
    init?(payload: [UInt8]) {
        let read = payload.withUnsafeBytes { raw -> Configuration? in
            var reader = ByteReader(raw)
            guard let configuration = try? Configuration(from: &reader), (try? reader.requireEnd("")) != nil else {
                return nil
            }
            return configuration
        }
        guard let read else { return nil }
        self = read
    }
}
