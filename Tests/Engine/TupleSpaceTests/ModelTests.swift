import ByteCoding
import TestPlan
import Testing

@testable import ReferenceModel
@testable import TupleSpace

@Suite("The state machine does what the reference model does")
struct ModelTests {
    @Test("with random commands, retries, acknowledgements, expiries and restarts", arguments: 0..<20 as Range<UInt64>)
    func random(seed: UInt64) {
        var run = ModelRun(seed: seed)
        let difference = run.difference(steps: 400)
        #expect(difference == nil)
        // So that the test would notice a generator that makes nothing happen.
        #expect(run.model.events.count > 50)
        #expect(run.harness.events() == run.model.events)
    }

    @Test("and the random runs cover every expected kind of outcome")
    func coverage() {
        let expected: Set<String> = [
            "done", "written", "found", "noMatch", "session-expired", "already-acknowledged", "idempotency-mismatch",
            "superseded", "event write", "event take", "event giveBack", "event expire", "event replace", "statement",
            "statement-failed", "second alternative", "waiting transaction",
            "tuples", "reserved", "not-allowed",
            "held", "leased", "waiting", "kept", "policy", "token", "failure tuple", "waits by token",
            "dropped", "restored", "time corrected",
        ]
        var kinds: Set<String> = []
        for seed in 0..<60 as Range<UInt64> where !expected.isSubset(of: kinds) {
            var run = ModelRun(seed: seed)
            _ = run.difference(steps: 400)
            kinds.formUnion(run.kinds)
        }
        #expect(expected.subtracting(kinds).isEmpty)
    }

    /// Each of `TupleMutations`, by its bit, but `removedTokensWait`: chance seldom finds that one, and the simulator has a script for it.
    @Test(
        "but differs from it when a defence is switched off", .thorough,
        arguments: (0..<32 as Range<UInt32>).filter { $0 != 29 })
    func mutation(bit: UInt32) {
        let isFound = (0..<60 as Range<UInt64>).contains { seed in
            var run = ModelRun(seed: seed, mutations: TupleMutations(rawValue: 1 << bit))
            return run.difference(steps: 400) != nil
        }
        #expect(isFound)
    }
}

/// One run of machine and model side by side.
struct ModelRun {
    var harness = Harness()
    var model = NaiveModel()
    var kinds: Set<String> = []
    var chance: SplitMix
    // The commands that clients have sent, by session.
    var issued: [UInt64: [(CommandHeader, TupleSpace.Operation)]] = [:]
    var nextSequence: [UInt64: UInt64] = [:]
    var floors: [UInt64: UInt64] = [:]
    private let mutations: TupleMutations
    private var comparedEvents = 0

    init(seed: UInt64, mutations: TupleMutations = []) {
        chance = SplitMix(seed: seed)
        self.mutations = mutations
        harness.machine = StateMachine(mutations: mutations)
        if seed % 2 == 1 { harness.commandsPerPart = 2 }
    }

    /// - Returns: in what machine and model differ first; nil if in nothing.
    mutating func difference(steps: Int) -> String? {
        for number in 0..<steps {
            if let found = step() { return "step \(number): \(found)" }
        }
        return nil
    }

    /// One more entry.
    /// - Returns: in what machine and model differ behind it.
    mutating func step() -> String? {
        harness.leaseTime += UInt64(chance.below(chance.chance(3) ? 2_000_000 : 300))
        passWallTime()
        for _ in 0..<(1 + chance.below(4)) {
            let (header, operation) = nextCommand()
            harness.add(
                header.session.rawValue, header.sequence, operation, caller: header.caller,
                below: header.acknowledgedBelow, singles: header.acknowledged)
        }
        let payload = harness.finish()
        let answers = harness.apply(payload)
        model.apply(payload, at: harness.machine.appliedIndex)
        record(answers)
        let reads = reads()
        let differences = [
            differenceOfReplies(answers), differenceOfState(), differenceOfReads(reads), differenceOfSnapshot(),
        ]
        return differences.compactMap { $0 }.first
    }

    /// Now and then another server leads, whose clock is far off, and later one whose clock is right.
    private mutating func passWallTime() {
        harness.wallStamp += UInt64(chance.below(3))
        if chance.chance(10) { harness.wallStamp -= 5 }
        if chance.chance(4) {
            let jump = UInt64(chance.below(chance.chance(50) ? 3_000 : 4_000_000))
            harness.wallStamp = chance.chance(50) ? harness.wallStamp + jump : harness.wallStamp - jump
        }
        // Many clusters begin below the level from which time may go back.
        if chance.chance(2) { harness.add(0, 0, .raiseLevel(FeatureLevels.clocks)) }
        if chance.chance(2) { harness.add(0, 0, .raiseLevel(FeatureLevels.queues)) }
        if chance.chance(1) { harness.add(0, 0, .raiseLevel(FeatureLevels.highest)) }
        if !harness.machine.corrections.entries.isEmpty { kinds.insert("time corrected") }
    }

    // MARK: - Comparing

    private func compare<Result: Equatable>(_ what: @autoclosure () -> String, _ machine: Result, _ model: Result)
        -> String?
    {
        machine == model ? nil : "\(what()): \(machine) instead of \(model)"
    }

    private func differenceOfReplies(_ answers: [Harness.Answer]) -> String? {
        let expected = model.replies.map { command, reply in
            Harness.Answer(session: command.session.rawValue, sequence: command.sequence, reply: reply)
        }
        return compare("replies", answers.map(Self.withoutMessage), expected)
    }

