import ByteCoding

/// Plans a verb by the `JobRules`, and then makes its changes. See docs/decisions/jobs.md.
extension StateMachine {
    struct JobPlan {
        var verdict: JobVerdict
        var tuples: TransactionPlan
        var changes: JobChanges
    }

    @inline(never)
    mutating func perform(_ request: JobRequest, _ command: CommandView, slot: Int, into applied: inout Applied)
        -> Outcome
    {
        switch run(request, command, slot: slot, into: &applied) {
        case .failure(let failure):
            if mutations.contains(.refusedEndingsLoseJobs), request.verb == .finish,
                let job = jobs[command.session].job
            {
                remove(hidden: job.tuple)
            }
            return .failed(failure)
        case .success(.waits(let wait)): return self.wait(wait, command, slot: slot)
        case .success(.replies(var reply)):
            guard let take = request.following else { return .job(reply) }
            // The job has ended, so this command must not fail any more. The worker's own take will meet the same refusal.
            if case .success(.replies(let next)) = run(take, command, slot: slot, into: &applied) {
                reply["next"] = next.value
            } else {
                reply["next"] = JobFields.reply(.again).value
            }
            return .job(reply)
        }
    }

    private mutating func run(_ request: JobRequest, _ command: CommandView, slot: Int, into applied: inout Applied)
        -> Result<JobVerdict, Failure>
    {
        var allowance = work.allowance(for: .init(command.who))
        let result = plan(request, for: command.who, session: command.session, &allowance)
        work.charge(allowance, to: .init(command.who))
        if case .success(let plan) = result { execute(plan, command, slot: slot, into: &applied) }
        return result.map(\.verdict)
    }

    /// Not inlined, so that the planner's copy of the state is certainly gone when this returns.
    @inline(never)
    func plan(_ request: JobRequest, for caller: Caller, session: UInt64, _ allowance: inout WorkAllowance)
        -> Result<JobPlan, Failure>
    {
        let caller = request.verb == .repair && caller.isAdmin ? .keeper : caller
        let draft = JobPlanner(self, caller: caller, session: session, allowance)
        defer { allowance = draft.planner.allowance }
        do {
            let verdict = try JobRules.decide(request, draft)
            return .success(JobPlan(verdict: verdict, tuples: draft.planner.plan, changes: draft.changes))
        } catch {
            return .failure(error)
        }
    }

    /// - Returns: nil if the query needs more than the budget, or examines more tuples than `limit`.
    func answer(_ request: JobRequest, for caller: Caller, lookingAt limit: Int, within budget: inout ReadBudget)
        -> Reply?
    {
        var allowance = WorkAllowance(work: budget.left, misses: min(limit, tuples.examinedCandidates))
        let result = plan(request, for: caller, session: 0, &allowance)
        budget.charge(allowance.used)
        if let shortage = allowance.shortage, shortage != .misses || limit < tuples.examinedCandidates { return nil }
        switch result.map(\.verdict) {
        case .success(.replies(let reply)): return .job(reply)
        case .success(.waits): return .noMatch
        case .failure(let failure): return .failed(failure)
        }
    }

    // MARK: - Executing a plan

    /// Written tuples wake waiters. So the job is hidden or gone before that, and returns only afterwards.
    private mutating func execute(_ plan: JobPlan, _ command: CommandView, slot: Int, into applied: inout Applied) {
        for id in plan.changes.ended { remove(hidden: id) }
        if let job = plan.changes.held { hold(job, command, slot: slot) }
        if let returned = plan.changes.returned { jobs[command.session].returned = returned }
        var putBack = plan.changes.putBack
        if let (id, delay) = putBack, !tuples.isHeld(id.rawValue) {
            if delay > 0 { _ = takeOut(id.rawValue, .session, caller: command.caller) } else { putBack = nil }
        }
        if !plan.tuples.steps.isEmpty { _ = execute(plan.tuples, caller: command.caller, into: &applied) }
        guard let (id, delay) = putBack else { return }
        jobs.letGo(id)
        if delay > 0 {
            _ = reserve(id.rawValue, for: delay, caller: command.caller)
        } else {
            giveBack([(id.rawValue, [UInt8](command.caller))], into: &applied)
        }
    }

