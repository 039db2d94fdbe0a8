/// The tuple of a job. Any program may have written it, so an option of the wrong type or range counts as absent.
struct StoredJob {
    static let normal = "normal"
    static let priorities = ["high", normal, "low"]

    /// The tuple's id, which the job's other tuples name; 0 for a job that has not been written yet.
    var tuple = TupleID(0)
    var text: String
    var priority = normal
    var options: JobFields = [:]

    /// Whether the tuple has the short form, which is the only one that the earliest workers know.
    var isPlain: Bool { options.entries.isEmpty && priority.hasSameUTF8(as: Self.normal) }

    var fields: [Value] { [.string("job"), .string(text)] + (isPlain ? [] : [.string(priority), options.value]) }

    /// The id by which programs know the job. That of a retried job is older than its tuple.
    var id: TupleID { options.id("first") ?? tuple }
    /// The id under which the result is filed. In a chain, it is that of the first job.
    var resultID: Value { options.string("id").map(Value.string) ?? .decimal(tuple) }
    var uniqueKey: Value? { options.string("unique").map(Value.string) }
    var attempts: Int? { options.int("attempts").flatMap { $0 > 0 ? $0 : nil } }
    var limit: Value? { (options.seconds("limit") ?? 0) > 0 ? options["limit"] : nil }
    var backoff: [Value] { options.list("backoff").filter { $0.asNumber != nil } }
    var headers: Value { .map(options.fields("headers")?.entries.filter { $0.value.asString != nil } ?? []) }

    var keep: UInt64? {
        options["keep"]?.asMilliseconds(atMost: Limits.leaseMilliseconds).flatMap { $0 > 0 ? $0 : nil }
    }

    /// The options for a reply, where they are nested two levels deeper. One that is too deep for that would make the reply unreadable.
    var shownOptions: Value? {
        isPlain ? nil : .map(options.entries.filter { (try? $0.value.validate(depth: 3)) != nil })
    }

    /// The next job of a chain. It inherits all options but the unique key.
    func successor(with result: String) -> (queue: String, job: StoredJob)? {
        let chain = options.list("then").filter { $0.asString != nil }
        guard let queue = chain.first?.asString else { return nil }
        var next = StoredJob(text: result, priority: priority, options: options)
        next.options["unique"] = nil
        next.options["first"] = nil
        next.options["id"] = resultID
        next.options["then"] = chain.count > 1 ? .list(Array(chain.dropFirst())) : nil
        return (queue, next)
    }
}

extension StoredJob {
    /// Returns nil if the tuple is no job.
    init?(_ tuple: TupleID, _ fields: [Value]) {
        guard fields.count == 2 || fields.count == 4, fields[0] == .string("job"), let text = fields[1].asString else {
            return nil
        }
        self.init(tuple: tuple, text: text)
        guard fields.count == 4 else { return }
        guard let priority = Self.priority(fields[2]), let options = fields[3].asFields else { return nil }
        (self.priority, self.options) = (priority, options)
    }

    static func priority(_ value: Value?) -> String? {
        value?.asString.flatMap { priorities.first(where: $0.hasSameUTF8) }
    }
}
