import Blobs
import Microblog
import Raft
import Timeouts

/// Copies a server's committed log to one folder or bucket that has a backup of its history.
///
/// Servers may share the place, and need no lock: their committed entries are equal, and each piece has its own name. The first in turn copies at
/// once. The others look whether that has happened, and copy what is still missing after a while.
actor LogCopier {
    struct Limits: Sendable {
        /// The files after the newest backup take at most this much, and so do those before it.
        var bytes = 1 << 30
        var pieceBytes = 4 << 20
        /// So many small pieces become one, which is never rewritten.
        var piecesPerMerge = 64
        /// An idle site writes an empty piece this often, so that a restore knows that nothing is missing.
        var idlePause = TimeSpan.minutes(15)
        /// How long a server waits for those before it, plus a second for each of them.
        var standby = Duration.seconds(5)
    }

    /// What the place has.
    private struct Progress {
        /// The index of the newest backup, and of the last entry that a restore can reach.
        var (backup, copied): (LogIndex, LogIndex)
        var time: WallTime
        /// The files after the newest backup.
        var bytes = 0
        var media: Set<BlobID> = []
    }

    /// A backup or a piece may have been deleted meanwhile.
    private static let surveyPauses = (usual: Duration.seconds(3_600), interrupted: Duration.seconds(60))
    /// A server's own folder is no longer in use if the site's last backup is so much newer than its own.
    private static let abandonment = TimeSpan.days(2)
    private static let retriedMedia = 1_000

    private let location: any BackupLocation
    private let source: any LogSource
    private let limits: Limits
    private var isBusy = false
    private var survey: (history: SiteHistory, last: Backup, time: ContinuousClock.Instant)?
    /// Nil if the place has no backup to continue.
    private var progress: Progress?
    private var interruption: String?
    /// Whether this server wrote the last piece that it knows of.
    private var isWriter = false
    /// The entries that a waiting server expects in the place, and since when.
    private var expected: (index: LogIndex, since: ContinuousClock.Instant)?
    /// The small pieces that this server has written in a row, and all their entries.
    private var run: (files: [LogFile], entries: [Entry]) = ([], [])
    /// Files of media that could not be read, for example because the object store was out of order.
    private var owedMedia: Set<BlobID> = []

    init(to location: any BackupLocation, from source: any LogSource, limits: Limits = Limits()) {
        self.location = location
        self.source = source
        self.limits = limits
    }

    /// - Parameters:
    ///   - last: the site's last backup, wherever it is.
    ///   - turn: the number of running servers before this one.
    func copy(_ history: SiteHistory, last: Backup, turn: Int, isFinal: Bool = false) async throws -> LogCopyState {
        // An actor admits another call at each `await`. Only a stop's last copy can meet one in progress, so it polls.
        while isBusy { try await Task.sleep(for: .milliseconds(20)) }
        isBusy = true
        defer { isBusy = false }
        do {
            let pause = interruption == nil ? Self.surveyPauses.usual : Self.surveyPauses.interrupted
            let isKnown = survey.map { $0.history == history && $0.last == last && .now - $0.time < pause } ?? false
            let unneeded = isKnown ? [] : try await look(at: history, last: last)
            if interruption == nil, try await isOwnTurn(history, turn: isFinal ? 0 : turn, isFinal: isFinal) {
                try await write(history, isFinal: isFinal)
            }
            if !isFinal { await delete(unneeded) }
        } catch {
            survey = nil
            throw error
        }
        if let interruption { return .interrupted(interruption) }
        guard let progress else { return .withoutBackup }
        guard progress.bytes <= limits.bytes / 4 * 3 else { return .nearlyFull }
        return owedMedia.isEmpty ? .current : .lacksMedia(owedMedia.count)
    }

    // MARK: - Reading the place

    /// Finds the end of the copy.
    /// - Returns: the files of this site that no backup needs any more.
    private func look(at history: SiteHistory, last: Backup) async throws -> [LogFile] {
        let catalog = try await BackupCatalog(of: location)
        let applied = try await source.entries(after: LogIndex(.max), maximumBytes: 0).last
        // A later history with the same plan has far higher indices.
        var own = catalog.items.filter { $0.mayBelong(to: history) && $0.index <= applied }
        // Older ones are of another site with the same plan, unless the clock was wrong.
        if own.contains(where: { $0.isSince(history.founded) }) { own.removeAll { !$0.isSince(history.founded) } }
        let log = catalog.log(of: history) ?? CopiedLog(history, [])
        (progress, interruption, run) = (nil, nil, ([], []))
        if let newest = own.first, last.time <= newest.saved.time + Self.abandonment {
            try await location.prepareLog()
            // The entries before the newest backup let an admin go back to their time.
            let end =
                log.chain(after: newest.index).last?.last ?? min(newest.index, log.pieces.last?.last ?? newest.index)
            progress = Progress(backup: newest.index, copied: end, time: log.time(at: end) ?? .epoch)
            count(log.files)
        }
        survey = (history, last, .now)
        guard catalog.isComplete else { return [] }
        return catalog.logs.filter { $0.history.site == history.site }.flatMap { log in
            // This server may be cut off, and lag behind the newest backups.
            let backups =
                catalog.items.filter { catalog.history(of: $0) == log.history } + (log.history == history ? own : [])
            return log.unneeded(beside: backups.map(\.index), keeping: limits.bytes)
        }
    }

    private func count(_ files: [LogFile]) {
        for file in files where file.last > progress?.backup ?? .zero {
            progress?.bytes += file.byteCount
            if let id = file.media { progress?.media.insert(id) }
        }
    }

    /// Learns what other servers have copied.
    private func catchUp(with history: SiteHistory) async throws {
        guard let known = progress else { return }
        let log = CopiedLog(history, try await location.logFiles(of: history, from: known.copied))
        let end = log.chain(after: known.copied).last?.last ?? known.copied
        if log.pieces.contains(where: { !run.files.contains($0) && $0.piece?.time ?? .epoch >= known.time }) {
            isWriter = false
        }
        if end > known.copied { run = ([], []) }
        progress?.copied = end
        progress?.time = max(known.time, log.time(at: end) ?? .epoch)
        count(log.files.filter { $0.last > known.copied && $0.last <= end })
    }

    private func isOwnTurn(_ history: SiteHistory, turn: Int, isFinal: Bool) async throws -> Bool {
        guard let known = progress else { return false }
        let applied = try await source.entries(after: LogIndex(.max), maximumBytes: 0).last
        func isIdleTooLong() -> Bool {
            source.now.distance(to: progress?.time ?? .epoch) >= limits.idlePause + .minutes(UInt64(turn))
        }
        guard applied > known.copied || isIdleTooLong() || !owedMedia.isEmpty || isFinal else { return false }
        if turn == 0, isWriter { return true }
        if turn > 0, !isWriter {
            expected = expected ?? (applied, .now)
            guard let waiting = expected, .now - waiting.since >= limits.standby + .seconds(turn) else { return false }
        }
        let due = expected?.index ?? applied
        expected = nil
        try await catchUp(with: history)
        let copied = progress?.copied ?? applied
        if turn == 0 || isWriter || copied < due || isIdleTooLong() { return true }
        if applied > copied { expected = (applied, .now) }
        return false
    }

    // MARK: - Writing

    private func write(_ history: SiteHistory, isFinal: Bool) async throws {
        var hasCaughtUp = false
        // New entries must not keep one call busy for ever.
        let end = try await source.entries(after: LogIndex(.max), maximumBytes: 0).last
        while let known = progress {
            guard let entries = try await source.entries(after: known.copied, maximumBytes: limits.pieceBytes).entries
            else {
                if known.copied < known.backup {
                    progress?.copied = known.backup
                    run = ([], [])
                } else if hasCaughtUp {
                    return interruption = "this server no longer has the entry at log index \(known.copied.next)"
                } else {
                    try await catchUp(with: history)
                    hasCaughtUp = true
                }
                continue
            }
            guard let last = entries.last else { break }
            guard known.bytes < limits.bytes else {
                return interruption = "the changes since the last backup exceed \(limits.bytes >> 20) MiB"
            }
            try await save(entries.reduce(into: []) { $0.formUnion($1.media) }, at: last.index, of: history)
            let time = entries.reversed().lazy.compactMap(\.time).first ?? known.time
            try await save(LogPiece(history: history, first: known.copied.next, entries: entries, time: time))
            if last.index >= end { break }
        }
        guard let known = progress else { return }
        if !owedMedia.isEmpty { try await save([], at: known.copied, of: history) }
        let now = source.now
        guard isFinal || now.distance(to: known.time) >= limits.idlePause, await source.isCurrent(),
            try await source.entries(after: known.copied, maximumBytes: 0).last <= known.copied
        else { return }
        try await save(LogPiece(history: history, first: known.copied.next, entries: [], time: now))
    }

    /// Media come before their entries, so that no copied post lacks its picture.
    private func save(_ media: Set<BlobID>, at index: LogIndex, of history: SiteHistory) async throws {
        for id in media.union(owedMedia).subtracting(progress?.media ?? []).sorted() {
            let content: [UInt8]?
            do { content = try await source.media(id) } catch {
                // Posts without their new pictures are better than none. The next backup gets what is beyond this limit.
                if owedMedia.count < Self.retriedMedia { owedMedia.insert(id) }
                continue
            }
            if let content {
                let file = LogFile(history, last: index, .media(id), byteCount: content.count)
                try await location.save(content, as: file)
                count([file])
            }
            owedMedia.remove(id)
        }
        owedMedia.subtract(progress?.media ?? [])
    }

    private func save(_ new: LogPiece) async throws {
        let entries = run.entries + new.entries
        let isSmall = entries.reduce(0) { $0 + $1.payload.count } <= limits.pieceBytes
        let merges = isSmall && run.files.count + 1 >= limits.piecesPerMerge
        let merged = LogPiece(
            history: new.history, first: entries.first?.index ?? new.first, entries: entries, time: new.time)
        let (file, bytes) = (merges ? merged : new).encoded()
        try await location.save(bytes, as: file)
        progress?.copied = new.last
        progress?.time = new.time
        isWriter = true
        count([file])
        let replaced = merges ? run.files.filter { $0 != file } : []
        run = isSmall && !merges ? (run.files + [file], entries) : ([], [])
        let freed = await delete(replaced)
        progress?.bytes -= freed
    }

    /// A locked bucket refuses this. That is not reported here, and the next look tries again.
    /// - Returns: the bytes that were deleted after the newest backup.
    @discardableResult
    private func delete(_ files: [LogFile]) async -> Int {
        let backup = progress?.backup ?? .zero
        return await withTaskGroup(of: Int.self) { [location] group in
            var bytes = 0
            for (number, file) in files.enumerated() {
                if number >= 16 { bytes += await group.next() ?? 0 }
                group.addTask { (try? await location.delete(file)) != nil && file.last > backup ? file.byteCount : 0 }
            }
            return await group.reduce(bytes, +)
        }
    }
}
