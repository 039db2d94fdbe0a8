import ByteCoding

extension StateMachine {
    /// An idempotency key, and the digest of the request that it was used for.
    typealias Key = (key: UnsafeRawBufferPointer, digest: UnsafeRawBufferPointer)

    /// Performs an operation under an idempotency key. The operation runs once, and every repetition gets the same answer. A failure changes nothing
    /// and is not remembered.
    mutating func keyed(
        _ keyed: OperationView.Keyed, _ command: CommandView, slot: Int, into applied: inout Applied
    ) -> Outcome {
        guard IdempotencyRules.isValid(keyBytes: keyed.key.count, digestBytes: keyed.digest.count) else {
            return .failed(.idempotencyKey)
        }
        guard let operation = OperationView(keyed.operation), operation.isKeyable else { return .failed(.notKeyable) }
        var standing = keys.find(caller: command.caller, key: keyed.key, waiters: waiters)
        // A server's key for a user is stored under the whole credential, so that the user pays for it, but cannot fetch its reply.
        let hasPayer = !command.who.payer.isEmpty
        let holder = hasPayer ? command.credential : command.caller
        if hasPayer, standing == nil { standing = keys.find(caller: holder, key: keyed.key, waiters: waiters) }
        switch standing {
        case .replied(let id):
            if keepsTooMuch(slot), keys.record(id, { $0.reply.count > Limits.smallReplyBytes }) == true {
                return .failed(.sharedSessionIsFull)
            }
            return keys.record(id) { record in
                record.digest.isSame(as: keyed.digest)
                    ? .encoded([UInt8](record.reply)) : .failed(.idempotencyMismatch)
            } ?? .failed(.idempotencyMismatch)
        case .pending(let waiter): return adopt(waiter, keyed, command, slot: slot, into: &applied)
        case nil: break
        }
        let full = refusal(
            for: command.who.charged, having: keys.shares[CallerCounts.key(command.who.charged.name)], of: keys.count,
            limit: Limits.idempotencyKeys, .idempotencyFull)
        if let full { return .failed(full) }
        if replyAddsMemory(operation) || hasManyKeys(command.who.charged),
            let failure = refusalToKeepReply(for: command.who)
        {
            return .failed(failure)
        }
        let outcome = perform(operation, command, slot: slot, key: (keyed.key, keyed.digest), into: &applied)
        keep(outcome, caller: holder, key: (keyed.key, keyed.digest))
        return outcome
    }

    /// Even keys with empty replies can fill a small memory.
    private func hasManyKeys(_ caller: Caller) -> Bool {
        rights.hasPolicies && featureLevel >= FeatureLevels.payers && !caller.looksAfterTheCluster
            && keys.shares[CallerCounts.key(caller.name)] >= Limits.idempotencyKeysBeyondShare
    }

    /// Remembers an outcome under a key, unless it is a failure or still pending.
    mutating func keep(_ outcome: Outcome, caller: UnsafeRawBufferPointer, key: Key) {
        switch outcome {
        case .pending: return
        case .encoded(let bytes) where bytes.first == ReplyCode.failed: return
        default: break
        }
        let expiry = leaseTime.addingReportingOverflow(Limits.idempotencyLifetimeMilliseconds)
        encoded(outcome).withUnsafeBytes { reply in
            keys.addReply(
                expiry: expiry.overflow ? .max : expiry.partialValue, digest: key.digest, caller: caller, key: key.key,
                reply: reply)
        }
    }

    /// Handles a request that already waits and was sent again in another session. The new session gets the answer, and the request goes on waiting
    /// even if the earlier session ends.
    private mutating func adopt(
        _ waiter: UInt64, _ keyed: OperationView.Keyed, _ command: CommandView, slot: Int, into applied: inout Applied
    ) -> Outcome {
        let owner = waiters.with(waiter) { waiter in
            (session: waiter.session, sequence: waiter.sequence, isSame: waiter.digest.isSame(as: keyed.digest))
        }
        guard let owner, owner.isSame else { return .failed(.idempotencyMismatch) }
        guard table[slot].waiting < Limits.waitersPerSession || owner.session == command.session else {
            return .failed(.tooManyWaitersInSession)
        }
        let superseded = Outcome.failed(.superseded)
        if let previous = table.slot(of: owner.session) {
            table[previous].waiting -= 1
            table[previous].change(owner.sequence, to: superseded)
        }
        repeatReply(superseded, session: owner.session, sequence: owner.sequence, into: &applied)
        waiters.setOwner(waiter, session: command.session, sequence: command.sequence)
        table[slot].waiting += 1
        note(.waits, waiter)
        return .pending(waiter: waiter)
    }
}
