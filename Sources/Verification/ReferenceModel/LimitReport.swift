import TupleSpace

/// The state machine's decisions about limits during one command, or during the expiries before an entry's first command.
///
/// Exact prices depend on the indexes, which the model does not have. So the model follows these refusals, and `LimitAudit` judges them.
package struct LimitReport {
    private static let codes: [Failure.Code] = [
        .busy, .templateTooBroad, .limitReached, .tooManyWaiters, .sessionWindowFull,
    ]

    let refusals: [NaiveModel.CommandName: Failure]
    /// Says what a command has changed although it may be repeated; nil if there is no such change.
    package let changeByRefusal: String?
    let work: Int
    let memory: (before: Int, after: Int, limit: Int)

    /// Applies a batch command by command. The first report is that of the expiries.
    /// - Parameter observe: gets each command, and the state after it.
    package static func all(
        applying batch: [UInt8], at index: UInt64, to machine: inout StateMachine,
        observe: (AppliedCommand, StateMachine) -> Void
    ) -> [Self] {
        var (reports, offset) = ([Self](), 0)
        repeat {
            var applied = Applied()
            let (before, start, count) = (machine.memoryUse, offset, reports.isEmpty ? 0 : 1)
            let contents = Contents(of: machine)
            batch.withUnsafeBytes { machine.apply($0, at: index, from: &offset, atMost: count, into: &applied) }
            // Each command follows its length.
            let command = AppliedCommand(count == 0 ? [] : batch[start + 4..<offset], applied)
            observe(command, machine)
            var refusals: [NaiveModel.CommandName: Failure] = [:]
            for case (let name, .failed(let failure)) in command.replies where codes.contains(failure.code) {
                refusals[name] = failure
            }
            let memory = (before, machine.memoryUse, Int(clamping: machine.memoryLimit))
            let change = contents.change(to: machine, byRefusalOf: command)
            reports.append(Self(refusals: refusals, changeByRefusal: change, work: applied.work, memory: memory))
        } while offset < batch.count
        return reports
    }
}

/// A summary of a state that any change of its tuples, waiters, keys or replies alters.
private struct Contents: Equatable {
    let size: NaiveModel.Size
    let position: Position
    let memory: Int
    var replies: Int

    init(of machine: StateMachine) {
        (size, position) = (NaiveModel.Size(of: machine), machine.lastPosition)
        (memory, replies) = (machine.memoryUse, machine.unacknowledgedCount)
    }

    func change(to machine: StateMachine, byRefusalOf applied: AppliedCommand) -> String? {
        guard machine.featureLevel >= 12, let command = applied.command,
            case (command.name, .failed(let failure))? = applied.replies.last, failure.code.invitesAnotherTry
        else { return nil }
        var after = Contents(of: machine)
        // A session remembers the other refusals, in place of the replies that its client has received.
        if failure.code != .busy { after.replies = replies }
        return after == self ? nil : "\(command.operation) gets \(failure.code), but changes \(self) to \(after)"
    }
}
