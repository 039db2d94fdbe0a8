import BlogIndexing
import BlogStore
import Synchronization
import TupleSpace

/// The accounts, rights and deletions at the end of a site's log, for a restore that goes back.
package enum EndState {
    /// Builds the site's index in memory, and runs none of its background work.
    /// - Parameters:
    ///   - end: the time until which nothing changed after the machine's last entry.
    ///   - time: that of the state to which the restore goes back.
    ///   - directory: for temporary files.
    /// - Returns: an encoded `LatestState`; empty if the site has no accounts.
    package static func read(
        _ machine: StateMachine, at end: WallTime, forRestoreTo time: WallTime, directory: String
    ) async throws -> [UInt8] {
        guard SalvagedSite(machine).hasAccounts else { return [] }
        let clock = ClusterClock { end.milliseconds }
        clock.set(ahead: nil, machine.corrections)
        let store = InMemoryTupleStore(holding: machine, clock: clock, leaseTime: .manual)
        var settings = Microblog.Settings { FeatureLevels.highest }
        settings.directory = directory
        let blog = Microblog(store: store, settings: settings)
        let problem = Mutex<Failure?>(nil)
        let note: @Sendable (Failure) -> Void = { failure in problem.withLock { $0 = failure } }
        let following = Task { await blog.index.follow(store, failed: note) }
        defer { following.cancel() }
        // The index does not tell when it is complete.
        while !blog.index.isServing {
            if let failure = problem.withLock({ $0 }) { throw failure }
            try await Task.sleep(for: .milliseconds(20))
        }
        return try await blog.restoring.endState(forRestoreTo: time)
    }
}
