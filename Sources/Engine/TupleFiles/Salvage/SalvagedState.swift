import ByteCoding
import Raft
import Storage
import Synchronization
import TupleSpace
import WriteAheadLog

/// The state of a snapshot and the log after it, with those rows of a damaged tuple file that can be saved.
package struct SalvagedState<Files: FileSystem> {
    package struct Losses {
        package var isFileMissing = false
        package var unreadablePages = 0
        /// The number of tuples that the snapshot has in its file, and that were not saved.
        package var count = 0
        /// Those of them that the file's index still names, in ascending order.
        package var named: [(id: TupleID, space: String?)] = []
        /// The number of readable tuples that may have been deleted or edited since.
        package var outdated = 0
        /// The log indices of the transactions that were refused after they had searched the incomplete file.
        package var refusals: [UInt64] = []
    }

    package private(set) var machine = StateMachine()
    package private(set) var losses = Losses()
    private let store: StateStore<Files>
    private var source: WatchedFile?

    /// - Parameter store: a scratch directory with a copy of the snapshot. It gets a new tuple file.
    package init(in store: StateStore<Files>) { self.store = store }

    // MARK: - The snapshot

    /// - Parameters:
    ///   - damaged: the directory with the snapshot's tuple file, which is only read.
    ///   - keepsOutdated: whether to save the `Losses.outdated` tuples, too.
    ///   - show: is told how many of how many steps are done.
    package mutating func load(
        _ place: SnapshotPlace, tupleFileIn damaged: String, keepsOutdated: Bool, show: (Int, Int) -> Void
    ) throws {
        defer { machine.begin(after: place.index.rawValue) }
        guard try store.isThin(place) else { return machine = try store.load(place) }
        let folder = store.tuples
        var restorer = StateMachine.Restorer(
            indexesApart: false, spills: false, mutations: [], rule: folder.settings.rule)
        var reader = try store.snapshots.reader(place)
        while let chunk = try reader.nextChunk() { try chunk.withUnsafeBytes { try restorer.consume($0) } }
        guard let reference = restorer.neededFile else {
            throw MalformedBytes("a thin snapshot without a tuple file", at: 0)
        }
        var writer = try TupleFileWriter(folder.create(reference.name), in: folder)
        source = WatchedFile(writer.file)
        machine = try restorer.finish(nil, file: source)

        let path = damaged + writer.file.database.path.dropFirst(folder.path.count)
        let database = try DamagedDatabase(path: path, in: folder.files)
        let pages = database.pageCount
        let file = try DamagedTupleFile(database, for: reference, rule: folder.settings.rule) { show($0, 2 * pages) }
        var (saved, outdated) = (Set<UInt64>(), Set<UInt64>())
        // Current rows come first, because an outdated page may have the same ids.
        for takesOutdated in keepsOutdated ? [false, true] : [false] {
            for page in stride(from: 1, through: pages, by: 1) {
                for (tuple, isCurrent) in try file.tuples(onPage: page)
                where machine.needsRow(tuple.id) && !saved.contains(tuple.id) {
                    if isCurrent { outdated.remove(tuple.id) } else { outdated.insert(tuple.id) }
                    guard isCurrent || takesOutdated else { continue }
                    saved.insert(tuple.id)
                    try writer.insert(tuple)
                }
                show(pages + page, 2 * pages)
            }
        }
        _ = try writer.finish(index: reference.index, lastID: reference.lastID)
        losses = Losses(
            isFileMissing: database.isMissing, unreadablePages: file.unreadablePages,
            count: max(0, machine.tuplesInFile - saved.count), outdated: outdated.count)
        guard losses.count > 0 else { return }
        losses.named = file.traces.keys.filter { machine.needsRow($0) && !saved.contains($0) }.sorted().map { id in
            (TupleID(id), file.traces[id]?.shape.map { folder.settings.rule.shapes[Int($0)].space })
        }
    }

    // MARK: - The log

    /// Applies an entry, unless the snapshot has it.
    package mutating func replay(_ entry: Entry) {
        let index = entry.index.rawValue
        guard entry.kind == .command else { return machine.skip(to: index) }
        let applied = apply(entry.payload, at: index)
        guard losses.count > 0, source?.wasRead.exchange(false, ordering: .relaxed) == true else { return }
        for failure in applied.failures where failure.code == .statementFailed { losses.refusals.append(index) }
    }

    /// Runs a transaction in the name of the servers, in a further entry.
    package mutating func perform(_ steps: [Transaction.Step]) throws(Failure) {
        let session = SessionID(.random(in: 1 ... .max))
        let operations: [Operation] = [
            .openSession(timeoutMilliseconds: 60_000), .statement(Transaction([.init(.always, steps)])), .endSession,
        ]
        var batch = BatchWriter()
        for (sequence, operation) in zip(UInt64(1)..., operations) {
            var writer = ByteWriter()
            operation.encode(into: &writer)
            let header = CommandHeader(
                session: session, sequence: sequence, caller: Credential.user(Credential.serverName).text)
            writer.bytes.withUnsafeBytes { batch.append(header, operation: $0) }
        }
        let payload = batch.finish(leaseTime: machine.leaseTime, wallStamp: machine.wallStamp)
        if let failure = apply(payload, at: machine.appliedIndex + 1).failures.first { throw failure }
    }

    private mutating func apply(_ batch: [UInt8], at index: UInt64) -> Applied {
        var applied = Applied()
        batch.withUnsafeBytes { machine.apply($0, at: index, into: &applied) }
        return applied
    }

    // MARK: - The result

    /// Writes a full snapshot, and removes the scratch tuple file.
    /// - Returns: the snapshot's path.
    package consuming func save(term: Term, configuration: Configuration) throws -> String {
        let index = LogIndex(machine.appliedIndex)
        var writer = try store.snapshots.fullCopies.writer(
            SnapshotMetadata(index: index, term: term, configuration: configuration, configurationIndex: index))
        let image = machine.captureRecounted()
        try image.encode { try writer.write($0) }
        if let file = source?.file ?? image.file as? TupleFile {
            if let failure = file.failure { throw failure }
            try DatabaseFile.remove(path: file.database.path, in: store.tuples.files)
        }
        try writer.finish()
        return store.snapshots.fullCopies.file(SnapshotPlace(index: index, term: term))
    }
}

/// Notes whether a command has looked into a tuple file.
private final class WatchedFile: TupleSource {
    let file: TupleFile
    let wasRead = Atomic(false)

    init(_ file: TupleFile) { self.file = file }

    private var watched: TupleFile {
        wasRead.store(true, ordering: .relaxed)
        return file
    }

    func tuple(_ id: UInt64) -> FileTuple? { watched.tuple(id) }
    func tuples(after id: UInt64) -> [FileTuple] { watched.tuples(after: id) }

    func ids(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [UInt64] {
        watched.ids(under: key, from: id, descending: descending, limit: limit)
    }
}

extension Applied {
    fileprivate var failures: [Failure] {
        outcomes.compactMap { outcome in
            bytes.bytes[outcome.range].withUnsafeBytes { reply -> Failure? in
                var reader = ByteReader(reply)
                guard case .failed(let failure)? = try? Reply(from: &reader) else { return nil }
                return failure
            }
        }
    }
}
