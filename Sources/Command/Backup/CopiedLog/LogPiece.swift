import Blobs
import ByteCoding
import Microblog
import Raft
import TupleSpace

/// Consecutive committed entries, in the format of `docs/formats/copied-log.md`. A piece without entries shows that the site was idle.
struct LogPiece: Equatable, Sendable {
    private static let magic = Array("STARCLOG".utf8)
    private static let version: UInt32 = 1

    let history: SiteHistory
    let first: LogIndex
    var entries: [Entry]
    /// The site had no later entry before this time.
    var time: WallTime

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

    /// The entries of a file up to its first damage.
    /// - Returns: nil if the bytes are not those of this file.
    static func entries(in bytes: [UInt8], of file: LogFile) -> [Entry]? {
        guard let (first, time) = file.piece else { return nil }
        let header = header(file.history, first: first, time: time)
        guard bytes.starts(with: header) else { return nil }
        let seed = crc32c(header)
        return bytes.withUnsafeBytes { raw in
            var (reader, entries) = (ByteReader(raw, from: header.count), [Entry]())
            while first + entries.count <= file.last {
                let start = reader.offset
                guard let number = try? reader.readVarint(), number == entries.count,
                    let term = try? reader.readVarint(), let kind = (try? reader.readByte()).flatMap(Entry.Kind.init),
                    let payload = try? reader.readPrefixedArray()
                else { break }
                let checksum = crc32c(UnsafeRawBufferPointer(rebasing: raw[start..<reader.offset]), continuing: seed)
                guard (try? reader.readUInt32()) == checksum else { break }
                entries.append(Entry(index: first + entries.count, term: Term(term), kind: kind, payload: payload))
            }
            return entries
        }
    }
}

extension Entry {
    /// The cluster's time when a command was proposed; nil for other entries.
    var time: WallTime? {
        kind == .command ? BatchWriter.wallStamp(of: payload).map(WallTime.init(milliseconds:)) : nil
    }

    /// The files of media that the entry may add to the site.
    var media: Set<BlobID> {
        guard kind == .command else { return [] }
        return BatchWriter.operations(in: payload).reduce(into: []) { $0.formUnion($1.media) }
    }
}

extension TupleSpace.Operation {
    /// Only servers write to the spaces with media, and only with these operations.
    fileprivate var media: Set<BlobID> {
        switch self {
        case .write(let space, let tuple), .writeLeased(let space, let tuple, _), .replace(let space, _, let tuple):
            BlogSpaces.withPictures.contains(space) ? tuple.blobs : []
        case .statement(let transaction): transaction.alternatives.reduce(into: []) { $0.formUnion($1.media) }
        case .keyed(_, _, let inner): inner.media
        default: []
        }
    }
}

extension Transaction.Alternative {
    fileprivate var media: Set<BlobID> {
        var values: [Value] = []
        for step in steps {
            let written: (space: String?, tuple: Transaction.TupleExpression)
            switch step {
            case .write(let space, let tuple, _), .writeHidden(let space, let tuple, _, _): written = (space, tuple)
            case .replace(let number, let tuple): written = (space(readBy: number), tuple)
            case .take, .takeIfAny, .read, .absent: continue
            }
            guard BlogSpaces.withPictures.contains(written.space ?? "") else { continue }
            // A variable has a value that an earlier entry wrote.
            for case .value(let value) in written.tuple.fields { values.append(value) }
        }
        return values.reduce(into: []) { $0.formUnion(Tuple([$1]).blobs) }
    }
}