    private mutating func hold(_ job: HeldJob, _ command: CommandView, slot: Int) {
        let id = job.tuple.rawValue
        if !tuples.isHeld(id) {
            _ = takeOut(id, .session, caller: command.caller)
        } else if let take = table[slot].window.first(where: { $0.outcome.heldTuple == id }) {
            // The job is adopted. Its take keeps the reply, but no longer holds the tuple.
            let reply = encoded(take.outcome)
            table[slot].change(take.sequence, to: .encoded(reply))
        }
        jobs[command.session].job = job
    }

    private mutating func remove(hidden id: TupleID) {
        note(.taken, id.rawValue)
        jobs.letGo(id)
        if let reservation = reservation(of: id) { reservations.remove(reservation) }
        tuples.remove(id.rawValue)
    }

    func reservation(of id: TupleID) -> UInt64? {
        guard reservations.count > 0, let shape = tuples.shape(of: id.rawValue) else { return nil }
        return reservations.id(ofTuple: id.rawValue, in: shape.space)
    }

    /// The schedule that a tuple names; nil unless it is a tick.
    func schedule(ofTick id: UInt64) -> TupleID? {
        tuples.with(id) { _, bytes -> TupleID? in
            // A tick has three small fields, so no job is decoded here.
            guard bytes.first == 3, bytes.count <= 40 else { return nil }
            var reader = ByteReader(bytes)
            return (try? Tuple(from: &reader))?.scheduleOfTick
        } ?? nil
    }

    // MARK: - Waiting

    /// Adds a waiter for each template. As with the guards of a transaction, the first one stands for all.
    private mutating func wait(_ wait: JobWait, _ command: CommandView, slot: Int) -> Outcome {
        let size = wait.templates.count * (wait.space.utf8.count + MemoryCost.waiter)
        if let failure = refusalToWait(command.who) ?? refusalToWait(size, for: command.who) { return .failed(failure) }
        guard table[slot].waiting < Limits.waitersPerSession else { return .failed(.tooManyWaitersInSession) }
        let first = lastWaiterID + 1
        note(.waits, first)
        let (end, asideUntil) = (deadline(wait.timeout), deadline(.milliseconds(JobLimits.settingAside)))
        for (ordinal, template) in wait.templates.enumerated() {
            var writer = ByteWriter()
            template.encode(into: &writer)
            writer.bytes.withUnsafeBytes { template in
                Array(wait.space.utf8).withUnsafeBytes { space in
                    var waiter = WaiterView(
                        command, deadline: ordinal == 0 ? end : WaiterView.forever, key: nil, space: space,
                        template: template)
                    waiter.awaitJob(asideUntil: asideUntil, ordinal: UInt8(ordinal), of: UInt8(wait.templates.count))
                    lastWaiterID += 1
                    waiters.insert(lastWaiterID, waiter)
                }
            }
        }
        table[slot].waiting += 1
        return .pending(waiter: first)
    }

    /// Tells a waiting take of a job or tick that its caller may have. It begins nothing, because its worker may be dead.
    /// - Returns: whether the tuple must still be offered to other waiters.
    mutating func wake(_ waiter: UInt64, _ view: WaiterView, for id: UInt64, into applied: inout Applied) -> Bool {
        var allowance = work.allowance(for: .init(view))
        let setsAside = leaseTime < view.asideUntil && maySetAside(TupleID(id), for: view, &allowance)
        work.charge(allowance, to: .init(view))
        if setsAside {
            _ = takeOut(id, .session, caller: view.caller)
            jobs[view.session].job = HeldJob(setAside: TupleID(id))
        }
        settle(waiter - UInt64(view.ordinal), view, .job(.reply(.again)), keeps: false, into: &applied)
        return !setsAside
    }

    @inline(never)
    private func maySetAside(_ id: TupleID, for view: WaiterView, _ allowance: inout WorkAllowance) -> Bool {
        identify(view) { caller in
            let draft = JobPlanner(self, caller: caller, session: view.session, allowance)
            defer { allowance = draft.planner.allowance }
            return JobRules.maySetAside(id, in: String(decoding: view.space, as: UTF8.self), draft)
        } ?? false
    }
}

extension Outcome {
    static func job(_ reply: JobFields) -> Outcome {
        var writer = ByteWriter(reserving: 256)
        Reply.job(reply).encode(into: &writer)
        return .encoded(writer.bytes)
    }
}
