import Microblog
import Raft
import WriteAheadLog

/// The backups and copied logs of a place, as far as their names and first bytes tell.
struct BackupCatalog: Sendable {
    struct Item: Sendable {
        let saved: SavedBackup
        let cluster: String
        let index: LogIndex
        /// The history in its index. Backups that people saved, and those of releases before 0.6.0, have none.
        let recorded: SiteHistory?

        /// Names have whole seconds.
        func isSince(_ time: WallTime) -> Bool { saved.time.seconds >= time.seconds }

        /// Without a record, only the backup's contents can confirm this. The first index after a restore follows from its time.
        func mayBelong(to history: SiteHistory) -> Bool {
            if let recorded { return recorded == history }
            let first = LogIndex.ofNewHistory(after: .zero, at: history.began.milliseconds)
            return cluster == history.cluster && index >= first
        }
    }

    /// Descending by their index.
    private(set) var items: [Item] = []
    /// The backups whose first bytes are damaged.
    private(set) var damaged: [SavedBackup] = []
    private(set) var logs: [CopiedLog] = []
    /// Why a backup that a server made cannot be read now. It is missing in `items`.
    private(set) var failure: (any Error)?

    init() {}

    init(of place: BackupPlace) async throws {
        // A backup that is made meanwhile must not seem to be missing for its log.
        let files = try await place.logFiles()
        logs = Dictionary(grouping: files, by: \.history).map { CopiedLog($0.key, $0.value) }
        for saved in try await place.backups() {
            let isOfServer = SavedBackup.time(ofName: saved.name) != nil
            do {
                guard let (cluster, index) = try await place.origin(of: saved.name) else {
                    damaged.append(saved)
                    continue
                }
                let recorded = isOfServer ? try await place.history(of: saved.name) : nil
                items.append(Item(saved: saved, cluster: "\(cluster)", index: index, recorded: recorded))
            } catch { if isOfServer { failure = error } }
        }
        items.sort { $0.index > $1.index }
    }

    /// The backups that servers have made, as a later one lists them.
    var ids: [String] {
        (items.map { ($0.saved, Optional($0.index)) } + damaged.map { ($0, nil) }).filter { $0.0.kind != nil }
            .map { RetainedBackup.id(of: $0.0, index: $0.1) }
    }

    func log(of history: SiteHistory?) -> CopiedLog? { logs.first { $0.history == history } }

    /// Without a record: the last history that began before the backup, or its cluster's first one if there is no copied log.
    func history(of item: Item) -> SiteHistory {
        // A new site with the same plan has the same cluster id, and indices that begin anew.
        func rank(_ history: SiteHistory) -> (Int, WallTime, WallTime) {
            (item.isSince(history.founded) ? 1 : 0, history.founded, history.began)
        }
        return item.recorded ?? logs.map(\.history).filter(item.mayBelong).max { rank($0) < rank($1) }
            ?? SiteHistory(of: item.cluster)
    }

    /// The backups that a running server's log continues, descending by their index.
    /// - Parameter applied: the server's last index. A later history with the same plan has far higher ones.
    func backups(of history: SiteHistory, upTo applied: LogIndex) -> [Item] {
        let own = items.filter { $0.mayBelong(to: history) && ($0.recorded != nil || $0.index <= applied) }
        // Older ones are of another site with the same plan, unless the clock was wrong.
        let founded = own.filter { $0.recorded != nil || $0.isSince(history.founded) }
        return founded.isEmpty ? own : founded
    }

    /// The files of a site's logs that no backup needs any more.
    /// - Parameter own: more backups of the present history. Without a record or a log, `history(of:)` cannot know them.
    func unneededLog(beside history: SiteHistory, _ own: [Item], keeping bytes: Int, at now: WallTime) -> [LogFile] {
        guard failure == nil else { return [] }
        return logs.filter { $0.history.site == history.site }.flatMap { log in
            let backups = items.filter { self.history(of: $0) == log.history } + (log.history == history ? own : [])
            // The log may be the only way to the state of a backup that has not passed its trial.
            let trusted = backups.filter { $0.saved.trial != .notPassed || $0.saved.kind == .extra }
            return log.unneeded(
                from: backups.map(\.index).min(), keeping: bytes, before: trusted.map(\.index).max() ?? .zero, at: now)
        }
    }
}
