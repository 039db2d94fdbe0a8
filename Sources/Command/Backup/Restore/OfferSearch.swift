import ByteCoding
import Foundation
import Glibc
import Microblog
import Raft
import StarlingThreads
import TupleSpace
import WriteAheadLog

/// Reads the newest state of the histories in a place, one after the other.
struct OfferSearch {
    let place: BackupPlace
    let catalog: BackupCatalog
    /// A folder for temporary files, which need not exist.
    let scratch: String
    /// Is told of each step that may take long.
    var tell: (String) -> Void = { _ in }

    /// This reads each backup whose index names no history: those that people saved, and those of releases before 0.6.0.
    func ends() async throws -> [HistoryEnd] {
        var histories: [String: SiteHistory] = [:]
        for item in catalog.items where item.recorded == nil && catalog.items.count > 1 {
            try Task.checkCancellation()
            tell("reading the backup \(item.saved.name)")
            // A damaged backup stays where the catalog has put it. A restore that needs it reports the damage.
            histories[item.saved.name] = try? await withFolder {
                try await place.contents(of: item.saved.name, orCopyAt: $0 + "/backup").history
            }
        }
        return catalog.ends(knowing: histories)
    }

    func compare(_ ends: [HistoryEnd]) async throws -> HistoryComparison {
        var histories: [HistoryComparison.History] = []
        for end in ends { histories.append(try await read(end)) }
        return HistoryComparison(histories)
    }

    private func read(_ end: HistoryEnd) async throws -> HistoryComparison.History {
        var found = HistoryComparison.History(
            offer: RestoreOffer(history: end.history, backups: end.items.map(\.saved.name), time: end.time))
        var problem: String?
        // If a backup is damaged, an earlier one and the log may reach the same state.
        for name in found.offer.backups {
            tell("reading the backup \(name)")
            do {
                let (state, progress) = try await withFolder { try await scan(from: name, of: end.history, in: $0) }
                (found.offer.site, found.offer.time) = (state.site, progress.time)
                (found.index, found.start) = (progress.index, state.start)
                found.offer.problem = progress.gap ?? (progress.index < end.items[0].index ? problem : nil)
                if found.offer.problem == nil { found.writes = state.writes }
                return found
            } catch {
                try Task.checkCancellation()
                problem = problem ?? "the backup \(name) cannot be used: \(error)"
            }
        }
        found.offer.problem = problem ?? "none of its backups can be read"
        return found
    }

    /// The entries alone do not tell the last post: the cluster may have refused it, or its author may have deleted it.
    private func scan(from name: String, of history: SiteHistory, in folder: String) async throws
        -> (ScannedState, ReplayedBackup.Progress)
    {
        let backup = try await place.contents(of: name, orCopyAt: folder + "/backup")
        let replayed = ReplayedBackup(name, backup, scratch: folder + "/state")
        if let log = catalog.log(of: history) { try await replayed.replay(log, from: place) }
        return (try await ScannedState.read(replayed.save()), replayed.progress)
    }

    private func withFolder<Result>(_ body: (String) async throws -> Result) async throws -> Result {
        let folder = "\(scratch)/\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: folder) }
        return try await body(folder)
    }
}

/// The facts about a site that one pass through a snapshot file yields.
struct ScannedState: Sendable {
    let site: SiteSummary
    let writes: SiteWrites
    /// See `BackupContents.start`.
    let start: WallTime?

    static func read(_ contents: BackupContents) async throws -> ScannedState {
        try await blocking { () throws in try ScannedState(contents) }
    }

    private init(_ contents: BackupContents) throws {
        var (tuples, site, writes) = (SnapshotTuples(), SiteSummary.Builder(), SiteWrites())
        var problem: MalformedBytes?
        _ = try SnapshotRestoration(contents.file, files: PosixFileSystem()).verify { chunk in
            guard problem == nil else { return }
            do throws(MalformedBytes) {
                try tuples.consumeStored(chunk) { stored, space, isLeased in
                    site.add(stored, in: space)
                    writes.add(stored, in: space, isLeased: isLeased)
                }
            } catch {
                problem = error
            }
        }
        if let problem { throw CLIError(.failed, "\(contents.file) is damaged: \(problem)") }
        self.site = site.finish(tuples.corrections)
        self.writes = writes
        start = contents.start
    }
}
