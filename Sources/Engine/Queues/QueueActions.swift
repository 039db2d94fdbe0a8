import TupleSpace

/// The actions of people on a queue, for the page for admins and for `starling queue`.
public struct QueueActions: Sendable {
    let store: any TupleStore
    /// The store for jobs that come later. Each of them is reserved for the user who has delayed it, and only
    /// admins may end the reservations of others.
    let reservations: any TupleStore
    let spaces: QueueSpaces

    public init(_ queue: String, of store: any TupleStore) { self.init(queue, of: store, reservations: store) }

    package init(_ queue: String, of store: any TupleStore, reservations: any TupleStore) {
        spaces = QueueSpaces(queue)
        self.store = store
        self.reservations = reservations
    }

    // MARK: - Pauses

    /// Stops the workers of all programs from taking jobs, until `resume`. They finish their current jobs.
    public func pause() async throws(Failure) {
        let write = Transaction.Step.write(
            space: spaces.control, .init(Tuple([.string("paused")])), lease: .forever)
        _ = try await store.run(
            Transaction([.init(.read(space: spaces.control, .paused)), .init(.always, [write])]))
    }

    public func resume() async throws(Failure) {
        let template = Template([.literal(.string("paused"))])
        _ = try await store.takeAll(template, from: spaces.control, page: Page(limit: Limits.pageTuples))
    }

    // MARK: - Single jobs

    /// Adds a failed job again, with its options.
    /// - Returns: its id, which it keeps, or nil if there is no such job, or if another job with the same unique key waits or is worked on. In the
    ///   latter case, the job stays among the failed jobs.
    public func retry(_ id: TupleID) async throws(Failure) -> TupleID? {
        if case .added(let id) = try await retried(id) { id } else { nil }
    }

    /// Adds all failed jobs again, except those whose unique key another job has.
    /// - Returns: the number of jobs.
    @discardableResult
    public func retryAll() async throws(Failure) -> Int { try await retriedAll().added }

    /// The outcome of a retry.
    package enum Retried: Equatable, Sendable {
        case added(TupleID)
        /// Another job with the same unique key waits or is worked on.
        case keyIsTaken
        /// No such job has failed.
        case isGone
    }

    package func retried(_ id: TupleID) async throws(Failure) -> Retried {
        let tuple = try await tupleID(of: id)
        let options = try await options(ofFailed: tuple)
        let first = try await jobID(of: tuple)
        do {
            return try await store.run(spaces.retrying(tuple, as: first, options)).done == nil ? .isGone : .added(first)
        } catch {
            guard error.code == .statementFailed else { throw error }
        }
        return .keyIsTaken
    }

    /// - Returns: how many jobs were added, and how many were not because of their unique keys.
    package func retriedAll() async throws(Failure) -> (added: Int, kept: Int) {
        var (added, kept) = (0, 0)
        // Jobs that fail again meanwhile are not retried twice.
        guard let newest = try await failed(Page(limit: 1, order: .newest)).first else { return (0, 0) }
        var page = Page(limit: Limits.pageTuples, before: TupleID(newest.record.rawValue + 1))
        repeat {
            let jobs = try await failed(page)
            for job in jobs {
                switch try await retried(job.id) {
                case .added: added += 1
                case .keyIsTaken: kept += 1
                case .isGone: continue
                }
            }
            page.after = jobs.last?.record
        } while page.after != nil
        return (added, kept)
    }

    /// Deletes a job that waits, is delayed or has failed. This also frees the unique key of a job that no longer exists.
    /// - Returns: false if there is no such job, or somebody works on it.
    public func delete(_ id: TupleID) async throws(Failure) -> Bool {
        let id = try await tupleID(of: id)
        let forgetting = Transaction([
            .init(.take(space: spaces.failed, .failed(id)), [.takeIfAny(space: spaces.control, .options(id))])
        ])
        if try await store.run(forgetting).done != nil { return true }
        if let waiting = try await store.take(id, from: spaces.jobs).tuple {
            try await forget(waiting)
            return true
        }
        // A job that comes later has a reservation. One that a worker holds has none.
        guard let later = try await hidden(id) else {
            try await freeKey(ofMissing: id)
            return false
        }
        guard let reservation = later.reservation else { return false }
        let (reply, _) = try await reservations.perform(.reservation(reservation, .complete), key: nil)
        if case .noMatch = reply { return false }
        try await forget(later.stored)
        return true
    }

    /// Makes a job that comes later available now.
    /// - Returns: false if there is no such job.
    public func hurry(_ id: TupleID) async throws(Failure) -> Bool {
        guard let reservation = try await hidden(tupleID(of: id))?.reservation else { return false }
        let (reply, _) = try await reservations.perform(.reservation(reservation, .release), key: nil)
        return reply != .noMatch
    }

    /// Frees a job's unique key, unless the job exists. Such keys remain if somebody takes jobs from their space directly.
    func freeKey(ofMissing id: TupleID) async throws(Failure) {
        let key = Template([.literal(.string("unique")), .type(.string), .literal(.int(Int64(clamping: id.rawValue)))])
        guard try await store.count(key, in: spaces.control).count > 0,
            try await store.locate(id, in: spaces.jobs).tuple == nil
        else { return }
        _ = try await store.takeAll(key, from: spaces.control, page: Page(limit: 1))
    }

    private func hidden(_ id: TupleID) async throws(Failure) -> HiddenTuple? {
        let page = try await store.hidden(in: spaces.jobs, after: TupleID(id.rawValue - min(id.rawValue, 1)), limit: 1)
        return page.tuples.first { $0.stored.id == id }
    }

    /// Deletes the other tuples of a job, including the key that keeps similar jobs from being added.
    private func forget(_ job: StoredTuple) async throws(Failure) {
        guard case .job(_, let options)? = QueuedTuple(job.tuple) else { return }
        _ = try await store.run(Transaction([.init(.always, spaces.steps(ending: job.id, options))]))
    }
}
