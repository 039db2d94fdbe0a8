import TupleSpace

extension Value {
    /// A job's id, as the tuples of running jobs and of the queue's control have it.
    static func job(_ id: TupleID) -> Value { .int(Int64(clamping: id.rawValue)) }
}

/// A job keeps its id when it is retried, but gets a new tuple. `["retried", job's id, tuple's id]` links the two, and all other records name the
/// tuple, as workers of earlier releases expect.
extension QueueActions {
    /// The id of a job's present tuple.
    func tupleID(of job: TupleID) async throws(Failure) -> TupleID {
        try await link([.literal(.job(job)), .type(.int)], field: 2) ?? job
    }

    /// The id by which people know the job of a tuple.
    func jobID(of tuple: TupleID) async throws(Failure) -> TupleID {
        try await link([.type(.int), .literal(.job(tuple))], field: 1) ?? tuple
    }

    private func link(_ fields: [TemplateField], field: Int) async throws(Failure) -> TupleID? {
        let template = Template([.literal(.string("retried"))] + fields)
        let found = try await store.read(template, from: spaces.control, timeout: .none, consistency: .linearizable)
        guard case .int(let id)? = found.tuple?.tuple.fields[field] else { return nil }
        return TupleID(UInt64(clamping: id))
    }
}
