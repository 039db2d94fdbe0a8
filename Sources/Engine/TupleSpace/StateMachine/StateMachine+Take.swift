import ByteCoding

extension StateMachine {
    /// Takes the oldest matching tuple, or waits for one.
    /// - Parameter milliseconds: how long to reserve the tuple; nil for a take without a reservation.
    mutating func take(
        _ take: OperationView.Take, reserving milliseconds: UInt64? = nil, _ command: CommandView, slot: Int, key: Key?
    ) -> Outcome {
        guard SpaceName.isValid(take.space) else { return .failed(.invalidSpace) }
        if let timeout = take.timeout, timeout > Limits.timeoutMilliseconds {
            return .failed(.timeoutTooLong(timeout))
        }
        if let milliseconds {
            guard milliseconds <= Limits.reservationMilliseconds else {
                return .failed(.reservationTooLong(milliseconds))
            }
            if let failure = refusalToReserve(in: take.space, command.who) { return .failed(failure) }
        }
        let permission = permission(.read, .take, in: take.space, for: command.who)
        if let failure = permission.failure { return .failed(failure) }
        var allowance = work.allowance(for: .init(command.who))
        var (id, bytes) = (UInt64(0), 0)
        let isComplete = search(take.template, in: take.space, .init(), permission, for: command.who, &allowance) {
            found, tuple in
            (id, bytes) = (found, tuple.count)
            return false
        }
        let isPaid = isComplete && allowance.spend(allowance.priceOfCopies(bytes: bytes))
        work.charge(allowance, to: .init(command.who))
        guard isPaid else { return .failed(allowance.failure) }
        let hold: Hold = milliseconds.map { .reservation($0) } ?? (take.holds ? .session : .none)
        if id > 0 { return takeOut(id, hold, caller: command.caller) }
        if take.timeout == 0 { return .noMatch }
        return wait(take, hold, command, slot: slot, key: key)
    }

    /// The search of takes. Calls `visit` with the matching tuples that the caller may have, until it returns false.
    /// - Returns: false if the search gave up: `allowance.failure` says why.
    @inline(__always)
    func search(
        _ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ bounds: TupleTable.Bounds,
        _ permission: Permission, for caller: Caller, _ allowance: inout WorkAllowance,
        _ visit: (UInt64, UnsafeRawBufferPointer) -> Bool
    ) -> Bool {
        // A closure that captures the state machine may copy it.
        if permission.isEverything {
            return tuples.search(
                template, in: space, bounds, within: &allowance, rightsPrice: 0, where: { _ in true }, visit) == nil
        }
        return tuples.search(
            template, in: space, bounds, within: &allowance, rightsPrice: permission.price,
            where: { allows(permission, $0, for: caller) }, visit) == nil
    }

    mutating func takeByID(_ id: UInt64, in space: UnsafeRawBufferPointer, _ command: CommandView) -> Outcome {
        guard SpaceName.isValid(space) else { return .failed(.invalidSpace) }
        if let refusal = refusal(.take, ofTuple: id, in: space, command.who) { return refusal }
        return takeOut(id, caller: command.caller)
    }

    /// The page ends at its limit of tuples or bytes, or when its allowance is used up.
    mutating func takeAll(_ take: OperationView.TakeAll, _ command: CommandView, slot: Int) -> Outcome {
        guard SpaceName.isValid(take.space) else { return .failed(.invalidSpace) }
        guard let (page, template) = take.parts else { return .failed(.malformed(command.operation)) }
        guard (1...Limits.pageTuples).contains(page.limit) else { return .failed(.pageLimit(page.limit)) }
        guard table[slot].keptReplyBytes <= Limits.keptReplyBytes else { return .failed(.keepsTooMuch) }
        let (caller, permission) = (command.who, permission(.read, .take, in: take.space, for: command.who))
        if let failure = permission.failure { return .failed(failure) }
        var reply = ByteWriter()
        reply.write(ReplyCode.tuples)
        reply.write(false)
        reply.write(UInt32(0))
        var taken: [UInt64] = []
        var more = false
        var allowance = work.allowance(for: .init(caller))
        let isComplete = search(template, in: take.space, .init(page), permission, for: caller, &allowance) {
            id, tuple in
            let fits =
                taken.count < page.limit
                && (taken.isEmpty || reply.count + tuple.count + 8 <= Limits.takeAllBytes)
            guard fits else {
                more = true
                return false
            }
            reply.write(id)
            reply.write(raw: tuple)
            taken.append(id)
            return true
        }
        work.charge(allowance, to: .init(caller))
        guard isComplete || !taken.isEmpty else { return .failed(allowance.failure) }
        let left = mutations.contains(.takeAllLeavesOne) && taken.count > 1 ? 1 : 0
        for id in taken.dropLast(left) { _ = takeOut(id, caller: command.caller) }
        if more || !isComplete { reply.bytes[1] = 1 }
        reply.patch(UInt32(taken.count), at: 2)
        return .encoded(reply.bytes)
    }

