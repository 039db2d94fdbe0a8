import TupleSpace

/// Does the verbs of `starling queue` and of the admins' page by transactions, until a rolling upgrade has reached feature level 11.
/// Unlike the verbs, some take several commands.
struct LegacyVerbs {
    let actions: QueueActions
    private var store: any TupleStore { actions.store }
    private var spaces: QueueSpaces { actions.spaces }

    /// - Returns: nil for any other verb.
    func perform(_ verb: JobVerb, _ arguments: JobFields) async throws(Failure) -> JobFields? {
        func tuple() async throws(Failure) -> TupleID { try await actions.tupleID(of: arguments.requiredID("id")) }
        switch verb {
        case .add: return try await add(arguments)
        case .retry: return try await retry(tuple())
        case .delete: return .reply(try await delete(tuple()) ? .done : .unknown)
        case .cancel: return .reply(try await cancel(tuple()) ? .done : .unknown)
        case .clear: return try await clear(results: arguments.flag("results"))
        case .pause:
            let write = Transaction.Step.write(
                space: spaces.control, .init(Tuple([.string("paused")])), lease: .forever)
            let paused = Transaction.Alternative(.read(space: spaces.control, .init(values: .string("paused"))))
            _ = try await store.run(Transaction([paused, .init(.always, [write])]))
        case .resume: _ = try await takePage(Template([.literal(.string("paused"))]), from: spaces.control)
        default: return nil
        }
        return .reply(.done)
    }

    // MARK: - Deleting

    private func delete(_ tuple: TupleID) async throws(Failure) -> Bool {
        let forgetting = Transaction([
            .init(.take(space: spaces.failed, .failed(tuple)), [.takeIfAny(space: spaces.control, .options(tuple))])
        ])
        if try await store.run(forgetting).done != nil { return true }
        var isDeleted = try await store.take(tuple, from: spaces.jobs).tuple != nil
        if !isDeleted { isDeleted = try await actions.deleteDelayed(tuple) }
        guard try await store.locate(tuple, in: spaces.jobs).tuple == nil else { return false }
        _ = try await takePage(
            Template([.literal(.string("unique")), .any, .literal(.job(tuple))]), from: spaces.control)
        _ = try await takePage(Template([.literal(.job(tuple)), .any, .any, .any]), from: spaces.running)
        return isDeleted
    }

    private func cancel(_ tuple: TupleID) async throws(Failure) -> Bool {
        guard try await store.locate(tuple, in: spaces.jobs).tuple != nil else { return false }
        if try await delete(tuple) { return true }
        _ = try await store.write(Tuple([.string("cancel"), .job(tuple)]), to: spaces.control, lease: 7 * 86_400_000)
        return true
    }

    /// Deletes one page. Errors stay, and delayed jobs count as refused, which leaves them to the admin.
    private func clear(results: Bool) async throws(Failure) -> JobFields {
        let jobs = [
            (Template([.literal(.string("job")), .type(.string)]), spaces.jobs), (QueueActions.optional, spaces.jobs),
            (QueueActions.given, spaces.failed),
        ]
        var deleted: Int64 = 0
        for (template, space) in results ? [(Template([.any, .any]), spaces.results)] : jobs {
            let page = try await takePage(template, from: space)
            deleted += Int64(page.count)
            if page.more { return .reply(.done, ["after": .decimal(TupleID(0)), "deleted": .int(deleted)]) }
        }
        if results { return .reply(.done, ["deleted": .int(deleted)]) }
        let options = Template([.literal(.string("options")), .any, .any, .any, .any])
        while try await takePage(options, from: spaces.control).more {}
        try await freeKeysOfMissingJobs()
        return .reply(.done, ["deleted": .int(deleted), "refused": .int(Int64(try await actions.overview().later))])
    }

    private func takePage(_ template: Template, from space: String) async throws(Failure) -> (count: Int, more: Bool) {
        let page = try await store.takeAll(template, from: space, page: Page(limit: Limits.pageTuples))
        return (page.tuples.count, page.more)
    }

    private func freeKeysOfMissingJobs() async throws(Failure) {
        let template = Template([.literal(.string("unique")), .type(.string), .type(.int)])
        var page = Page(limit: Limits.pageTuples)
        repeat {
            let keys = try await store.readAll(template, from: spaces.control, page: page).tuples
            _ = try await QueueActions.count(keys) { key throws(Failure) in
                guard case .int(let id)? = key.tuple.fields.last,
                    try await store.locate(TupleID(UInt64(clamping: id)), in: spaces.jobs).tuple == nil
                else { return false }
                return try await store.take(key.id, from: spaces.control).tuple != nil
            }
            page.after = keys.last?.id
        } while page.after != nil
    }

    // MARK: - Adding

