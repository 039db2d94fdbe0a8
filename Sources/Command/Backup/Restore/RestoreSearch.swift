import ByteCoding
import Blobs
import Foundation
import Microblog
import Raft
import StarlingThreads
import TupleSpace
import WriteAheadLog

/// Makes the state for a restore from the backups and the copied log of a place.
///
/// It always finds the end of the backup's history first. A restore that goes back takes the later suspensions and deletions from there.
struct RestoreSearch {
    /// A state that is ready to become a server's data directory.
    struct Found {
        /// The name of the backup with which it began.
        let backup: String
        let isReplayed: Bool
        let contents: BackupContents
        let note: RestoreNote
        let reach: RestoreReach
        /// Whether the place has a newer state of the same history.
        let hasNewer: Bool
        /// The files of media in the copied log.
        let media: [BlobID: LogFile]
    }

    let place: BackupPlace
    /// A folder for temporary files, which need not exist. The result may be in it.
    let scratch: String
    /// A surviving data directory of the backup's cluster.
    var former: FormerDirectory?
    /// The histories of the place, if the caller has compared them already.
    var compared: HistoryComparison?
    /// Is told of each step that may take long.
    var tell: (String) -> Void = { _ in }
    /// Is told how many of how many entries are replayed.
    var show: (Int, Int) -> Void = { _, _ in }
    let warn: (String) -> Void

    /// - Parameter name: a backup. For other goals than `backup`, it only chooses the history.
    func find(_ name: String, _ goal: RestoreGoal) async throws -> Found {
        var catalog = BackupCatalog()
        do { catalog = try await BackupCatalog(of: place) } catch {
            guard goal == .backup else { throw error }
            warn("only this backup can be read in \(place): \(error)")
        }
        let (site, named) = try await histories(beside: name, catalog)
        let name = try backup(reaching: goal, in: named, site) ?? name
        let chosen = try await open(name, orAnotherIn: goal == .backup ? BackupCatalog() : catalog)
        let log = catalog.log(of: chosen.backup.history)
        let newer = catalog.items.filter { $0.index > chosen.backup.metadata.index && $0.saved.name != name }
        let end = await first(of: newer, like: chosen) { _ in true } ?? chosen
        if let log { try await end.replay(log, from: place, show: show) }
        let state = try await state(for: goal, chosen, end, catalog)
        let last = try await lastEnd(after: end, for: state, named: named, site, catalog)
        let known = (last ?? end).progress
        var reach = RestoreReach(
            stateTime: state.progress.time, knownUntil: known.time, gap: state.progress.gap ?? known.gap)
        reach.missesLaterHistory = last == nil
        if let own = site[(last ?? end).backup.history] { note(historiesBeside: own, site, in: &reach) }
        let (later, isEnd) = try await laterState(than: state, last ?? end, hasLog: log != nil, &reach)
        let media = (log?.files ?? []).compactMap { file in file.media.map { ($0, file) } }
        return Found(
            backup: state.name, isReplayed: state.progress.index > state.backup.metadata.index,
            contents: try await state.save(), note: RestoreNote(reach: reach, isEndOfLog: isEnd, later: later),
            reach: reach, hasNewer: state !== end, media: Dictionary(media) { $1 })
    }

    // MARK: - The site's other histories

    /// Compares the histories of a backup's site, if it has several.
    private func histories(beside name: String, _ catalog: BackupCatalog) async throws
        -> (site: HistoryComparison, named: HistoryComparison.History?)
    {
        var site = compared ?? HistoryComparison([])
        if compared == nil, let own = catalog.ends.first(where: { $0.items.contains { $0.saved.name == name } }),
            case let ends = catalog.ends.filter({ $0.history.isOfSameSite(as: own.history) }), ends.count > 1
        {
            site = try await OfferSearch(place: place, catalog: catalog, scratch: scratch, tell: tell).compare(ends)
        }
        return (site, site.histories.first { $0.offer.backups.contains(name) })
    }

