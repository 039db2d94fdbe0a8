import PluralNouns
import Raft

/// The contents of a data directory's segments, for operators. Reading them changes nothing and takes no lock. If the log is being written, its
/// newest batch may appear as unfinished.
public struct LogInspection: Sendable {
    public struct Record: Sendable, Equatable, CustomStringConvertible {
        /// The offset in the segment's file.
        public var offset: Int
        public var batch: UInt64
        /// "hard state", "entry", "truncation", "snapshot mark" or "commit mark".
        public var kind: String
        /// The two numbers of the record's header. Only entries and snapshot marks have an index and a term there.
        public var index: UInt64
        public var term: UInt64
        public var payloadBytes: Int
        /// The meaning of those numbers, in words.
        public var contents: String
        /// The payload of an entry with commands.
        public var commands: [UInt8]?

        public var description: String { "\(offset) batch \(batch) \(kind) \(contents)" }
    }

    public struct Segment: Sendable, Equatable {
        public var file: String
        public var id: UInt64
        public var firstBatch: UInt64
        /// The offset after the last good batch.
        public var end: Int
        /// The records. Those of an unfinished batch come last, as far as they are readable.
        public var records: [Record]
        /// The decision that opening the log would make: "clean", "complete", "torn tail", or "damage: " and the reason.
        public var verdict: String
    }

    public var owner: LogIdentity
    public var segments: [Segment]
    /// The last index and its term, the present term and vote, and the place of the newest snapshot mark. After damage to needed records, the values
    /// from before it.
    public var lastIndex = LogIndex.zero
    public var lastTerm = Term.zero
    public var hardState = HardState()
    public var snapshot = SnapshotPlace(index: .zero, term: .zero)
    /// Why the server must not vote; nil if it may.
    public var pendingRepair: String?
    public var isDamaged: Bool { segments.contains { $0.verdict.hasPrefix("damage") } }
    /// Whether the log is damaged only in records that are not needed, given the marked snapshot.
    public var isDamageNeedless = false

    /// Reads the segments of an initialised data directory.
    public static func inspect(
        _ path: String, files: some FileSystem
    ) throws(LogError) -> LogInspection {
        do throws(FileSystemError) {
            let owner = try LogIdentity(reading: path, files)
            var found: [(name: String, id: UInt64, bytes: [UInt8])] = []
            let names = try files.list(path)
            for name in names {
                guard let id = FileNames.segmentID(name) else { continue }
                found.append((name, id, try files.contents(of: join(path, name))))
            }
            var inspection = LogInspection(owner, path, found)
            if inspection.isDamaged { inspection.readPastDamage(path, names, files) }
            if names.contains(FileNames.repair) {
                let body = FileHeader.readWithBody(
                    try files.contents(of: join(path, FileNames.repair)), expecting: .repair
                ).body
                inspection.pendingRepair =
                    body.isEmpty ? "the reason is unreadable" : String(decoding: body, as: UTF8.self)
            }
            return inspection
        } catch {
            throw .failed(error)
        }
    }

    private init(_ owner: LogIdentity, _ path: String, _ found: [(name: String, id: UInt64, bytes: [UInt8])]) {
        self.owner = owner
        segments = []
        var replay = LogReplay(base: Self.base)
        for (position, this) in found.enumerated() {
            var segment = Segment(
                file: join(path, this.name), id: this.id, firstBatch: 0, end: 0, records: [], verdict: "")
            guard let header = LogInspection.header(this.bytes) else {
                segment.verdict = "damage: the header is unreadable or of a newer version"
                segments.append(segment)
                continue
            }
            let successor = LogInspection.successor(
                of: this.id, position + 1 < found.count ? found[position + 1].bytes : nil)
            var limit: Int?
            if case .segment(let end, _) = successor { limit = Int(clamping: end) }
            let scan = this.bytes.withUnsafeBytes { raw in
                let salt = SegmentHeader.salt(owner, id: this.id)
                var scanner = SegmentScanner(raw, salt: salt, firstBatch: header.firstBatch)
                return scanner.scan(limit: limit, into: &replay) { segment.records.append(Record($0, $1, in: raw)) }
            }
            segment.firstBatch = header.firstBatch
            segment.end = scan.end
            segment.verdict = LogInspection.words(OpeningDecision.decide(scan, followedBy: successor))
            if !isDamaged { note(replay) }
            segments.append(segment)
        }
        if !isDamaged, let missing = replay.gap {
            segments[0].verdict = "damage: the entries from \(missing) to the first one in it are missing"
        }
    }

