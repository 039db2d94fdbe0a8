import TupleSpace

/// The spaces of a queue. Programs in all languages use the same ones. docs/programming/queues.md describes their tuples.
public struct QueueSpaces: Hashable, Sendable {
    public let name: String

    public init(_ name: String) { self.name = name }

    /// Jobs that wait, are worked on, or come later.
    package var jobs: String { name + Self.suffix }
    package var results: String { "\(name) results" }
    /// Two tuples for each failed attempt: see `FailedAttempt`.
    package var errors: String { "\(name) errors" }
    /// Jobs that have failed for good.
    package var failed: String { "\(name) failed" }
    /// The jobs that are worked on, with the names of their workers.
    package var running: String { "\(name) running" }
    /// Schedules, keys of unique jobs, and whether the queue is paused.
    package var control: String { "\(name) control" }

    package var all: [String] { [jobs, results, errors, failed, running, control] }

    package static let suffix = " jobs"
}

/// How long the tuples of a queue are kept.
package enum QueueTimes {
    package static let results = Timeout.milliseconds(7 * 86_400_000)
    /// Counted from the time of the retry.
    package static let errorMilliseconds: UInt64 = 7 * 86_400_000
    package static let failed = Timeout.milliseconds(90 * 86_400_000)
    package static let running = Timeout.milliseconds(7 * 86_400_000)

    /// The link from a retried job's id to its present tuple.
    package static let retried = Timeout.milliseconds(366 * 86_400_000)

    package static let longestBackoff = Duration.seconds(30 * 86_400)

    /// The pause in ms before a job returns after so many failures.
    package static func pause(afterFailures count: UInt64, backoff: [Duration] = []) -> UInt64 {
        let earlier = count - min(count, 1)
        guard !backoff.isEmpty else { return min(1_000 << min(earlier, 20), 300_000) }
        return min(backoff[Int(min(earlier, UInt64(backoff.count - 1)))], longestBackoff).wholeMilliseconds
    }
}
