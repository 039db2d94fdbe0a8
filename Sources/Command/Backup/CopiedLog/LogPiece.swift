import ByteCoding
import Microblog
import Raft

/// Consecutive committed entries, in the format of `docs/formats/copied-log.md`. A piece without entries shows that the site was idle.
struct LogPiece: Equatable, Sendable {
    private static let magic = Array("STARCLOG".utf8)
    private static let version: UInt32 = 1

    let history: SiteHistory
    var first: LogIndex
    var entries: [Entry]
    /// The site had no later entry before this time.
    var time: WallTime
    /// The state's digest after the last entry; nil if the server had applied more.
    var digest: UInt64?

    /// What could be read of a file.
    struct Read: Equatable, Sendable {
        /// Up to the first damage.
        var entries: [Entry] = []
        var digest: UInt64?
        var isSound = false
    }

    var last: LogIndex { entries.last?.index ?? first.previous }

    /// The file's name and bytes.
    func encoded() -> (file: LogFile, bytes: [UInt8]) {
        var writer = ByteWriter(reserving: entries.reduce(128) { $0 + $1.payload.count + 16 })
        writer.write(raw: Self.header(history, first: first, time: time))
        let seed = crc32c(writer.bytes)
        for entry in entries {
            let start = writer.count
            writer.writeVarint(entry.index.rawValue - first.rawValue)
            writer.writeVarint(entry.term.rawValue)
            writer.write(entry.kind.rawValue)
            writer.writePrefixed(entry.payload)
            let checksum = writer.bytes[start...].withUnsafeBytes { crc32c($0, continuing: seed) }
            writer.write(checksum)
        }
        if let digest {
            writer.write(digest)
            writer.write(writer.bytes.suffix(8).withUnsafeBytes { crc32c($0, continuing: seed) })
        }
        return (
            LogFile(history, last: last, .entries(first: first, time: time), byteCount: writer.count), writer.take()
        )
    }

    private static func header(_ history: SiteHistory, first: LogIndex, time: WallTime) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: magic)
        writer.write(version)
        writer.write("\(history)")
        writer.write(first.rawValue)
        writer.write(time.milliseconds)
        return writer.take()
    }

    static func read(_ bytes: [UInt8], of file: LogFile) -> Read {
        guard let (first, time) = file.piece else { return Read() }
        let header = header(file.history, first: first, time: time)
        guard bytes.starts(with: header) else { return Read() }
        let seed = crc32c(header)
        return bytes.withUnsafeBytes { raw in
            var (reader, entries) = (ByteReader(raw, from: header.count), [Entry]())
            func isChecked(from start: Int) -> Bool {
                let checksum = crc32c(UnsafeRawBufferPointer(rebasing: raw[start..<reader.offset]), continuing: seed)
                return (try? reader.readUInt32()) == checksum
            }
            while first + entries.count <= file.last {
                let start = reader.offset
                guard let number = try? reader.readVarint(), number == entries.count,
                    let term = try? reader.readVarint(), let kind = (try? reader.readByte()).flatMap(Entry.Kind.init),
                    let payload = try? reader.readPrefixedArray(), isChecked(from: start)
                else { return Read(entries: entries) }
                entries.append(Entry(index: first + entries.count, term: Term(term), kind: kind, payload: payload))
            }
            let end = reader.offset
            let digest = (try? reader.readUInt64()).flatMap { isChecked(from: end) ? $0 : nil }
            return Read(entries: entries, digest: digest, isSound: digest != nil || end == file.byteCount)
        }
    }
}
