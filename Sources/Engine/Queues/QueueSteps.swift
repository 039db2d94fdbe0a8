import TupleSpace

// Parts of transactions that change a queue.

extension Transaction.TupleExpression {
    package init(_ tuple: Tuple) { self.init(tuple.fields.map { .value($0) }) }
}

extension Transaction.TemplateExpression {
    package init(values: Value...) { self.init(values.map { .plain(.literal($0)) }) }

    private init(_ fields: Transaction.TemplateField...) { self.init(fields) }

    /// Matches the tuple of a running job. - id: the id of the job.
    package static func running(_ id: Transaction.TemplateField) -> Self {
        Self(id, .plain(.any), .plain(.any), .plain(.any))
    }

    /// Finds a job, and binds its text as variable 0.
    package static let plainJob = Self(.plain(.literal(.string("job"))), .bind(0, .string))

    package static func job(_ priority: JobPriority) -> Self {
        Self(
            .plain(.literal(.string("job"))), .bind(0, .string), .plain(.literal(.string(priority.rawValue))),
            .plain(.type(.map)))
    }

    package static let tick = Self(.plain(.literal(.string("tick"))), .plain(.type(.int)), .plain(.type(.int)))
    package static let paused = Self(values: .string("paused"))

    /// Matches the record of a failed job, and binds its text as variable 0.
    package static func failed(_ id: TupleID) -> Self {
        Self(.plain(.literal(.string(id.description))), .bind(0, .string), .plain(.type(.string)))
    }

    /// Matches the options of a failed job.
    package static func options(_ id: TupleID) -> Self {
        Self(.plain(.literal(.string("options"))), .plain(.literal(.job(id))), .plain(.any), .plain(.any), .plain(.any))
    }
}

extension QueueSpaces {
    /// Writes the tuple of a running job. It leaves out a long text.
    package func steps(beginning id: TupleID, text: String, worker: String) -> [Transaction.Step] {
        let id = Value.int(Int64(clamping: id.rawValue))
        let text = Value.string(text.utf8.count <= 65_536 ? text : "")
        return steps(beginning: .plain(.literal(id)), .value(id), worker: worker, text: .value(text))
    }

    func steps(
        beginning job: Transaction.TemplateField, _ id: Transaction.Field, worker: String, text: Transaction.Field
    ) -> [Transaction.Step] {
        let begun = Transaction.TupleExpression([id, .value(.string(worker)), text, .value(.string(""))])
        return [
            // This tuple exists if the job's last worker has died.
            .takeIfAny(space: running, .running(job)), .write(space: running, begun, lease: QueueTimes.running),
        ]
    }

    /// Deletes the other tuples of a job: that of the running job, and that of its unique key.
    package func steps(ending id: TupleID, _ options: JobOptions) -> [Transaction.Step] {
        let id = Value.int(Int64(clamping: id.rawValue))
        var steps = [Transaction.Step.takeIfAny(space: running, .running(.plain(.literal(id))))]
        if let key = options.unique {
            steps.append(.takeIfAny(space: control, .init(values: .string("unique"), .string(key), id)))
        }
        return steps
    }

    /// Writes a job's result, unless it has one, and adds the next job of a chain.
    package func steps(
        storing result: String, of id: TupleID, _ options: JobOptions, keep: Duration?
    ) -> [Transaction.Step] {
        let filed = options.resultID ?? id.description
        let lease = (options.keep ?? keep).map { Timeout.milliseconds($0.wholeMilliseconds) } ?? QueueTimes.results
        var steps: [Transaction.Step] = [
            .absent(space: results, .init([.plain(.literal(.string(filed))), .plain(.type(.string))])),
            .write(space: results, .init(Tuple([.string(filed), .string(result)])), lease: lease),
        ]
        steps += self.steps(ending: id, options)
        guard let next = options.then.first else { return steps }
        let job = QueuedTuple.job(result, options.following(id))
        steps.append(.write(space: QueueSpaces(next).jobs, .init(job.tuple), lease: .forever))
        return steps
    }

    /// Adds a job again that the cluster has acknowledged. It comes after a long pause, and its result has the same id.
    package func steps(returning text: String, _ id: TupleID, _ options: JobOptions) -> [Transaction.Step] {
        var later = options
        later.resultID = options.resultID ?? id.description
        let pause = Transaction.Appearance.after(milliseconds: QueueTimes.pause(afterFailures: .max))
        var steps: [Transaction.Step] = [
            .writeHidden(space: jobs, .init(QueuedTuple.job(text, later).tuple), lease: .forever, until: pause)
        ]
        if let key = options.unique {
            let mark = Transaction.TupleExpression([
                .value(.string("unique")), .value(.string(key)), .id(ofStep: 1),
            ])
            steps.append(.write(space: control, mark, lease: .forever))
        }
        return steps + self.steps(ending: id, options)
    }

    /// Adds a job to the failed jobs, and keeps its options for `retrying`.
    package func steps(
        givingUp text: String, _ id: TupleID, _ options: JobOptions, because error: String
    ) -> [Transaction.Step] {
        var steps = steps(ending: id, options)
        // A large job leaves less room for the error.
        var room = Limits.statementBytes - 512 - text.utf8.count
        if options != JobOptions() {
            let kept = Tuple([
                .string("options"), .int(Int64(clamping: id.rawValue)), .string(options.priority.rawValue),
                .map(options.map), options.unique.map { .string($0) } ?? .null,
            ])
            let size = kept.fields.reduce(0) { $0 + $1.encodedByteCount }
            // The largest jobs lose their options. Otherwise they could not be recorded as failed.
            if size <= room {
                room -= size
                steps.append(.write(space: control, .init(kept), lease: QueueTimes.failed))
            }
        }
        let told = String(decoding: error.utf8.prefix(max(0, room)), as: UTF8.self)
        let given = Tuple([.string(id.description), .string(text), .string(told)])
        return [.write(space: failed, .init(given), lease: QueueTimes.failed)] + steps
    }

    /// Adds a failed job again, in a new tuple. A step fails if another job has the same unique key.
    /// - Parameter id: the id of the tuple that has failed.
    func retrying(_ id: TupleID, as first: TupleID, _ options: JobOptions) -> Transaction {
        var options = options
        (options.firstID, options.resultID) = (first, options.resultID ?? first.description)
        let job = Transaction.TupleExpression([
            .value(.string("job")), .formal(0), .value(.string(options.priority.rawValue)), .value(.map(options.map)),
        ])
        let link = [Value.string("retried"), .job(first)]
        var steps: [Transaction.Step] = [
            .write(space: jobs, job, lease: .forever), .takeIfAny(space: control, .options(id)),
            .takeIfAny(space: control, .init(link.map { .plain(.literal($0)) } + [.plain(.type(.int))])),
            .write(space: control, .init(link.map { .value($0) } + [.id(ofStep: 1)]), lease: QueueTimes.retried),
        ]
        if let key = options.unique {
            let mark = [Value.string("unique"), .string(key)]
            steps += [
                .absent(space: control, .init(mark.map { .plain(.literal($0)) } + [.plain(.type(.int))])),
                .write(space: control, .init(mark.map { .value($0) } + [.id(ofStep: 1)]), lease: .forever),
            ]
        }
        return Transaction([.init(.take(space: failed, .failed(id)), steps)])
    }
}
