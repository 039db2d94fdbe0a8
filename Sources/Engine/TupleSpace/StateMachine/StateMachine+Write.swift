import ByteCoding

extension StateMachine {
    /// Writes a tuple. If a waiter matches it, the waiter gets it at once. Otherwise it becomes visible.
    mutating func write(_ write: OperationView.Write, _ command: CommandView, into applied: inout Applied) -> Outcome {
        // An existing space has a valid name.
        let known = tuples.spaces.number(of: write.space)
        guard known != nil || SpaceName.isValid(write.space) else { return .failed(.invalidSpace) }
        guard write.tuple.count <= Limits.tupleBytes else { return .failed(.tupleTooLarge(write.tuple.count)) }
        if let lease = write.lease, lease > Limits.leaseMilliseconds { return .failed(.leaseTooLong(lease)) }
        if let failure = refusal(.write, write.tuple, in: write.space, for: command.who),
            !mutations.contains(.writesAreNotChecked)
        {
            return .failed(failure)
        }
        if let failure = checkRecord(write.tuple, in: write.space, for: command.who) { return .failed(failure) }
        // A space that has tuples needs no new place in the table. This is the usual case.
        let isFilled = known.map { tuples.spaces.sizes[Int($0)] > 0 } ?? false
        guard let space = isFilled ? known : addSpace(write.space, for: command.who) else {
            return .failed(refusalOfSpaces(1, for: command.who) ?? .tooManySpaces)
        }
        let growth = footprint(of: write.tuple, in: write.space, hasLease: write.lease != nil)
        if write.lease != 0, let failure = refusalToKeep(growth, for: command.who) { return .failed(failure) }
        let id = tupleID(after: lastTupleID)
        let position = enter(id, space: write.space, write.tuple, lease: write.lease, caller: command.caller)
        if write.lease == 0 { return .written(id: id, position) }
        FieldKeys.with(tuple: write.tuple, space: write.space) { fields in
            place(id, write, in: space, keys: fields, caller: command.who, into: &applied)
        }
        return .written(id: id, position)
    }

    /// Makes a tuple visible, or gives it to a waiter. This is a separate function: within the closure, the search would copy the whole table.
    private mutating func place(
        _ id: UInt64, _ write: OperationView.Write, in space: UInt16, keys: UnsafeBufferPointer<UInt64>,
        caller: Caller, into applied: inout Applied
    ) {
        let end = leaseEnd(after: write.lease)
        let owner = owner(of: write.tuple, in: space, writtenBy: caller.name, payer: CallerCounts.owner(caller.payer))
        guard waiters.count > 0,
            let waiter = oldestWaiter(matching: write.tuple, in: write.space, keys: keys, after: 0, into: &applied)
        else {
            return tuples.insert(
                id, space: space, tuple: write.tuple, keys: keys, held: false, leaseEnd: end, owner: owner)
        }
        tuples.insert(id, space: space, tuple: write.tuple, keys: keys, held: true, leaseEnd: end, owner: owner)
        // The usual case: without policies, a waiting take that only holds the tuple needs no further checks.
        if !rights.hasPolicies, waiters.with(waiter, \.onlyHolds) == true {
            serve(waiter, id, space: write.space, tuple: write.tuple, into: &applied)
        } else {
            offerAll([id], into: &applied)
        }
    }

    func tupleID(after last: UInt64) -> UInt64 { max(last &+ 1, corrections.idTime(at: wallStamp) << 16) }

    /// Emits the event of a written tuple. A tuple with a lease of 0 has expired already: do not store it.
    mutating func enter(
        _ id: UInt64, space: UnsafeRawBufferPointer, _ tuple: UnsafeRawBufferPointer, lease: UInt64?,
        caller: UnsafeRawBufferPointer
    ) -> Position {
        lastTupleID = id
        note(.written, id)
        let position = emit(.write, id, space: space, caller: caller, tuple: tuple)
        if lease == 0 {
            note(.leaseEnded, id)
            _ = emit(.expire, id, space: space, caller: Self.nobody, tuple: tuple)
        }
        return position
    }

    /// Writes a tuple that stays hidden until the caller offers it, which it must unless the lease is 0.
    mutating func store(
        _ id: UInt64, _ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ number: UInt16,
        lease: UInt64?, caller: UnsafeRawBufferPointer, payer: UInt64 = 0
    ) -> Position {
        let position = enter(id, space: space, tuple, lease: lease, caller: caller)
        if lease == 0 { return position }
        let owner = owner(of: tuple, in: number, writtenBy: caller, payer: payer)
        let end = leaseEnd(after: lease)
        FieldKeys.with(tuple: tuple, space: space) { fields in
            tuples.insert(id, space: number, tuple: tuple, keys: fields, held: true, leaseEnd: end, owner: owner)
        }
        return position
    }

    // MARK: - Replacing tuples

    mutating func replace(
        _ replacement: OperationView.Replacement, _ command: CommandView, into applied: inout Applied
    ) -> Outcome {
        guard SpaceName.isValid(replacement.space) else { return .failed(.invalidSpace) }
        guard replacement.tuple.count <= Limits.tupleBytes else {
            return .failed(.tupleTooLarge(replacement.tuple.count))
        }
        let id = replacement.id
        if let refusal = refusal(.take, ofTuple: id, in: replacement.space, command.who) { return refusal }
        if let failure = refusal(.write, replacement.tuple, in: replacement.space, for: command.who) {
            return .failed(failure)
        }
        if let failure = checkRecord(replacement.tuple, in: replacement.space, replacing: id, for: command.who) {
            return .failed(failure)
        }
        let growth = footprint(ofTuple: id, as: replacement.tuple) - footprint(ofTuple: id)
        if let failure = refusalToKeep(growth, for: command.who) { return .failed(failure) }
        if mutations.contains(.replacementsMove) {
            tuples.remove(id)
            return write(
                .init(space: replacement.space, lease: nil, tuple: replacement.tuple), command, into: &applied)
        }
        let position = exchange(
            id, for: replacement.tuple, space: replacement.space, caller: command.caller,
            payer: CallerCounts.owner(command.who.payer))
        offerAll([id], into: &applied)
        return .written(id: id, position)
    }

    /// Replaces a tuple by another under the same id. The new tuple is hidden until the caller offers it, which it must: waiters may match it.
    mutating func exchange(
        _ id: UInt64, for tuple: UnsafeRawBufferPointer, space: UnsafeRawBufferPointer, caller: UnsafeRawBufferPointer,
        payer: UInt64
    ) -> Position {
        note(.replaced, id)
        tuples.hold(id)
        if mutations.contains(.replacementsForgetTheLease) { tuples.setLeaseEnd(of: id, nil) }
        let number = tuples.spaces.number(of: space)
        tuples.rewrite(id, tuple, owner: number.map { owner(of: tuple, in: $0, writtenBy: caller, payer: payer) } ?? 0)
        return emit(.replace, id, space: space, caller: caller, tuple: tuple)
    }
}
