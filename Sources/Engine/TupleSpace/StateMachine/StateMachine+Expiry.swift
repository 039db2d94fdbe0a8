import ByteCoding

extension StateMachine {
    /// The caller of events that nobody caused.
    static var nobody: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: nil, count: 0) }

    /// The lease time at which a lease that begins now will end. It stays below `noLease`, which stands for a lease without end.
    func leaseEnd(after milliseconds: UInt64) -> UInt64 {
        let end = leaseTime.addingReportingOverflow(milliseconds)
        return end.overflow ? TupleTable.noLease - 1 : min(end.partialValue, TupleTable.noLease - 1)
    }

    /// `map` would copy the state for its closure.
    func leaseEnd(after lease: UInt64?) -> UInt64? {
        guard let lease else { return nil }
        return leaseEnd(after: lease) as UInt64
    }

    mutating func renew(_ renewal: OperationView.Renewal, _ command: CommandView, into applied: inout Applied)
        -> Outcome
    {
        guard SpaceName.isValid(renewal.space) else { return .failed(.invalidSpace) }
        if let lease = renewal.lease, lease > Limits.leaseMilliseconds { return .failed(.leaseTooLong(lease)) }
        if let refusal = refusal(.write, ofTuple: renewal.id, in: renewal.space, command.who) {
            if case .noMatch = refusal, mutations.contains(.goneTuplesAreRenewed) { return .done }
            return refusal
        }
        if let failure = refusalToRenew(renewal, for: command.who) { return .failed(failure) }
        note(.leased, renewal.id)
        if !mutations.contains(.renewalsKeepTheEnd) {
            tuples.setLeaseEnd(of: renewal.id, leaseEnd(after: renewal.lease))
        }
        if renewal.lease == 0 { endLease(renewal.id) }
        return .done
    }

    /// Whether a tuple is visible in a space and its lease has not ended. One entry ends only so many leases, so visible tuples may be overdue.
    func isPresent(_ id: UInt64, in space: UnsafeRawBufferPointer) -> Bool {
        guard tuples.isVisible(id, in: space) else { return false }
        return tuples.leaseEnd(of: id).map { $0 > leaseTime } ?? true
    }

    /// Removes a tuple because its lease has ended.
    mutating func endLease(_ id: UInt64) {
        note(.leaseEnded, id)
        _ = tuples.with(id) { space, tuple in
            let position = Position(index: appliedIndex, ordinal: ordinal)
            ordinal &+= 1
            ring.append(position, .expire, id: id, space: space, caller: Self.nobody, tuple: tuple)
        }
        tuples.remove(id)
    }

    /// Ends what has expired: first waiters in order of (deadline, id), then leases, reservations and times of day in the same order, then idempotency keys, oldest
    /// first. One entry ends at most `Limits.expiriesPerEntry`.
    mutating func expire(into applied: inout Applied) {
        var budget = Limits.expiriesPerEntry
        while budget > 0, let first = waiters.firstDeadline, first.time <= leaseTime {
            budget -= 1
            waiters.record(first.id)?.withUnsafeBytes {
                settle(first.id, WaiterView($0), WaiterView($0).emptyOutcome, keeps: true, into: &applied)
            }
        }
        while budget > 0, let first = tuples.firstLeaseEnd, first.time <= leaseTime {
            if mutations.contains(.leasesNeverEnd) { break }
            // The lease of a held tuple has no effect until its holder gives it back, so it does not count against the budget.
            if !mutations.contains(.heldTuplesEnd), tuples.passLeaseEnd(ofHeld: first.id) { continue }
            budget -= 1
            endLease(first.id)
        }
        while budget > 0, let first = reservations.first, first.time <= leaseTime {
            budget -= 1
            endReservation(first.id, into: &applied)
        }
        while budget > 0, let first = reservations.firstByClock, first.time <= wallStamp {
            budget -= 1
            endReservation(first.id, into: &applied)
        }
        while budget > 0, keys.removeFirst(expiredAt: leaseTime) {
            budget -= 1
            note(.keyExpired, 0)
        }
    }
}
