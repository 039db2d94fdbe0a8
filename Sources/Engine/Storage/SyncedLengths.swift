import ByteCoding
import WriteAheadLog

/// How much of a database and its log has reached the disk. This is stored in a third file.
///
/// SQLite takes a damaged frame for the end of the log, and a file that was cut to nothing for a new database. Only these lengths tell such damage
/// from a power cut.
struct SyncedLengths: Equatable, Sendable {
    /// The pages of the database.
    var pages: UInt32
    /// The committed frames of the log.
    var frames: UInt32

    private static let magic = Array("STARSYNC".utf8)
    private static let byteCount = 20

    /// These bytes lie in one sector, so a power cut leaves either the old or the new ones.
    var encoded: [UInt8] {
        var bytes = Self.magic
        func add(_ number: UInt32) { withUnsafeBytes(of: number.littleEndian) { bytes += $0 } }
        add(pages)
        add(frames)
        add(crc32c(bytes))
        return bytes
    }
}

extension SyncedLengths {
    init(readFrom file: any OpenFile) throws(StorageError) {
        let bytes = try accessing { () throws(FileSystemError) in try file.readRange(0, count: Self.byteCount) }
        func number(at offset: Int) -> UInt32 {
            bytes.dropFirst(offset).prefix(4).reversed().reduce(0) { $0 << 8 | UInt32($1) }
        }
        self.init(pages: number(at: 8), frames: number(at: 12))
        guard encoded == bytes else { throw StorageError(file.path, page: 1, .damage("its checksum is wrong")) }
    }
}
