import Microblog
import Raft

/// The newest state of one history, as far as the names of its files tell.
struct HistoryEnd: Sendable {
    let history: SiteHistory
    /// Descending by their index.
    let items: [BackupCatalog.Item]
    /// The time of the last copy of its log, or of the newest backup.
    let time: WallTime

    /// The name of the newest backup.
    var backup: String { items.first?.saved.name ?? "" }
}

extension BackupCatalog {
    /// The newest first.
    var ends: [HistoryEnd] { ends(knowing: [:]) }

    /// - Parameter histories: those that were read from backups, by their names.
    func ends(knowing histories: [String: SiteHistory]) -> [HistoryEnd] {
        var groups = Dictionary(grouping: items) { histories[$0.saved.name] ?? history(of: $0) }
        // A history must not be overlooked because its only backup cannot be read.
        if !damaged.isEmpty || failure != nil {
            for log in logs where groups[log.history] == nil { groups[log.history] = [] }
        }
        return groups.map { history, items in
            let log = log(of: history)
            let last = items.first.map { log?.chain(after: $0.index).last?.last ?? $0.index } ?? log?.pieces.last?.last
            let time = last.flatMap { log?.time(at: $0) } ?? items.first?.saved.time ?? .epoch
            return HistoryEnd(history: history, items: items, time: time)
        }.sorted { ($0.time, $0.backup) > ($1.time, $1.backup) }
    }
}
