import ByteCoding

/// The changes that an alternative will make. A plan exists only if all its steps can be done. Making it changes nothing.
/// So a step that fails needs no undo, and no copy of the state.
struct TransactionPlan {
    enum Step {
        case nothing
        case read(UInt64)
        case take(UInt64)
        /// Only the guard can hold a tuple.
        case hold(UInt64)
        /// - Parameter lease: milliseconds; nil for no lease.
        /// - Parameter delay: the milliseconds for which the tuple is hidden.
        case write(id: UInt64, space: String, tuple: [UInt8], lease: UInt64?, delay: UInt64, isByClock: Bool)
        case replace(UInt64, tuple: [UInt8])
    }

    /// The number of the alternative, from 0.
    var alternative: Int
    /// `CallerCounts.owner` of the user for whom a server runs the transaction.
    var payer: UInt64
    /// The guard's step comes first.
    var steps: [Step] = []
    var foundBytes = 0

    /// The most bytes that the steps add to the reply.
    var replyBytes: Int { foundBytes + steps.count * StateMachine.foundHeadBytes }
}

enum TransactionVerdict {
    /// The guard finds no match.
    case noMatch
    /// A step cannot be done, so the transaction changes nothing.
    case failed(Failure)
    case planned(TransactionPlan)
}

extension StateMachine {
    /// Plans the first alternative whose guard finds a match.
    func plan(_ transaction: Transaction, for caller: Caller, _ allowance: inout WorkAllowance) -> TransactionVerdict {
        for turn in transaction.alternatives.indices {
            let number = mutations.contains(.alternativesBackwards) ? transaction.alternatives.count - 1 - turn : turn
            let verdict = plan(transaction, alternative: number, for: caller, candidate: nil, &allowance)
            guard case .noMatch = verdict else { return verdict }
        }
        return .noMatch
    }

    /// - Parameter candidate: a hidden tuple that the guard matches. If it is nil, the guard searches for a tuple.
    func plan(
        _ transaction: Transaction, alternative number: Int, for caller: Caller, candidate: UInt64?,
        _ allowance: inout WorkAllowance
    ) -> TransactionVerdict {
        var planner = TransactionPlanner(after: lastTupleID, caller: caller, alternative: number, allowance)
        defer { allowance = planner.allowance }
        let alternative = transaction.alternatives[number]
        do throws(TransactionPlanner.Stop) {
            try planner.guarded(alternative.guarded, candidate, self)
            for step in alternative.steps { try planner.add(step, self) }
            try planner.checkRecords(self)
            return .planned(planner.plan)
        } catch {
            switch error {
            case .noMatch: return .noMatch
            case .failed(let failure):
                let isBegun = mutations.contains(.statementsDoHalf) && planner.plan.steps.count > 1
                return isBegun ? .planned(planner.plan) : .failed(failure)
            }
        }
    }
}

/// Each call gets the same, unchanged state. A field would be a copy of it, with a reference count for each table.
struct TransactionPlanner {
    enum Stop: Error {
        case noMatch
        case failed(Failure)
    }

    private struct Search: Hashable {
        let space: [UInt8]
        let template: [UInt8]
        let takes: Bool
    }

    /// Transactions that have found less than this need no precautions against their size.
    private static let few = (tuples: 4, bytes: 4_096)

    private let caller: Caller
    var plan: TransactionPlan
    var allowance: WorkAllowance
    private var variables: [Int: Value] = [:]
    /// The id of each step's tuple.
    private var ids: [UInt64?] = []
    /// The tuples that no further step finds.
    var used: Set<UInt64> = []
    /// The tuple that each search has found last. Without this, each of many equal steps would pass over the tuples of all before it.
    private var lastFound: [Search: UInt64] = [:]
    /// The spaces without tuples that the transaction writes to.
    private var newSpaces: Set<String> = []
    private(set) var lastID: UInt64
    /// The number of tuples that the transaction writes hidden.
    private var hidden = 0
    private var writtenBytes = 0

