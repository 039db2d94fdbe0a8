import TupleSpace

/// The transactions that release 0.2.0's Python package sends for one queue.
struct OldTransactions {
    typealias Record = QueueCensus.Record
    typealias Steps = [Transaction.Step]

    /// The first alternatives of `taking`. The others hold jobs.
    static let (pause, tick) = (0, 1)
    private static let week = Timeout.milliseconds(7 * 86_400_000)

    let queue: String

    /// - Parameter worker: nil only holds the job, and waits for one.
    func taking(beginningAs worker: Value?) -> Transaction {
        let steps = worker.map { beginning(.id(ofStep: 0), .formal(0), as: $0) } ?? []
        func job(_ priority: String?) -> Transaction.Alternative {
            let options = priority.map { [literal(.string($0)), .plain(.type(.map))] } ?? []
            return .init(
                .hold(space: space("jobs"), .init([literal(.string("job")), .bind(0, .string)] + options)), steps)
        }
        let tick = Transaction.Guard.hold(space: space("jobs"), template(.string("tick"), nil, nil))
        return Transaction(
            [
                .init(.read(space: space("control"), template(.string("paused")))),
                .init(tick, [write("control", [.string("now")], .milliseconds(1_000))]), job("high"), job(nil),
                job("normal"), job("low"),
            ], timeout: worker == nil ? .milliseconds(300) : .none)
    }

    /// The first step finds a tuple if the previous worker has died.
    func beginning(_ id: Transaction.Field, _ text: Transaction.Field, as worker: Value) -> Steps {
        let known = if case .value(let id) = id { literal(id) } else { Transaction.TemplateField.known(id) }
        return [
            .takeIfAny(space: space("running"), .init([known, .plain(.any), .plain(.any), .plain(.any)])),
            .write(space: space("running"), .init([id, .value(worker), text, .value(.string(""))]), lease: Self.week),
        ]
    }

    func stopping(_ job: Record) -> Steps {
        [.takeIfAny(space: space("running"), template(job.id.asField, nil, nil, nil))]
    }

    func ending(_ job: Record) -> Steps {
        guard let key = job.options["unique"] else { return stopping(job) }
        return stopping(job) + [.takeIfAny(space: space("control"), template(.string("unique"), key, job.id.asField))]
    }

    func storing(_ result: Value, of job: Record) -> Steps {
        let steps =
            [
                .absent(space: space("results"), template(job.resultID, nil)),
                write("results", [job.resultID, result], Self.week),
            ]
            + ending(job)
        let chain = job.options.list("then")
        guard case .string(let next)? = chain.first else { return steps }
        var options = job.options
        options["unique"] = nil
        options["then"] = chain.count > 1 ? .list(Array(chain.dropFirst())) : nil
        options["id"] = job.resultID
        return steps + [Self(queue: next).write("jobs", [.string("job"), result, job[2], options.value])]
    }

    func counting(_ attempt: Int, of job: Record) -> Steps {
        [
            write("errors", [.decimal(job.id), .string("no")], Self.week),
            write("errors", [.decimal(job.id), .int(Int64(attempt)), .string("no"), .string("")], Self.week),
        ]
    }

    func givingUp(_ job: Record) -> Steps {
        let options = [.string("options"), job.id.asField, job[2], job[3], job.options["unique"] ?? .null]
        let steps = [write("failed", [.decimal(job.id), job[1], .string("no")], Self.week)] + ending(job)
        return job.fields.count > 2 ? steps + [write("control", options, Self.week)] : steps
    }

    /// Adds a schedule's job and its next tick. It fails if the schedule has changed.
    func running(_ schedule: Record, next due: UInt64) -> Transaction {
        var options = schedule.map(5)
        let priority = options["priority"] ?? .string("normal")
        options["priority"] = nil
        let same = Transaction.Step.read(space: space("control"), .init(schedule.fields.map(literal)))
        let fields = [Value.string("tick"), schedule.id.asField, .int(Int64(due))]
        let tick = Transaction.Step.writeHidden(
            space: space("jobs"), .init(fields.map { .value($0) }), lease: .forever, until: .at(milliseconds: due))
        let steps = [same, write("jobs", [.string("job"), schedule[4], priority, options.value]), tick]
        guard let key = options["unique"] else { return Transaction([.init(.always, steps)]) }
        let mark = Transaction.TupleExpression([.value(.string("unique")), .value(key), .id(ofStep: 2)])
        return Transaction([
            .init(.read(space: space("control"), template(.string("unique"), key, nil)), [same, tick]),
            .init(.always, steps + [.write(space: space("control"), mark, lease: .forever)]),
        ])
    }

    private func space(_ part: String) -> String { "\(queue) \(part)" }
    private func literal(_ value: Value) -> Transaction.TemplateField { .plain(.literal(value)) }

    /// Nil matches anything.
    private func template(_ values: Value?...) -> Transaction.TemplateExpression {
        .init(values.map { $0.map(literal) ?? .plain(.any) })
    }

    private func write(_ part: String, _ fields: [Value], _ lease: Timeout = .forever) -> Transaction.Step {
        .write(space: space(part), .init(fields.map { .value($0) }), lease: lease)
    }
}
