import TupleSpace

/// A schedule that adds a job to a queue again and again.
public struct QueueSchedule: Equatable, Sendable {
    public var name: String
    public var cron: String
    public var zone: String
    public var text: String
    public var options: JobOptions

    public init(name: String, cron: String, zone: String, text: String, options: JobOptions) {
        self.name = name
        self.cron = cron
        self.zone = zone
        self.text = text
        self.options = options
    }

    package var tuple: Tuple {
        var map = options.map
        if options.priority != .normal {
            map.append(.init(key: "priority", value: .string(options.priority.rawValue)))
            map.sort { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
        }
        return Tuple([.string("schedule"), .string(name), .string(cron), .string(zone), .string(text), .map(map)])
    }

    /// Returns nil if the tuple is no schedule.
    package init?(_ tuple: Tuple) {
        let fields = tuple.fields
        guard fields.count == 6, case .string("schedule") = fields[0], case .string(let name) = fields[1],
            case .string(let cron) = fields[2], case .string(let zone) = fields[3], case .string(let text) = fields[4],
            case .map(let map) = fields[5]
        else { return nil }
        var priority = JobPriority.normal
        if case .string(let word)? = map.first(where: { $0.key == "priority" })?.value {
            priority = JobPriority(rawValue: word) ?? .normal
        }
        self.init(
            name: name, cron: cron, zone: zone, text: text,
            options: JobOptions(priority: priority, map: map.filter { $0.key != "priority" }))
    }
}

/// The schedules of a queue. The queue's workers carry them out. Each schedule has a *tick*: a tuple that is hidden among the jobs until the schedule
/// is due. The worker that takes it adds the job and the next tick, atomically.
package struct QueueSchedules: Sendable {
    let store: any TupleStore
    let spaces: QueueSpaces

    package init(_ spaces: QueueSpaces, of store: any TupleStore) {
        self.spaces = spaces
        self.store = store
    }

    private func template(_ name: TemplateField) -> Template {
        Template([
            .literal(.string("schedule")), name, .type(.string), .type(.string), .type(.string), .type(.map),
        ])
    }

    /// Adds a schedule, or replaces the one with the same name. An identical schedule changes nothing.
    package func set(_ schedule: QueueSchedule) async throws(Failure) {
        let times = try CronSchedule(schedule.cron, zone: schedule.zone)
        let due = times.next(after: try await now())
        let begin: [Transaction.Step] = [
            .write(space: spaces.control, .init(schedule.tuple), lease: .forever),
            tick(.id(ofStep: 1), due: due),
        ]
        let same = Transaction.TemplateExpression(schedule.tuple.fields.map { .plain(.literal($0)) })
        let old = Transaction.TemplateExpression(
            template(.literal(.string(schedule.name))).fields.map { .plain($0) })
        _ = try await store.run(
            Transaction([
                .init(.read(space: spaces.control, same)), .init(.take(space: spaces.control, old), begin),
                .init(.always, begin),
            ]))
    }

    /// - Returns: false if there is no such schedule.
    package func remove(_ name: String) async throws(Failure) -> Bool {
        let found = try await store.takeAll(
            template(.literal(.string(name))), from: spaces.control, page: Page(limit: Limits.pageTuples))
        return !found.tuples.isEmpty
    }

    package func all() async throws(Failure) -> [(id: TupleID, schedule: QueueSchedule)] {
        try await store.readAllPages(template(.any), from: spaces.control).compactMap { stored in
            QueueSchedule(stored.tuple).map { (stored.id, $0) }
        }
    }

    /// The schedule of a tick; nil if it was removed or replaced.
    package func schedule(ofTick id: Int64) async throws(Failure) -> QueueSchedule? {
        try await all().first { $0.id.rawValue == UInt64(clamping: id) }?.schedule
    }

    /// The transaction by which a worker ends a tick that it holds. If it has two alternatives, the first one skips the run, because a job with the
    /// schedule's unique key is still waiting or running.
    /// - Parameter time: the later of the due time and the cluster's time, in ms since 1970. So runs that were missed become one run.
    /// - Throws: if this machine does not understand the schedule or its time zone.
    package func transaction(
        running schedule: QueueSchedule, id: Int64, at time: UInt64
    ) throws(Failure) -> Transaction {
        let next = tick(.value(.int(id)), due: try CronSchedule(schedule.cron, zone: schedule.zone).next(after: time))
        let same = Transaction.Step.read(
            space: spaces.control, .init(schedule.tuple.fields.map { .plain(.literal($0)) }))
        let job = Transaction.Step.write(
            space: spaces.jobs, .init(QueuedTuple.job(schedule.text, schedule.options).tuple), lease: .forever)
        guard let key = schedule.options.unique else { return Transaction([.init(.always, [same, job, next])]) }
        let holder = Transaction.TemplateExpression([
            .plain(.literal(.string("unique"))), .plain(.literal(.string(key))), .plain(.type(.int)),
        ])
        let mark = Transaction.TupleExpression([.value(.string("unique")), .value(.string(key)), .id(ofStep: 2)])
        return Transaction([
            .init(.read(space: spaces.control, holder), [same, next]),
            .init(.always, [same, job, .write(space: spaces.control, mark, lease: .forever), next]),
        ])
    }

    private func tick(_ schedule: Transaction.Field, due: UInt64) -> Transaction.Step {
        let fields = [.value(.string("tick")), schedule, .value(.int(Int64(clamping: due)))]
        return .writeHidden(
            space: spaces.jobs, .init(fields), lease: .forever, until: .at(milliseconds: due))
    }

    /// The cluster's time in ms since 1970. The id of a new tuple contains it, whatever this machine's clock says.
    private func now() async throws(Failure) -> UInt64 {
        try await store.write(Tuple([.string("now")]), to: spaces.control, lease: 1).id.milliseconds
    }
}
