import ByteCoding
import HexCoding
import Raft

/// Reads a data directory's segments from the oldest to the newest, judges them, and repairs what can be repaired.
///
/// `readSegments` scans each segment into `replay`, and `OpeningDecision` judges its end: it is complete, the log continues there, a crash
/// has torn its tail, or it is damaged. The segments after damage are set aside, and the server must not vote until it is repaired. Then
/// `chooseSnapshot` finds the snapshot that the entries follow, and `LogCore` takes over the segments and the offset at which to continue.
///
/// It decides first, and changes nothing on the disk before `recordDamage`. So an opening that fails leaves the directory as it was.
struct LogOpening<Files: FileSystem> {
    let files: Files
    let path: String
    let identity: LogIdentity
    var directory: LogDirectory<Files>
    var replay: LogReplay
    var report = OpenReport()

    /// A segment file as found.
    struct Found {
        var id: UInt64
        var name: String
        /// Nil if the header is damaged.
        var header: SegmentHeader?
        var whyNot = ""
    }

    /// The segments that are kept, oldest first.
    var segments: [Segment] = []
    /// The number of the next batch.
    var nextBatch: UInt64 = 1
    /// Higher than all segment ids in this directory.
    var nextSegmentID: UInt64 = 1
    /// The offsets at which the last batch of the last segment begins and ends. The log continues at `end`, unless it must begin a new segment.
    var lastBatchBegins = SegmentHeader.recordsBegin
    var end = SegmentHeader.recordsBegin
    var mustBeginSegment = true
    var isDamaged = false
    /// Whether the log's term was raised, because a later one is known to have been in force.
    var hasRaisedTerm = false
    var hasUnreadableSnapshot = false
    /// The changes that `recordDamage` makes: the reasons for a repair, and the segments to set aside.
    private var repairs: [String] = []
    private var uselessSegments: [String] = []
    let mutations: StorageMutations
    /// See `LogOptions.givesUpUnreadable`.
    var givesUpUnreadable = false

    init(_ directory: LogDirectory<Files>, mutations: StorageMutations) throws(LogError) {
        self.mutations = mutations
        guard let identity = directory.identity else { throw .directory(.notInitialised(path: directory.path)) }
        guard let configuration = directory.firstConfiguration else {
            throw .directory(.noConfiguration(path: directory.path))
        }
        self.directory = directory
        self.identity = identity
        files = directory.files
        path = directory.path
        replay = LogReplay(
            base: SnapshotMetadata(index: .zero, term: .zero, configuration: configuration, configurationIndex: .zero))
    }

    var genesis: SnapshotMetadata? {
        directory.firstConfiguration.map {
            SnapshotMetadata(index: .zero, term: .zero, configuration: $0, configurationIndex: .zero)
        }
    }

    mutating func readSegments() throws(LogError) {
        if let reason = directory.pendingRepair { report.findings.append(.repairPending(reason)) }
        let names = try step { () throws(FileSystemError) in try files.list(path) }
        let found = try readHeaders(names)
        try refuseForeignSnapshots(names)
        for name in names {
            let id = FileNames.segmentID(name) ?? FileNames.segmentID(name, damaged: true) ?? 0
            // Ignore impossible ids. They do not come from this program, and there would be no ids after them.
            if id < LogLimits.counterBound { nextSegmentID = max(nextSegmentID, id + 1) }
        }
        if found.isEmpty { noteMissingSegments(names) }
        for position in found.indices {
            guard try !readSegment(found, position) else { continue }
            // Keep the last segment that was read if it has a good batch. Later ones are useless without the entries in between.
            let isKept = segments.last?.id == found[position].id
            uselessSegments = found[(isKept ? position + 1 : position)...].map(\.name)
            return
        }
    }

