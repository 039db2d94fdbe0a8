import TupleSpace

/// Judges a `LimitReport` by a rough price of its own. All costly searches of the simulator use one regular expression, beside which other work
/// hardly counts.
package struct LimitAudit {
    /// Its estimated price is high, but it fails at the first byte of every text of the simulator.
    package static let costlyField = TemplateField.regex("^x(abcd){1,160}")
    /// With its repetitions expanded, the expression has a size of 800, and costs ten times that for each byte of text.
    private static let pricePerByte = 8_000
    /// No command of the simulator adds more bytes to the memory.
    private static let largestGrowth = 4_096

    let report: LimitReport
    private let hasBudget: Bool
    private let hasShares: Bool
    /// The least work that the completed transactions have needed.
    private var leastWork = 0
    private var hasPlainWrite = false
    private var problem: String?

    init(_ report: LimitReport, level: UInt32, hasPolicies: Bool) {
        self.report = report
        hasBudget = level >= 11
        hasShares = hasPolicies
    }

    /// The least work to show that the costly templates of these steps match nothing.
    private static func price(of steps: [Transaction.Step], among items: [NaiveModel.Item]) -> Int {
        var bytes = 0
        for case .absent(let space, let template) in steps where template.fields.first == .plain(costlyField) {
            for item in items where item.standing == .visible && item.space == space {
                if case .string(let text) = item.tuple.fields[0] { bytes += text.utf8.count }
            }
        }
        return bytes * pricePerByte
    }

    mutating func noteCompleted(_ steps: [Transaction.Step], among items: [NaiveModel.Item]) {
        leastWork += Self.price(of: steps, among: items)
    }

    /// Notes a write without an idempotency key, at a time when nobody waits.
    mutating func notePlainWrite() { hasPlainWrite = true }

    /// - Parameter requests: the refused one, and then the other waiters of its caller if it has waited. They share one allowance.
    mutating func judge(_ failure: Failure, of requests: [Operation], hasWaited: Bool, among items: [NaiveModel.Item]) {
        let isJustified: Bool
        let memory = max(report.memory.before, report.memory.after) + Self.largestGrowth
        switch failure.code {
        case .busy:
            let isBudgetShared = hasWaited && report.work > Limits.workPerCommand / 2
            isJustified = hasBudget && requests.contains(where: \.isCostly) && (hasShares || isBudgetShared)
        case .templateTooBroad:
            isJustified = hasBudget && Self.price(of: requests[0].steps, among: items) > Limits.workPerCommand / 4 * 3
        case .limitReached:
            // No user may have more than remains free.
            isJustified = report.memory.limit > 0 && memory * (hasShares ? 2 : 1) > report.memory.limit / 16 * 15
        default: isJustified = (1..<1 << 20).contains(report.memory.limit)
        }
        if !isJustified { problem = problem ?? "\(requests[0]) is refused without need: \(failure)" }
    }

    /// Nil if the command has kept all limits, and nobody was refused without need.
    var finding: String? {
        let (work, memory) = (max(leastWork, report.work), report.memory)
        // Each caller gets a little work beyond the budget.
        if hasBudget, work > Limits.workPerCommand + 32 * Limits.freeWork {
            return "the results of one command need \(work) ns of work, which exceeds its budget"
        }
        if report.work < leastWork {
            return "the results of one command need \(leastWork) ns of work, and \(report.work) were charged"
        }
        if hasPlainWrite, memory.limit > 0, memory.after > max(memory.before, memory.limit) {
            return "a write fills \(memory.after) bytes of memory, and the limit is \(memory.limit)"
        }
        return problem
    }
}

extension Operation {
    fileprivate var steps: [Transaction.Step] {
        switch self {
        case .statement(let transaction): transaction.alternatives.flatMap(\.steps)
        case .keyed(_, _, let inner): inner.steps
        default: []
        }
    }

    fileprivate var isCostly: Bool {
        switch self {
        case .take(_, let template, _, _): template.fields.first == LimitAudit.costlyField
        case .keyed(_, _, let inner): inner.isCostly
        default:
            steps.contains { step in
                guard case .absent(_, let template) = step else { return false }
                return template.fields.first == .plain(LimitAudit.costlyField)
            }
        }
    }
}