    /// - Parameter lastID: the id of the state's newest tuple.
    init(after lastID: UInt64, caller: Caller, alternative: Int, _ allowance: WorkAllowance) {
        self.allowance = allowance
        self.caller = caller
        plan = TransactionPlan(alternative: alternative, payer: CallerCounts.owner(caller.payer))
        self.lastID = lastID
    }

    private func failure(_ what: String) -> Stop {
        .failed(
            Failure(
                .statementFailed,
                "Alternative \(plan.alternative + 1), step \(ids.count): \(what); nothing of the statement was done."))
    }

    private mutating func spend(_ price: Int) throws(Stop) {
        guard allowance.spendAfterwards(price) else { throw .failed(allowance.failure) }
    }

    private mutating func finish(_ step: TransactionPlan.Step, _ id: UInt64?) {
        plan.steps.append(step)
        ids.append(id)
    }

    /// Begins steps that are numbered from 1 and have their own limit of written bytes, in place of a guard.
    /// - Parameter read: the tuple of step 0.
    mutating func beginSteps(after read: UInt64? = nil) {
        ids.removeAll(keepingCapacity: true)
        ids.append(read)
        writtenBytes = 0
    }

    mutating func guarded(_ guarded: Transaction.Guard, _ candidate: UInt64?, _ machine: StateMachine) throws(Stop) {
        let template: Transaction.TemplateExpression
        let space: String
        let step: (UInt64) -> TransactionPlan.Step
        var takes = true
        switch guarded {
        case .always: return finish(.nothing, nil)
        case .read(let name, let expression):
            (space, template, step) = (name, expression, { .read($0) })
            takes = false
        case .take(let name, let expression): (space, template, step) = (name, expression, { .take($0) })
        case .hold(let name, let expression): (space, template, step) = (name, expression, { .hold($0) })
        }
        let found: UInt64
        if let candidate {
            guard isAllowed(candidate, try permission(takes, in: space, machine), machine) else { throw .noMatch }
            found = candidate
        } else {
            guard let id = try oldest(template, space, takes: takes, machine) else { throw .noMatch }
            found = id
        }
        try use(found, template, machine)
        finish(step(found), found)
    }

    mutating func add(_ step: Transaction.Step, _ machine: StateMachine) throws(Stop) {
        switch step {
        case .write(let space, let expression, let lease): try write(expression, to: space, lease, delay: 0, machine)
        case .writeHidden(let space, let expression, let lease, let appearance):
            let isByClock = if case .at = appearance { machine.featureLevel >= FeatureLevels.timesOfDay } else { false }
            let delay = try delay(until: appearance, machine)
            try write(expression, to: space, lease, delay: delay, isByClock: isByClock, machine)
        case .take(let space, let template):
            let id = try find(template, space, takes: true, machine)
            finish(.take(id), id)
        case .read(let space, let template):
            let id = try find(template, space, takes: false, machine)
            finish(.read(id), id)
        case .takeIfAny(let space, let template):
            let id = try oldest(template, space, takes: true, machine)
            if let id { try use(id, template, machine) }
            finish(id.map { .take($0) } ?? .nothing, nil)
        case .absent(let space, let template):
            let isChecked = !machine.mutations.contains(.absenceIsNotChecked)
            if isChecked, try oldest(template, space, takes: false, machine) != nil {
                throw failure("a tuple in space \(space) matches")
            }
            finish(.nothing, nil)
        case .replace(let step, let expression):
            guard let id = ids[step] else { throw failure("step \(step) found nothing") }
            let tuple = try encode(expression)
            let (space, old) =
                machine.tuples.with(id) { (String(decoding: $0, as: UTF8.self), [UInt8]($1)) } ?? ("", [])
            try requireRight(to: .take, old, in: space, machine)
            try requireRight(to: .write, tuple, in: space, machine)
            finish(.replace(id, tuple: tuple), id)
        }
    }

    private mutating func write(
        _ expression: Transaction.TupleExpression, to space: String, _ lease: Timeout, delay: UInt64,
        isByClock: Bool = false, _ machine: StateMachine
    ) throws(Stop) {
        let tuple = try encode(expression)
        try requireRight(to: .write, tuple, in: space, machine)
        try makeRoom(for: space, machine)
        lastID = machine.tupleID(after: lastID)
        finish(
            .write(
                id: lastID, space: space, tuple: tuple, lease: lease.milliseconds, delay: delay, isByClock: isByClock),
            lastID)
    }

