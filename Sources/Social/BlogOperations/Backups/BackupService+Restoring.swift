import BlogActions
import BlogModel
import Localization
import Synchronization
import Timeouts

extension BackupService {
    /// Longer than the time after which the page asks again.
    private static let restartDelay = Duration.seconds(4)

    package enum RestoreState: Equatable, Sendable {
        case none
        case working
        /// The server is about to start again.
        case restarting
        case failed(String)

        package var isBusy: Bool { self == .working || self == .restarting }
    }

    struct Restoring {
        var state = RestoreState.none
        /// The reading of the offers, until somebody has got its result.
        var reading: Task<RestoreOffers, any Error>?
        /// The last result.
        var offers: RestoreOffers?
    }

    package var restoreState: RestoreState { restore.withLock { $0.state } }

    /// The newest state of each history in this server's place.
    /// - Parameter anew: false to get the last result again, if there is one.
    /// - Returns: nil during a restore, or if the reading takes long. It then goes on, and a later call gets its result.
    /// - Throws: `conflict` if there are accounts.
    package func offers(anew: Bool) async throws -> RestoreOffers? {
        let store = try await storeOfNewServer()
        if !anew, let known = restore.withLock({ $0.offers }) { return known }
        // The reading has no time limit, so first see that the place answers.
        _ = try await saved()
        let reading = restore.withLock { restore -> Task<RestoreOffers, any Error>? in
            guard !restore.state.isBusy else { return nil }
            restore.reading = restore.reading ?? Task { try await store.offers() }
            return restore.reading
        }
        // Browsers and proxies give up after some time.
        guard let result = await reading?.result(within: timeout / 2) else { return nil }
        restore.withLock { if $0.reading == reading { ($0.reading, $0.offers) = (nil, try? result.get()) } }
        return try await store.answer(within: timeout) { try result.get() }
    }

    /// Begins to replace the data of this new server by a backup. Then the server starts again. `restoreState` tells the progress.
    /// - Throws: `conflict` if there are accounts, because their data would be lost.
    package func beginRestore(of name: String, to goal: RestoreGoal = .backup) async throws {
        let store = try await storeOfNewServer()
        guard try await saved().contains(where: { $0.name == name }) else {
            throw BlogError(.notFound, "There is no such backup.")
        }
        let isFirst = restore.withLock { restore in
            guard !restore.state.isBusy else { return false }
            restore.state = .working
            return true
        }
        guard isFirst else { return }
        Task {
            let reading = restore.withLock { $0.reading.take() }
            reading?.cancel()
            _ = await reading?.result
            do {
                try await store.restore(name, to: goal)
                restore.withLock { $0.state = .restarting }
                // Until then, the page can still tell people to wait.
                await Task.pause(for: Self.restartDelay)
                store.restart()
            } catch {
                store.warn("the backup \(name) could not be restored: \(error)")
                restore.withLock { $0.state = .failed("\(error)") }
            }
        }
    }

    private func storeOfNewServer() async throws -> any SiteBackups {
        guard let store else { throw BlogError(.notReady, "This server has no place for backups.") }
        guard try await site.accounts.confirmNoAccounts() else {
            throw BlogError(.conflict, "There are accounts here already.")
        }
        return store
    }
}
