import TupleSpace

extension Value {
    /// A job's id, as the tuples of running jobs and of the queue's control have it.
    package static func job(_ id: TupleID) -> Value { .int(Int64(clamping: id.rawValue)) }
}

/// A job keeps its id when it is retried, but gets a new tuple. `["retried", job's id, tuple's id]` links the two, and all other records name the
/// tuple, as workers of earlier releases expect.
extension QueueActions {
    /// The id of a job's present tuple.
    package func tupleID(of job: TupleID) async throws(Failure) -> TupleID {
        try await link([.literal(.job(job)), .type(.int)], field: 2) ?? job
    }

    /// The id by which people know the job of a tuple.
    package func jobID(of tuple: TupleID) async throws(Failure) -> TupleID {
        try await link([.type(.int), .literal(.job(tuple))], field: 1) ?? tuple
    }

    private func link(_ fields: [TemplateField], field: Int) async throws(Failure) -> TupleID? {
        let template = Template([.literal(.string("retried"))] + fields)
        let found = try await store.read(template, from: spaces.control, timeout: .none, consistency: .linearizable)
        guard case .int(let id)? = found.tuple?.tuple.fields[field] else { return nil }
        return TupleID(UInt64(clamping: id))
    }

    /// The options that a failed tuple had.
    func options(ofFailed tuple: TupleID) async throws(Failure) -> JobOptions {
        let template = Template([
            .literal(.string("options")), .literal(.job(tuple)), .type(.string), .type(.map), .any,
        ])
        let found = try await store.read(template, from: spaces.control, timeout: .none, consistency: .linearizable)
        guard let fields = found.tuple?.tuple.fields, case .string(let priority) = fields[2],
            case .map(let map) = fields[3]
        else { return JobOptions() }
        return JobOptions(priority: JobPriority(rawValue: priority) ?? .normal, map: map)
    }

    // MARK: - Cancelling

    /// Deletes a job that waits or is delayed, or tells the worker of a running one to end it. That job then counts as failed.
    /// - Returns: false if the job has ended already.
    public func cancel(_ id: TupleID) async throws(Failure) -> Bool {
        let tuple = try await tupleID(of: id)
        guard try await store.locate(tuple, in: spaces.jobs).tuple != nil else { return false }
        if try await delete(tuple) { return true }
        let mark = Tuple([.string("cancel"), .job(tuple)])
        _ = try await store.run(
            Transaction([.init(.always, [.write(space: spaces.control, .init(mark), lease: QueueTimes.running)])]))
        return true
    }

    package func isCancelled(tuple: TupleID) async throws(Failure) -> Bool {
        try await store.count(Template([.literal(.string("cancel")), .literal(.job(tuple))]), in: spaces.control).count
            > 0
    }
}