    /// Reads one segment into `replay`.
    /// - Returns: whether to read the next segment. If not, and this one is useless, too, it is not in `segments`.
    private mutating func readSegment(_ found: [Found], _ position: Int) throws(LogError) -> Bool {
        let this = found[position]
        guard let header = this.header else {
            report.rows.append(.headerIsDamaged)
            noteDamage(this.name, 0, this.whyNot)
            return false
        }
        if position == 0 { nextBatch = header.firstBatch }
        let successor = successor(of: this.id, in: found, position)
        let scan = try scan(this, header, successor)
        report.rows.append(OpeningDecision.row(scan, followedBy: successor))
        var decision = OpeningDecision.decide(scan, followedBy: successor)
        if case .damage = decision, mutations.contains(.damageIsCut) { decision = .cut }
        let isUseless = scan.end == SegmentHeader.recordsBegin
        if case .damage(let reason) = decision {
            if case .unreadable = successor, scan.nonsense == nil {
                noteDamage(found[position + 1].name, 0, found[position + 1].whyNot)
            } else {
                noteDamage(this.name, scan.end, reason)
            }
            // A segment without a good batch is set aside, like all later ones.
            if isUseless { return false }
        }
        report.batches &+= scan.nextBatch &- header.firstBatch
        report.segments += 1
        segments.append(Segment(id: this.id, lastIndex: replay.entries.last?.index ?? .zero, hasBatches: !isUseless))
        nextBatch = scan.nextBatch
        lastBatchBegins = scan.lastBatchBegins
        end = scan.end
        let goesOn = decision == .goOnHere || decision == .cut && mutations.contains(.tornSegmentReused)
        mustBeginSegment = !goesOn
        if decision == .cut { report.findings.append(.tornTail(file: join(path, this.name), offset: scan.end)) }
        return decision == .complete
    }

    private mutating func scan(
        _ this: Found, _ header: SegmentHeader, _ successor: OpeningDecision.Successor
    ) throws(LogError) -> SegmentScan {
        let file = join(path, this.name)
        let (bytes, unreadable) = try reading { () throws(FileSystemError) -> ([UInt8], Int?) in
            givesUpUnreadable ? try files.readableContents(of: file) : (try files.contents(of: file), nil)
        }
        var limit: Int?
        if case .segment(let end, _) = successor { limit = Int(clamping: end) }
        let salt = SegmentHeader.salt(identity, id: this.id)
        var scan = bytes.withUnsafeBytes { raw in
            var scanner = SegmentScanner(
                raw, salt: salt, firstBatch: header.firstBatch, mutations: mutations)
            return scanner.scan(limit: limit, into: &replay)
        }
        if let unreadable, unreadable < limit ?? .max, scan.nonsense == nil {
            scan.nonsense = "the disk cannot read it at offset \(unreadable)"
        }
        return scan
    }

    private func successor(of id: UInt64, in found: [Found], _ position: Int) -> OpeningDecision.Successor {
        guard position + 1 < found.count else { return .none }
        guard let next = found[position + 1].header else { return .unreadable }
        guard next.previousID == id else { return .stranger(previousID: next.previousID) }
        return .segment(end: next.previousEnd, firstBatch: next.firstBatch)
    }

    private func readHeaders(_ names: [String]) throws(LogError) -> [Found] {
        var found: [Found] = []
        for name in names {
            guard let id = FileNames.segmentID(name) else { continue }
            let file = join(path, name)
            let bytes = try readHeader(of: file, mayBeUnreadable: givesUpUnreadable)
            var this = Found(id: id, name: name)
            switch bytes.withUnsafeBytes({ FileHeader.read($0, expecting: .segment) }) {
            case .newer(let version):
                throw .directory(.newerVersion(file: file, found: version, supported: FileHeader.supportedVersion))
            case .damaged(let reason):
                this.whyNot = reason
            case .valid(let header):
                do throws(LogDirectoryError) {
                    try LogDirectory<Files>.check(header, in: file, against: identity)
                } catch {
                    throw .directory(error)
                }
                let segment = SegmentHeader(header)
                if segment.id != id {
                    this.whyNot = "it is segment \(Hex.encode(segment.id))"
                } else if !segment.isPossible {
                    this.whyNot = "segment \(Hex.encode(id)) or its first batch is out of range"
                } else {
                    this.header = segment
                }
            }
            found.append(this)
        }
        return found
    }

    /// Refuses snapshots of a newer version or of another cluster, so that they are not mistaken for damaged ones.
    private func refuseForeignSnapshots(_ names: [String]) throws(LogError) {
        for name in names where FileNames.snapshotPlace(name) != nil {
            let file = join(path, name)
            let bytes = try readHeader(of: file, mayBeUnreadable: true)
            switch bytes.withUnsafeBytes({ FileHeader.read($0, expecting: .snapshot) }) {
            case .newer(let version):
                throw .directory(.newerVersion(file: file, found: version, supported: FileHeader.supportedVersion))
            case .valid(let header) where header.cluster != identity.cluster:
                throw .directory(.otherCluster(path: file, found: header.cluster, expected: identity.cluster))
            case .valid, .damaged: continue
            }
        }
    }