    private static func withoutMessage(_ answer: Harness.Answer) -> Harness.Answer {
        var answer = answer
        answer.reply = withoutMessage(answer.reply)
        return answer
    }

    private static func withoutMessage(_ reply: Reply) -> Reply {
        if case .failed(let failure) = reply { .failed(Failure(failure.code, "")) } else { reply }
    }

    private mutating func differenceOfState() -> String? {
        let machine = harness.machine
        if let found = compare("state", NaiveModel.Size(of: machine), model.size) { return found }
        if let found = model.wrongTime(in: machine) { return found }
        let before = comparedEvents == 0 ? Position(index: 0, ordinal: 0) : model.events[comparedEvents - 1].position
        defer { comparedEvents = model.events.count }
        return compare("events", machine.events(after: before, limit: .max), Array(model.events[comparedEvents...]))
    }

    private mutating func reads() -> (Credential, [Query]) {
        let (space, template) = (space(), template())
        var page = Page(limit: 1 + chance.below(5), order: chance.chance(50) ? .oldest : .newest)
        if chance.chance(50) { page.after = anyTuple() }
        if chance.chance(50) { page.before = anyTuple() }
        let token = Self.digest(chance.below(2))
        let credential = [.anonymous, .user("a"), .token(token), .operator][chance.below(4)] as Credential
        let queries: [Query] = [
            .count(space: space, template: template), .read(space: space, template: template),
            .readAll(space: space, template: template, page: page), .policy(space: space),
            .tokens(after: chance.chance(50) ? token : nil, limit: 1 + chance.below(2)),
            .spaces(after: chance.chance(50) ? space : nil, limit: 1 + chance.below(2)),
            .held(space: space, before: anyTuple()),
            .hidden(space: space, after: chance.chance(30) ? anyTuple() : nil, limit: 1 + chance.below(4)),
            .nextToAppear(space: space, limit: 2), .heldBySessions(space: space, limit: 2), .counts(space: space),
            .locate(space: space, id: model.items.last { $0.standing == .held }?.id ?? TupleID(1)),
            .locate(space: space, id: model.items.last?.id ?? TupleID(1)),
        ]
        return (credential, queries)
    }

    private func differenceOfReads(_ reads: (credential: Credential, queries: [Query])) -> String? {
        let machine = harness.machine
        for query in reads.queries {
            var expected = model.answer(query, at: model.index, as: reads.credential)
            if case .found(let stored, _) = expected { expected = .found(stored, position: machine.lastPosition) }
            let answer = Self.withoutMessage(machine.answer(query, as: reads.credential))
            // The model does not know whether a policy depends on the tuple, which forbids counting.
            if case .counts = expected, answer.failure?.code == .notAllowed, machine.rights.hasPolicies { continue }
            if let found = compare("\(query) as \(reads.credential)", answer, expected) { return found }
        }
        guard let judge = model.judge(reads.credential, at: model.index) else { return nil }
        for item in model.items.suffix(3) {
            let may = judge.isAllowed(NaiveJudge.reading, item.space, item.tuple)
            let says = machine.mayRead(item.tuple, in: item.space, as: reads.credential)
            if let found = compare("may \(reads.credential) read \(item.tuple)", says, may) { return found }
        }
        return nil
    }

    /// Now and then a machine goes on from its own snapshot.
    private mutating func differenceOfSnapshot() -> String? {
        guard chance.chance(8) else { return nil }
        let bytes = encoded(harness.machine)
        let pieceBytes = 1 + chance.below(3_000)
        let (old, new): (StateMachine, StateMachine)
        do {
            (old, new) = (harness.machine, try restore(bytes, pieceBytes: pieceBytes, mutations: mutations))
        } catch { return "a snapshot cannot be read: \(error)" }
        kinds.insert("restored")
        harness.machine = new
        return compare("snapshot of a restored machine", encoded(new), bytes)
            ?? compare("digest", new.digest, old.digest)
            ?? compare("first position", new.firstResumablePosition, old.firstResumablePosition)
    }

    // MARK: - What has happened

    private mutating func record(_ answers: [Harness.Answer]) {
        for answer in answers {
            switch answer.reply {
            case .done: kinds.insert("done")
            case .written: kinds.insert("written")
            case .found: kinds.insert("found")
            case .noMatch: kinds.insert("noMatch")
            case .failed(let failure): kinds.insert(failure.code.rawValue)
            case .tuples: kinds.insert("tuples")
            case .statement(let alternative, _): kinds.insert(alternative == 1 ? "second alternative" : "statement")
            case .reserved: kinds.insert("reserved")
            case .count(let count): if count > 0 { kinds.insert("dropped") }
            case .noneSoFar, .spaces, .policy, .tokens, .memory, .hidden, .counts, .job: break
            }
        }
        for event in model.events.suffix(8) { kinds.insert("event \(event.kind)") }
        if harness.machine.heldCount > 0 { kinds.insert("held") }
        if harness.machine.waiterCount > 0 { kinds.insert("waiting") }
        if model.waiters.contains(where: { $0.transaction != nil }) { kinds.insert("waiting transaction") }
        if harness.machine.leaseCount > 0 { kinds.insert("leased") }
        if !model.kept.isEmpty { kinds.insert("kept") }
        if !model.rights.policies.isEmpty { kinds.insert("policy") }
        if !model.rights.tokens.isEmpty { kinds.insert("token") }
        if model.sessions.values.contains(where: { $0.lastWill != nil }) { kinds.insert("failure tuple") }
        if model.waiters.contains(where: { $0.credential.hasPrefix("#") }) { kinds.insert("waits by token") }
    }
}
