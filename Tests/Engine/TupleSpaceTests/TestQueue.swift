import ByteCoding
import Testing

@testable import TupleSpace

/// Its "cron" is a period in milliseconds.
private enum PeriodicCalendar: ScheduleCalendar {
    static func next(_ cron: String, zone: String, after time: UInt64) throws(Failure) -> UInt64 {
        guard zone == "UTC", let period = UInt64(cron) else { throw Failure(.malformed, "unknown zone") }
        return (time / period + 1) * period
    }
}

/// The queue `q` of a state machine. Each verb acknowledges all earlier replies, and runs on a state that has gone through a snapshot.
struct TestQueue {
    var test = TestMachine()
    var caller = ""
    /// The queue that gets the verbs.
    var name = "q"
    private var lastSession: UInt64 = 3

    init(_ mutations: TupleMutations = [], level: UInt32 = FeatureLevels.highest) {
        test.harness.machine = StateMachine(mutations: mutations)
        for session in 1...lastSession { test.harness.open(session) }
        test.harness.apply(0, 0, .raiseLevel(level))
    }

    /// - Returns: the reply; a refusal as `refused` with its code; nothing if the verb waits.
    @discardableResult
    mutating func send(
        _ verb: JobVerb, _ arguments: JobFields = [:], steps: [Transaction.Step]? = nil, in session: UInt64 = 1
    ) -> JobFields {
        do {
            test.harness.machine = try restore(
                encoded(test.machine), pieceBytes: 1 << 22, mutations: test.machine.mutations)
        } catch { Issue.record(error) }
        let (request, machine) = (JobRequest(verb, queue: name, arguments, steps: steps), test.machine)
        if verb.isQuery { return Self.fields(machine.pictureWithHolders().answer(.job(request), as: .operator)) }
        var command = bytes(TupleSpace.Operation.job(request).encode)
        if command.withUnsafeBytes(machine.needsCalendar) {
            command = command.withUnsafeBytes {
                machine.addingNextRuns(to: $0, of: caller, by: PeriodicCalendar.self, at: machine.wallStamp)
            }
        }
        let operation = command.withUnsafeBytes { TupleSpace.Operation(encoded: $0) } ?? .acknowledge
        return Self.fields(test.send(operation, as: caller, session: session, below: test.sequence + 1))
    }

    /// Another queue of the same state machine.
    subscript(other: String) -> TestQueue {
        get {
            var queue = self
            queue.name = other
            return queue
        }
        set { self = newValue[name] }
    }

    static func fields(_ reply: Reply?) -> JobFields {
        if case .job(let fields)? = reply { return fields }
        return ["refused": reply?.failure.map { .string($0.code.rawValue) }]
    }

    @discardableResult
    mutating func add(_ text: String, _ options: JobFields = [:]) -> Value? {
        var arguments = options
        arguments["job"] = .string(text)
        return send(.add, arguments)["id"]
    }

    @discardableResult
    mutating func take(in session: UInt64 = 1, as worker: Value = "w", places: Value = 1, timeout: Value = 0)
        -> JobFields
    {
        send(.take, ["worker": worker, "concurrency": places, "timeout": timeout], in: session)
    }

    mutating func status(_ id: Value?) -> JobStatus? { send(.state, ["id": id]).status }

    mutating func open() -> UInt64 {
        lastSession += 1
        test.harness.open(lastSession, caller: caller)
        return lastSession
    }

    /// Lets a worker die with the next job, and returns its ticket.
    @discardableResult
    mutating func die(places: Value = 1) -> Value? {
        let session = open()
        defer { test.harness.apply(0, 0, .expireSessions([SessionID(session)])) }
        return take(in: session, as: "dead", places: places)["ticket"]
    }

    mutating func pass(seconds: UInt64) {
        test.harness.wallStamp += seconds * 1_000
        test.pass(milliseconds: seconds * 1_000)
    }

    /// Sets a small limit, and adds jobs until it is reached.
    @discardableResult
    mutating func fill() -> Int {
        test.harness.apply(0, 0, .limitMemory(8_000))
        var count = 0
        while add("x") != nil { count += 1 }
        return count
    }

    func tuples(_ part: String) -> [[Value]] {
        (1...6).flatMap { count -> [[Value]] in
            let template = Template([TemplateField](repeating: .any, count: count))
            let query = Query.readAll(space: "\(name) \(part)", template: template, page: Page(limit: 1_000))
            guard case .tuples(let found, _) = test.machine.answer(query, as: .operator) else { return [] }
            return found.map(\.tuple.fields)
        }
    }
}
