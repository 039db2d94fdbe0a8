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
    /// Names this attempt in verbs. Nil for the job of a worker that has died.
    let ticket: Value?
    let attemptNumber: Int
    let outage = Outage.current

    /// - Parameter fields: the reply of a take, or its notice of a death.
    init(_ fields: JobFields, of queue: Queue) throws(Failure) {
        id = try fields.requiredID("id")
        text = fields.string("job") ?? ""
        headers = ((fields.fields("options") ?? fields).fields("headers")?.entries ?? []).reduce(into: [:]) {
            if case .string(let text) = $1.value { $0[$1.key] = text }
        }
        self.queue = queue
        ticket = fields["ticket"]
        attemptNumber = fields.int("attempt") ?? 1
    }

    /// The job's name in the log.
    var label: String { "job \(id) of queue '\(queue.name)'" }

    /// The number of this attempt, from 1.
    public func attempt() async throws(Failure) -> Int { attemptNumber }

    /// Reports the progress of the job, for ``Queue/progress(of:)`` and for admins.
    public func progress(_ text: String) async throws(Failure) {
        guard let ticket else { return }
        try await Outage.during(outage) { () async throws(Failure) in
            _ = try await queue.actions.send(.progress, ["progress": .string(text), "ticket": ticket])
        }
    }
}
