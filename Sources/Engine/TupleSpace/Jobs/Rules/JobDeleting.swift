/// Deletes and cancels jobs.
struct JobDeleting: JobRule {
    let queue: StoredQueue

    static func delete(_ step: JobChains.Step) throws(Failure) -> JobFields {
        try JobDeleting(queue: step.queue).delete(step.tuple)
    }

    static func cancel(_ step: JobChains.Step) throws(Failure) -> JobFields {
        try JobDeleting(queue: step.queue).cancel(step.tuple)
    }

    private func delete(_ tuple: TupleID) throws(Failure) -> JobFields {
        if let place = try place(ofJob: tuple) {
            guard !queue.isRunning(tuple, at: place) else { return .reply(.running) }
            try queue.remove(tuple)
            return .reply(.done)
        }
        // A job that somebody has taken directly from its space leaves its key behind.
        if !draft.exists(tuple, in: queue.jobs) { try queue.remove(tuple) }
        guard let record = try queue.failedTuple(of: tuple) else { return .reply(.unknown) }
        try draft.remove(record, from: queue.failed)
        try draft.remove(queue.optionsTuple(of: tuple), from: queue.control)
        return .reply(.done)
    }

    private func cancel(_ tuple: TupleID) throws(Failure) -> JobFields {
        guard let place = try place(ofJob: tuple) else { return .reply(.unknown) }
        if !queue.isRunning(tuple, at: place) {
            try queue.remove(tuple)
        } else if try queue.cancelMark(of: tuple) == nil {
            draft.room = .essential
            try draft.write([.string("cancel"), .number(of: tuple)], to: queue.control, lease: JobLimits.week)
        }
        return .reply(.done)
    }

    private func place(ofJob tuple: TupleID) throws(Failure) -> JobPlace? {
        guard let place = try draft.place(of: tuple, in: queue.jobs), try queue.job(tuple) != nil else { return nil }
        return place
    }

    // MARK: - Clearing

    private enum Kind {
        case job
        /// A failed job or a result.
        case counted
        /// A tuple that goes unless the job in this field exists.
        case leftover(field: Int)
        /// It goes unless its chain goes on.
        case link
    }

    /// Goes through the tuples of all spaces in the order of their ids. So one cursor is enough, and a delayed job that appears is not missed.
    func clear(_ arguments: JobArguments) throws(Failure) -> JobFields {
        let found = try candidates(ofResults: arguments.flag("results"), after: arguments.cursor())
        var (deleted, refused, bytes, cursor) = (0, 0, 0, TupleID?.none)
        for (number, (id, space, kind)) in found.enumerated() where cursor == nil {
            let fields = try draft.fields(of: id)
            bytes += fields.tupleBytes
            if number + 1 == JobLimits.examined || bytes >= Limits.takeAllBytes { cursor = id }
            switch (kind, try draft.place(of: id, in: space)) {
            case (_, nil): continue
            case (.job, _) where fields.first != .string("job"): continue
            case (.job, .delayed(_, mayRemove: false)?): refused += 1
            case (.job, _):
                try queue.remove(id)
                deleted += 1
            case (.counted, _):
                try draft.remove(id, from: space)
                deleted += 1
            case (.link, _):
                if let chain = fields[1].asID, try JobChains(queue: queue).goesOn(chain) { continue }
                try draft.remove(id, from: space)
            case (.leftover(let field), _):
                if let job = fields[field].asID, draft.exists(job, in: queue.jobs) { continue }
                try draft.remove(id, from: space)
            }
        }
        return .reply(
            .done, ["after": cursor.map(Value.decimal), "deleted": .whole(deleted), "refused": .whole(refused)])
    }

    private func candidates(ofResults: Bool, after cursor: TupleID) throws(Failure) -> [(TupleID, String, Kind)] {
        var found: [(TupleID, String, Kind)] = []
        func add(_ template: [TemplateField], in space: String, _ kind: Kind) throws(Failure) {
            found += try draft.page(template, in: space, after: cursor, toTake: true).map { ($0, space, kind) }
        }
        if ofResults {
            try add([.any, .any], in: queue.results, .counted)
            try add([.any, .any], in: queue.errors, .leftover(field: 0))
            try add([.any, .any, .any, .any], in: queue.errors, .leftover(field: 0))
            if JobChains(queue: queue).hasLinks {
                try ifAllowed { () throws(Failure) -> Void? in try add(JobChains.anyLink, in: queue.control, .link) }
            }
        } else {
            try add(StoredQueue.plainJob, in: queue.jobs, .job)
            try add(StoredQueue.jobWithOptions, in: queue.jobs, .job)
            let delayed = try draft.delayed(in: queue.jobs, after: cursor, limit: JobLimits.examined)
            found += delayed.map { ($0, queue.jobs, Kind.job) }
            try add(StoredQueue.failedJob, in: queue.failed, .counted)
            try add([.word("options"), .any, .any, .any, .any], in: queue.control, .leftover(field: 1))
            try add([.word("unique"), .any, .any], in: queue.control, .leftover(field: 2))
        }
        return found.sorted { $0.0 < $1.0 }
    }
}
