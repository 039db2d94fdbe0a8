import ByteCoding
import Raft
import Simulation

@testable import TupleSpace

extension FuzzTarget {
    static let jobs = [
        FuzzTarget(
            "jobs", decoders: [], factor: 2_048, base: 64 << 20,
            seeds: {
                (0..<8 as Range<UInt8>).map { number in
                    var chance = SplitMix(seed: UInt64(number))
                    return [number] + (0..<400).map { _ in UInt8(truncatingIfNeeded: chance.next()) }
                }
            }
        ) { bytes, tamper in
            var script = JobScript(Script(bytes))
            var machines = JobMachines(isJudged: !script.isWild)
            for _ in 0..<200 {
                guard let step = script.next() else { break }
                for reply in try machines.apply(step, tamper) { script.learn(from: reply) }
                if let query = script.query() { try machines.ask(query) }
            }
            try machines.restore()
            return machines.first.tupleCount > 0 ? .accepted : .refused
        }
    ]
}

/// Two state machines, of which one is restored from a snapshot again and again. They must agree, and a refused verb must change neither. Unless
/// the script forges tuples, the reference model and the ledger of jobs judge them, too.
private struct JobMachines {
    private(set) var first = StateMachine()
    private var second = StateMachine()
    private var reference: ReferenceState?

    init(isJudged: Bool) { reference = isJudged ? ReferenceState(queues: JobScript.queues) : nil }

    mutating func apply(_ step: JobScript.Step, _ tamper: FuzzTarget.Tamper) throws -> [Reply] {
        let (batch, index, before) = (batch(step), first.appliedIndex + 1, contents)
        var (applied, again) = (Applied(), Applied())
        batch.withUnsafeBytes { first.apply($0, at: index, into: &applied) }
        tamper(batch).withUnsafeBytes { second.apply($0, at: index, into: &again) }
        try require(
            first.digest == second.digest && applied.bytes.bytes == again.bytes.bytes,
            "two machines differ after \(step)")
        reference?.apply(
            Entry(index: LogIndex(index), term: Term(1), kind: .command, payload: batch), level: FeatureLevels.highest)
        if let (invariant, details) = reference?.violation() { throw Finding("\(invariant): \(details)") }
        let replies = try applied.outcomes.map { outcome in
            let reply = try Self.reply(applied.bytes.bytes[outcome.range])
            let isExpected = reference?.expects(reply, to: outcome.sequence, in: outcome.session) ?? true
            try require(isExpected, "the model does not reply \(reply) after \(step)")
            return reply
        }
        if step.commands.count == 1, case .job = step.commands[0].operation, replies.count == 1,
            case .failed = replies[0]
        {
            try require(contents == before, "the refused \(step) changes tuples")
        }
        if step.restores { try restore() }
        return replies
    }

    func ask(_ request: JobRequest) throws {
        let query = encoded(Query.job(request)) { $0.encode(into: &$1) }
        let answers = try [first, second.pictureWithHolders()].map { machine in
            var answer = ByteWriter()
            _ = query.withUnsafeBytes { machine.answer(encoded: $0, as: .operator, into: &answer) }
            return try Self.reply(answer.bytes[...])
        }
        try require(answers[0] == answers[1], "two machines answer \(request) with \(answers)")
    }

    mutating func restore() throws {
        let image = FuzzTarget.image(of: first)
        guard let restored = try image.withUnsafeBytes({ try FuzzTarget.restore($0, pieceBytes: 4_096) }) else {
            throw Finding("its own snapshot is refused")
        }
        try require(FuzzTarget.image(of: restored) == image, "a restored machine makes another snapshot")
        second = restored
    }

    private var contents: [Int] { [first.tupleCount, first.heldCount, first.reservationCount, first.memoryUse] }

    private func batch(_ step: JobScript.Step) -> [UInt8] {
        var batch = BatchWriter()
        let now = 1_700_000_000_000 + step.time
        for (header, operation) in step.commands {
            let completed = Samples.encoded(operation).withUnsafeBytes { bytes in
                first.needsCalendar(bytes)
                    ? first.addingNextRuns(to: bytes, of: header.caller, by: PeriodicCalendar.self, at: now)
                    : Array(bytes)
            }
            completed.withUnsafeBytes { batch.append(header, operation: $0) }
        }
        return batch.finish(leaseTime: step.time, wallStamp: now)
    }

    private static func reply(_ bytes: ArraySlice<UInt8>) throws -> Reply {
        let reply = try bytes.withUnsafeBytes { raw in try FuzzTarget.decoded(raw) { try Reply(from: &$0) } }
        guard let reply else { throw Finding("a reply cannot be decoded: \(bytes.prefix(200))") }
        return reply
    }
}
