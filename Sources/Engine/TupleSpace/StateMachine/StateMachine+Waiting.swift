import ByteCoding

/// Takes and transactions that find no match wait in the state machine, so every server has the same waiters.
extension StateMachine {
    mutating func wait(
        _ take: OperationView.Take, _ hold: Hold, _ command: CommandView, slot: Int, key: Key?
    ) -> Outcome {
        let bytes = command.operation.count + MemoryCost.waiter
        if let failure = refusalToWait(command.who) ?? refusalToWait(bytes, for: command.who) {
            return .failed(failure)
        }
        guard table[slot].waiting < Limits.waitersPerSession else { return .failed(.tooManyWaitersInSession) }
        lastWaiterID += 1
        note(.waits, lastWaiterID)
        let deadline = deadline(take.timeout.map { .milliseconds($0) } ?? .forever)
        var waiter = WaiterView(command, deadline: deadline, key: key, space: take.space, template: take.template)
        waiter.hold = hold
        waiters.insert(lastWaiterID, waiter)
        if let key { keys.addPending(lastWaiterID, caller: command.caller, key: key.key) }
        table[slot].waiting += 1
        return .pending(waiter: lastWaiterID)
    }

    mutating func cancel(_ sequence: UInt64, slot: Int, into applied: inout Applied) {
        guard case .pending(let waiter)? = table[slot].outcome(sequence) else { return }
        // Nothing was done under the idempotency key, so it is free again.
        waiters.record(waiter)?.withUnsafeBytes {
            settle(waiter, WaiterView($0), WaiterView($0).emptyOutcome, keeps: false, into: &applied)
        }
    }

    /// Ends a waiter and gives its command an outcome.
    /// - Parameter view: must stay readable after the waiter is removed.
    /// - Parameter keeps: whether the idempotency key remembers the outcome.
    mutating func settle(
        _ waiter: UInt64, _ view: WaiterView, _ outcome: Outcome, keeps: Bool, into applied: inout Applied
    ) {
        forget(waiter, view)
        conclude(waiter, view, outcome, keeps: keeps, into: &applied)
    }

    /// Gives an outcome to the command of a waiter that has been removed already.
    mutating func conclude(
        _ waiter: UInt64, _ view: WaiterView, _ outcome: Outcome, keeps: Bool, into applied: inout Applied
    ) {
        note(.settled, waiter)
        if keeps, view.isKeyed { keep(outcome, caller: view.caller, key: (view.key, view.digest)) }
        if let slot = table.slot(of: view.session) {
            table[slot].waiting -= 1
            if outcome.isBusy {
                table[slot].forget(view.sequence)
            } else {
                table[slot].change(view.sequence, to: outcome)
            }
        }
        repeatReply(outcome, session: view.session, sequence: view.sequence, into: &applied)
    }

    /// Removes a waiter from the table of waiters and from the idempotency keys, but not from its session.
    mutating func forget(_ waiter: UInt64, _ view: WaiterView) {
        if view.isKeyed { keys.removePending(waiter, caller: view.caller, key: view.key) }
        for sibling in 0..<UInt64(view.siblings) { waiters.remove(waiter + sibling) }
    }

    func deadline(_ timeout: Timeout) -> UInt64 {
        guard case .milliseconds(let time) = timeout else { return WaiterView.forever }
        // `.max` stands for no deadline.
        return min(leaseTime.addingReportingOverflow(time).overflow ? .max : leaseTime + time, .max - 1)
    }
}
