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
        try await link("retried", [.literal(.job(job)), .type(.int)], field: 2) ?? job
    }

    /// The id by which people know the job of a tuple.
    func jobID(of tuple: TupleID) async throws(Failure) -> TupleID {
        try await link("retried", [.type(.int), .literal(.job(tuple))], field: 1) ?? tuple
    }

    /// The queue and the tuple of a job, or of its chain's present step.
    func locate(_ id: TupleID) async throws(Failure) -> (actions: QueueActions, tuple: TupleID) {
        guard try await chainLink(.literal(.job(id)), step: .any) != nil else {
            return (self, try await tupleID(of: id))
        }
        let state = try await state(of: id)
        return (QueueActions(state.queue ?? spaces.name, of: store, admin: admin), state.tuple ?? id)
    }

    /// Gives the later steps of chains the ids that `add` has returned.
    func withChainIDs<Job>(_ jobs: [Job], _ id: WritableKeyPath<Job, TupleID>)
        async throws(Failure) -> [Job]
    {
        guard !jobs.isEmpty, try await chainLink(.any, step: .any) != nil else { return jobs }
        var jobs = jobs
        for number in jobs.indices {
            if let chain = try await chainID(ofStep: jobs[number][keyPath: id]) { jobs[number][keyPath: id] = chain }
        }
        return jobs
    }

    /// The id that `add` has returned, if this is the id of a chain's later step.
    package func chainID(ofStep id: TupleID) async throws(Failure) -> TupleID? {
        try await chainLink(.any, step: .literal(.job(id)))
    }

    /// The chain's id in a matching link. Like the cluster, this follows no link that the caller may not read.
    private func chainLink(_ chain: TemplateField, step: TemplateField) async throws(Failure) -> TupleID? {
        do {
            return try await link("chain", [chain, step, .any, .any], field: 1)
        } catch {
            guard error.code == .notAllowed else { throw error }
            return nil
        }
    }

    private func link(_ kind: String, _ fields: [TemplateField], field: Int) async throws(Failure) -> TupleID? {
        let template = Template([.literal(.string(kind))] + fields)
        let found = try await store.read(template, from: spaces.control, timeout: .none, consistency: .linearizable)
        guard case .int(let id)? = found.tuple?.tuple.fields[field] else { return nil }
        return TupleID(UInt64(clamping: id))
    }
}
