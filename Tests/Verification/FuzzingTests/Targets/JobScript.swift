import ByteCoding
import TupleSpace

/// Reads an input as the verbs of four sessions. It takes ids and tickets from earlier replies, because a fuzzer would never guess them.
struct JobScript {
    typealias Command = (header: CommandHeader, operation: TupleSpace.Operation)

    struct Step {
        var commands: [Command]
        var time: UInt64
        var restores = false
    }

    static let queues = ["a", "b"]
    private static let oddValues: [Value] =
        Samples.values + [
            .int(.min), .double(1e300), .double(-1e300), .string("\n"), .string("18446744073709551615"),
            .string("w (2 at once)"), .list([.string("a")]), .list([.double(1e300)]),
            (1..<Limits.nestingDepth).reduce(Value.null) { inner, _ in .list([inner]) },
        ]

    /// Whether the script also has invalid arguments, forged tuples and policies.
    let isWild: Bool
    private var script: Script
    private var sessions = (1...4).map { SessionID($0) }
    private var sequence: UInt64 = 0
    private var time: UInt64 = 0
    private var ids = [TupleID(1)]
    private var tickets = [TupleID(1)]

    init(_ script: Script) {
        self.script = script
        isWild = self.script.byte() & 1 == 1
    }

    mutating func learn(from reply: Reply) {
        if case .written(let id, _) = reply { (ids, tickets) = (ids + [id], tickets + [id]) }
        guard case .job(let whole) = reply else { return }
        let fields = whole.fields("next") ?? whole
        ids += fields.ids("ids") + [fields.id("id")].compactMap { $0 }
        if let ticket = fields.id("ticket") { tickets.append(ticket) }
    }

    mutating func next() -> Step? {
        if time == 0 {
            time = 1
            return Step(
                commands: [Self.leaders(.raiseLevel(FeatureLevels.highest))] + sessions.map(Self.opening), time: time)
        }
        guard !script.isAtEnd else { return nil }
        let head = script.byte()
        let commands = commands(at: Int(head & 3))
        return Step(commands: commands, time: time, restores: head >= 0xF0)
    }

    mutating func query() -> JobRequest? {
        switch script.below(16) {
        case 0: request(.state, ["id": .decimal(recent(ids))])
        case 1: request(.check, ["ticket": .decimal(recent(tickets))])
        case 2: request(.counts, [:])
        case 3: request(.failed, [:])
        default: nil
        }
    }

    // MARK: - Commands

    private static func leaders(_ operation: TupleSpace.Operation) -> Command {
        (CommandHeader(session: SessionID(0), sequence: 0), operation)
    }

    private static func opening(_ session: SessionID) -> Command {
        (CommandHeader(session: session, sequence: 0), .openSession(timeoutMilliseconds: 10_000))
    }

    private mutating func command(
        _ operation: TupleSpace.Operation, at place: Int, as caller: String? = nil, acknowledges: Bool = true
    ) -> Command {
        sequence += 1
        let header = CommandHeader(
            session: sessions[place], sequence: sequence, acknowledgedBelow: acknowledges ? sequence : 0,
            acknowledged: [],
            caller: caller ?? (place == 0 ? "ann" : "ben"))
        return (header, operation)
    }

    private mutating func commands(at place: Int) -> [Command] {
        switch script.below(isWild ? 26 : 20) {
        case 0, 1:
            time += pick([100, 1_000, 5_000, 400_000])
            return [command(.acknowledge, at: place, acknowledges: false)]
        case 2, 3:
            let dead = sessions[place]
            sessions[place] = SessionID(dead.rawValue + 4)
            return [Self.leaders(.expireSessions([dead])), Self.opening(sessions[place])]
        case 4: return [Self.leaders(.limitMemory(pick([1_000, 4_000, 16_000, 64_000])))]
        case 5..<20: return [command(.job(verb(at: place)), at: place)]
        case 20:
            let rule = Rule([[.user("ann")]])
            let policy = pick([Policy(), Policy(write: rule), Policy(read: rule), Policy(take: rule)])
            let space = "a " + pick(["jobs", "running", "control", "errors", "results", "failed"])
            let operation: TupleSpace.Operation = pick([
                .setPolicy(space: space, policy), .clear(user: "ben"), .dropHidden(user: "ben"),
                .dropHeld(space: space, before: TupleID(.max)),
            ])
            return [command(operation, at: place, as: Credential.operator.text)]
        case 21:
            let adoption = request(.adopt, ["id": .decimal(recent(ids)), "worker": .string("w")])
            return [
                command(
                    .take(space: "a jobs", template: Template([.any, .any]), timeout: .none, holds: true), at: place),
                command(.job(adoption), at: place, acknowledges: false), command(.acknowledge, at: place),
            ]
        default: return [command(forgery(), at: place)]
        }
    }

