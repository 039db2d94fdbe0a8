import Raft
import TupleSpace

/// The commands that wait for their `CommandInspection` on one thread. Senders take turns, so a flood delays only its own commands.
struct Inspections: Sendable {
    struct Waiting: Sendable {
        let arrival: CommandArrival
        let operation: [UInt8]
        let sender: Requester
        let inspection: CommandInspection
        let deadline: MonotonicTime
    }

    fileprivate var turns = Turns<Waiting>()
    fileprivate var inFlight: [Waiting] = []
    fileprivate var held = Holdings()

    var canBegin: Bool { inFlight.isEmpty && !turns.isEmpty }
}

extension Replica {
    private subscript(inspections lane: LongReadsToAnswer.Lane) -> Inspections {
        _read { yield inspections[lane == .texts ? 0 : 1] }
        _modify { yield &inspections[lane == .texts ? 0 : 1] }
    }

    mutating func inspect(
        _ operation: UnsafeRawBufferPointer, _ arrival: CommandArrival, by inspection: @escaping CommandInspection
    ) {
        let lane: LongReadsToAnswer.Lane = operation.count < Flow.smallBytes ? .texts : .longTexts
        let sender = machine.requester(of: arrival.header)
        let refusal = self[inspections: lane].held.refusal(
            ofBytes: operation.count, for: sender, limit: (settings.maximumLongReads, settings.maximumLongReadBytes),
            "commands whose texts wait for a check")
        if let refusal { return conclude(operation, arrival.asCurrent, objection: refusal) }
        let waiting = Inspections.Waiting(
            arrival: arrival, operation: [UInt8](operation), sender: sender, inspection: inspection,
            deadline: now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds))
        self[inspections: lane].held.add(bytes: operation.count, for: sender)
        self[inspections: lane].turns.append(waiting, of: sender)
    }

    var canBeginInspections: Bool { inspections[0].canBegin || inspections[1].canBegin }

    mutating func beginInspections() {
        guard canBeginInspections else { return }
        for lane in LongReadsToAnswer.Lane.forInspections where self[inspections: lane].canBegin {
            var begun: [Inspections.Waiting] = []
            let limit = lane == .texts ? settings.longReadsPerPicture : 1
            while begun.count < limit, let next = self[inspections: lane].turns.next() { begun.append(next) }
            self[inspections: lane].inFlight = begun
            let checks = begun.map { [now] in now < $0.deadline ? $0.inspection : Self.refusingLate }
            effects.longReads.append(
                LongReadsToAnswer(.inspections(checks), in: lane, from: machine.picture(), settings))
        }
    }

    mutating func inspected(_ objections: [Failure?], in lane: LongReadsToAnswer.Lane) {
        let ended = self[inspections: lane].inFlight
        self[inspections: lane].inFlight = []
        for (waiting, objection) in zip(ended, objections) {
            self[inspections: lane].held.remove(bytes: waiting.operation.count, for: waiting.sender)
            waiting.operation.withUnsafeBytes { operation in
                if let failure = obstacle(to: operation) {
                    return effects.reply(.failed(failure), to: waiting.arrival.token)
                }
                conclude(
                    operation, objection?.code == .busy ? waiting.arrival.asCurrent : waiting.arrival,
                    objection: objection)
            }
        }
    }

    private static let refusingLate: CommandInspection = { _ in
        Failure(.busy, "this server could not check the command's texts in time; try again with fewer at a time")
    }
}
