import ByteCoding

/// Gives each tuple to the waiter that has waited longest, of those that match it and may have it.
extension StateMachine {
    /// Offers hidden tuples to the waiters, one after the other, and makes each tuple visible that no waiter takes. Tuples that waiting transactions
    /// write meanwhile are offered in the same way.
    mutating func offerAll(_ ids: [UInt64], into applied: inout Applied) {
        offers.append(contentsOf: ids)
        // If a call further up the stack is offering tuples, its loop handles these as well. So a chain of transactions cannot overflow the stack.
        guard !isOffering, !offers.isEmpty else { return }
        isOffering = true
        var next = 0
        while next < offers.count {
            offer(offers[next], into: &applied)
            next += 1
        }
        offers.removeAll(keepingCapacity: offers.count <= 1_024)
        isOffering = false
    }

    /// Offers a tuple to the waiters that match it, oldest first, until one takes it. If none does, the tuple becomes visible.
    private mutating func offer(_ id: UInt64, into applied: inout Applied) {
        guard tuples.isHeld(id), let bytes = tuples.with(id, { (space: [UInt8]($0), tuple: [UInt8]($1)) }) else {
            return
        }
        bytes.space.withUnsafeBytes { space in
            bytes.tuple.withUnsafeBytes { tuple in
                FieldKeys.with(tuple: tuple, space: space) { fields in
                    offer(id, tuple, in: space, keys: fields, into: &applied)
                }
            }
        }
    }

    private mutating func offer(
        _ id: UInt64, _ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer,
        keys: UnsafeBufferPointer<UInt64>, into applied: inout Applied
    ) {
        var last: UInt64 = 0
        while waiters.count > 0,
            let waiter = oldestWaiter(matching: tuple, in: space, keys: keys, after: last, into: &applied)
        {
            guard give(id, to: waiter, space: space, tuple: tuple, into: &applied) else { return }
            last = waiter
        }
        tuples.unhold(id, tuple, keys: keys)
    }

    /// Ends the waiters that cannot pay for their comparison: one that went on waiting would have missed a tuple.
    mutating func oldestWaiter(
        matching tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, keys: UnsafeBufferPointer<UInt64>,
        after last: UInt64, into applied: inout Applied
    ) -> UInt64? {
        if acknowledgements.hasWaiters { removeAcknowledgedWaiters() }
        while true {
            var refused: [(waiter: UInt64, failure: Failure)] = []
            let oldest = waiters.oldest(matching: tuple, in: space, keys: keys, after: last, &work, refusing: &refused)
            for (waiter, failure) in refused {
                waiters.record(waiter)?.withUnsafeBytes { record in
                    let view = WaiterView(record)
                    settle(waiter - UInt64(view.ordinal), view, .failed(failure), keeps: false, into: &applied)
                }
            }
            // The match may be another guard of a transaction that has just ended.
            guard !refused.isEmpty, let oldest, waiters.records.place(of: oldest) == nil else { return oldest }
        }
    }

    /// - Returns: whether the tuple must still be offered to other waiters.
    private mutating func give(
        _ id: UInt64, to waiter: UInt64, space: UnsafeRawBufferPointer, tuple: UnsafeRawBufferPointer,
        into applied: inout Applied
    ) -> Bool {
        guard let record = waiters.record(waiter) else { return true }
        return record.withUnsafeBytes { record in
            let view = WaiterView(record)
            switch admission(view, tuple, in: space) {
            case .passedOver: return true
            case .over(let failure):
                settle(waiter - UInt64(view.ordinal), view, .failed(failure), keeps: false, into: &applied)
                return true
            case .admitted: break
            }
            if view.awaitsJob { return wake(waiter, view, for: id, into: &applied) }
            if view.isTransaction { return trigger(waiter, view, id, into: &applied) }
            serve(waiter, id, space: space, tuple: tuple, into: &applied)
            // If the waiter's session or reservation does not hold the tuple, it is gone for good.
            if view.hold == .none { tuples.remove(id) }
            return false
        }
    }

    /// Answers a waiter with a tuple. The tuple must be hidden already.
    mutating func serve(
        _ waiter: UInt64, _ id: UInt64, space: UnsafeRawBufferPointer, tuple: UnsafeRawBufferPointer,
        into applied: inout Applied
    ) {
        note(.taken, id)
        waiters.record(waiter)?.withUnsafeBytes { record in
            let view = WaiterView(record)
            let position = emit(.take, id, space: space, caller: view.caller, tuple: tuple)
            let outcome = taken(by: view.hold, id, position, tuple, caller: view.caller)
            settle(waiter, view, outcome, keeps: true, into: &applied)
        }
    }

    // MARK: - Rights of waiters

    private enum Admission {
        case admitted
        /// The waiter may not have this tuple, and goes on waiting.
        case passedOver
        case over(Failure)
    }

    /// Whether a waiter may have a tuple, by the rights that hold now.
    private func admission(
        _ waiter: WaiterView, _ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer
    ) -> Admission {
        switch waiter.hold {
        case .session: break
        case .none, .reservation:
            if waiter.hold != .none, let failure = refusalToReserve(in: space, Caller(name: waiter.caller)) {
                return .over(failure)
            }
            if let slot = table.slot(of: waiter.session), keepsTooMuch(slot) { return .over(.keepsTooMuch) }
        }
        guard rights.hasPolicies || waiter.isMarked || waiter.isKeyed else { return .admitted }
        let verdict = identify(waiter) { caller -> Admission in
            // The plan of a transaction checks its rights.
            if waiter.isTransaction || mutations.contains(.waitersAreNotChecked) { return .admitted }
            let permission = permission(.read, .take, in: space, for: caller)
            if let failure = permission.failure { return .over(failure) }
            guard allows(permission, tuple, for: caller) else { return .passedOver }
            guard waiter.isKeyed, waiter.hold != .none || mayHavePosts(space) else { return .admitted }
            return refusalToKeepReply(for: caller).map { .over($0) } ?? .admitted
        }
        return verdict ?? (mutations.contains(.removedTokensWait) ? .admitted : .over(.unknownToken))
    }

    /// Calls `body` with the caller who waits. Returns nil if the cluster no longer knows the caller's token.
    func identify<Result>(_ waiter: WaiterView, _ body: (Caller) -> Result) -> Result? {
        waiter.isMarked ? identify(waiter.credential, body) : body(Caller(name: waiter.caller))
    }

    /// Whether a session has so many unacknowledged replies that it must acknowledge some before it gets more.
    func keepsTooMuch(_ slot: Int) -> Bool {
        guard featureLevel >= FeatureLevels.released else { return false }
        return table[slot].keptReplyBytes > Limits.keptReplyBytes || keepsMoreThanOthers(table[slot])
    }

    /// Whether different users send commands in a session, as in a server's own. One user's large replies must not keep the others from writing.
    func isShared(_ slot: Int) -> Bool {
        featureLevel >= FeatureLevels.workBudget && rights.hasPolicies && table[slot].caller.isEmpty
    }

    /// Whether a command may run although its session keeps too much. It then still needs a small reply.
    func passesFullSession(_ command: CommandView, slot: Int) -> Bool {
        if [.cancel, .release, .releaseLater].contains(command.code) { return true }
        guard isShared(slot) else { return false }
        var operation = OperationView(command.operation)
        if case .keyed(let keyed)? = operation { operation = OperationView(keyed.operation) }
        switch operation {
        case .write?, .statement?, .renew?, .replace?, .reservation?: return true
        case .job(let request)?: return !request.needsSession && request.arguments["jobs"] == nil
        default: return false
        }
    }
}