    /// - Parameter mayBeUnreadable: whether to return an empty array, which counts as a damaged header, if the disk cannot read it.
    private func readHeader(of file: String, mayBeUnreadable: Bool) throws(LogError) -> [UInt8] {
        try reading { () throws(FileSystemError) in
            let open = try files.open(file, .read)
            defer { open.close() }
            do throws(FileSystemError) {
                return try open.readRange(0, count: FileHeader.byteCount)
            } catch {
                guard mayBeUnreadable, error.code == .inputOutput else { throw error }
                return []
            }
        }
    }

    // MARK: - Damage

    /// Notes a lost log. A directory without any segment is new, unless it has a snapshot, or segments that were set aside.
    private mutating func noteMissingSegments(_ names: [String]) {
        let witness = names.first {
            FileNames.snapshotPlace($0) != nil || FileNames.segmentID($0, damaged: true) != nil
        }
        guard let witness else { return }
        noteDamage(FileNames.segment(1), 0, "there is no segment, and there is \(witness)")
    }

    mutating func noteDamage(_ name: String, _ offset: Int, _ reason: String) {
        isDamaged = true
        let finding = OpenReport.Finding.damage(file: join(path, name), offset: offset, reason: reason)
        report.findings.append(finding)
        repairs.append(finding.description)
    }

    /// Carries out the decisions. The need for repair becomes durable before anything is renamed, so that it is known even after a crash.
    mutating func recordDamage() throws(LogError) {
        for reason in repairs { try demandRepair(reason) }
        try setAside(uselessSegments)
    }

    /// Makes the need for repair durable, with the highest term that is still readable anywhere in the log.
    private mutating func demandRepair(_ reason: String) throws(LogError) {
        let term = mutations.contains(.termOfDamageForgotten) ? .zero : try highestTermOnDisk()
        do throws(LogDirectoryError) {
            try directory.demandRepair(reason, term: term)
        } catch {
            throw .directory(error)
        }
    }

    /// Raises the term while the server needs repair. The server may have voted and acknowledged entries in terms that only appear after the damage.
    /// So it must not start in an earlier term than those. A leader of a later term must repair it.
    mutating func raiseTerm() {
        guard directory.pendingRepair != nil, directory.pendingRepairTerm > replay.hardState.term else { return }
        replay.raise(to: directory.pendingRepairTerm)
        hasRaisedTerm = true
    }

    /// The highest term of all records with a valid header, in all segments.
    private func highestTermOnDisk() throws(LogError) -> Term {
        let certain = replay.hardState.term.rawValue
        var highest = certain
        for name in try step({ () throws(FileSystemError) in try files.list(path) }) {
            guard let id = FileNames.segmentID(name) ?? FileNames.segmentID(name, damaged: true) else { continue }
            let (bytes, _) = try step { () throws(FileSystemError) in
                try files.readableContents(of: join(path, name))
            }
            let salt = SegmentHeader.salt(identity, id: id)
            let found = bytes.withUnsafeBytes { SegmentScanner.highestTerm(in: $0, salt: salt, certain: certain) }
            highest = max(highest, found)
        }
        return Term(highest)
    }

    private mutating func setAside(_ names: [String]) throws(LogError) {
        guard !names.isEmpty else { return }
        for name in names {
            let aside = name + FileNames.damagedSuffix
            try step { () throws(FileSystemError) in try files.rename(join(path, name), to: join(path, aside)) }
            report.findings.append(.setAside(file: join(path, aside)))
        }
        try step { () throws(FileSystemError) in try files.syncDirectory(path) }
    }

    /// Gives up the whole log, because no snapshot fits it. Keeps its files under other names.
    mutating func startFromNothing(because reason: String) {
        guard let genesis else { return }
        repairs.append(reason)
        uselessSegments += segments.map { FileNames.segment($0.id) }
        segments = []
        mustBeginSegment = true
        isDamaged = true
        replay.dropEverything(base: genesis)
    }

    private func reading<Result>(_ body: () throws(FileSystemError) -> Result) throws(LogError) -> Result {
        do { return try body() } catch { throw .unreadable(error) }
    }

    func step<Result>(_ body: () throws(FileSystemError) -> Result) throws(LogError) -> Result {
        do throws(FileSystemError) {
            return try body()
        } catch {
            throw .failed(error)
        }
    }
}
