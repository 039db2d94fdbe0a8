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
        /// How often a server that copies looks for the pieces of others. Its machine may have been put back with its memory.
        var checkPause = Duration.seconds(60)
    }

    /// The end of the copy in the place.
    private struct Progress {
        /// The index of the newest backup, and of the last entry that a restore can reach.
        var (backup, copied): (LogIndex, LogIndex)
        var time: WallTime
        /// The files after the newest backup.
        var bytes = 0
        var media: Set<BlobID> = []
    }

    /// A piece may have been deleted meanwhile.
    private static let surveyPauses = (usual: Duration.seconds(3_600), stopped: Duration.seconds(60))
    private static let retriedMedia = 1_000

    private let place: BackupPlace
    private let source: any LogSource
    private let limits: Limits
    private var isBusy = false
    private var survey: (history: SiteHistory, backups: [String], time: ContinuousClock.Instant)?
    /// Nil if the place has no backup to continue.
    private var progress: Progress?
    /// Why nothing is copied.
    private var obstacle: LogCopyState?
    /// Whether this server wrote the last piece that it knows of.
    private var isWriter = false
    /// The entries that a waiting server expects in the place, and since when.
    private var expected: (index: LogIndex, since: ContinuousClock.Instant)?
    /// Up to this index, the copy was found to be of this server's log. The pieces are those that this server has written since.
    private var checked: (index: LogIndex, time: ContinuousClock.Instant, own: Set<LogFile>) = (.zero, .now, [])
    /// The small pieces that this server has written in a row, and all their entries.
    private var run: (pieces: Int, entries: [Entry]) = (0, [])
    /// Files of media that could not be read, for example because the object store was out of order.
    private var owedMedia: Set<BlobID> = []

    init(to place: BackupPlace, from source: any LogSource, limits: Limits = Limits()) {
        (self.place, self.source, self.limits) = (place, source, limits)
    }

    /// - Parameters:
    ///   - backups: the names in the place. If they change, the place is read again.
    ///   - turn: the number of running servers before this one.
    func copy(_ history: SiteHistory, backups: [String], turn: Int, isFinal: Bool = false) async throws -> LogCopyState
    {
        // An actor admits another call at each `await`. Only a backup or a stop can meet one in progress, so they poll.
        while isBusy { try await Task.sleep(for: .milliseconds(20)) }
        isBusy = true
        defer { isBusy = false }
        do {
            let pause = obstacle == nil ? Self.surveyPauses.usual : Self.surveyPauses.stopped
            let isKnown = survey.map { $0.history == history && $0.backups == backups && .now - $0.time < pause }
            if isKnown != true || obstacle == .undecided {
                let unneeded = try await look(at: history)
                survey = (history, backups, .now)
                // On a full disk, nothing can be written before these are gone.
                if !isFinal { await delete(unneeded) }
            }
            if obstacle == nil, try await isOwnTurn(history, turn: isFinal ? 0 : turn, isFinal: isFinal) {
                try await write(history, isFinal: isFinal)
            }
        } catch {
            survey = nil
            throw error
        }
        if let obstacle { return obstacle }
        guard let progress else { return .withoutBackup }
        guard progress.bytes <= limits.bytes / 4 * 3 else { return .nearlyFull }
        return owedMedia.isEmpty ? .current : .lacksMedia(owedMedia.count)
    }

    /// Thousands of merged pieces may be due. The copy does not wait for all of them, and the next rotation reports a refusal.
    private func delete(_ files: [LogFile]) async {
        guard !files.isEmpty else { return }
        _ = await Task { [place] in try await place.delete(files) }.result(within: .seconds(1))
    }

    // MARK: - Reading the place

    /// Finds the end of the copy.
    /// - Returns: the files of this site that no backup needs any more.
    private func look(at history: SiteHistory) async throws -> [LogFile] {
        let catalog = try await BackupCatalog(of: place)
        let own = catalog.backups(of: history, upTo: try await source.applied())
        if own.isEmpty, let failure = catalog.failure { throw failure }
        let log = catalog.log(of: history) ?? CopiedLog(history, [])
        (progress, run) = (nil, (0, []))
        obstacle = try await difference(from: log.pieces, backup: own.first?.index ?? .zero)
        guard obstacle == nil else { return [] }
        if let newest = own.first {
            try await place.folder?.make("copied-log")
            // The entries before the newest backup let an admin go back to their time.
            let end =
                log.chain(after: newest.index).last?.last ?? min(newest.index, log.pieces.last?.last ?? newest.index)
            progress = Progress(backup: newest.index, copied: end, time: log.time(at: end) ?? .epoch)
            checked = (end, .now, [])
            count(log.unmerged + log.files.filter { $0.media != nil })
        }
        return catalog.unneededLog(beside: history, own, keeping: limits.bytes, at: source.now)
    }

    /// Compares the end of the copy with this server's log. Commands have the time and the sessions of their leader, so no two are equal by chance.
    /// - Parameter pieces: ascending by their last index.
    /// - Returns: nil if the server's log continues the copy, as far as it still has those entries.
    private func difference(from pieces: [LogFile], backup: LogIndex = .zero) async throws -> LogCopyState? {
        let end = max(backup, pieces.last?.last ?? .zero)
        if try await source.applied() < end {
            guard await source.isCurrent() else { return .undecided }
            let applied = try await source.applied()
            if applied < end { return .diverged("the copy reaches log index \(end), and the cluster only \(applied)") }
        }
        for file in pieces.filter(\.hasEntries).suffix(8).reversed() {
            guard let copied = try await place.pieces([file])[0].entries.last(where: { $0.kind == .command }) else {
                continue
            }
            let own = try await source.entries(after: copied.index.previous, maximumBytes: 1).entries?.first
            return own ?? copied == copied ? nil : .diverged("the copy has another entry at log index \(copied.index)")
        }
        return nil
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
        let log = CopiedLog(history, try await place.logFiles(of: history, from: checked.index))
        let others = log.pieces.filter { $0.last > checked.index && !checked.own.contains($0) }
        obstacle = try await difference(from: others)
        guard obstacle == nil else { return }
        let end = log.chain(after: known.copied).last?.last ?? known.copied
        if !others.isEmpty { (isWriter, run) = (false, (0, [])) }
        checked = (end, .now, [])
        progress?.copied = end
        progress?.time = max(known.time, log.time(at: end) ?? .epoch)
        count((log.unmerged + log.files.filter { $0.media != nil }).filter { $0.last > known.copied && $0.last <= end })
    }

    private func isOwnTurn(_ history: SiteHistory, turn: Int, isFinal: Bool) async throws -> Bool {
        guard let known = progress else { return false }
        let applied = try await source.applied()
        func isIdleTooLong() -> Bool {
            source.now.distance(to: progress?.time ?? .epoch) >= limits.idlePause + .minutes(UInt64(turn))
        }
        guard applied > known.copied || isIdleTooLong() || !owedMedia.isEmpty || isFinal else { return false }
        let wasWriter = isWriter
        if isWriter, .now - checked.time < limits.checkPause { return true }
        if turn > 0, !isWriter {
            expected = expected ?? (applied, .now)
            guard let waiting = expected, .now - waiting.since >= limits.standby + .seconds(turn) else { return false }
        }
        let due = expected?.index ?? applied
        expected = nil
        try await catchUp(with: history)
        guard obstacle == nil else { return false }
        let copied = progress?.copied ?? applied
        // A server that had taken over stands back when the first one returns.
        if turn == 0 || isWriter || copied < due && !wasWriter || isIdleTooLong() { return true }
        if applied > copied { expected = (applied, .now) }
        return false
    }

    // MARK: - Writing

    private func write(_ history: SiteHistory, isFinal: Bool) async throws {
        var hasCaughtUp = false
        // New entries must not keep one call busy for ever.
        let end = try await source.applied()
        while let known = progress, obstacle == nil {
            let found = try await source.entries(after: known.copied, maximumBytes: limits.pieceBytes)
            guard let entries = found.entries else {
                if known.copied < known.backup {
                    progress?.copied = known.backup
                    run = (0, [])
                } else if hasCaughtUp {
                    obstacle = .interrupted("this server no longer has the entry at log index \(known.copied.next)")
                } else {
                    try await catchUp(with: history)
                    hasCaughtUp = true
                }
                continue
            }
            guard let last = entries.last else { break }
            guard known.bytes < limits.bytes else {
                return obstacle = .interrupted("the changes since the last backup exceed \(limits.bytes >> 20) MiB")
            }
            try await save(entries.reduce(into: []) { $0.formUnion($1.media) }, at: last.index, of: history)
            let time = entries.reversed().lazy.compactMap(\.time).first ?? known.time
            let digest = last.index == found.last ? found.digest : nil
            try await save(
                LogPiece(history: history, first: known.copied.next, entries: entries, time: time, digest: digest))
            if last.index >= end { break }
        }
        guard let known = progress, obstacle == nil else { return }
        if !owedMedia.isEmpty { try await save([], at: known.copied, of: history) }
        let now = source.now
        guard isFinal || now.distance(to: known.time) >= limits.idlePause, await source.isCurrent(),
            case let found = try await source.entries(after: known.copied, maximumBytes: 0), found.last == known.copied
        else { return }
        try await save(
            LogPiece(history: history, first: known.copied.next, entries: [], time: now, digest: found.digest))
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
                try await place.files.save(content, as: file.path)
                count([file])
            }
            owedMedia.remove(id)
        }
        owedMedia.subtract(progress?.media ?? [])
    }

    /// The pieces that a merged one replaces stay for a day: see `CopiedLog.unneeded`.
    private func save(_ new: LogPiece) async throws {
        var merged = new
        merged.entries = run.entries + new.entries
        merged.first = merged.entries.first?.index ?? new.first
        let isSmall = merged.entries.reduce(0) { $0 + $1.payload.count } <= limits.pieceBytes
        let merges = isSmall && run.pieces + 1 >= limits.piecesPerMerge
        let own = new.encoded()
        let (file, bytes) = merges ? merged.encoded() : own
        try await place.files.save(bytes, as: file.path)
        progress?.copied = new.last
        progress?.time = new.time
        isWriter = true
        checked.own.insert(file)
        count([own.file])
        run = isSmall && !merges ? (run.pieces + 1, merged.entries) : (0, [])
    }
}
