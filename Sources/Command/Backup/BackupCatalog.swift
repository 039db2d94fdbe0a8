import Microblog
import Raft
import WriteAheadLog

/// The backups and copied logs of a place, as far as their names and first bytes tell.
struct BackupCatalog: Sendable {
    struct Item: Sendable {
        let saved: SavedBackup
        let cluster: String
        let index: LogIndex

        /// Names have whole seconds.
        func isSince(_ time: WallTime) -> Bool { saved.time.seconds >= time.seconds }

        /// A history's first index follows from the time at which it began. Only the backup's contents can confirm this.
        func mayBelong(to history: SiteHistory) -> Bool {
            cluster == history.cluster && index >= LogIndex.ofNewHistory(after: .zero, at: history.began.milliseconds)
        }
    }

    /// Descending by their index.
    private(set) var items: [Item] = []
    private(set) var logs: [CopiedLog] = []
    /// False if a backup that a server made cannot be read now.
    private(set) var isComplete = true

    init() {}

    init(of location: any BackupLocation) async throws {
        // A backup that is made meanwhile must not seem to be missing for its log.
        let files = try await location.logFiles(of: nil, from: .zero)
        logs = Dictionary(grouping: files, by: \.history).map { CopiedLog($0.key, $0.value) }
        for saved in try await location.backups() {
            guard let header = try? await location.header(of: saved.name) else {
                if SavedBackup.time(ofName: saved.name) != nil { isComplete = false }
                continue
            }
            guard let (cluster, index) = SnapshotRestoration<PosixFileSystem>.origin(inHeader: header) else { continue }
            items.append(Item(saved: saved, cluster: "\(cluster)", index: index))
        }
        items.sort { $0.index > $1.index }
    }

    func log(of history: SiteHistory?) -> CopiedLog? { logs.first { $0.history == history } }

    /// The last history that began before a backup. A backup without a copied log counts as one of its cluster's first history.
    func history(of item: Item) -> SiteHistory {
        // A new site with the same plan has the same cluster id, and indices that begin anew.
        func rank(_ history: SiteHistory) -> (Int, WallTime, WallTime) {
            (item.isSince(history.founded) ? 1 : 0, history.founded, history.began)
        }
        return logs.map(\.history).filter(item.mayBelong).max { rank($0) < rank($1) } ?? SiteHistory(of: item.cluster)
    }

    /// The newest first.
    var ends: [HistoryEnd] {
        Dictionary(grouping: items, by: history).map { history, items in
            let (newest, log) = (items[0], log(of: history))
            let time = log?.time(at: log?.chain(after: newest.index).last?.last ?? newest.index)
            return HistoryEnd(backup: newest.saved.name, time: time ?? newest.saved.time, history: history)
        }.sorted { $0.time > $1.time }
    }
}