    /// An inspection does not read the first configuration.
    private static let base = SnapshotMetadata(
        index: .zero, term: .zero, configuration: Configuration(members: []), configurationIndex: .zero)

    private mutating func readPastDamage(_ path: String, _ names: [String], _ files: some FileSystem) {
        guard owner.secret != 0, let found = try? SegmentFile.all(among: names, in: path, of: owner, files: files),
            let remains = try? LogRemains(of: found, in: path, identity: owner, base: Self.base, files: files),
            let whole = remains.replay.whole
        else { return }
        isDamageNeedless = true
        note(whole)
    }

    private mutating func note(_ replay: LogReplay) {
        hardState = replay.hardState
        snapshot = SnapshotPlace(index: replay.snapshot.index, term: replay.snapshot.term)
        let last = replay.entries.last
        lastIndex = max(last?.index ?? .zero, snapshot.index)
        lastTerm = last?.term ?? snapshot.term
    }

    private static func header(_ bytes: [UInt8]) -> SegmentHeader? {
        guard case .valid(let header) = bytes.withUnsafeBytes({ FileHeader.read($0, expecting: .segment) }) else {
            return nil
        }
        return SegmentHeader(header)
    }

    private static func successor(of id: UInt64, _ bytes: [UInt8]?) -> OpeningDecision.Successor {
        guard let bytes else { return .none }
        guard let next = header(bytes) else { return .unreadable }
        guard next.previousID == id else { return .stranger(previousID: next.previousID) }
        return .segment(end: next.previousEnd, firstBatch: next.firstBatch)
    }

    private static func words(_ decision: OpeningDecision) -> String {
        switch decision {
        case .goOnHere: "clean"
        case .complete: "complete"
        case .cut: "torn tail"
        case .damage(let reason): "damage: " + reason
        }
    }
}

extension LogInspection.Record {
    fileprivate init(_ offset: Int, _ header: RecordHeader, in segment: UnsafeRawBufferPointer) {
        let kind =
            switch header.kind {
            case .hardState: "hard state"
            case .entry: "entry"
            case .truncation: "truncation"
            case .snapshot: "snapshot mark"
            case .commit: "commit mark"
            }
        let contents =
            switch header.kind {
            case .hardState:
                "term \(header.term), " + (header.index == 0 ? "no vote" : "voted for node \(NodeID(header.index))")
            case .entry, .snapshot: "index \(header.index) term \(header.term) \(header.payloadLength, "byte")"
            case .truncation: "from index \(header.index)"
            case .commit: "of \(header.index, "record") with \(header.term, "byte")"
            }
        let hasCommands = header.kind == .entry && header.detail == Entry.Kind.command.rawValue
        self.init(
            offset: offset, batch: header.batch, kind: kind, index: header.index, term: header.term,
            payloadBytes: header.payloadLength, contents: contents,
            commands: hasCommands
                ? Array(segment.dropFirst(offset + RecordHeader.byteCount).prefix(header.payloadLength)) : nil)
    }
}

extension LogIdentity {
    /// Reads the identity from a directory without opening it.
    init(reading path: String, _ files: some FileSystem) throws(FileSystemError) {
        let (reading, body) = FileHeader.readWithBody(
            try files.contents(of: join(path, FileNames.identity)), expecting: .identity)
        switch reading {
        case .valid(let header):
            self.init(header, name: String(decoding: body, as: UTF8.self))
        case .newer(let version):
            throw FileSystemError(
                "read the identity in", path, .inputOutput,
                "it has format version \(version), and this program knows versions up to \(FileHeader.supportedVersion)"
            )
        case .damaged(let reason):
            throw FileSystemError("read the identity in", path, .inputOutput, reason)
        }
    }
}
