import ByteCoding

extension StateMachine {
    /// Sets a session's last will. It replaces an earlier one.
    mutating func setLastWill(_ failureTuples: [FailureTuple], _ command: CommandView) -> Outcome {
        guard failureTuples.count <= Limits.failureTuplesPerSession else {
            return .failed(.tooManyFailureTuples(failureTuples.count))
        }
        var bytes = 0
        for one in failureTuples {
            if let failure = one.refusal { return .failed(failure) }
            let tuple = one.encodedTuple
            bytes += tuple.count
            let space = Array(one.space.utf8)
            let forbidden = space.withUnsafeBytes { space in
                tuple.withUnsafeBytes {
                    refusal(.write, $0, in: space, for: command.who) ?? checkRecord($0, in: space, for: command.who)
                }
            }
            if let forbidden { return .failed(forbidden) }
        }
        guard bytes <= Limits.failureTupleBytesPerSession else { return .failed(.failureTuplesTooLarge(bytes)) }
        let former = lastWills[command.session]?.byteCount ?? 0
        let owner = table.slot(of: command.session).map { CallerCounts.key(table[$0].caller) } ?? 0
        let full = refusal(
            for: command.who, wanting: bytes, having: lastWills.shares[owner] - former,
            of: lastWills.byteCount - former,
            limit: Limits.failureTupleBytes, .failureTuplesFull)
        // A last will that does not grow is always allowed, even if the table is full.
        if let full = full ?? refusalToKeep(bytes - former, for: command.who), bytes > former { return .failed(full) }
        note(.lastWill, UInt64(failureTuples.count))
        lastWills.set(
            failureTuples.isEmpty
                ? nil
                : .init(
                    credential: [UInt8](command.credential), tuples: failureTuples, byteCount: bytes, owner: owner),
            of: command.session)
        return .done
    }

    /// Writes the tuples of a last will that its session may still write. The tuples that the session held must return before. So a program that
    /// takes the notice of a death also finds the unfinished work.
    mutating func carryOut(_ lastWill: LastWillTable.LastWill, into applied: inout Applied) {
        lastWill.credential.withUnsafeBytes { credential in
            for one in lastWill.tuples {
                let (space, tuple) = (Array(one.space.utf8), one.encodedTuple)
                space.withUnsafeBytes { space in
                    tuple.withUnsafeBytes { tuple in
                        let name: [UInt8]? =
                            identify(credential) { caller in
                                let isRefused =
                                    refusal(.write, tuple, in: space, for: caller)
                                    ?? refusalToKeep(
                                        footprint(of: tuple, in: space, hasLease: one.lease != .forever), for: caller)
                                    != nil
                                let isChecked = !mutations.contains(.failureTuplesAreNotChecked)
                                return isRefused && isChecked ? nil : [UInt8](caller.name)
                            } ?? nil
                        guard let name,
                            name.withUnsafeBytes({ checkRecord(tuple, in: space, for: Caller(name: $0)) }) == nil,
                            let number = name.withUnsafeBytes({ addSpace(space, for: Caller(name: $0)) })
                        else {
                            applied.refusedLastWills.append(one.space)
                            return note(.notDeposited, 0)
                        }
                        let id = tupleID(after: lastTupleID)
                        _ = name.withUnsafeBytes {
                            store(id, tuple, in: space, number, lease: one.lease.milliseconds, caller: $0)
                        }
                        // `offerAll` ignores a tuple whose lease has ended already, because `store` did not keep it.
                        offerAll([id], into: &applied)
                    }
                }
            }
        }
    }
}

extension FailureTuple {
    var encodedTuple: [UInt8] {
        var writer = ByteWriter()
        tuple.encode(into: &writer)
        return writer.bytes
    }

    /// Why this failure tuple is invalid in any last will; nil if it is valid.
    var refusal: Failure? {
        guard SpaceName.isValid(space) else { return .invalidSpace }
        if case .milliseconds(let lease) = lease, lease > Limits.leaseMilliseconds { return .leaseTooLong(lease) }
        return nil
    }
}
