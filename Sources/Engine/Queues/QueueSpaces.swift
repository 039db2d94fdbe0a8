import TupleSpace

/// The spaces of a queue. Programs in all languages use the same ones. docs/programming/queues.md describes their tuples.
public struct QueueSpaces: Hashable, Sendable {
    public let name: String

    public init(_ name: String) { self.name = name }

    /// Jobs that wait, are worked on, or come later.
    package var jobs: String { name + Self.suffix }
    package var results: String { "\(name) results" }
    /// One tuple for each failed attempt.
    package var errors: String { "\(name) errors" }
    /// Jobs that were given up.
    package var failed: String { "\(name) failed" }
    /// The jobs that are worked on, with the names of their workers.
    package var running: String { "\(name) running" }
    /// Schedules, keys of unique jobs, and whether the queue is paused.
    package var control: String { "\(name) control" }

    package static let suffix = " jobs"
}

/// How long the tuples of a queue are kept.
package enum QueueTimes {
    package static let results = Timeout.milliseconds(7 * 86_400_000)
    package static let errors = Timeout.milliseconds(86_400_000)
    package static let failed = Timeout.milliseconds(90 * 86_400_000)
    package static let running = Timeout.milliseconds(7 * 86_400_000)

    /// The pause in ms before a job returns after so many failures.
    package static func pause(afterFailures count: UInt64) -> UInt64 {
        min(1_000 << min(count - min(count, 1), 20), 300_000)
    }
}
