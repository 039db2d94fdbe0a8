import Microblog
import Raft

extension BackupCatalog {
    /// The newest first. `HistoryChoice` knows which of them the site has continued.
    var ends: [HistoryEnd] {
        Dictionary(grouping: items, by: history).map { history, items in
            let (newest, log) = (items[0], log(of: history))
            let time = log?.time(at: log?.chain(after: newest.index).last?.last ?? newest.index)
            return HistoryEnd(backup: newest.saved.name, time: time ?? newest.saved.time, history: history)
        }.sorted { $0.time > $1.time }
    }
}
