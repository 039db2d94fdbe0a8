import ByteCoding

/// The changes of a verb that a transaction could not make.
struct JobChanges {
    /// Hidden tuples to remove.
    var ended: [TupleID] = []
    var held: HeldJob?
    var putBack: (tuple: TupleID, delay: UInt64)?
    var returned: ReturnedJobs?
    /// The memory that the verb needs, beyond the growth of its `TransactionPlan`.
    var growth = 0
}

/// The state machine's `JobDraft`. Every write goes through a `TransactionPlanner`, and so meets the same checks as that of a transaction.
///
/// It has a copy of the state, and must be gone before the state changes. Otherwise that change would copy all tables.
final class JobPlanner: JobDraft {
    private(set) var planner: TransactionPlanner
    private(set) var changes = JobChanges()
    var room = JobRoom.usual
    private let machine: StateMachine
    private let caller: Caller
    private let session: UInt64

    init(_ machine: StateMachine, caller: Caller, session: UInt64, _ allowance: WorkAllowance) {
        planner = TransactionPlanner(after: machine.lastTupleID, caller: caller, alternative: 0, allowance)
        self.machine = machine
        self.caller = caller
        self.session = session
    }

    var now: UInt64 { machine.wallStamp }
    var featureLevel: UInt32 { machine.featureLevel }
    var mutations: TupleMutations { machine.mutations }
    var user: [UInt8] { Array(caller.name) }
    var mayRepair: Bool { caller.isKeeper }
    var seat: JobSeat { machine.jobs[session] }

    // MARK: - Reading

    func find(_ template: [TemplateField], in space: String, _ page: Page, toTake: Bool) throws(Failure) -> [TupleID] {
        try find(template, in: space, page, permission(in: space, toTake: toTake))
    }

    private func find(_ template: [TemplateField], in space: String, _ page: Page, _ permission: Permission)
        throws(Failure) -> [TupleID]
    {
        guard let number = number(of: space), machine.tuples.count(inSpace: number, fields: template.count) > 0 else {
            return []
        }
        var writer = ByteWriter(reserving: 64)
        Template(template).encode(into: &writer)
        try spend(writer.count * WorkPrices.templateByte)
        var (name, allowance, found) = (space, planner.allowance, [TupleID]())
        let isComplete = writer.bytes.withUnsafeBytes { template in
            name.withUTF8 { name in
                machine.search(template, in: .init(name), .init(page), permission, for: caller, &allowance) { id, _ in
                    found.append(TupleID(id))
                    return found.count < page.limit
                }
            }
        }
        planner.allowance = allowance
        guard isComplete else { throw allowance.failure }
        return found
    }

    func fields(of id: TupleID) throws(Failure) -> [Value] {
        let price = planner.allowance.priceOfStep(bytes: size(of: id))
        // The take has paid for the session's job, and a debt must not keep its worker from ending it.
        if price > Limits.freeWork / 16, seat.job?.tuple == id, seat.job?.ticket != nil {
            planner.allowance.spare(price)
        }
        try spend(price)
        let tuple = machine.tuples.with(id.rawValue) { _, bytes in
            var reader = ByteReader(bytes)
            return try? Tuple(from: &reader)
        }
        guard case let tuple?? = tuple else { throw Failure(.malformed, "There is no tuple \(id).") }
        return tuple.fields
    }

    func place(of id: TupleID, in space: String) throws(Failure) -> JobPlace? {
        let permission = try permission(in: space, toTake: false)
        guard exists(id, in: space), try allows(permission, id) else { return nil }
        guard machine.tuples.isHeld(id.rawValue) else { return .visible }
        guard let number = machine.reservation(of: id), let reservation = machine.reservations[number] else {
            return .held
        }
        let mayRemove =
            reservation.caller.isEmpty || caller.isAdmin || caller.isKeeper
            || caller.name.elementsEqual(reservation.caller)
        return .delayed(milliseconds: machine.rest(until: reservation.end), mayRemove: mayRemove)
    }

    /// The tuples of queues never move to the tuple file, so no id makes this read it.
    func exists(_ id: TupleID, in space: String) -> Bool {
        guard let place = machine.tuples.records.place(of: id.rawValue) else { return false }
        return machine.tuples.records.label(place) == number(of: space)
            && !machine.acknowledgements.includes(tuple: id.rawValue)
    }

    func delayed(in space: String, after id: TupleID, limit: Int) throws(Failure) -> [TupleID] {
        guard let number = number(of: space) else { return [] }
        var found: [TupleID] = []
        machine.reservations.forEach(in: number, afterTuple: id.rawValue) {
            if let reservation = machine.reservations[$0] { found.append(TupleID(reservation.tuple)) }
            return found.count < limit
        }
        try spend(found.count * WorkPrices.comparison)
        return found
    }

    func hiddenTicks(in space: String) throws(Failure) -> [TupleID] {
        guard let number = number(of: space) else { return [] }
        try spend(machine.priceOfSessionHolders)
        let found =
            machine.hiddenIDs(in: number, .heldBySessions, limit: .max)
            + machine.hiddenIDs(in: number, .nextToAppear, limit: JobLimits.examined)
        try spend(found.count * WorkPrices.search)
        return found.filter { machine.tuples.shape(of: $0.rawValue)?.fields == 3 }
    }

    func ticks(of schedule: TupleID, in space: String) throws(Failure) -> [TupleID] {
        guard let number = number(of: space) else { return [] }
        let template: [TemplateField] = [.word("tick"), .number(of: schedule), .type(.int)]
        let delayed = machine.reservations.newestTicks(of: schedule, in: number, limit: JobLimits.ticks)
        try spend((1 + delayed.count) * WorkPrices.search)
        let found =
            try find(template, in: space, Page(limit: JobLimits.ticks), .everything)
            + delayed.filter { machine.tuples.leaseEnd(of: $0.rawValue) ?? .max > machine.leaseTime }
        guard found.isEmpty else { return found }
        try spend(machine.priceOfSessionHolders)
        return machine.hiddenIDs(in: number, .heldBySessions, limit: .max).filter {
            machine.schedule(ofTick: $0.rawValue) == schedule
        }
    }