    /// A time before a history's beginning lies in another history of its site.
    /// - Returns: a backup of that history; nil if the named history is the right one.
    private func backup(
        reaching goal: RestoreGoal, in named: HistoryComparison.History?, _ site: HistoryComparison
    ) throws -> String? {
        guard case .time(let time) = goal, let named else { return nil }
        func hasBegun(_ one: HistoryComparison.History) -> Bool {
            // A wrong clock may have dated its beginning after its backups.
            one.offer.history.began <= time
                || one.offer.backups.contains { SavedBackup.time(ofName: $0) ?? .distantFuture < time - .seconds(1) }
        }
        guard !hasBegun(named) else { return nil }
        let begun = site.histories.filter { $0.offer.history.isOfSameSite(as: named.offer.history) && hasBegun($0) }
        let running = begun.filter { $0.offer.time >= time }
        // If none ran at that time, the search reports where the last one ended.
        guard !running.isEmpty else { return begun.first?.offer.backups.first }
        guard let choice = site.choice(among: running) else {
            let names = running.compactMap(\.offer.backups.first).joined(separator: ", ")
            throw CLIError(
                .wrongUsage,
                "several histories ran at \(Decision.text(ofTime: time)): choose one by its backup: \(names)")
        }
        return choice.offer.backups.first
    }

    /// The end of the history that has continued the named one. The site may have been restored since.
    /// - Returns: nil if that history did not begin with all that the state has. The missing posts would look deleted.
    private func lastEnd(
        after end: ReplayedBackup, for state: ReplayedBackup, named: HistoryComparison.History?,
        _ site: HistoryComparison, _ catalog: BackupCatalog
    ) async throws -> ReplayedBackup? {
        guard let named, let own = site[end.backup.history] else { return end }
        // A restore continues with a higher index than its state had.
        let heirs = site.histories.filter { site.includes($0, named) && $0.index >= named.index }
        guard let heir = site.choice(among: heirs) else { return nil }
        guard heir.offer.history != own.offer.history else { return end }
        let between = [heir] + site.histories.filter { site.includes(heir, $0) && $0.index > own.index }
        guard site.includes(heir, own) || between.allSatisfy({ $0.start ?? .epoch >= state.progress.time }),
            let name = heir.offer.backups.first, let last = try? await open(name, orAnotherIn: catalog),
            last.backup.history == heir.offer.history
        else { return nil }
        if let log = catalog.log(of: last.backup.history) { try await last.replay(log, from: place, show: show) }
        return last
    }

    /// The site stays closed if another history went on beside or after the restored one. These dates choose no history.
    private func note(
        historiesBeside own: HistoryComparison.History, _ site: HistoryComparison, in reach: inout RestoreReach
    ) {
        let history = own.offer.history
        for other in site.histories where other.offer.history != history {
            guard other.offer.history.isOfSameSite(as: history) else { continue }
            let hasMore = !site.includes(own, other)
            if other.offer.history.began >= own.offer.time {
                if hasMore || other.index > own.index { reach.missesLaterHistory = true }
            } else if hasMore, other.offer.time > history.began {
                reach.hasRival = true
            }
        }
    }

    // MARK: - The state

    private func state(
        for goal: RestoreGoal, _ chosen: ReplayedBackup, _ end: ReplayedBackup, _ catalog: BackupCatalog
    ) async throws -> ReplayedBackup {
        switch goal {
        case .latest: return end
        case .backup:
            guard chosen.backup.metadata.index < end.progress.index else { return end }
            return ReplayedBackup(chosen.name, chosen.backup, scratch: temporary())
        case .time(let time):
            guard time <= end.progress.time else {
                let (wanted, known) = (Decision.text(ofTime: time), Decision.text(ofTime: end.progress.time))
                throw CLIError(
                    .notFound,
                    "the log ends at \(known), before \(wanted): choose an earlier time, or restore everything")
            }
            // A server's backup is never older than its name.
            let earlier = catalog.items.filter { SavedBackup.time(ofName: $0.saved.name) ?? .epoch <= time }
            guard let state = await first(of: earlier, like: chosen, where: { $0.time <= time }) else {
                let text = Decision.text(ofTime: time)
                throw CLIError(.notFound, "\(place) has no sound backup from before \(text): choose a later time")
            }
            if let log = catalog.log(of: chosen.backup.history) {
                try await state.replay(log, from: place, until: time, show: show)
            }
            return state
        }
    }

    // MARK: - The later state

