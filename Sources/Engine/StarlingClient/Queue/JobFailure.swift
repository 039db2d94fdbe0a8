import ServerLogging
import TupleSpace

/// An error that ends a job's retries. The job fails at once, and the worker goes on.
public struct PermanentError: Error, CustomStringConvertible {
    public var description: String

    public init(_ description: String) { self.description = description }
}

/// Throw this in a job's function to run the job again later, without using an attempt.
public struct RetryLater: Error {
    public var delay: Duration

    /// - Parameter delay: at most 30 days.
    public init(after delay: Duration) { self.delay = delay }
}

/// A failed attempt, as the hook `onFailure` of a worker gets it.
public struct JobFailure: Sendable {
    public let queue: String
    /// The id that `add` has returned, and under which the list of failed jobs has the job. A later step of a chain has another one in `job`.
    public let id: TupleID
    public let job: QueueJob
    /// The number of the attempt, from 1.
    public let attempt: Int
    public let error: any Error
    /// The pause until the job is retried; nil if it has failed for good.
    public let retryIn: Duration?

    func log(to logger: Logger) {
        let outcome = retryIn.map { "is retried in \($0)" } ?? "is not retried"
        var metadata: Logger.Metadata = [
            "error": "\(String(reflecting: error))", "type": "\(String(reflecting: type(of: error)))",
        ]
        for (name, value) in job.headers { metadata["header.\(name)"] = "\(value)" }
        logger.log(
            level: retryIn == nil ? .error : .warning,
            "\(job.label) failed in attempt \(attempt), and \(outcome): \(error)",
            metadata: metadata)
    }
}

struct TookTooLong: Error, CustomStringConvertible {
    var limit: Duration
    var description: String { "it took longer than its limit of \(limit)" }
}

struct JobCancelled: Error, CustomStringConvertible {
    var description: String { "it was cancelled" }
}

/// The worker can no longer end the job, usually because another one has it.
struct JobLost: Error {}

struct GraceIsOver: Error {}

struct WorkerDied: Error, CustomStringConvertible {
    var description: String { "its worker died" }
}
