import Raft
import TupleSpace

/// Lets the log name each costly caller once a minute, so that they cannot flood it.
struct CostlyCommandLog: Sendable {
    private static let namesPerMinute = 100

    /// Nil stands for operators.
    private var named: Set<String?> = []
    private var until = MonotonicTime.zero

    mutating func admits(_ caller: CostlyCaller, at now: MonotonicTime) -> Bool {
        if now >= until { (named, until) = ([], now.advanced(byMilliseconds: 60_000)) }
        return named.count < Self.namesPerMinute && named.insert(caller.isOperator ? nil : caller.name).inserted
    }
}
