import ByteCoding
import Raft

/// Reads a data directory's segments from the oldest to the newest, judges them, and repairs what can be repaired.
///
/// `readSegments` scans each segment into `replay`, and `OpeningDecision` judges its end: it is complete, the log continues there, a crash
/// has torn its tail, or it is damaged. After damage, `LogRemains` reads on. If a vote or a needed entry may be lost, the segments after the
/// damage are set aside, and the server must not vote until it is repaired. Then `chooseSnapshot` finds the snapshot that the entries follow, and
/// `LogCore` takes over the segments and the offset at which to continue.
///
/// It decides first, and changes nothing on the disk before `recordDamage`. So an opening that fails leaves the directory as it was.
struct LogOpening<Files: FileSystem> {
    let files: Files
    let path: String
    let identity: LogIdentity
    var directory: LogDirectory<Files>
    var replay: LogReplay
    var report = OpenReport()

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
    /// Whether a vote or a needed entry may be lost.
    var isDamaged = false
    /// Whether the segments have damage, but none that loses anything.
    var hasNeedlessDamage = false
    /// Whether the log's term was raised, because a later one is known to have been in force.
    var hasRaisedTerm = false
    var hasUnreadableSnapshot = false
    /// The changes that `recordDamage` makes: the reasons for a repair, and the segments to set aside.
    private var repairs: [String] = []
    private var uselessSegments: [String] = []
    /// A place that the disk could not read. It may be readable the next time.
    private var unreadable: FileSystemError?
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

    mutating func readSegments(_ store: SnapshotStore<Files>) throws(LogError) {
        if let reason = directory.pendingRepair { report.findings.append(.repairPending(reason)) }
        let names = try step { () throws(FileSystemError) in try files.list(path) }
        let found = try SegmentFile.all(among: names, in: path, of: identity, files: files)
        unreadable = found.lazy.compactMap(\.unreadable).first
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
            break
        }
        if isDamaged { try readPastDamage(found, store) }
    }

    /// Takes back the verdict of damage if nothing that is needed is lost.
    /// - Throws: if the log stays damaged, and the disk cannot read a part of it. That part may be intact.
    private mutating func readPastDamage(_ found: [SegmentFile], _ store: SnapshotStore<Files>) throws(LogError) {
        guard let genesis else { return }
        let remains = try LogRemains(of: found, in: path, identity: identity, base: genesis, files: files)
        // Without a secret, a client's bytes in a damaged entry could pass for records.
        guard identity.secret != 0, let newest = found.last, let whole = try whole(remains.replay, store) else {
            if let error = unreadable ?? remains.unreadable, !givesUpUnreadable { throw .unreadable(error) }
            return
        }
        (replay, segments, nextBatch) = (whole, remains.segments, remains.nextBatch)
        (lastBatchBegins, end) = (remains.lastBatch.lowerBound, remains.lastBatch.upperBound)
        mustBeginSegment = remains.hasTornTail
        (isDamaged, hasNeedlessDamage, repairs, uselessSegments) = (false, true, [], [])
        report.segments = segments.count
        report.findings = report.findings.map {
            guard case .damage(let file, let offset, let reason) = $0 else { return $0 }
            return .needlessDamage(file: file, offset: offset, reason: reason)
        }
        if remains.hasTornTail { report.findings.append(.tornTail(file: join(path, newest.name), offset: end)) }
    }

    private func whole(_ partial: PartialReplay, _ store: SnapshotStore<Files>) throws(LogError) -> LogReplay? {
        if let whole = partial.whole { return whole }
        let later = try listed(store).filter(partial.continues)
        return later.lazy.compactMap { try? store.verify($0) }.first.flatMap(partial.whole)
    }

    /// Reads one segment into `replay`.
    /// - Returns: whether to read the next segment. If not, and this one is useless, too, it is not in `segments`.
    private mutating func readSegment(_ found: [SegmentFile], _ position: Int) throws(LogError) -> Bool {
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
        _ this: SegmentFile, _ header: SegmentHeader, _ successor: OpeningDecision.Successor
    ) throws(LogError) -> SegmentScan {
        let file = join(path, this.name)
        let (bytes, unread) = try reading { () throws(FileSystemError) in try files.readableContents(of: file) }
        var limit: Int?
        if case .segment(let end, _) = successor { limit = Int(clamping: end) }
        let salt = SegmentHeader.salt(identity, id: this.id)
        var scan = bytes.withUnsafeBytes { raw in
            var scanner = SegmentScanner(
                raw, salt: salt, firstBatch: header.firstBatch, mutations: mutations)
            return scanner.scan(limit: limit, into: &replay)
        }
        if let offset = unread?.lowerBound, offset < limit ?? .max {
            unreadable = .unreadable(file, at: offset)
            scan.nonsense = scan.nonsense ?? "the disk cannot read it at offset \(offset)"
        }
        return scan
    }

    private func successor(of id: UInt64, in found: [SegmentFile], _ position: Int) -> OpeningDecision.Successor {
        guard position + 1 < found.count else { return .none }
        guard let next = found[position + 1].header else { return .unreadable }
        guard next.previousID == id else { return .stranger(previousID: next.previousID) }
        return .segment(end: next.previousEnd, firstBatch: next.firstBatch)
    }

    /// Refuses snapshots of a newer version or of another cluster, so that they are not mistaken for damaged ones.
    private func refuseForeignSnapshots(_ names: [String]) throws(LogError) {
        for name in names where FileNames.snapshotPlace(name) != nil {
            let file = join(path, name)
            switch try FileHeader.read(file, files: files, expecting: .snapshot) {
            case .newer(let version):
                throw .directory(.newerVersion(file: file, found: version, supported: FileHeader.supportedVersion))
            case .valid(let header) where header.cluster != identity.cluster:
                throw .directory(.otherCluster(path: file, found: header.cluster, expected: identity.cluster))
            case .valid, .damaged, nil: continue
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
        (isDamaged, hasNeedlessDamage) = (true, false)
        replay.dropEverything(base: genesis)
    }

    func step<Result>(_ body: () throws(FileSystemError) -> Result) throws(LogError) -> Result {
        do throws(FileSystemError) {
            return try body()
        } catch {
            throw .failed(error)
        }
    }
}
