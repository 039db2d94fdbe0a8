/// A caller whose command has held up others, for the server's log.
public struct CostlyCaller: Sendable, Hashable {
    /// Empty for operators, and for callers without a token.
    public let name: String
    public let isOperator: Bool
    /// In nanoseconds of a nominal machine.
    public internal(set) var work: Int
    /// Whether the caller has now used up their share.
    public internal(set) var mustWait = false
}

extension CostlyCaller: CustomStringConvertible {
    public var description: String {
        let who = isOperator ? "an operator" : name.isEmpty ? "a caller with no token" : "user \(name.debugDescription)"
        let consequence = mustWait ? "; their costly commands get busy for now" : ""
        return "a costly command of \(who) took \(max(1, work / 1_000_000)) ms of work\(consequence)"
    }
}