    /// The milliseconds for which to hide a tuple. Each hidden tuple needs a reservation.
    private mutating func delay(until appearance: Transaction.Appearance, _ machine: StateMachine) throws(Stop)
        -> UInt64
    {
        var (delay, limit) = (UInt64(0), Limits.leaseMilliseconds)
        switch appearance {
        case .after(let milliseconds): delay = milliseconds
        case .at(let milliseconds):
            delay = milliseconds - min(milliseconds, machine.wallStamp)
            if machine.featureLevel >= FeatureLevels.manyReservations { limit = Limits.appearanceMilliseconds }
        }
        guard delay <= limit else { throw .failed(.delayTooLong(delay, limit: limit)) }
        guard delay > 0 else { return 0 }
        hidden += 1
        if let failure = machine.refusalToReserve(caller, hidden) { throw .failed(failure) }
        return delay
    }

    // MARK: - Finding

    private mutating func find(
        _ template: Transaction.TemplateExpression, _ space: String, takes: Bool, _ machine: StateMachine
    ) throws(Stop) -> UInt64 {
        guard let id = try oldest(template, space, takes: takes, machine) else {
            throw failure("no tuple in space \(space) matches")
        }
        try use(id, template, machine)
        return id
    }

    /// The oldest match that this transaction has not used yet.
    private mutating func oldest(
        _ expression: Transaction.TemplateExpression, _ space: String, takes: Bool, _ machine: StateMachine
    ) throws(Stop) -> UInt64? {
        let permission = try permission(takes, in: space, machine)
        let template = try encode(expression, machine)
        let hasBudget = machine.work.terms.isEnforced
        if !hasBudget { allowance.missesLeft = machine.work.terms.misses }
        let search =
            hasBudget && used.count >= Self.few.tuples
            ? Search(space: Array(space.utf8), template: template, takes: takes) : nil
        var bounds = TupleTable.Bounds()
        bounds.above = search.flatMap { lastFound[$0] }
        var (name, left, found) = (space, allowance, UInt64?.none)
        let gaveUpAt = template.withUnsafeBytes { template in
            name.withUTF8 { name in
                machine.tuples.search(
                    template, in: UnsafeRawBufferPointer(name), bounds, within: &left, rightsPrice: permission.price
                ) { [caller] tuple in
                    permission.isEverything || machine.allows(permission, tuple, for: caller)
                } _: { id, _ in
                    guard !used.contains(id) || machine.mutations.contains(.statementsFindTwice) else { return true }
                    found = id
                    return false
                }
            }
        }
        allowance = left
        guard gaveUpAt == nil || machine.mutations.contains(.exhaustionIsAbsence) else {
            throw .failed(allowance.failure)
        }
        if let search, let found { lastFound[search] = found }
        return found
    }

    private mutating func encode(_ expression: Transaction.TemplateExpression, _ machine: StateMachine) throws(Stop)
        -> [UInt8]
    {
        let knows = !machine.mutations.contains(.formalsMatchAnything)
        let template = expression.template { knows ? value($0) : nil }
        var writer = ByteWriter(reserving: 128)
        // Each field may repeat a large variable, so the allowance is checked field by field.
        if plan.foundBytes > Self.few.bytes {
            for case .literal(let value) in template.fields {
                value.encode(into: &writer)
                try spend(writer.count * WorkPrices.templateByte)
                writer.reset()
            }
        }
        template.encode(into: &writer)
        try spend(writer.count * WorkPrices.templateByte)
        return writer.bytes
    }

    /// - Throws: if the caller has no rights in the space.
    func permission(_ takes: Bool, in space: String, _ machine: StateMachine) throws(Stop) -> Permission {
        var name = space
        let permission = name.withUTF8 { name in
            let name = UnsafeRawBufferPointer(name)
            return takes
                ? machine.permission(.read, .take, in: name, for: caller)
                : machine.permission(.read, in: name, for: caller)
        }
        if let failure = permission.failure { throw .failed(failure) }
        return permission
    }

