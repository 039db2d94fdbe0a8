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