    private mutating func verb(at place: Int) -> JobRequest {
        var take: JobFields = ["worker": .string("w\(min(place, 1))"), "concurrency": .int(place == 0 ? 1 : 3)]
        switch script.below(24) {
        case 0..<7:
            take["timeout"] = maybe(.int(3), .null)
            return request(.take, take)
        case 7..<11: return request(.add, job(["job": text(), "delay": maybe(.int(1))]))
        case 11: return request(.add, ["jobs": .list([text(), text()]), "at": maybe(.int(1_700_000_005))])
        case 12..<15:
            var finish = request(
                .finish, ["ticket": .decimal(recent(tickets)), "result": text(), "next": maybe(take.value)])
            let step = Transaction.Step.takeIfAny(space: isWild ? "a jobs" : "s", .init([.plain(.any), .plain(.any)]))
            let write = Transaction.Step.write(space: "s", .init([.value(.null), .value(.null)]), lease: .forever)
            finish.steps = pick([nil, nil, nil, [], [step, write], [write, .take(space: "s", .init([.plain(.any)]))]])
            return finish
        case 15, 16:
            let arguments: JobFields = [
                "ticket": .decimal(recent(tickets)), "error": .string("no"), "traceback": text(),
                "permanent": maybe(.bool(true)),
                "attempts": maybe(.int(2)), "delay": maybe(.int(1)),
            ]
            return request(.fail, arguments)
        case 17:
            return request(.release, ["ticket": maybe(.decimal(recent(tickets))), "delay": maybe(.int(0), .int(1))])
        case 18, 19: return request(pick([.retry, .delete, .cancel]), ["id": .decimal(recent(ids))])
        case 20:
            return request(
                .schedule, job(["name": .string("s"), "cron": .string(pick(["700", "3000"])), "job": text()]))
        case 21: return request(.progress, ["ticket": .decimal(recent(tickets)), "progress": text()])
        default:
            let rare: [(JobVerb, JobFields)] = [
                (.pause, [:]), (.resume, [:]), (.resume, [:]), (.stopping, ["worker": take["worker"]]), (.clear, [:]),
                (.clear, ["results": .bool(true)]),
                (.unschedule, ["name": .string("s")]), (.report, ["worker": .string("w")]),
            ]
            let (verb, arguments) = pick(rare)
            return request(verb, arguments)
        }
    }

    private mutating func job(_ arguments: JobFields) -> JobFields {
        let options: [(String, Value)] = [
            ("priority", .string("high")), ("priority", .string("low")), ("attempts", .int(1)), ("attempts", .int(2)),
            ("unique", .string("u")), ("then", .string("b")), ("backoff", .int(1)), ("keep", .int(1)),
        ]
        var (arguments, bits) = (arguments, script.byte() & script.byte())
        for (name, value) in options {
            if bits & 1 == 1 { arguments[name] = value }
            bits >>= 1
        }
        return arguments
    }

    private mutating func request(_ verb: JobVerb, _ arguments: JobFields) -> JobRequest {
        var request = JobRequest(verb, queue: Self.queues[script.below(8) / 7], arguments)
        if isWild, script.below(8) == 0 {
            request.arguments[pick(arguments.entries.map(\.key) + ["limit", "headers", "after"])] = odd()
        }
        return request
    }

    /// A tuple that looks like one of a queue.
    private mutating func forgery() -> TupleSpace.Operation {
        let (id, value) = (recent(ids), odd())
        let (number, other) = (
            Value.int(Int64(clamping: id.rawValue)), Value.int(Int64(clamping: recent(ids).rawValue))
        )
        let options: JobFields = [
            pick(["attempts", "backoff", "first", "id", "keep", "limit", "then", "unique", "headers"]): value
        ]
        let (text, normal) = (Value.string("700"), Value.string("normal"))
        let tuples: [(String, [Value])] = [
            ("jobs", [.string("job"), text, normal, options.value]), ("jobs", [.string("tick"), number, value]),
            ("running", [number, value, value, value]), ("errors", [.decimal(id), value, text, text]),
            ("failed", [.decimal(id), text, text]), ("results", [.decimal(id), text]),
            ("control", [.string("cancel"), number]),
            ("control", [.string("chain"), number, other, value, .string("b")]),
            ("control", [.string("deaths"), number, value]), ("control", [.string("retried"), number, other]),
            ("control", [.string("unique"), .string("u"), number]),
            ("control", [.string("options"), number, normal, options.value, value]),
            ("control", [.string("schedule"), .string("s"), text, text, text, options.value]),
        ]
        var (part, fields) = pick(tuples)
        if script.below(4) == 0 { fields[script.below(fields.count)] = odd() }
        return .writeLeased(space: "a \(part)", tuple: Tuple(fields), leaseMilliseconds: pick([500, 1 << 30]))
    }

    // MARK: - Choices

    private mutating func pick<Element>(_ elements: [Element]) -> Element { elements[script.below(elements.count)] }
    private mutating func maybe(_ values: Value...) -> Value? { pick([nil, nil] + values) }
    private mutating func recent(_ ids: [TupleID]) -> TupleID {
        pick(Array(ids.suffix(6) + ids.suffix(2) + ids.suffix(1)))
    }
    private mutating func text() -> Value { .string(String(repeating: "x", count: pick([0, 1, 30, 900]))) }

    private mutating func odd() -> Value {
        guard script.below(16) == 0 else { return pick(Self.oddValues) }
        var reader = ByteReader(script.part(atMost: 32))
        return (try? Value(from: &reader)) ?? .null
    }
}
