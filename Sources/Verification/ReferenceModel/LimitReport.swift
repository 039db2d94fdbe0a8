import ByteCoding
import TupleSpace

/// The state machine's decisions about limits during one command, or during the expiries before an entry's first command.
///
/// Exact prices depend on the indexes, which the model does not have. So the model follows these refusals, and `LimitAudit` judges them.
package struct LimitReport {
    private static let codes: [Failure.Code] = [
        .busy, .templateTooBroad, .limitReached, .tooManyWaiters, .sessionWindowFull,
    ]

    let refusals: [NaiveModel.CommandName: Failure]
    let work: Int
    let memory: (before: Int, after: Int, limit: Int)

    /// Applies a batch command by command. The first report is that of the expiries.
    package static func all(applying batch: [UInt8], at index: UInt64, to machine: inout StateMachine) -> [Self] {
        var (reports, offset) = ([Self](), 0)
        repeat {
            var applied = Applied()
            let (before, count) = (machine.memoryUse, reports.isEmpty ? 0 : 1)
            batch.withUnsafeBytes { machine.apply($0, at: index, from: &offset, atMost: count, into: &applied) }
            let memory = (before, machine.memoryUse, Int(clamping: machine.memoryLimit))
            reports.append(Self(refusals: refusals(in: applied), work: applied.work, memory: memory))
        } while offset < batch.count
        return reports
    }

    private static func refusals(in applied: Applied) -> [NaiveModel.CommandName: Failure] {
        var refusals: [NaiveModel.CommandName: Failure] = [:]
        for outcome in applied.outcomes {
            applied.bytes.bytes[outcome.range].withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                guard case .failed(let failure)? = try? Reply(from: &reader), codes.contains(failure.code) else {
                    return
                }
                refusals[.init(session: outcome.session, sequence: outcome.sequence)] = failure
            }
        }
        return refusals
    }
}
