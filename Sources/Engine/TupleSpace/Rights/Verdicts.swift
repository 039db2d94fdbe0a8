/// Remembers which tuples one caller may read. So a query over many tuples checks the rights once for each topic, for example, not for each tuple.
struct Verdicts {
    /// The maximum number of verdicts to remember. Without it there could be one for each tuple, if each has another author.
    private static let limit = 10_000
    /// The price of identifying a caller, and of finding their permission.
    static let setupPrice = 2_000

    private let permission: Permission
    private let caller: Caller
    /// The numbers of the fields on which the permission depends.
    private let fields: [Int]
    private var known: [Int: Bool] = [:]

    init(_ permission: Permission, for caller: Caller) {
        self.permission = permission
        self.caller = caller
        // A condition that names the caller never holds for an anonymous caller, so its fields do not matter.
        let conditions = permission.clauses.joined().filter { !caller.name.isEmpty || !$0.asksForCaller }
        fields = permission.clauses.isEmpty ? [] : Set(conditions.flatMap(\.fieldNumbers)).sorted()
    }

    /// - Parameter machine: decides once for all tuples that have the same values in the relevant fields. Passing a closure instead could copy
    ///   the whole machine for each tuple.
    mutating func allows(_ tuple: UnsafeRawBufferPointer, in machine: StateMachine) -> Bool {
        var budget = ReadBudget(.max)
        return allows(tuple, in: machine, within: &budget) == true
    }

    /// - Returns: nil if the budget is not enough to find out.
    mutating func allows(
        _ tuple: UnsafeRawBufferPointer, in machine: StateMachine, within budget: inout ReadBudget
    ) -> Bool? {
        if permission.isEverything { return true }
        guard budget.spend(WorkPrices.comparison + tuple.count) else { return nil }
        var bytes = 0
        // The hash has a random seed for each process, so that nobody can construct a tuple whose hash equals that of another.
        var hasher = Hasher()
        for number in fields {
            let field = EncodedTuple.field(number, of: tuple)
            hasher.combine(field?.count ?? -1)
            bytes += field?.count ?? 0
            if let field { hasher.combine(bytes: field) }
        }
        let key = hasher.finalize()
        if let verdict = known[key] { return verdict }
        // Each condition may copy the fields, fold their case, and search for them.
        guard budget.spend(permission.price * (1 + bytes / 16)) else { return nil }
        let verdict = machine.allows(permission, tuple, for: caller)
        if known.count >= Self.limit { known.removeAll(keepingCapacity: true) }
        known[key] = verdict
        return verdict
    }
}

extension Condition {
    /// Whether the condition names the caller, and so never holds for an anonymous one.
    fileprivate var asksForCaller: Bool {
        switch self {
        case .fieldIsCaller: true
        case .exists(_, let parts), .absent(_, let parts): parts.contains(.caller)
        case .signedIn, .user, .role: false
        }
    }

    /// The numbers of the tuple's fields that the condition refers to.
    fileprivate var fieldNumbers: [Int] {
        switch self {
        case .signedIn, .user, .role: []
        case .fieldIsCaller(let number): [number]
        case .exists(_, let parts), .absent(_, let parts): parts.compactMap(\.fieldNumber)
        }
    }
}