    func counts(of space: String) throws(Failure) -> SpaceCounts {
        switch machine.counts(of: space, for: caller) {
        case .counts(let counts): return counts
        case .failed(let failure): throw failure
        case let other: throw .unexpected(other)
        }
    }

    func time(of id: TupleID) -> UInt64 { machine.corrections.time(of: id) }

    func holder(of id: TupleID) -> (job: HeldJob, isCallers: Bool)? {
        guard let session = machine.jobs.session(holding: id), let job = machine.jobs[session].job,
            let slot = machine.table.slot(of: session)
        else { return nil }
        return (job, machine.table[slot].belongs(to: caller.name))
    }

    func load(of worker: [UInt8]) -> WorkerLoad { machine.jobs.load(of: worker) }

    func jobs(of worker: [UInt8]) throws(Failure) -> [(job: HeldJob, space: String)] {
        try spend(load(of: worker).jobs * WorkPrices.search)
        return machine.jobs.jobs(of: worker).compactMap { job in
            machine.tuples.shape(of: job.tuple.rawValue).map { shape in
                (job, String(decoding: machine.tuples.spaces.names[Int(shape.space)], as: UTF8.self))
            }
        }
    }

    func isHeldByTake(_ id: TupleID) -> Bool {
        guard let slot = machine.table.slot(of: session) else { return false }
        return machine.table[slot].window.contains { $0.outcome.heldTuple == id.rawValue }
    }

    // MARK: - Changing

    func write(_ fields: [Value], to space: String, lease: UInt64?, until: Transaction.Appearance?) throws(Failure)
        -> TupleID
    {
        try SpaceName.validate(space)
        let tuple = Transaction.TupleExpression(fields.map { .value($0) })
        let lease = lease.map(Timeout.milliseconds) ?? .forever
        planner.beginSteps()
        do {
            try planner.add(
                .writeHidden(space: space, tuple, lease: lease, until: until ?? .after(milliseconds: 0)), machine)
        } catch { throw error.failure }
        return TupleID(planner.lastID)
    }

    func replace(_ id: TupleID, in space: String, with fields: [Value]) throws(Failure) {
        planner.beginSteps(after: id.rawValue)
        do { try planner.add(.replace(step: 0, .init(fields.map { .value($0) })), machine) } catch {
            throw error.failure
        }
    }

    func remove(_ id: TupleID, from space: String, makesRoom: Bool) throws(Failure) {
        guard let place = try place(of: id, in: space), planner.used.insert(id.rawValue).inserted else { return }
        if case .delayed(_, let mayRemove) = place {
            guard mayRemove else { throw .notYours }
        } else if try !allows(permission(in: space, toTake: true), id) {
            throw Array(space.utf8).withUnsafeBytes { Failure.notAllowed(.take, $0, caller, tuple: true) }
        }
        let memory = machine.footprint(ofTuple: id.rawValue).memory
        if !makesRoom { changes.growth += memory }
        if place == .visible {
            try spend(planner.allowance.priceOfStep(bytes: size(of: id)))
            planner.plan.steps.append(.take(id.rawValue))
        } else {
            changes.growth -= memory
            changes.ended.append(id)
        }
    }

    func hold(_ job: HeldJob) { changes.held = job }
    func putBack(_ id: TupleID, after delay: UInt64) { changes.putBack = (id, delay) }
    func remember(_ returned: ReturnedJobs) { changes.returned = returned }

    func run(_ steps: [Transaction.Step]) throws(Failure) {
        if let failure = Transaction([.init(.always, steps)]).refusal { throw failure }
        planner.beginSteps()
        do {
            for step in steps { try planner.add(step, machine) }
            try planner.checkRecords(machine)
        } catch { throw error.failure }
    }

    var shortage: Failure? {
        guard machine.memoryLimit > 0 || machine.diskLimit > 0 else { return nil }
        let growth = machine.growth(planner.plan, keepsReply: false) + Footprint(memory: changes.growth)
        return machine.refusalToKeep(growth, in: room, for: caller)
    }

    func discard() {
        planner = TransactionPlanner(after: machine.lastTupleID, caller: caller, alternative: 0, planner.allowance)
        changes = JobChanges()
    }

    // MARK: - Shared parts

    private func number(of space: String) -> UInt16? {
        var name = space
        return name.withUTF8 { machine.tuples.spaces.number(of: UnsafeRawBufferPointer($0)) }
    }

    private func size(of id: TupleID) -> Int { machine.tuples.with(id.rawValue) { $1.count } ?? 0 }

    private func permission(in space: String, toTake: Bool) throws(Failure) -> Permission {
        guard machine.rights.hasPolicies else { return .everything }
        do { return try planner.permission(toTake, in: space, machine) } catch { throw error.failure }
    }

    private func allows(_ permission: Permission, _ id: TupleID) throws(Failure) -> Bool {
        try spend(permission.price)
        return permission.isEverything || planner.isAllowed(id.rawValue, permission, machine)
    }

    private func spend(_ price: Int) throws(Failure) {
        guard planner.allowance.spend(price) else { throw planner.allowance.failure }
    }
}

extension TransactionPlanner.Stop {
    /// Only a guard stops with `noMatch`, and verbs have none.
    fileprivate var failure: Failure {
        if case .failed(let failure) = self { failure } else { .unexpected(.noMatch) }
    }
}
