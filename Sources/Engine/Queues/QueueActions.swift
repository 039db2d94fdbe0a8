import TupleSpace

/// The actions of people on a queue, for the page for admins and for `starling queue`.
public struct QueueActions: Sendable {
    let store: any TupleStore
    /// Set for `starling queue` and the admins' page. A delayed job is reserved for the user who has delayed it, and only admins may end the
    /// reservations of others. This store cannot send the verbs, because the queue's policy may keep operators out.
    let admin: (any TupleStore)?
    let spaces: QueueSpaces

    public init(_ queue: String, of store: any TupleStore) { self.init(queue, of: store, admin: nil) }

    /// With `admin`, the actions also work in a cluster that is too old for verbs.
    package init(_ queue: String, of store: any TupleStore, admin: (any TupleStore)?) {
        spaces = QueueSpaces(queue)
        self.store = store
        self.admin = admin
    }

    /// Sends a verb that needs no session of its own.
    @discardableResult
    package func send(_ verb: JobVerb, _ arguments: JobFields = [:]) async throws(Failure) -> JobFields {
        do throws(Failure) {
            return try await spaces.request(verb, arguments).send { request throws(Failure) in
                try await store.perform(request)
            }
        } catch {
            guard error.code == .unsupported, admin != nil,
                let reply = try await LegacyVerbs(actions: self).perform(verb, arguments)
            else { throw error }
            return reply
        }
    }

    // MARK: - Pauses

    /// Stops the workers of all programs from taking jobs, until `resume`. They finish their current jobs.
    public func pause() async throws(Failure) { try await send(.pause) }

    public func resume() async throws(Failure) { try await send(.resume) }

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
        let reply = try await send(.retry, ["id": .decimal(id)])
        if reply.status == .done { return .added(try reply.requiredID("id")) }
        return reply.status == .keyTaken ? .keyIsTaken : .isGone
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
    public func delete(_ id: TupleID) async throws(Failure) -> Bool { try await remove(id, by: .delete) }

    /// Deletes a job that waits or is delayed, or tells the worker of a running one to end it. That job then counts as failed.
    /// - Returns: false if the job has ended already.
    public func cancel(_ id: TupleID) async throws(Failure) -> Bool { try await remove(id, by: .cancel) }

    private func remove(_ id: TupleID, by verb: JobVerb) async throws(Failure) -> Bool {
        do {
            return try await send(verb, ["id": .decimal(id)]).status == .done
        } catch {
            guard error.code == .notAllowed else { throw error }
            let (actions, tuple) = try await locate(id)
            guard try await actions.deleteDelayed(tuple) else { throw error }
            // This frees the job's key.
            try await send(.delete, ["id": .decimal(id)])
            return true
        }
    }

    // MARK: - Delayed jobs

    /// Makes a job that comes later available now.
    /// - Returns: false if there is no such job.
    public func hurry(_ id: TupleID) async throws(Failure) -> Bool {
        let (actions, tuple) = try await locate(id)
        guard let reservation = try await actions.reservation(of: tuple) else { return false }
        let (reply, _) = try await (admin ?? store).perform(.reservation(reservation, .release), key: nil)
        return reply != .noMatch
    }

    /// Lets the admin delete a delayed job's tuple.
    /// - Returns: false if there is no such job, or no admin.
    func deleteDelayed(_ tuple: TupleID) async throws(Failure) -> Bool {
        guard let admin, let reservation = try await reservation(of: tuple) else { return false }
        return try await admin.complete(reservation).isPresent
    }

    private func reservation(of id: TupleID) async throws(Failure) -> ReservationID? {
        let page = try await store.hidden(in: spaces.jobs, after: TupleID(id.rawValue - min(id.rawValue, 1)), limit: 1)
        return page.tuples.first { $0.stored.id == id }?.reservation
    }
}
