/// Reads and checks the arguments of a verb. Null counts as absent.
struct JobArguments {
    let request: JobRequest

    init(_ request: JobRequest) { self.request = request }

    private static let options = ["priority", "attempts", "limit", "keep", "unique", "then", "backoff", "headers"]

    private var names: [String] {
        switch request.verb {
        case .take: ["worker", "concurrency", "timeout", "attempts", "limit"]
        case .adopt: ["id", "worker"]
        case .finish: ["ticket", "result", "keep", "next"]
        case .fail: ["ticket", "error", "traceback", "permanent", "attempts", "backoff", "delay"]
        case .release: ["ticket", "delay"]
        case .progress: ["ticket", "progress"]
        case .check: ["ticket"]
        case .report: ["worker", "leave"]
        case .stopping: ["worker"]
        case .add: ["job", "jobs", "delay", "at"] + Self.options
        case .retry, .delete, .cancel, .state: ["id"]
        case .clear: ["after", "results"]
        case .failed: ["after"]
        case .schedule: ["name", "cron", "zone", "job"] + Self.options
        case .unschedule: ["name"]
        case .repair: ["id", "seen", "due", "local", "edition"]
        case .pause, .resume, .counts: []
        }
    }

    func checkNames() throws(Failure) {
        let names = names
        for entry in request.arguments.entries where !names.contains(where: entry.key.hasSameUTF8) {
            let known = names.isEmpty ? "no arguments" : names.joined(separator: ", ")
            throw problem(entry.key.firstCharacters(64), "is unknown; this verb takes \(known)")
        }
        if request.steps != nil, request.verb != .finish { throw problem("steps", "belongs to finish") }
    }

    func problem(_ name: String, _ text: String) -> Failure {
        Failure(.malformed, "\(request.verb.rawValue): '\(name)' \(text)")
    }

    subscript(name: String) -> Value? {
        let value = request.arguments[name]
        if case .null? = value { return nil }
        return value
    }

    func has(_ name: String) -> Bool { self[name] != nil }

    /// - Parameter convert: returns nil for an invalid value.
    private func read<Result>(_ name: String, _ wanted: @autoclosure () -> String, _ convert: (Value) -> Result?)
        throws(Failure) -> Result?
    {
        guard let value = self[name] else { return nil }
        guard let result = convert(value) else { throw problem(name, "must be \(wanted())") }
        return result
    }

    func string(_ name: String, or fallback: String? = nil) throws(Failure) -> String {
        guard let text = try read(name, "a string", \.asString) ?? fallback else { throw problem(name, "is missing") }
        return text
    }

    func id(_ name: String) throws(Failure) -> TupleID {
        guard let id = try read(name, "a decimal number in a string", \.asID) else { throw problem(name, "is missing") }
        return id
    }

    func cursor() throws(Failure) -> TupleID { has("after") ? try id("after") : TupleID(0) }

    func flag(_ name: String) throws(Failure) -> Bool {
        try read(name, "true or false") { value -> Bool? in if case .bool(let flag) = value { flag } else { nil } }
            ?? false
    }

    func count(_ name: String) throws(Failure) -> Int? {
        try read(name, "an integer of 1 or more") { $0.asInt.flatMap { $0 > 0 ? $0 : nil } }
    }

    func milliseconds(_ name: String, atMost limit: UInt64 = Limits.leaseMilliseconds) throws(Failure) -> UInt64? {
        try read(name, "0 to \(limit / 1_000) seconds") { Self.milliseconds($0, atMost: limit) }
    }

    private static func milliseconds(_ value: Value, atMost limit: UInt64) -> UInt64? {
        guard let seconds = value.asNumber, seconds >= 0, seconds * 1_000 <= Double(limit) else { return nil }
        return value.asMilliseconds(atMost: limit)
    }

    /// A single value counts as a list of one.
    func list(_ name: String, of wanted: String, _ isValid: (Value) -> Bool) throws(Failure) -> [Value] {
        guard let value = self[name] else { return [] }
        let values = if case .list(let values) = value { values } else { [value] }
        guard values.allSatisfy(isValid) else { throw problem(name, "must be a list of \(wanted)") }
        return values
    }

    // MARK: - Arguments with rules of their own

    func timeout() throws(Failure) -> Timeout {
        if case .null? = request.arguments["timeout"] { return .forever }
        return .milliseconds(try milliseconds("timeout", atMost: Limits.timeoutMilliseconds) ?? 0)
    }

    func worker() throws(Failure) -> String {
        let name = try string("worker")
        guard (1...JobLimits.workerBytes).contains(name.utf8.count) else {
            throw problem("worker", "must have 1 to \(JobLimits.workerBytes) bytes")
        }
        return name
    }

    func limit() throws(Failure) -> Value? {
        try read("limit", "more than 0 seconds") { ($0.asNumber ?? 0) > 0 ? $0 : nil }
    }

    func keep() throws(Failure) -> UInt64? {
        let keep = try milliseconds("keep")
        guard keep != 0 else { throw problem("keep", "must be more than 0 seconds") }
        return keep
    }

    func backoff() throws(Failure) -> [Value] {
        try list("backoff", of: "seconds from 0 to 30 days") {
            Self.milliseconds($0, atMost: JobLimits.longestBackoff) != nil
        }
    }

    /// The job of `add` or `schedule`, with its options.
    func job(text: String) throws(Failure) -> StoredJob {
        let priority = try string("priority", or: StoredJob.normal)
        guard StoredJob.priorities.contains(where: priority.hasSameUTF8) else {
            throw problem("priority", "must be high, normal or low")
        }
        _ = try (count("attempts"), keep(), string("unique", or: ""))
        let (backoff, chain) = try (backoff(), chain())
        let options: JobFields = [
            "attempts": self["attempts"], "backoff": backoff.isEmpty ? nil : .list(backoff), "headers": try headers(),
            "keep": self["keep"], "limit": try limit(), "then": chain.isEmpty ? nil : .list(chain),
            "unique": self["unique"],
        ]
        return StoredJob(text: text, priority: priority, options: options)
    }

    private func chain() throws(Failure) -> [Value] {
        let chain = try list("then", of: "names of queues") {
            $0.asString.map { SpaceName.isValid($0 + StoredQueue.jobsSuffix) } ?? false
        }
        // Each queue files its result under the first job's id, so it cannot have two.
        guard chain.isEmpty || Set(chain + [.string(request.queue)]).count > chain.count else {
            throw problem("then", "must name each queue only once, and not the job's own")
        }
        return chain
    }

    private func headers() throws(Failure) -> Value? {
        guard let headers = try read("headers", "a map of strings", \.asFields) else { return nil }
        var bytes = 0
        for entry in headers.entries {
            guard let text = entry.value.asString else { throw problem("headers", "must be a map of strings") }
            bytes += entry.key.utf8.count + text.utf8.count
        }
        guard bytes <= JobLimits.headerBytes else {
            throw problem("headers", "have at most \(JobLimits.headerBytes) bytes, not \(bytes)")
        }
        return headers.entries.isEmpty ? nil : headers.value
    }
}

/// These count code points. Swift's characters depend on the version of Unicode.
extension String {
    func firstCharacters(_ count: Int) -> String { String(UnicodeScalarView(unicodeScalars.prefix(count))) }
    func lastCharacters(_ count: Int) -> String { String(UnicodeScalarView(unicodeScalars.suffix(count))) }
}