    /// Knows only the options of `starling queue add`.
    private func add(_ arguments: JobFields) async throws(Failure) -> JobFields {
        let options = JobOptions(
            priority: arguments.string("priority").flatMap(JobPriority.init) ?? .normal,
            attempts: arguments.int("attempts"), unique: arguments.string("unique"))
        let job = Transaction.TupleExpression(QueuedTuple.job(arguments.string("job") ?? "", options).tuple)
        var write = Transaction.Step.write(space: spaces.jobs, job, lease: .forever)
        if let delay = arguments.duration("delay")?.wholeMilliseconds {
            write = .writeHidden(space: spaces.jobs, job, lease: .forever, until: .after(milliseconds: delay))
        }
        var alternatives = [Transaction.Alternative(.always, [write])]
        if let unique = options.unique {
            let key = Transaction.TemplateExpression([
                .plain(.literal(.string("unique"))), .plain(.literal(.string(unique))), .plain(.type(.int)),
            ])
            let mark = Transaction.TupleExpression([.value(.string("unique")), .value(.string(unique)), .id(ofStep: 1)])
            alternatives = [
                .init(.read(space: spaces.control, key)),
                .init(.always, [write, .write(space: spaces.control, mark, lease: .forever)]),
            ]
        }
        let results = try await store.run(Transaction(alternatives)).done?.results ?? []
        if case .written(let id, _)? = results.dropFirst().first { return .reply(.added, ["id": .decimal(id)]) }
        guard case .found(let key, _)? = results.first, case .int(let other)? = key.tuple.fields.last else {
            throw Failure(.malformed, "the server sent an unexpected reply to a write")
        }
        return .reply(.duplicate, ["id": .decimal(try await actions.jobID(of: TupleID(UInt64(clamping: other))))])
    }

    private func retry(_ tuple: TupleID) async throws(Failure) -> JobFields {
        let first = try await actions.jobID(of: tuple)
        let transaction = retrying(tuple, as: first, try await options(ofFailed: tuple))
        do {
            return try await store.run(transaction).done == nil
                ? .reply(.unknown) : .reply(.done, ["id": .decimal(first)])
        } catch {
            guard error.code == .statementFailed else { throw error }
            return .reply(.keyTaken)
        }
    }

    /// The options that a failed tuple had.
    private func options(ofFailed tuple: TupleID) async throws(Failure) -> JobOptions {
        let template = Template([
            .literal(.string("options")), .literal(.job(tuple)), .type(.string), .type(.map), .any,
        ])
        let found = try await store.read(template, from: spaces.control, timeout: .none, consistency: .linearizable)
        guard let fields = found.tuple?.tuple.fields, case .string(let priority) = fields[2],
            case .map(let map) = fields[3]
        else { return JobOptions() }
        return JobOptions(priority: JobPriority(rawValue: priority) ?? .normal, map: map)
    }

    /// Adds a failed job again, in a new tuple. A step fails if another job has the same unique key.
    /// - Parameter id: the id of the tuple that has failed.
    private func retrying(_ id: TupleID, as first: TupleID, _ options: JobOptions) -> Transaction {
        var options = options
        (options.firstID, options.resultID) = (first, options.resultID ?? first.description)
        let job = Transaction.TupleExpression([
            .value(.string("job")), .formal(0), .value(.string(options.priority.rawValue)), .value(.map(options.map)),
        ])
        let link = [Value.string("retried"), .job(first)]
        var steps: [Transaction.Step] = [
            .write(space: spaces.jobs, job, lease: .forever), .takeIfAny(space: spaces.control, .options(id)),
            .takeIfAny(space: spaces.control, .init(link.map { .plain(.literal($0)) } + [.plain(.type(.int))])),
            .write(
                space: spaces.control, .init(link.map { .value($0) } + [.id(ofStep: 1)]),
                lease: .milliseconds(Limits.leaseMilliseconds)),
        ]
        if let key = options.unique {
            let mark = [Value.string("unique"), .string(key)]
            steps += [
                .absent(space: spaces.control, .init(mark.map { .plain(.literal($0)) } + [.plain(.type(.int))])),
                .write(space: spaces.control, .init(mark.map { .value($0) } + [.id(ofStep: 1)]), lease: .forever),
            ]
        }
        return Transaction([.init(.take(space: spaces.failed, .failed(id)), steps)])
    }
}

extension Transaction.TemplateExpression {
    /// Matches the record of a failed job, and binds its text as variable 0.
    fileprivate static func failed(_ id: TupleID) -> Self {
        Self([.plain(.literal(.decimal(id))), .bind(0, .string), .plain(.type(.string))])
    }

    /// Matches the options of a failed job.
    fileprivate static func options(_ id: TupleID) -> Self {
        Self([
            .plain(.literal(.string("options"))), .plain(.literal(.job(id))), .plain(.any), .plain(.any), .plain(.any),
        ])
    }
}
