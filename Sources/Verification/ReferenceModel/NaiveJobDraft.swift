import TupleSpace

/// The model's `JobDraft`. The rules are those of the state machine, but their searches, changes and memory are the model's own.
///
/// It knows no policies, and so no shares of the memory.
final class NaiveJobDraft: JobDraft {
    struct Changes {
        var effects: [NaiveTransaction.Effect] = []
        /// Hidden tuples to remove.
        var ended: [TupleID] = []
        var held: HeldJob?
        var putBack: (tuple: TupleID, delay: UInt64)?
        var returned: ReturnedJobs?
        var growth = 0
    }

    private(set) var changes = Changes()
    var room = JobRoom.usual
    private let model: NaiveModel
    private let who: NaiveRights.Who
    private let session: NaiveModel.SessionState?
    private let items: [NaiveModel.Item]

    init(_ model: NaiveModel, _ who: NaiveRights.Who, session: SessionID) {
        self.model = model
        self.who = who
        self.session = model.sessions[session]
        items = model.items.filter { $0.standing != .gone }
    }

    var now: UInt64 { model.wallStamp }
    var featureLevel: UInt32 { model.toldLevel }
    var mutations: TupleMutations { model.jobMutations }
    var user: [UInt8] { Array(who.name.utf8) }
    var mayRepair: Bool { who.isAdmin }
    var seat: JobSeat { session?.seat ?? JobSeat() }

    // MARK: - Reading

    private func item(_ id: TupleID) -> NaiveModel.Item? { items.first { $0.id == id } }

    func find(_ template: [TemplateField], in space: String, _ page: Page, toTake: Bool) -> [TupleID] {
        let template = Template(template)
        let found = items.filter {
            $0.standing == .visible && $0.space == space && page.naivelyCovers($0.id) && template.matches($0.tuple)
        }
        return (page.order == .newest ? found.reversed() : found).prefix(page.limit).map(\.id)
    }

    func fields(of id: TupleID) throws(Failure) -> [Value] {
        guard let item = item(id) else { throw Failure(.malformed, "") }
        return item.tuple.fields
    }

    func place(of id: TupleID, in space: String) -> JobPlace? {
        guard let item = item(id), item.space == space else { return nil }
        guard let reservation = model.reservations.first(where: { $0.tuple == id }) else {
            return item.standing == .visible ? .visible : .held
        }
        return .delayed(
            milliseconds: model.rest(of: reservation),
            mayRemove: who.isAdmin || ["", who.name].contains(reservation.caller))
    }

    func exists(_ id: TupleID, in space: String) -> Bool { item(id)?.space == space }

    func delayed(in space: String, after id: TupleID, limit: Int) -> [TupleID] {
        Array(model.reservations.map(\.tuple).filter { $0 > id && exists($0, in: space) }.sorted().prefix(limit))
    }

    func hiddenTicks(in space: String) -> [TupleID] {
        items.filter { $0.standing == .held && $0.space == space && $0.tuple.fields.count == 3 }.map(\.id)
    }

    func ticks(of schedule: TupleID, in space: String) -> [TupleID] {
        let all = items.filter { $0.space == space && $0.tuple.scheduleOfTick == schedule }
        let held = all.map(\.id).filter { place(of: $0, in: space) == .held }
        let delayed = all.filter { $0.standing != .visible && !held.contains($0.id) }.suffix(JobLimits.ticks)
        let visible = all.filter { $0.standing == .visible }.prefix(JobLimits.ticks)
        let found = visible + delayed.filter { $0.leaseEnd ?? .max > model.leaseTime }
        return found.isEmpty ? held : found.map(\.id)
    }

    func counts(of space: String) throws(Failure) -> SpaceCounts {
        guard case .counts(let counts) = model.answer(.counts(space: space), at: model.index) else {
            throw Failure(.notAllowed, "")
        }
        return counts
    }

    func time(of id: TupleID) -> UInt64 { model.place(of: id).map { model.items[$0].written } ?? 0 }

    func holder(of id: TupleID) -> (job: HeldJob, isCallers: Bool)? {
        for session in model.sessions.values {
            guard let job = session.seat.job, job.tuple == id || job.ticket == id else { continue }
            return (job, ["", who.name].contains(session.caller))
        }
        return nil
    }

