import BlogIndexing
import BlogModel
import BlogStore
import Timeouts

/// Allows one round of background work that cannot be undone. Only `JobRunner` can make one, so a function that takes a permit runs neither by an
/// old index nor on a site that a restore has closed.
package struct JobPermit: Sendable {
    /// The time by which data expires. It does not follow a clock that jumps ahead: see `TrustedTime`.
    package let time: WallTime
    /// The cluster's clock before the view was confirmed. The index has everything that was written until then.
    package let clockTime: WallTime
    /// The same moment on this machine's monotonic clock.
    package let instant: ContinuousClock.Instant

    fileprivate init(time: WallTime, clockTime: WallTime, instant: ContinuousClock.Instant) {
        (self.time, self.clockTime, self.instant) = (time, clockTime, instant)
    }
}

/// Runs the background work that cannot be undone. `IrreversibleJobs` lists it.
package struct JobRunner: Sendable {
    let database: BlogDatabase
    let time: TrustedTime
    /// Whether no restore is running or waiting for an admin.
    let isOpen: @Sendable () async throws -> Bool

    package init(database: BlogDatabase, time: TrustedTime, isOpen: @escaping @Sendable () async throws -> Bool) {
        self.database = database
        self.time = time
        self.isOpen = isOpen
    }

    /// The longest pauses while a job is not due or has no permit, and after it has failed.
    private static let pauses: (waiting: Duration, failed: Duration) = (.seconds(5), .seconds(30))

    /// Costs a linearizable read.
    /// - Returns: nil without a leader, while the index is behind, and until a restored site is open. The server's status reports all three.
    package func permit() async -> JobPermit? {
        let (clockTime, instant) = (time.clock.now, ContinuousClock.now)
        guard (try? await database.confirmView()) != nil, (try? await isOpen()) == true else { return nil }
        // A new machine may not have set its clock yet, and nothing expires on a site without accounts.
        let isInUse = database.index.read { !$0.accounts.isEmpty }
        return JobPermit(time: isInUse ? await time.now() : .epoch, clockTime: clockTime, instant: instant)
    }

    /// Repeats a job until the task is cancelled.
    /// - Parameters:
    ///   - task: completes "could not …".
    ///   - isDue: saves an idle cluster the cost of a permit. It may go by an old index, so the job must decide again.
    package func run(
        _ task: StaticString, every interval: Duration, if isDue: () async -> Bool = { true },
        _ job: (JobPermit) async throws -> Void
    ) async {
        var pause = Self.pauses.waiting
        while await Task.pause(for: min(pause, interval)) {
            pause = Self.pauses.waiting
            guard await isDue(), let permit = await permit() else { continue }
            let isDone = await database.log.attempt(to: task) { try await job(permit) } != nil
            pause = isDone ? interval : Self.pauses.failed
        }
    }
}
