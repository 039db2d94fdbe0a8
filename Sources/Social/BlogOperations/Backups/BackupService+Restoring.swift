import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import ClusterStatus
import Localization
import Synchronization
import Timeouts
import TupleSpace

extension BackupService {
    /// Longer than the time after which the page asks again.
    private static let restartDelay = Duration.seconds(4)

    package enum RestoreState: Equatable, Sendable {
        case none
        case working
        /// The server is about to start again.
        case restarting
        case failed(String)
    }

    /// The newest state of each history in this server's place. The one that the site has continued comes first.
    package func histories() async throws -> [HistoryEnd] {
        guard let store else { return [] }
        return try await store.answer(within: timeout) { try await store.histories() }
    }

    package var restoreState: RestoreState { restore.withLock { $0 } }

    /// Begins to replace the data of this new server by a backup. Then the server starts again. `restoreState` tells the progress.
    /// - Throws: `conflict` if there are accounts, because their data would be lost.
    package func beginRestore(of name: String, to goal: RestoreGoal = .backup) async throws {
        guard let store else { throw BlogError(.notReady, "This server has no place for backups.") }
        guard try await site.accounts.confirmNoAccounts() else {
            throw BlogError(.conflict, "There are accounts here already.")
        }
        guard try await saved().contains(where: { $0.name == name }) else {
            throw BlogError(.notFound, "There is no such backup.")
        }
        let isFirst = restore.withLock { state in
            guard state != .working, state != .restarting else { return false }
            state = .working
            return true
        }
        guard isFirst else { return }
        Task {
            do {
                try await store.restore(name, to: goal)
                restore.withLock { $0 = .restarting }
                // Until then, the page can still tell people to wait.
                await Task.pause(for: Self.restartDelay)
                store.restart()
            } catch {
                store.warn("the backup \(name) could not be restored: \(error)")
                restore.withLock { $0 = .failed("\(error)") }
            }
        }
    }
}
