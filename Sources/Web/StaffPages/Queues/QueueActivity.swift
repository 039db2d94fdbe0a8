import Localization
import Queues
import TupleSpace

/// The counts and workers of a queue, and whether its waiting jobs are being done.
struct QueueActivity {
    struct Status: Encodable, Sendable {
        /// The class of the box; empty if all is well.
        var style = ""
        var heading: String
        var text: String
    }

    /// The number of running jobs whose workers are looked at.
    private static let sample = 100

    let overview: QueueOverview
    let workers: [ListedWorker]
    /// Whether jobs wait, and nobody seems to take them. A worker's report outlives it by a minute, so only a running job shows that it lives.
    private let isStuck: Bool

    init(_ actions: QueueActions) async throws(Failure) {
        let overview = try await actions.overview()
        let running = overview.waiting > 0 && overview.running > 0 ? try await actions.running(limit: Self.sample) : []
        self.overview = overview
        workers = try await actions.workers()
        isStuck = overview.waiting > 0 && running.allSatisfy { $0.worker?.contains(" (stopping; ") == true }
    }

    /// Whether the list of all queues marks this one. A queue without work needs no worker.
    var needsAttention: Bool { overview.isPaused || isStuck || lacksWorker && overview.dueSchedules > 0 }

    private var lacksWorker: Bool { workers.isEmpty && overview.running == 0 }

    func status(_ say: Language) -> Status {
        if overview.isPaused {
            return Status(
                style: "degraded", heading: say("Paused"), text: say("Workers take no jobs until you resume the queue.")
            )
        }
        if lacksWorker {
            return Status(
                style: needsAttention ? "lost" : "degraded", heading: say("No worker"),
                text: say("No worker has reported in the last minute. Jobs wait until one starts."))
        }
        if isStuck {
            return Status(
                style: "degraded", heading: say("Waiting"),
                text: say("Jobs are waiting, but no worker is taking them right now."))
        }
        return Status(heading: say("Open"), text: say("Workers take jobs as they come."))
    }
}
