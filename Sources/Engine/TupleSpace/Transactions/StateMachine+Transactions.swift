import ByteCoding

extension StateMachine {
    mutating func perform(
        _ transaction: Transaction, _ bytes: UnsafeRawBufferPointer, _ command: CommandView, slot: Int, key: Key?,
        into applied: inout Applied
    ) -> Outcome {
        if let failure = transaction.refusal { return .failed(failure) }
        let isFull = table[slot].keptReplyBytes > Limits.keptReplyBytes
        guard !isFull || isShared(slot) else { return .failed(.keepsTooMuch) }
        var allowance = work.allowance(for: .init(command.who))
        let verdict = plan(transaction, for: command.who, &allowance)
        work.charge(allowance, to: .init(command.who))
        switch verdict {
        case .noMatch: break
        case .failed(let failure): return .failed(failure)
        case .planned(let plan):
            guard !isFull || plan.replyBytes <= Limits.smallReplyBytes else { return .failed(.sharedSessionIsFull) }
            if let failure = refusalToKeep(growth(plan, keepsReply: key != nil), for: command.who) {
                return .failed(failure)
            }
            return execute(plan, caller: command.caller, into: &applied)
        }
        if transaction.timeout == .none { return .noMatch }
        return wait(transaction, bytes, command, slot: slot, key: key)
    }

    // MARK: - Executing a plan

    /// Does all steps of a plan, and only then offers the written tuples to waiters.
    mutating func execute(
        _ plan: TransactionPlan, caller: UnsafeRawBufferPointer, into applied: inout Applied
    ) -> Outcome {
        note(.transaction, UInt64(plan.alternative) << 32 | UInt64(plan.steps.count))
        var reply = ByteWriter(reserving: plan.replyBytes + 4)
        reply.write(ReplyCode.statement)
        reply.write(UInt8(plan.alternative))
        reply.writeVarint(UInt64(plan.steps.count))
        var offered: [UInt64] = []
        var hidden: [(id: UInt64, milliseconds: UInt64, isByClock: Bool)] = []
        var held: UInt64?
        for step in plan.steps {
            switch step {
            case .nothing: reply.write(ReplyCode.done)
            case .read(let id):
                let position = lastPosition
                let found = tuples.with(id) { _, tuple in Self.found(id, position, tuple) }
                reply.write(raw: found ?? [])
            // Change the state machine before the call of `encode`. As an argument of that call, the change would copy all tables.
            case .take(let id):
                let taken = takeOut(id, caller: caller)
                encode(taken, into: &reply)
            case .hold(let id):
                let taken = takeOut(id, .session, caller: caller)
                encode(taken, into: &reply)
                held = id
            case .write(let id, let space, let tuple, let asked, let delay, let isByClock):
                let lease = revokeTokens(by: tuple, in: space, caller: caller) ? 0 : asked
                if lease != 0, delay == 0 { offered.append(id) }
                if lease != 0, delay > 0 { hidden.append((id, delay, isByClock)) }
                let position = write(id, space, tuple, lease, caller: caller, payer: plan.payer)
                encode(.written(id: id, position), into: &reply)
            case .replace(let id, let tuple):
                offered.append(id)
                let position = replace(id, tuple, caller: caller, payer: plan.payer)
                encode(.written(id: id, position), into: &reply)
            }
        }
        // Reservations use up ids. So they come after all writes, whose ids the plan has fixed.
        for (id, delay, isByClock) in hidden { hide(id, for: delay, isByClock: isByClock, caller: caller) }
        offerAll(mutations.contains(.statementsShowOne) ? Array(offered.prefix(1)) : offered, into: &applied)
        return held.map { .holding(id: $0, reply: reply.bytes) } ?? .encoded(reply.bytes)
    }

    /// Hides a tuple that was just written, as if somebody had reserved it. The event tells subscribers that it is not visible yet.
    private mutating func hide(_ id: UInt64, for milliseconds: UInt64, isByClock: Bool, caller: UnsafeRawBufferPointer)
    {
        guard let bytes = tuples.with(id, { (space: [UInt8]($0), tuple: [UInt8]($1)) }) else { return }
        bytes.space.withUnsafeBytes { space in
            bytes.tuple.withUnsafeBytes { tuple in
                _ = emit(.take, id, space: space, caller: caller, tuple: tuple)
            }
        }
        _ = reserve(id, for: milliseconds, isByClock: isByClock, caller: caller)
    }

    private mutating func write(
        _ id: UInt64, _ space: String, _ tuple: [UInt8], _ lease: UInt64?, caller: UnsafeRawBufferPointer, payer: UInt64
    ) -> Position {
        Array(space.utf8).withUnsafeBytes { space in
            tuple.withUnsafeBytes { tuple in
                guard let number = addSpace(space, ownedBy: caller) else {
                    preconditionFailure("the plan has room for its spaces")
                }
                return store(id, tuple, in: space, number, lease: lease, caller: caller, payer: payer)
            }
        }
    }

    private mutating func replace(_ id: UInt64, _ tuple: [UInt8], caller: UnsafeRawBufferPointer, payer: UInt64)
        -> Position
    {
        let space = tuples.with(id) { space, _ in [UInt8](space) } ?? []
        return tuple.withUnsafeBytes { tuple in
            space.withUnsafeBytes { exchange(id, for: tuple, space: $0, caller: caller, payer: payer) }
        }
    }

    // MARK: - Waiting

