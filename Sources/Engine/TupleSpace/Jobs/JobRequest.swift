import ByteCoding

package enum JobVerb: String, CaseIterable, Sendable {
    case finish, take, fail, release, progress, report, adopt, stopping
    case add, retry, delete, cancel, clear, pause, resume, schedule, unschedule
    /// Only servers send it, so it has no route.
    case repair
    case check, state, counts, failed

    package var isQuery: Bool { self == .check || self == .state || self == .counts || self == .failed }

    /// The feature level from which apply knows the verb.
    package var level: UInt32 {
        switch self {
        case .finish, .take, .fail, .release, .progress, .report, .adopt, .add, .retry, .delete, .cancel, .clear,
            .pause, .resume, .schedule, .unschedule, .check, .state, .counts, .failed:
            FeatureLevels.jobs
        case .repair: FeatureLevels.scheduleRepair
        case .stopping: FeatureLevels.deployments
        }
    }
}

/// One step in the life of a queue's jobs, or a question about them. docs/programming/queue-verbs.md describes the verbs.
public struct JobRequest: Equatable, Sendable {
    package var verb: JobVerb
    package var queue: String
    package var arguments: JobFields
    /// The program's own steps, which `finish` does together with the end of the job.
    package var steps: [Transaction.Step]?
    /// Attached by the server that was asked.
    package var nextRuns: [NextRun] = []
    /// For the store in memory, which has no server to attach `nextRuns`. It is not encoded.
    package var calendar: (any ScheduleCalendar.Type)?

    package init(_ verb: JobVerb, queue: String, _ arguments: JobFields = [:], steps: [Transaction.Step]? = nil) {
        self.verb = verb
        self.queue = queue
        self.arguments = arguments
        self.steps = steps
    }

    public static func == (a: Self, b: Self) -> Bool {
        a.verb == b.verb && a.queue == b.queue && a.arguments == b.arguments && a.steps == b.steps
            && a.nextRuns == b.nextRuns
    }

    /// How long the request may wait; nil for verbs that never do.
    package var timeout: Timeout? { verb == .take ? (try? JobArguments(self).timeout()) ?? Timeout.none : nil }

    /// Whether the request concerns the job of its own session.
    package var needsSession: Bool {
        switch verb {
        case .take, .adopt: true
        case .finish: JobArguments(self).has("next")
        case .release: !JobArguments(self).has("ticket")
        default: false
        }
    }

    /// The take that follows a `finish` in the same command.
    package var following: JobRequest? {
        guard verb == .finish, let next = arguments.fields("next") else { return nil }
        var take = JobRequest(.take, queue: queue, next)
        take.nextRuns = nextRuns
        return take
    }

    /// The `steps`, for all checks that transactions must pass.
    package var transaction: Transaction? { steps.map { Transaction([.init(.always, $0)]) } }

    /// Checks that the request can be encoded and decoded. The rules check its arguments.
    func validate(asQuery: Bool) throws(Failure) {
        guard verb.isQuery == asQuery else {
            throw Failure(.malformed, "'\(verb.rawValue)' is \(verb.isQuery ? "a query" : "a command").")
        }
        try arguments.value.validate()
        if let transaction { try Operation.statement(transaction).validate() }
    }
}

// MARK: - Coding

extension JobRequest {
    func encode(into writer: inout ByteWriter) {
        writer.write(verb.rawValue)
        writer.write(queue)
        arguments.value.encode(into: &writer)
        writer.write(steps != nil)
        transaction?.encode(into: &writer)
        writer.writeVarint(UInt64(nextRuns.count))
        for run in nextRuns { run.encode(into: &writer) }
    }

    init(from reader: inout ByteReader, asQuery: Bool, at level: UInt32 = FeatureLevels.highest) throws(MalformedBytes)
    {
        let start = reader.offset
        guard let verb = JobVerb(rawValue: try reader.readString("verb")), verb.isQuery == asQuery, verb.level <= level
        else {
            throw MalformedBytes("unknown verb of a queue", at: start)
        }
        self.init(verb, queue: try reader.readString("queue"), try JobFields(from: &reader))
        if try reader.readBool("steps") {
            let read = try Transaction(from: &reader, extended: true)
            guard read.timeout == .none, read.alternatives.count == 1, read.alternatives[0].guarded == .always else {
                throw MalformedBytes("the steps of a job have one alternative, no guard and no time-out", at: start)
            }
            steps = read.alternatives[0].steps
        }
        for _ in 0..<(try reader.readCount(of: "next runs", minimumBytes: 25)) {
            nextRuns.append(try NextRun(from: &reader))
        }
    }
}

extension TupleStore {
    /// Sends a verb that needs no session of its own, or asks a query.
    package func perform(_ request: JobRequest, key: IdempotencyKey? = nil) async throws(Failure) -> JobFields {
        let reply: Reply
        if request.verb.isQuery {
            reply = try await ask(.job(request), consistency: .linearizable).reply
        } else {
            reply = try await perform(Operation.job(request), key: key).reply
        }
        guard case .job(let fields) = reply else { throw .unexpected(reply) }
        return fields
    }
}
