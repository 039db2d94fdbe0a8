import ByteCoding

/// How much of a database and its log has reached the disk, and which log belongs to it. This is the first sector of the `SyncedFile`.
///
/// SQLite takes a damaged frame for the end of the log, and a file that was cut to nothing for a new database. It also applies any log to any
/// database. Only this state tells such damage from a power cut.
struct SyncedState: Equatable, Sendable {
    static let witnessCount = 16
    /// Release 0.3.0 reads and writes only this many bytes.
    static let sharedBytes = 20

    private static let magic = Array("STARSYNC".utf8)

    /// The pages of the database.
    var pages: UInt32
    /// The committed frames of the log.
    var frames: UInt32
    /// See `PageSums.epoch`. It is 0 if release 0.3.0 was the last to write, and all further fields are then unknown.
    var epoch: UInt32 = 0
    /// The number that the next log gets; 0 for none.
    var nextLog: UInt32 = 0
    /// The number of the last log that was synced, and its frames. A crash can leave it in place after a checkpoint.
    var lastLog: UInt32 = 0
    var lastFrames: UInt32 = 0
    /// Whether no page has former rows in its unused bytes.
    var isCleared = false
    /// The pages that have changed last. A start reads them to notice an older copy of the database.
    var witnesses: [UInt32] = []

    /// Whether a log with committed frames continues this database.
    /// - Parameter number: 0 for a log of release 0.3.0, which may begin one without changing this state.
    func accepts(log number: UInt32, frames found: UInt32) -> Bool {
        if epoch == 0 || number == lastLog && found >= lastFrames { return true }
        return frames == 0 && (number == nextLog || number == 0 || nextLog == 0)
    }

    /// These bytes lie in one sector, so a power cut leaves either the old or the new ones.
    var encoded: [UInt8] {
        // Release 0.3.0 is told one page less. Its first checkpoint corrects that, and so breaks the checksum of the fields that it cannot update.
        let shared = Self.magic + [UInt8](words: [max(pages, 1) - 1, frames])
        let padding = [UInt32](repeating: 0, count: Self.witnessCount - witnesses.count)
        let own = [UInt8](words: [epoch, nextLog, lastLog, lastFrames, isCleared ? 1 : 0] + witnesses + padding)
        return shared + [UInt8](words: [crc32c(shared)]) + own + [UInt8](words: [crc32c(shared + own)])
    }
}

extension SyncedState {
    /// - Returns: nil if the bytes that all releases share are damaged.
    init?(_ bytes: [UInt8]) {
        let words = bytes.prefix(PageSums.sectorBytes).words
        guard words.count >= 5, bytes.starts(with: Self.magic), words[4] == crc32c(Array(bytes.prefix(16))) else {
            return nil
        }
        self.init(pages: words[2], frames: words[3])
        guard words.count > 10 + Self.witnessCount else { return }
        let whole = SyncedState(
            pages: words[2] &+ 1, frames: words[3], epoch: words[5], nextLog: words[6], lastLog: words[7],
            lastFrames: words[8], isCleared: words[9] == 1,
            witnesses: words[10..<10 + Self.witnessCount].filter { $0 > 0 })
        if bytes.starts(with: whole.encoded) { self = whole }
    }
}

extension [UInt8] {
    /// Encodes little-endian numbers.
    init(words: [UInt32]) { self = words.map(\.littleEndian).withUnsafeBytes { [UInt8]($0) } }
}

extension ArraySlice<UInt8> {
    var words: [UInt32] {
        withUnsafeBytes { bytes in
            (0..<bytes.count / 4).map {
                UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: 4 * $0, as: UInt32.self))
            }
        }
    }
}
