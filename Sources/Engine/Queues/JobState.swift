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
    /// The queue of a chain's present step, which the other members describe. It is nil in the queue that was asked.
    public var queue: String?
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
    /// The job's present tuple, if the cluster names another one than `id`.
    var tuple: TupleID?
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
            id: id, status: reply.string("status").flatMap(JobState.Status.init) ?? .unknown,
            queue: reply.string("queue"), job: reply.string("job"),
            attempts: reply.int("attempts") ?? 0, addedAt: time("added_at"),
            dueAt: reply.seconds("due_in").map { Date(timeIntervalSinceNow: $0) }, startedAt: time("started_at"),
            finishedAt: time("finished_at"), worker: reply.string("worker"), progress: reply.string("progress"),
            result: reply.string("result"), error: reply.string("error"), traceback: reply.string("traceback"),
            tuple: reply.id("tuple"))
    }

    /// Waits until a job or its whole chain is done, has failed or is unknown.
    /// - Returns: the last state, also if the time is over or the task is cancelled.
    package func finalState(of id: TupleID, timeout: Timeout) async throws(Failure) -> JobState {
        let start = ContinuousClock.now
        var woken: JobState?
        while true {
            let state = try await state(of: id)
            var rest = Self.millisecondsBetweenStates
            if case .milliseconds(let total) = timeout {
                rest = min(rest, total - min(total, UInt64(start.duration(to: .now) / .milliseconds(1))))
            }
            guard [.waiting, .delayed, .running].contains(state.status), rest > 0, !Task.isCancelled else {
                return state
            }
            if let woken, woken.queue == state.queue, woken.tuple == state.tuple {
                // A stray record has the job's id, and would end each wait at once. The loop notices a cancellation.
                try? await Task.sleep(for: .milliseconds(rest))
            } else if try await store.run(ending(of: state, within: rest)).done != nil {
                woken = state
            }
        }
    }

    /// No tuple announces that a job was deleted.
    private static let millisecondsBetweenStates: UInt64 = 5_000

    private func ending(of state: JobState, within milliseconds: UInt64) -> Transaction {
        let spaces = state.queue.map { QueueSpaces($0) } ?? spaces
        let (id, tuple) = (Value.decimal(state.id), Value.decimal(state.tuple ?? state.id))
        let result = Transaction.TemplateExpression([.plain(.literal(id)), .plain(.any)])
        let failure = Transaction.TemplateExpression([.plain(.literal(tuple)), .plain(.any), .plain(.any)])
        return Transaction(
            [.init(.read(space: spaces.results, result)), .init(.read(space: spaces.failed, failure))],
            timeout: .milliseconds(milliseconds))
    }
}