    /// The newest of three: the end of the log, a surviving data directory, and the file that servers of earlier releases wrote.
    private func laterState(
        than state: ReplayedBackup, _ end: ReplayedBackup, hasLog: Bool, _ reach: inout RestoreReach
    ) async throws -> (bytes: [UInt8], isEnd: Bool) {
        var newest: (machine: StateMachine?, index: LogIndex) = (nil, end.progress.index)
        var isKnown = hasLog
        if let survivor = try await former?.state(of: end.backup.history, scratch: temporary(), warn: warn),
            survivor.appliedIndex >= newest.index.rawValue
        {
            (newest, isKnown) = ((survivor, LogIndex(survivor.appliedIndex)), true)
            reach.knownUntil = max(reach.knownUntil, WallTime(milliseconds: survivor.wallStamp))
        }
        let saved = try await place.files.content(of: BackupPlace.latestState(of: state.backup.cluster), upTo: nil)
        let files = [saved, try former?.latestState()]
        let file = files.compactMap { $0 }.filter { !LatestStateStamp($0).isOfHistory(after: end.backup.time) }
            .max { LatestStateStamp($0) < LatestStateStamp($1) }
        if let file, case let stamp = LatestStateStamp(file),
            stamp.logIndex > 0 ? stamp.logIndex > newest.index.rawValue : stamp.time > reach.knownUntil
        {
            reach.knownUntil = max(reach.knownUntil, stamp.time)
            return (file, false)
        }
        guard newest.index > state.progress.index else { return (isKnown ? [] : file ?? [], isKnown) }
        tell("reading the later suspensions and deletions")
        let (machine, folder) = (newest.machine, temporary())
        try PosixFileSystem().createDirectory(folder)
        let later = if let machine { machine } else { try await end.machine() }
        return (
            try await EndState.read(later, at: reach.knownUntil, forRestoreTo: reach.stateTime, directory: folder),
            false
        )
    }

    // MARK: - Opening backups

    /// If the backup is damaged, an earlier one and the log may reach the same state.
    private func open(_ name: String, orAnotherIn catalog: BackupCatalog) async throws -> ReplayedBackup {
        do { return try await open(name) } catch {
            guard let history = catalog.items.first(where: { $0.saved.name == name }).map(catalog.history) else {
                throw error
            }
            for item in catalog.items where item.saved.name != name && catalog.history(of: item) == history {
                guard let other = try? await open(item.saved.name) else { continue }
                warn("the backup \(name) cannot be used: \(error)")
                return other
            }
            throw error
        }
    }

    /// The first sound backup that has the same history as another.
    private func first(
        of items: [BackupCatalog.Item], like chosen: ReplayedBackup, where fits: (BackupContents) -> Bool
    ) async -> ReplayedBackup? {
        guard let history = chosen.backup.history else { return nil }
        for item in items where item.mayBelong(to: history) {
            do {
                let name = item.saved.name
                let found =
                    name == chosen.name
                    ? ReplayedBackup(name, chosen.backup, scratch: temporary()) : try await open(name)
                if found.backup.history == history, fits(found.backup) { return found }
                if found.backup.file.hasPrefix(scratch), name != chosen.name { unlink(found.backup.file) }
            } catch { warn("the backup \(item.saved.name) cannot be used: \(error)") }
        }
        return nil
    }

    private func open(_ name: String) async throws -> ReplayedBackup {
        tell("reading the backup \(name)")
        return ReplayedBackup(name, try await place.contents(of: name, orCopyAt: temporary()), scratch: temporary())
    }

    private func temporary() -> String { "\(scratch)/\(UInt64.random(in: 0 ... .max))" }
}

extension RestoreSearch.Found {
    /// Nil if it is missing or damaged, both among the pictures and in the copied log.
    func picture(_ id: BlobID, from place: BackupPlace) async throws -> [UInt8]? {
        if let content = try await place.picture(id) { return content }
        guard let file = media[id] else { return nil }
        return try await place.content(of: file).flatMap { BlobID(of: $0) == id ? $0 : nil }
    }

    /// Copies the state's pictures to the data directory of a new server.
    /// - Returns: those that are missing or damaged.
    func restorePictures(
        from place: BackupPlace, to data: String, show: (Int) -> Void = { _ in }
    ) async throws -> [BlobID] {
        let path = LogDirectory<PosixFileSystem>.blobs(in: data)
        var missing: [BlobID] = []
        for (number, id) in contents.pictures.sorted().enumerated() {
            defer { show(number + 1) }
            guard let content = try await picture(id, from: place) else {
                missing.append(id)
                continue
            }
            try await blocking { () throws in
                var blobs = BlobDirectory(path, files: PosixFileSystem())
                try blobs.add(content, as: id)
            }
        }
        return missing
    }

    /// Makes the state the only server of a new history. Restore the pictures first, so that no server ever exists without them.
    func restore(to data: String, cluster: ClusterID, own: Member, holder: String) async throws {
        let (file, later) = (contents.file, note.encoded)
        try await blocking { () throws in
            try SnapshotRestoration(file, files: PosixFileSystem()).restore(
                to: data, cluster: cluster, own: own, at: MachineClock.wallMilliseconds, later: later, holder: holder)
        }
    }
}