    mutating func takeOut(_ id: UInt64, _ hold: Hold = .none, caller: UnsafeRawBufferPointer) -> Outcome {
        note(hold == .none ? .taken : .held, id)
        let position = Position(index: appliedIndex, ordinal: ordinal)
        let place = tuples.placeToChange(id)
        // Copying these two values lets the closures below read them while the rest of the state machine changes.
        let (records, names) = (tuples.records, tuples.spaces.names)
        let outcome = place.map { place in
            names[Int(records.label(place))].withUnsafeBytes { space in
                records.withBytes(place) { tuple in
                    ordinal &+= 1
                    ring.append(position, .take, id: id, space: space, caller: caller, tuple: tuple)
                    return taken(by: hold, id, position, tuple, caller: caller)
                }
            }
        }
        if hold == .none { tuples.remove(id) } else { tuples.hold(id) }
        return outcome ?? .noMatch
    }

    /// The outcome of taking a tuple. The tuple must still be in the table.
    mutating func taken(
        by hold: Hold, _ id: UInt64, _ position: Position, _ tuple: UnsafeRawBufferPointer,
        caller: UnsafeRawBufferPointer
    ) -> Outcome {
        switch hold {
        case .none: return .encoded(Self.found(id, position, tuple))
        case .session: return .held(id: id, position)
        case .reservation(let milliseconds):
            let reservation = reserve(id, for: milliseconds, caller: caller)
            return .encoded(Self.reserved(reservation, id, position, tuple))
        }
    }

    // MARK: - Replies

    static func found(_ id: UInt64, _ position: Position, _ tuple: UnsafeRawBufferPointer) -> [UInt8] {
        // An array that grows is faster here than one created with its length, which looks up its type metadata at every call.
        var bytes: [UInt8] = []
        withUnsafeTemporaryAllocation(byteCount: foundHeadBytes + tuple.count, alignment: 8) { memory in
            memory[0] = ReplyCode.found
            memory.storeBytes(of: id.littleEndian, toByteOffset: 1, as: UInt64.self)
            memory.storeBytes(of: position.index.littleEndian, toByteOffset: 9, as: UInt64.self)
            memory.storeBytes(of: position.ordinal.littleEndian, toByteOffset: 17, as: UInt32.self)
            UnsafeMutableRawBufferPointer(rebasing: memory[foundHeadBytes...]).copyMemory(from: tuple)
            bytes.append(contentsOf: UnsafeRawBufferPointer(memory))
        }
        return bytes
    }

    /// The length of a `found` reply before its tuple: the code, the tuple's id and a position.
    static let foundHeadBytes = 1 + 8 + 12

    // MARK: - Held tuples

    /// - Parameter delay: milliseconds until the tuple returns to its place.
    mutating func release(
        _ sequence: UInt64, after delay: UInt64, _ command: CommandView, slot: Int, into applied: inout Applied
    ) -> Outcome {
        guard delay <= Limits.leaseMilliseconds else { return .failed(.delayTooLong(delay)) }
        guard let outcome = table[slot].outcome(sequence), let id = outcome.heldTuple else { return .done }
        if delay > 0, case let failure?? = tuples.with(id, { space, _ in refusalToReserve(in: space, command.who) }) {
            return .failed(failure)
        }
        // Encode the reply now. It must stay the same if the client asks again, even if somebody else has taken the tuple by then.
        table[slot].change(sequence, to: .encoded(encoded(outcome)))
        if delay > 0 {
            _ = reserve(id, for: delay, caller: command.caller)
        } else {
            giveBack([(id, [UInt8](command.caller))], into: &applied)
        }
        return .done
    }

    /// Returns held tuples to their places, and offers each to the waiters.
    /// - Parameter held: the tuples, ascending by id, with the callers who held them.
    mutating func giveBack(_ held: [(id: UInt64, caller: [UInt8])], into applied: inout Applied) {
        for (id, caller) in held {
            if let end = tuples.leaseEnd(of: id), end <= leaseTime, !mutations.contains(.returnsIgnoreTheEnd) {
                endLease(id)
                continue
            }
            note(.gaveBack, id)
            guard let bytes = tuples.with(id, { (space: [UInt8]($0), tuple: [UInt8]($1)) }) else { continue }
            bytes.space.withUnsafeBytes { space in
                bytes.tuple.withUnsafeBytes { tuple in
                    _ = caller.withUnsafeBytes { emit(.giveBack, id, space: space, caller: $0, tuple: tuple) }
                    offerAll([id], into: &applied)
                }
            }
        }
    }
}
