import TupleSpace

// Refusals for lack of work or memory. They must change no tuple, and no idempotency key may remember them.

extension NaiveModel {
    /// Performs one part of an entry. Without a report, nothing is refused.
    mutating func following(_ report: LimitReport?, _ part: (inout NaiveModel) -> Void) {
        guard let report else { return part(&self) }
        audit = LimitAudit(report, level: toldLevel, hasPolicies: !rights.policies.isEmpty)
        // A refused waiter has no effect on the others, so it does not matter when it ends.
        let all = waiters
        for waiter in all {
            guard let failure = report.refusals[waiter.name] else { continue }
            let requests = ([waiter] + all.filter { $0.caller == waiter.caller }).map(\.operation)
            audit?.judge(failure, of: requests, hasWaited: true, among: items)
            waiters.removeAll { $0.name == waiter.name }
            refuse(waiter.name, failure, hasWaited: true)
        }
        part(&self)
        brokenLimit = brokenLimit ?? audit?.finding
        audit = nil
    }

    /// - Returns: whether the state machine has refused this new command.
    mutating func refuses(_ operation: Operation, _ name: CommandName) -> Bool {
        guard let failure = audit?.report.refusals[name] else {
            if case .write = operation, waiters.isEmpty { audit?.notePlainWrite() }
            return false
        }
        // The model knows exactly how much memory a verb needs.
        if case .job = operation, failure.code == .limitReached { return false }
        audit?.judge(failure, of: [operation], hasWaited: false, among: items)
        refuse(name, failure, hasWaited: false)
        return true
    }

    private mutating func refuse(_ name: CommandName, _ failure: Failure, hasWaited: Bool) {
        refusalsByLimits[failure.code, default: 0] += 1
        guard failure.code == .busy || failure.code == .sessionWindowFull && !hasWaited else {
            return settle(name.session, name.sequence, .failed(failure))
        }
        // The client may send the command again under its number.
        sessions[name.session]?.replies[name.sequence] = nil
        performed.remove(name)
        turnAway(name, failure.code)
    }
}

extension NaiveModel.Waiter {
    fileprivate var name: NaiveModel.CommandName { .init(session: session, sequence: sequence) }

    fileprivate var operation: Operation {
        transaction.map { .statement($0) } ?? .take(space: space, template: template, timeout: .forever, holds: holds)
    }
}
