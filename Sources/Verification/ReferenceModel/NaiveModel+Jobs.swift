import TupleSpace

// Makes the changes that the rules of jobs have noted in a `NaiveJobDraft`.

extension NaiveModel {
    /// - Parameter command: it waits if the verb does.
    mutating func perform(_ request: JobRequest, for command: Waiter, _ who: NaiveRights.Who) {
        do {
            switch try run(request, for: command, who) {
            case .waits(let jobs):
                var waiter = command
                waiter.space = jobs.space
                waiter.jobs = (jobs.templates, asideUntil: leaseTime + JobLimits.settingAside)
                wait(waiter, for: jobs.timeout)
            case .replies(var reply):
                if let take = request.following {
                    let verdict = try? run(take, for: command, who)
                    let next = if case .replies(let next)? = verdict { next } else { JobFields.reply(.again) }
                    reply["next"] = next.value
                }
                finish(command, .job(reply))
            }
        } catch {
            finish(command, .failed(error))
        }
    }

    /// This works only for the present state.
    func answer(_ request: JobRequest, _ who: NaiveRights.Who) -> Reply {
        do {
            guard case .replies(let reply) = try plan(request, in: SessionID(0), who).verdict else { return .noMatch }
            return .job(reply)
        } catch {
            return .failed(error)
        }
    }

    /// Answers a take that has waited for this job or tick.
    /// - Returns: whether the job is set aside for its session.
    mutating func wake(_ waiter: Waiter, for place: Int, asideUntil: UInt64) -> Bool {
        let id = items[place].id
        let setsAside =
            leaseTime < asideUntil
            && JobRules.maySetAside(
                id, in: waiter.space, NaiveJobDraft(self, .init(name: waiter.caller), session: waiter.session))
        if setsAside { hold(HeldJob(setAside: id), for: waiter) }
        finish(waiter, .job(.reply(.again)))
        return setsAside
    }

    private func plan(_ request: JobRequest, in session: SessionID, _ who: NaiveRights.Who) throws(Failure)
        -> (verdict: JobVerdict, changes: NaiveJobDraft.Changes)
    {
        let draft = NaiveJobDraft(self, who, session: session)
        return (try JobRules.decide(request, draft), draft.changes)
    }

    private mutating func run(_ request: JobRequest, for command: Waiter, _ who: NaiveRights.Who) throws(Failure)
        -> JobVerdict
    {
        let (verdict, changes) = try plan(request, in: command.session, who)
        for id in changes.ended {
            letGo(id)
            if let place = place(of: id) { items[place].standing = .gone }
        }
        if let job = changes.held { hold(job, for: command) }
        if let returned = changes.returned { sessions[command.session]?.seat.returned = returned }
        if let (id, delay) = changes.putBack, delay > 0 { hideIfVisible(id, by: who.name) }
        let returning = changes.putBack.flatMap { isHeld($0.tuple) ? $0 : nil }
        _ = make(changes.effects, for: command) { _ in false }
        if let (id, delay) = returning {
            letGo(id)
            giveBack(id, after: delay, who)
        }
        return verdict
    }

    private func isHeld(_ id: TupleID) -> Bool { place(of: id).map { items[$0].standing } == .held }

    private mutating func hideIfVisible(_ id: TupleID, by caller: String) {
        if !isHeld(id), let place = place(of: id) { _ = take(place, holds: true, by: caller) }
    }

    private mutating func hold(_ job: HeldJob, for command: Waiter) {
        hideIfVisible(job.tuple, by: command.caller)
        guard var session = sessions[command.session] else { return }
        // The take of an adopted job no longer holds it.
        session.held = session.held.filter { $0.value != job.tuple }
        session.seat.job = job
        sessions[command.session] = session
    }

    private mutating func letGo(_ id: TupleID) {
        reservations.removeAll { $0.tuple == id }
        if let holder = sessions.first(where: { $0.value.seat.job?.tuple == id }) {
            sessions[holder.key]?.seat.job = nil
        }
    }
}
