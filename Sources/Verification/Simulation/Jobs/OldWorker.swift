import ClientProtocol
import TupleSpace

/// A worker of release 0.2.0, with its faults: in a full memory it takes nothing, and it can lose a job or a tick.
final class OldWorker: QueueProgram {
    private typealias Record = QueueCensus.Record

    private enum Step {
        case take(waits: Bool)
        case begin(Record)
        /// A command after which the job is still held.
        case note(OldTransactions.Steps)
        case release
        /// These two acknowledge the take, unless a cluster of level 12 refuses them for now.
        case store(Record)
        case end(Operation)
    }

    private var transactions = OldTransactions(queue: "")
    private var steps: [Step] = []

    func reset(hasDied: Bool) { steps = [] }

    func next(_ session: ProgramSession) -> Operation? {
        if steps.isEmpty {
            guard !session.cluster.isHealing else { return nil }
            transactions = OldTransactions(queue: session.anyQueue())
            steps = [.take(waits: false)]
        }
        switch steps[0] {
        case .take(let waits): return .statement(transactions.taking(beginningAs: waits ? nil : session.workerName))
        case .begin(let job):
            return .always(transactions.beginning(.value(job.id.asField), .value(job[1]), as: session.workerName))
        case .note(let steps): return .always(steps)
        case .release: return session.client.held.first.map { .releaseLater(sequence: $0, milliseconds: 50) }
        case .store(let job):
            acknowledge(session.client)
            return .always(transactions.storing(.string(session.text(atMost: 600)), of: job))
        case .end(let operation):
            acknowledge(session.client)
            return operation
        }
    }

    func receive(_ reply: Reply, _ session: ProgramSession) {
        switch (steps.removeFirst(), reply) {
        case (.take, .statement(let alternative, let results)):
            guard alternative != OldTransactions.pause, case .found(let stored, _) = results[0] else {
                acknowledge(session.client)
                return session.rest(milliseconds: 50...200)
            }
            let held = Record(id: stored.id, fields: stored.tuple.fields, place: .held)
            if alternative == OldTransactions.tick { return run(tick: held, session) }
            if results.count == 1 { steps = [.begin(held)] } else { run(held, hasDied: results[1].isFound, session) }
        case (.take(waits: false), .noMatch): steps = [.take(waits: true)]
        case (.take, _): session.rest(milliseconds: 20...200)
        case (.begin(let job), .statement(_, let results)): run(job, hasDied: results[1].isFound, session)
        case (.begin, _), (.note, .failed): session.abandon()
        // The released Python worker drops its session if it can neither finish a tuple nor write it back.
        case (.end, .failed(let failure)) where failure.code == .limitReached: session.abandon()
        case (.store(let job), .failed(let failure)):
            steps = [
                .end(.always(failure.code == .statementFailed ? transactions.ending(job) : transactions.givingUp(job)))
            ]
        default: return
        }
    }

    private func acknowledge(_ client: SimulatedClient) {
        while let take = client.held.popLast() { client.commands.acknowledge(take) }
    }

    private func run(_ job: Record, hasDied: Bool, _ session: ProgramSession) {
        let errors = Query.count(
            space: "\(transactions.queue) errors", template: Template([.literal(.decimal(job.id)), .any]))
        var used =
            if case .count(let count) = session.cluster.checker.reference.machine.answer(errors) { Int(count) } else {
                0
            }
        func survivesFailure() -> Bool {
            used += 1
            steps.append(.note(transactions.counting(used, of: job)))
            if used < job.options.int("attempts") ?? 3 { return true }
            steps.append(.end(.always(transactions.givingUp(job))))
            return false
        }
        if hasDied, !survivesFailure() { return }
        if !session.misbehaves(percent: 20) {
            steps.append(.store(job))
        } else if survivesFailure() {
            steps += [.note(transactions.stopping(job)), .release]
        }
        session.work(on: job.text(1) ?? "")
    }

    private func run(tick: Record, _ session: ProgramSession) {
        let queue = session.cluster.queueAccounts.first { $0.name == transactions.queue }?.now
        let now = session.cluster.checker.reference.machine.wallStamp
        guard let schedule = queue?.marks("schedule").first(where: { $0.id.asField == tick[1] }),
            let due = try? PeriodicCalendar.next(schedule.text(2) ?? "", zone: "UTC", after: now)
        else { return steps = [.end(.acknowledge)] }
        steps = [.end(.statement(transactions.running(schedule, next: due)))]
        // The schedule may change meanwhile.
        session.rest(milliseconds: 0...100)
    }
}

extension Operation {
    fileprivate static func always(_ steps: [Transaction.Step]) -> Operation {
        .statement(Transaction([.init(.always, steps)]))
    }
}
