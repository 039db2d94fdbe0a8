/// Counts failed attempts, and retries a job or gives it up.
struct JobFailing: JobRule {
    let queue: StoredQueue

    /// The number of failed attempts, and the last one's error and traceback.
    ///
    /// Each attempt has a short and then a long record. The long one has the number, because older records expire. The earliest workers write and
    /// count only short ones.
    func failures(of tuple: TupleID) throws(Failure) -> (count: Int, error: Value?, traceback: Value?) {
        let (id, errors) = (TemplateField.literal(.decimal(tuple)), queue.errors)
        let long = try draft.find(
            [id, .type(.int), .type(.string), .type(.string)], in: errors, Page(limit: 1, order: .newest), toTake: false
        )
        var found: (count: Int, error: Value?, traceback: Value?) = (0, nil, nil)
        if let record = long.first {
            let fields = try draft.fields(of: record)
            found = (fields[1].asCount, fields[2], fields[3] == .string("") ? nil : fields[3])
        }
        let later = try draft.page([id, .type(.string)], in: errors, after: long.first)
        guard let newest = later.last else { return found }
        return (found.count + later.count, try draft.fields(of: newest)[1], nil)
    }

    /// - Parameter backoff: seconds; empty for 1, 2, 4 …
    /// - Returns: the reply `retry` or `failed`.
    func fail(_ job: StoredJob, _ error: String, traceback: String = "", attempts: Int, backoff: [Value] = [])
        throws(Failure) -> JobFields
    {
        let attempt = try failures(of: job.tuple).count + 1
        var pause = attempt < attempts ? Self.pause(after: attempt, backoff) : nil
        if pause == nil, try !giveUp(job, error) { pause = JobLimits.longestPause }
        if let pause {
            try queue.removeRunningTuple(of: job.tuple)
            draft.putBack(job.tuple, after: pause)
        }
        let lease = pause.map { $0 + JobLimits.week } ?? JobLimits.failedLease
        try draft.write([.decimal(job.tuple), .string(error)], to: queue.errors, lease: lease)
        try draft.write(
            [.decimal(job.tuple), .whole(attempt), .string(error), .string(traceback)], to: queue.errors, lease: lease)
        try JobChains(queue: queue).keepLinks(to: job, for: max(lease, job.keep ?? 0))
        return .reply(
            pause == nil ? .failed : .retry,
            ["attempt": .whole(attempt), "error": .string(error), "retry_in": pause.map(Value.inSeconds)])
    }

    func cancel(_ job: StoredJob) throws(Failure) -> JobFields {
        var reply = try fail(job, "it was cancelled", attempts: 1)
        reply["cancelled"] = .bool(true)
        return reply
    }

    private static func pause(after attempt: Int, _ backoff: [Value]) -> UInt64 {
        backoff.prefix(attempt).last?.asMilliseconds(atMost: JobLimits.longestBackoff)
            ?? min(1_000 << UInt64(min(attempt - 1, 20)), JobLimits.longestPause)
    }

    /// Moves a job to the failed ones, and keeps its options for a retry.
    /// - Returns: false if the job is so large that these records would exceed the size of a tuple. It must then stay in the queue.
    private func giveUp(_ job: StoredJob, _ error: String) throws(Failure) -> Bool {
        let record = [Value.decimal(job.tuple), .string(job.text)]
        let options = [
            Value.string("options"), .number(of: job.tuple), .string(job.priority), job.options.value,
            job.uniqueKey ?? .null,
        ]
        // The error's tag and length take up to 3 bytes, and each of its characters up to 4.
        let room = Limits.tupleBytes - record.tupleBytes - 3
        guard room >= 0, options.tupleBytes <= Limits.tupleBytes else { return false }
        let told = error.utf8.count <= room ? error : error.firstCharacters(room / 4)
        try queue.remove(job.tuple)
        try draft.write(record + [.string(told)], to: queue.failed, lease: JobLimits.failedLease)
        if !job.isPlain { try draft.write(options, to: queue.control, lease: JobLimits.failedLease) }
        return true
    }
}

extension Value {
    /// A stored count. Any program may have written it, and adding to it must not overflow.
    var asCount: Int { min(max(0, asInt ?? 0), .max / 2) }
}