    /// Adds a waiter for each guard that can find a tuple later. The first one stands for the whole transaction.
    private mutating func wait(
        _ transaction: Transaction, _ bytes: UnsafeRawBufferPointer, _ command: CommandView, slot: Int, key: Key?
    ) -> Outcome {
        let guards = transaction.alternatives.enumerated().compactMap { number, alternative in
            alternative.guarded.looksFor.map { (number, $0.space, $0.template) }
        }
        // The waiter of each guard stores the whole transaction.
        let size = guards.count * (bytes.count + MemoryCost.waiter)
        if let failure = refusalToWait(command.who) ?? refusalToWait(size, for: command.who) { return .failed(failure) }
        guard table[slot].waiting < Limits.waitersPerSession else { return .failed(.tooManyWaitersInSession) }
        let first = lastWaiterID + 1
        note(.waits, first)
        for (ordinal, (number, space, template)) in guards.enumerated() {
            var writer = ByteWriter()
            template.encode(into: &writer)
            let name = Array(space.utf8)
            writer.bytes.withUnsafeBytes { template in
                name.withUnsafeBytes { name in
                    var waiter = WaiterView(
                        command, deadline: ordinal == 0 ? deadline(transaction.timeout) : WaiterView.forever, key: key,
                        space: name, template: template)
                    waiter.place(
                        in: bytes, alternative: UInt8(number), ordinal: UInt8(ordinal), of: UInt8(guards.count))
                    lastWaiterID += 1
                    waiters.insert(lastWaiterID, waiter)
                }
            }
        }
        waiters.searching.insert(first, transaction, rule: tuples.spaces.rule)
        if let key { keys.addPending(first, caller: command.caller, key: key.key) }
        table[slot].waiting += 1
        return .pending(waiter: first)
    }

    /// Tries to run a waiting transaction whose guard matches a hidden tuple.
    /// - Returns: whether the tuple must still be offered to other waiters.
    mutating func trigger(
        _ waiter: UInt64, _ view: WaiterView, _ id: UInt64, into applied: inout Applied
    ) -> Bool {
        let first = waiter - UInt64(view.ordinal)
        guard let transaction = Transaction(encoded: view.transaction, extended: true),
            transaction.alternatives.indices.contains(Int(view.alternative))
        else {
            // This cannot happen: the transaction was decoded before it was stored.
            settle(first, view, .failed(.malformed(view.transaction)), keeps: false, into: &applied)
            return true
        }
        var allowance = work.allowance(for: .init(view))
        let verdict = identify(view) { caller -> TransactionVerdict in
            let verdict = plan(transaction, alternative: Int(view.alternative), for: caller, candidate: id, &allowance)
            guard case .planned(let plan) = verdict else { return verdict }
            return refusalToKeep(growth(plan, keepsReply: view.isKeyed), for: caller).map { .failed($0) } ?? verdict
        }
        if !mutations.contains(.wokenWorkIsFree) { work.charge(allowance, to: .init(view)) }
        switch verdict ?? .failed(.unknownToken) {
        case .noMatch: return true
        case .failed(let failure):
            settle(first, view, .failed(failure), keeps: true, into: &applied)
            return true
        case .planned(let plan):
            // Remove the waiter first, so that the transaction's own tuples cannot match it.
            if mutations.contains(.doneStatementsWait) { waiters.remove(waiter) } else { forget(first, view) }
            let outcome = execute(plan, caller: view.caller, into: &applied)
            conclude(first, view, outcome, keeps: true, into: &applied)
            // A tuple that the transaction left unchanged is offered to other waiters. `execute` has offered a replaced tuple already.
            let isTouched = plan.steps.contains {
                switch $0 {
                case .take(id), .hold(id), .replace(id, _): true
                default: false
                }
            }
            return !isTouched
        }
    }
}

extension Transaction {
    /// Returns nil unless the bytes are exactly one transaction.
    init?(encoded bytes: UnsafeRawBufferPointer, extended: Bool) {
        var reader = ByteReader(bytes)
        guard let transaction = try? Transaction(from: &reader, extended: extended), reader.isAtEnd else { return nil }
        self = transaction
    }

    /// The failure that `apply` returns in any state; nil if there is none.
    var refusal: Failure? {
        if case .milliseconds(let time) = timeout, time > Limits.timeoutMilliseconds { return .timeoutTooLong(time) }
        for alternative in alternatives {
            if let space = alternative.guarded.use?.space, !SpaceName.isValid(space) { return .invalidSpace }
            for step in alternative.steps {
                switch step {
                case .write(let space, _, let lease), .writeHidden(let space, _, let lease, _):
                    if !SpaceName.isValid(space) { return .invalidSpace }
                    if case .milliseconds(let lease) = lease, lease > Limits.leaseMilliseconds {
                        return .leaseTooLong(lease)
                    }
                    if case .writeHidden(_, _, _, .after(let delay)) = step, delay > Limits.leaseMilliseconds {
                        return .delayTooLong(delay)
                    }
                case .take(let space, _), .takeIfAny(let space, _), .read(let space, _), .absent(let space, _):
                    if !SpaceName.isValid(space) { return .invalidSpace }
                case .replace: continue
                }
            }
        }
        return nil
    }
}

extension Transaction.Guard {
    var takes: Bool { if case .take = self { true } else { false } }

    /// The space and the template of the guard. No variable is bound yet.
    var looksFor: (space: String, template: Template)? {
        switch self {
        case .always: nil
        case .take(let space, let expression), .read(let space, let expression), .hold(let space, let expression):
            (space, expression.template { _ in nil })
        }
    }
}

extension Transaction.TemplateExpression {
    /// The template with the values that are known so far.
    func template(_ value: (Transaction.Field) -> Value?) -> Template {
        Template(
            fields.map { field in
                switch field {
                case .plain(let field): field
                case .known(let field): value(field).map { .literal($0) } ?? .any
                case .bind(_, let type): type.map { .type($0) } ?? .any
                }
            })
    }
}
