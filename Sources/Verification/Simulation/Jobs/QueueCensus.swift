import TupleSpace

/// All tuples of one queue, as docs/programming/queues.md describes them. It reads them by plain queries, which know nothing of jobs.
struct QueueCensus: Equatable {
    enum Place { case visible, delayed, held }

    struct Record: Equatable {
        let id: TupleID
        let fields: [Value]
        let place: Place

        subscript(column: Int) -> Value { column < fields.count ? fields[column] : .null }

        func text(_ column: Int) -> String? { if case .string(let text) = self[column] { text } else { nil } }
        func map(_ column: Int) -> JobFields {
            if case .map(let entries) = self[column] { JobFields(entries) } else { [:] }
        }

        /// The options of a job.
        var options: JobFields { map(3) }
        /// The id by which programs know a job.
        var name: TupleID { options.id("first") ?? id }
        /// The id under which a job's result is filed.
        var resultID: Value { options["id"] ?? .decimal(id) }
    }

    private(set) var jobs: [Record] = []
    private(set) var ticks: [Record] = []
    private(set) var results: [Record] = []
    private(set) var failed: [Record] = []
    private(set) var running: [Record] = []
    private var control: [Record] = []
    private var errors = Reply.counts(SpaceCounts(groups: [], held: 0))

    init() {}

    init(of queue: String, in machine: StateMachine) {
        let all = Self.records(in: "\(queue) jobs", machine)
        jobs = all.filter { $0.text(0) == "job" }
        ticks = all.filter { $0.text(0) == "tick" }
        results = Self.records(in: "\(queue) results", machine)
        failed = Self.records(in: "\(queue) failed", machine)
        running = Self.records(in: "\(queue) running", machine)
        control = Self.records(in: "\(queue) control", machine)
        errors = machine.answer(.counts(space: "\(queue) errors"), as: .operator)
    }

    var isPaused: Bool { !marks("paused").isEmpty }

    func marks(_ kind: String) -> [Record] { control.filter { $0.text(0) == kind } }
    func isCancelled(_ job: Record) -> Bool { marks("cancel").contains { $0[1] == job.id.asField } }
    func job(_ id: TupleID) -> Record? { jobs.first { $0.id == id } }
    func ticks(of schedule: Record) -> [Record] { ticks.filter { $0[1] == schedule.id.asField } }

    func isDue(_ name: Value?) -> Bool {
        marks("schedule").contains { $0[1] == name && ticks(of: $0).contains { $0.place != .delayed } }
    }

    /// The oldest first.
    private static func records(in space: String, _ machine: StateMachine) -> [Record] {
        guard case .counts(let counts) = machine.answer(.counts(space: space), as: .operator) else { return [] }
        var records = pages(machine) { .hidden(space: space, after: $0, limit: Limits.pageTuples) }
        for group in counts.groups where group.visible > 0 {
            let template = Template(Array(repeating: .any, count: group.fields))
            records += pages(machine) {
                .readAll(space: space, template: template, page: Page(limit: Limits.pageTuples, after: $0))
            }
        }
        return records.sorted { $0.id < $1.id }
    }

    private static func pages(_ machine: StateMachine, _ query: (TupleID?) -> Query) -> [Record] {
        var (records, hasMore) = ([Record](), true)
        while hasMore {
            switch machine.answer(query(records.last?.id), as: .operator) {
            case .tuples(let found, let more):
                records += found.map { Record(id: $0.id, fields: $0.tuple.fields, place: .visible) }
                hasMore = more
            case .hidden(let found, let more):
                records += found.map {
                    Record(
                        id: $0.stored.id, fields: $0.stored.tuple.fields,
                        place: $0.reservation == nil ? .held : .delayed)
                }
                hasMore = more
            default: hasMore = false
            }
        }
        return records
    }
}

extension TupleID {
    var asField: Value { .int(Int64(clamping: rawValue)) }
}