    func isAllowed(_ id: UInt64, _ permission: Permission, _ machine: StateMachine) -> Bool {
        machine.tuples.with(id) { _, tuple in machine.allows(permission, tuple, for: caller) } ?? false
    }

    private func requireRight(to right: Right, _ tuple: [UInt8], in space: String, _ machine: StateMachine) throws(Stop)
    {
        var name = space
        let failure = name.withUTF8 { name in
            tuple.withUnsafeBytes { machine.refusal(right, $0, in: UnsafeRawBufferPointer(name), for: caller) }
        }
        if let failure { throw .failed(failure) }
    }

    private mutating func use(_ id: UInt64, _ expression: Transaction.TemplateExpression, _ machine: StateMachine)
        throws(Stop)
    {
        used.insert(id)
        let bytes = machine.tuples.with(id) { _, tuple in [UInt8](tuple) } ?? []
        plan.foundBytes += bytes.count
        guard plan.foundBytes <= Limits.statementBytes else {
            throw failure("what the statement finds exceeds the limit of \(Limits.statementBytes) bytes")
        }
        try spend(allowance.priceOfStep(bytes: bytes.count))
        let binds = expression.fields.contains { if case .bind = $0 { true } else { false } }
        guard binds else { return }
        let tuple = bytes.withUnsafeBytes { raw in
            var reader = ByteReader(raw)
            return try? Tuple(from: &reader)
        }
        for (field, value) in zip(expression.fields, tuple?.fields ?? []) {
            if case .bind(let number, _) = field { variables[number] = value }
        }
    }

    // MARK: - Writing

    mutating func checkRecords(_ machine: StateMachine) throws(Stop) {
        if let failure = machine.refusal(ofRecordsIn: plan, for: caller, &allowance) { throw .failed(failure) }
    }

    private mutating func makeRoom(for space: String, _ machine: StateMachine) throws(Stop) {
        var name = space
        let number = name.withUTF8 { machine.tuples.spaces.number(of: UnsafeRawBufferPointer($0)) }
        // A space without tuples may lose its number to another of these new spaces, and then needs a place again.
        guard machine.needsSlot(number) else { return }
        newSpaces.insert(space)
        if let failure = machine.refusalOfSpaces(newSpaces.count, for: caller) { throw .failed(failure) }
    }

    private func value(_ field: Transaction.Field) -> Value? {
        switch field {
        case .value(let value): value
        case .formal(let number): variables[number]
        case .id(let step): ids[step].map { .int(Int64(clamping: $0)) }
        case .sum(let number, let more): sum(variables[number], more)
        }
    }

    /// Returns nil if the value is not an int, or if the sum exceeds 64 bits.
    private func sum(_ value: Value?, _ more: Int64) -> Value? {
        guard case .int(let number)? = value else { return nil }
        let (sum, overflow) = number.addingReportingOverflow(more)
        return overflow ? nil : .int(sum)
    }

    private mutating func encode(_ expression: Transaction.TupleExpression) throws(Stop) -> [UInt8] {
        var writer = ByteWriter(reserving: 128)
        writer.writeVarint(UInt64(expression.fields.count))
        for field in expression.fields {
            let value = value(field)
            if value == nil, case .sum = field { throw failure("a sum is of ints, and has at most 64 bits") }
            (value ?? .null).encode(into: &writer)
            guard writer.count <= Limits.tupleBytes else { throw .failed(.tupleTooLarge(writer.count)) }
        }
        writtenBytes += writer.count
        guard writtenBytes <= Limits.statementBytes else {
            throw failure("what the statement writes exceeds the limit of \(Limits.statementBytes) bytes")
        }
        let price = allowance.priceOfStep(bytes: writer.count)
        // A variable can multiply a large value that the command does not carry.
        if !expression.fields.contains(where: { if case .formal = $0 { true } else { false } }) {
            allowance.spare(price)
        }
        try spend(price)
        return writer.bytes
    }
}
