import TupleSpace

public enum JobPriority: String, CaseIterable, Sendable {
    case high, normal, low
}

/// The options of a job. The worker decides about options that are nil.
public struct JobOptions: Equatable, Sendable {
    public var priority = JobPriority.normal
    /// The number of failures after which the job fails for good.
    public var attempts: Int?
    /// The time limit for one attempt.
    public var limit: Duration?
    /// How long the result is kept.
    public var keep: Duration?
    /// A key. While a job with the same key waits or is worked on, no other one is added.
    public var unique: String?
    /// Names of queues. The result becomes a job of the first queue, and so on. The last result has the id of the first job.
    public var then: [String] = []
    /// The pauses before the first, second and later retries. The last one repeats. Empty means 1, 2, 4 … seconds, at most 300.
    public var backoff: [Duration] = []
    /// Texts that the worker gets with the job, such as the id of a trace.
    public var headers: [String: String] = [:]
    /// The id under which the result is stored, if it is not the job's own.
    package var resultID: String?
    /// The id of a retried job's first tuple, by which programs and people know it.
    package var firstID: TupleID?
    /// Options that this release does not know. Programs of later releases have set them.
    package var others: [Value.MapEntry] = []

    public init(
        priority: JobPriority = .normal, attempts: Int? = nil, limit: Duration? = nil, keep: Duration? = nil,
        unique: String? = nil, then: [String] = [], backoff: [Duration] = [], headers: [String: String] = [:]
    ) {
        self.priority = priority
        self.attempts = attempts
        self.limit = limit
        self.keep = keep
        self.unique = unique
        self.then = then
        self.backoff = backoff
        self.headers = headers
    }

    /// The most bytes of all names and values of a job's headers.
    package static let headerBytes = 8_192
    package static let longestBackoff = Duration.seconds(30 * 86_400)

    /// - Throws: if an option is invalid for a job of this queue.
    package func validate(for spaces: QueueSpaces) throws(Failure) {
        if let attempts, attempts < 1 { throw .job("'attempts' must be 1 or more, not \(attempts)") }
        for (name, time) in [("limit", limit), ("keep", keep)] {
            guard let time, !(time > .zero && time <= .milliseconds(Limits.leaseMilliseconds)) else { continue }
            throw .job("'\(name)' must be more than 0 and at most \(Limits.leaseMilliseconds / 86_400_000) days")
        }
        guard backoff.allSatisfy({ $0 >= .zero && $0 <= Self.longestBackoff }) else {
            throw .job("each pause of 'backoff' must be 0 to 30 days")
        }
        let size = headers.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count }
        guard size <= Self.headerBytes else {
            throw .job("'headers' have at most \(Self.headerBytes) bytes, not \(size)")
        }
        for queue in then { try SpaceName.validate(QueueSpaces(queue).jobs) }
        // Each queue files its result under the first job's id, so it cannot have two.
        guard Set(then + [spaces.name]).count > then.count else {
            throw .job("'then' must name each queue only once, and not the job's own: \(then)")
        }
    }
}

// MARK: - Coding

extension JobOptions {
    package init(priority: JobPriority, map: [Value.MapEntry]) {
        self.init(priority: priority)
        for entry in map {
            switch (entry.key, entry.value) {
            case ("attempts", .int(let count)): attempts = Int(clamping: count)
            case ("limit", let value): limit = Duration(seconds: value)
            case ("keep", let value): keep = Duration(seconds: value)
            case ("unique", .string(let key)): unique = key
            case ("then", .list(let queues)):
                then = queues.compactMap { if case .string(let name) = $0 { name } else { nil } }
            case ("backoff", .list(let pauses)): backoff = pauses.compactMap { Duration(seconds: $0) }
            case ("headers", .map(let entries)):
                for entry in entries { if case .string(let text) = entry.value { headers[entry.key] = text } }
            case ("id", .string(let id)): resultID = id
            case ("first", .string(let id)): firstID = UInt64(id).map(TupleID.init)
            default: others.append(entry)
            }
        }
    }

    package var map: [Value.MapEntry] {
        var entries = others
        if let attempts { entries.append(.init(key: "attempts", value: .int(Int64(attempts)))) }
        if !backoff.isEmpty {
            entries.append(.init(key: "backoff", value: .list(backoff.map { .duration($0) })))
        }
        if !headers.isEmpty {
            let texts = headers.map { Value.MapEntry(key: $0.key, value: .string($0.value)) }
            entries.append(.init(key: "headers", value: .map(Self.sorted(texts))))
        }
        if let resultID { entries.append(.init(key: "id", value: .string(resultID))) }
        if let firstID { entries.append(.init(key: "first", value: .string(firstID.description))) }
        if let keep { entries.append(.init(key: "keep", value: .duration(keep))) }
        if let limit { entries.append(.init(key: "limit", value: .duration(limit))) }
        if !then.isEmpty { entries.append(.init(key: "then", value: .list(then.map { .string($0) }))) }
        if let unique { entries.append(.init(key: "unique", value: .string(unique))) }
        return Self.sorted(entries)
    }

    private static func sorted(_ entries: [Value.MapEntry]) -> [Value.MapEntry] {
        entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
    }

    /// The options as arguments of the verbs `add` and `schedule`.
    package var arguments: JobFields {
        var arguments = JobFields(map)
        if priority != .normal { arguments["priority"] = .string(priority.rawValue) }
        return arguments
    }
}

extension Duration {
    /// Returns nil if the value is no number.
    fileprivate init?(seconds value: Value) {
        switch value {
        case .int(let seconds): self = .seconds(seconds)
        case .double(let seconds) where seconds.magnitude < 1e15: self = .seconds(seconds)
        default: return nil
        }
    }

    /// The duration in milliseconds, rounded up. Negative durations are 0.
    package var wholeMilliseconds: UInt64 {
        let milliseconds = (self / .milliseconds(1)).rounded(.up)
        return milliseconds > 0 ? UInt64(min(milliseconds, 1e18)) : 0
    }
}

extension Failure {
    static func job(_ problem: String) -> Failure { Failure(.malformed, "the job cannot be added: \(problem)") }
}