    func load(of worker: [UInt8]) -> WorkerLoad {
        let jobs = model.sessions.values.compactMap(\.seat.job).filter { !worker.isEmpty && $0.worker == worker }
        var load = WorkerLoad()
        (load.jobs, load.jobsAlone) = (jobs.count, jobs.count(where: \.isAlone))
        return load
    }

    func jobs(of worker: [UInt8]) -> [(job: HeldJob, space: String)] {
        let jobs = model.sessions.values.compactMap(\.seat.job).filter { !worker.isEmpty && $0.worker == worker }
        return jobs.sorted { $0.tuple < $1.tuple }.map { ($0, item($0.tuple)?.space ?? "") }
    }

    func isHeldByTake(_ id: TupleID) -> Bool { session?.held.values.contains(id) ?? false }

    // MARK: - Changing

    private var nextID: TupleID {
        let written = changes.effects.count { if case .write = $0 { true } else { false } }
        return TupleID(model.nextID.rawValue + UInt64(written))
    }

    private func isChanged(_ id: TupleID) -> Bool {
        changes.ended.contains(id) || changes.effects.contains { $0.changes(id) }
    }

    private func add(_ effect: NaiveTransaction.Effect) {
        changes.effects.append(effect)
        switch effect {
        case .write(_, _, let tuple, let lease, _): changes.growth += lease == .none ? 0 : tuple.naiveMemory
        case .take(let seen): changes.growth -= seen.tuple.naiveMemory
        case .replace(let seen, let tuple): changes.growth += tuple.naiveMemory - seen.tuple.naiveMemory
        case .nothing, .read, .hold: return
        }
    }

    func write(_ fields: [Value], to space: String, lease: UInt64?, until: Transaction.Appearance?) -> TupleID {
        let id = nextID
        add(
            .write(
                id: id, space: space, Tuple(fields), lease: lease.map(Timeout.milliseconds) ?? .forever, until: until))
        return id
    }

    func replace(_ id: TupleID, in space: String, with fields: [Value]) {
        if let item = item(id) { add(.replace(item.seen, Tuple(fields))) }
    }

    func remove(_ id: TupleID, from space: String, makesRoom: Bool) throws(Failure) {
        guard let item = item(id), let place = place(of: id, in: space), !isChanged(id) else { return }
        if case .delayed(_, mayRemove: false) = place { throw Failure(.notAllowed, "") }
        if place == .visible { changes.effects.append(.take(item.seen)) } else { changes.ended.append(id) }
        if makesRoom { changes.growth -= item.tuple.naiveMemory }
    }

    func hold(_ job: HeldJob) { changes.held = job }
    func putBack(_ id: TupleID, after delay: UInt64) { changes.putBack = (id, delay) }
    func remember(_ returned: ReturnedJobs) { changes.returned = returned }

    func run(_ steps: [Transaction.Step]) throws(Failure) {
        let seen = items.filter { $0.standing == .visible && !isChanged($0.id) }.map(\.seen)
        let verdict = NaiveTransaction.verdict(on: Transaction([.init(.always, steps)]), seeing: seen, nextID: nextID)
        guard case .done(_, let effects) = verdict else { throw Failure(.statementFailed, "") }
        effects.forEach(add)
    }

    var shortage: Failure? {
        let limit = min(Int(clamping: model.memoryLimit), .max / 2)
        guard limit > 0, changes.growth > 0 else { return nil }
        let total = items.reduce(changes.growth) { $0 + $1.tuple.naiveMemory }
        switch room {
        case .usual: return total <= limit - (who.isAdmin ? 0 : limit / 16) ? nil : Failure(.limitReached, "")
        // The notice about a postponed schedule has this message.
        case .reserve: return total <= limit / 8 * 9 ? nil : .jobsFillMemory
        case .essential: return nil
        }
    }

    func discard() { changes = Changes() }
}

extension Tuple {
    /// The encoding, 60 bytes for the tuple, and 40 for each field.
    fileprivate var naiveMemory: Int { fields.reduce(1 + 60) { $0 + $1.encodedByteCount + 40 } }
}
