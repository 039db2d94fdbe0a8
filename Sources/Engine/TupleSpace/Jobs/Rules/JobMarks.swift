/// The verbs that move no job, but leave a mark for workers or admins.
struct JobMarks: JobRule {
    let queue: StoredQueue

    func pause() throws(Failure) -> JobFields {
        draft.room = .essential
        if try !queue.isPaused { try draft.write([.string("paused")], to: queue.control) }
        return .reply(.done)
    }

    func resume() throws(Failure) -> JobFields {
        for mark in try draft.page(StoredQueue.paused, in: queue.control, toTake: true) {
            try draft.remove(mark, from: queue.control)
        }
        return .reply(.done)
    }

    func progress(_ arguments: JobArguments) throws(Failure) -> JobFields {
        let (ticket, text) = try (arguments.id("ticket"), arguments.string("progress"))
        guard try queue.tuple(ofTicket: ticket) != nil else { return .reply(.lost) }
        // The running tuple of a job that takes over a week has expired.
        if try draft.place(of: ticket, in: queue.running) == .visible {
            try draft.replace(ticket, in: queue.running, with: draft.fields(of: ticket).prefix(3) + [.string(text)])
        }
        return .reply(.done)
    }

    /// Lists a worker on the queue's page, or takes it off.
    func report(_ arguments: JobArguments) throws(Failure) -> JobFields {
        let mark = [Value.string("worker"), .string(try arguments.worker())]
        try draft.remove(draft.first(mark.map { .literal($0) }, in: queue.control), from: queue.control)
        if try !arguments.flag("leave") { try draft.write(mark, to: queue.control, lease: JobLimits.workerLease) }
        return .reply(.done)
    }
}
