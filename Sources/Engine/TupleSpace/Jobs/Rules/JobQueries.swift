/// Answers questions about jobs. Each answer comes from one state, so a job is always found in exactly one place.
struct JobQueries: JobRule {
    let queue: StoredQueue

    func check(_ ticket: TupleID) throws(Failure) -> JobFields {
        guard let tuple = try queue.tuple(ofTicket: ticket) else { return .reply(.lost) }
        return .reply(try queue.cancelMark(of: tuple) == nil ? .running : .cancelled)
    }

    func state(of step: JobChains.Step) throws(Failure) -> JobFields {
        var state = try JobQueries(queue: step.queue).state(of: step.id, step.tuple)
        if !step.queue.name.hasSameUTF8(as: queue.name) { state["queue"] = .string(step.queue.name) }
        if JobChains(queue: queue).hasLinks, step.tuple != step.id { state["tuple"] = .decimal(step.tuple) }
        return state
    }

    private func state(of id: TupleID, _ tuple: TupleID) throws(Failure) -> JobFields {
        var found = try stateInQueue(tuple)
        if found == nil { found = try stateAfterEnd(of: id, tuple) }
        // A later step's result is filed under the id of its chain.
        if found == nil, case let chain = try JobChains(queue: queue).addedID(of: tuple), chain != id,
            try queue.jobID(of: tuple) == id
        {
            found = try stateAfterEnd(of: chain, tuple)
        }
        guard var state = found else { return .reply(.unknown, ["attempts": .int(0), "id": .decimal(id)]) }
        let failures = try JobFailing(queue: queue).failures(of: tuple)
        let attempts = failures.count + (state.status == .running || state.status == .done ? 1 : 0)
        state["id"] = .decimal(id)
        state["added_at"] = time(of: id)
        state["attempts"] = .whole(state.status == .failed ? max(1, attempts) : attempts)
        state["error"] = state["error"] ?? failures.error
        state["traceback"] = failures.traceback
        return state
    }

    private func stateInQueue(_ tuple: TupleID) throws(Failure) -> JobFields? {
        guard let place = try draft.place(of: tuple, in: queue.jobs), let job = try queue.job(tuple) else { return nil }
        let text = Value.string(job.text)
        if case .delayed(let rest, _) = place { return .reply(.delayed, ["due_in": .inSeconds(rest), "job": text]) }
        guard queue.isRunning(tuple, at: place) else { return .reply(.waiting, ["job": text]) }
        guard let record = try queue.runningTuple(of: tuple) else { return .reply(.running, ["job": text]) }
        let texts = try draft.fields(of: record).map { $0.asString.map(Value.string) }
        return .reply(
            .running, ["job": text, "progress": texts[3], "started_at": time(of: record), "worker": texts[1]])
    }

    private func stateAfterEnd(of id: TupleID, _ tuple: TupleID) throws(Failure) -> JobFields? {
        if let record = try queue.resultTuple(under: .decimal(id)) {
            return .reply(.done, ["finished_at": time(of: record), "result": try draft.fields(of: record)[1]])
        }
        guard let record = try queue.failedTuple(of: tuple) else { return nil }
        let fields = try draft.fields(of: record)
        return .reply(.failed, ["error": fields[2], "finished_at": time(of: record), "job": fields[1]])
    }

    private func time(of id: TupleID) -> Value { .inSeconds(draft.time(of: id)) }

    /// Its time does not depend on the number of jobs.
    func counts() throws(Failure) -> JobFields {
        let all = try draft.counts(of: queue.jobs)
        let jobs = all.groups.filter { $0.fields == 2 || $0.fields == 4 }
        let failed = try draft.counts(of: queue.failed).groups.filter { $0.fields == 3 }
        func sum(_ counts: [UInt64]) -> Value { .int(Int64(clamping: counts.reduce(0, &+))) }
        let members: JobFields = [
            "delayed": sum(jobs.map(\.reserved)), "failed": sum(failed.map(\.visible)),
            "paused": .bool(try queue.isPaused), "running": sum([all.held]), "waiting": sum(jobs.map(\.visible)),
        ]
        return .reply(.done, members)
    }

    func failed(after start: TupleID) throws(Failure) -> JobFields {
        var (jobs, bytes, cursor) = ([Value](), 0, TupleID?.none)
        let records = try draft.page(StoredQueue.failedJob, in: queue.failed, after: start)
        for (number, record) in records.enumerated() where cursor == nil {
            let fields = try draft.fields(of: record)
            bytes += fields.tupleBytes
            if number + 1 == JobLimits.examined || bytes >= Limits.takeAllBytes { cursor = record }
            guard let tuple = fields[0].asID else { continue }
            let id = try JobChains(queue: queue).addedID(of: tuple)
            let job: JobFields = ["error": fields[2], "id": .decimal(id), "job": fields[1]]
            jobs.append(job.value)
        }
        return .reply(.done, ["after": cursor.map(Value.decimal), "jobs": .list(jobs)])
    }
}
