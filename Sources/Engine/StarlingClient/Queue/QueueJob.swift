import Queues
import TupleSpace

/// A job, as the function of a worker gets it.
public struct QueueJob: Sendable {
    /// It stays the same when the job is retried.
    public let id: TupleID
    public let text: String
    /// The texts that the job was added with, such as the id of a trace.
    public let headers: [String: String]
    let queue: Queue
    let tuple: TupleID
    let outage = Outage.current

    /// The number of this attempt, from 1.
    public func attempt() async throws(Failure) -> Int {
        try await Outage.during(outage) { () async throws(Failure) in
            (try await FailedAttempt.last(of: tuple, in: queue.spaces, of: queue.store)?.number ?? 0) + 1
        }
    }

    /// Reports the progress of the job, for ``Queue/progress(of:)`` and for admins.
    public func progress(_ text: String) async throws(Failure) {
        let id = Value.job(tuple)
        let said = Transaction.TemplateExpression([
            .plain(.literal(id)), .bind(0, .string), .bind(1, .string), .plain(.type(.string)),
        ])
        let new = Transaction.TupleExpression([.value(id), .formal(0), .formal(1), .value(.string(text))])
        let change = Transaction([.init(.read(space: queue.spaces.running, said), [.replace(step: 0, new)])])
        try await Outage.during(outage) { () async throws(Failure) in _ = try await queue.store.run(change) }
    }
}
