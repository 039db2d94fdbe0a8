import ByteCoding

extension StateMachine {
    mutating func openSession(_ command: CommandView, into applied: inout Applied) {
        guard case .openSession(let timeout)? = OperationView(command.operation) else {
            return reply(.failed(.malformed(command.operation)), to: command, into: &applied)
        }
        guard Limits.sessionTimeoutMilliseconds.contains(timeout) else {
            return reply(.failed(.sessionTimeout(timeout)), to: command, into: &applied)
        }
        if table.slot(of: command.session) == nil {
            // A session that has ended never opens again: this command is a late repetition.
            guard !table.ended.contains(command.session) else {
                return reply(.failed(.sessionExpired), to: command, into: &applied)
            }
            if let failure = refusalToOpen(command.who) {
                return reply(.failed(failure), to: command, into: &applied)
            }
            note(.sessionOpened, command.session)
            table.open(
                Session(id: command.session, timeoutMilliseconds: timeout, caller: [UInt8](command.caller)))
            applied.sessionsOpened.append((SessionID(command.session), timeout))
        }
        reply(.done, to: command, into: &applied)
    }

    /// Removes a waiter without a reply. Its idempotency key is free again.
    private mutating func abandon(_ waiter: UInt64) {
        waiters.record(waiter)?.withUnsafeBytes { forget(waiter, WaiterView($0)) }
    }

    /// Ends several sessions. All their waiters are removed before any held tuple returns, so that no tuple is offered to a session that is ending.
    /// The tuples return oldest first. Then the last wills of the sessions that died are carried out.
    /// - Parameter haveDied: false if a client ends its own session.
    mutating func endSessions(_ ids: [UInt64], haveDied: Bool, into applied: inout Applied) {
        var held: [(id: UInt64, caller: [UInt8])] = []
        var left: [LastWillTable.LastWill] = []
        for id in ids {
            guard let slot = table.slot(of: id) else { continue }
            note(.sessionEnded, id)
            for command in table[slot].window {
                switch command.outcome {
                case .pending(let waiter):
                    note(.abandoned, waiter)
                    abandon(waiter)
                case .held(let id, _), .holding(let id, _): held.append((id, table[slot].caller))
                default: break
                }
            }
            if let job = jobs[id].job { held.append((job.tuple.rawValue, table[slot].caller)) }
            jobs[id] = JobSeat()
            let hasDied = haveDied || mutations.contains(.cleanEndsLeaveTuples)
            if let lastWill = lastWills.remove(id), hasDied { left.append(lastWill) }
            table.close(id)
            applied.sessionsEnded.append(SessionID(id))
        }
        held.sort { $0.id < $1.id }
        giveBack(held, into: &applied)
        if mutations.contains(.failureTuplesAreLost) { left.removeAll() }
        if mutations.contains(.failureTuplesComeTwice) { left += left }
        for lastWill in left { carryOut(lastWill, into: &applied) }
    }
}
