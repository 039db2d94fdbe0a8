/// Limits work that does not go through the log, in the nanoseconds of `WorkPrices`. Each server decides these limits alone.
package struct ReadBudget: Sendable {
    /// The price of decoding a byte. A list can have a value in each.
    static let decodedByte = 20

    private let limit: Int
    package private(set) var used = 0

    package init(_ limit: Int) { self.limit = limit }

    package var left: Int { max(0, limit - used) }

    /// - Returns: false if there is not enough left. The work must then be left undone.
    package mutating func spend(_ price: Int) -> Bool {
        guard price <= left else { return false }
        used += price
        return true
    }

    /// Pays for work that is done, even beyond the limit.
    package mutating func charge(_ price: Int) { used += price }
}

extension SearchPrice {
    /// - Returns: nil if the budget is not enough to find out.
    mutating func matches(_ tuple: UnsafeRawBufferPointer, within budget: inout ReadBudget) -> Bool? {
        var allowance = WorkAllowance(work: budget.left, misses: .max)
        defer { budget.charge(allowance.used) }
        return matches(tuple, base: WorkPrices.comparison, &allowance)
    }
}
