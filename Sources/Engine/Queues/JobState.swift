import Foundation
import TupleSpace

/// Where a job stands.
public struct JobState: Equatable, Sendable {
    public enum Status: String, Sendable {
        case waiting
        /// The job has a delay, or waits for a retry.
        case delayed
        case running
        case done
        /// The job has used all its attempts.
        case failed
        /// There is no such job, or it was deleted, or its result has expired.
        case unknown
    }

    public var id: TupleID
    public var status = Status.unknown
    /// The job's text. It is nil once the job is done.
    public var job: String?
    /// The attempts so far, including a running or successful one.
    public var attempts = 0
    public var addedAt: Date?
    /// When a delayed job can start.
    public var dueAt: Date?
    /// When the running attempt began.
    public var startedAt: Date?
    /// When the job was done, or failed.
    public var finishedAt: Date?
    /// The worker of a running job, and the progress that it has reported.
    public var worker: String?
    public var progress: String?
    public var result: String?
    /// The error of the last failed attempt, and where it occurred.
    public var error: String?
    public var traceback: String?
}

extension QueueActions {
    public func state(of id: TupleID) async throws(Failure) -> JobState {
        let reply: JobFields
        do {
            reply = try await send(.state, ["id": .decimal(id)])
        } catch {
            guard error.code == .unsupported, admin != nil else { throw error }
            return try await LegacyJobState(actions: self).state(of: id)
        }
        func time(_ key: String) -> Date? { reply.seconds(key).map { Date(timeIntervalSince1970: $0) } }
        return JobState(
            id: id, status: reply.string("status").flatMap(JobState.Status.init) ?? .unknown, job: reply.string("job"),
            attempts: reply.int("attempts") ?? 0, addedAt: time("added_at"),
            dueAt: reply.seconds("due_in").map { Date(timeIntervalSinceNow: $0) }, startedAt: time("started_at"),
            finishedAt: time("finished_at"), worker: reply.string("worker"), progress: reply.string("progress"),
            result: reply.string("result"), error: reply.string("error"), traceback: reply.string("traceback"))
    }
}
