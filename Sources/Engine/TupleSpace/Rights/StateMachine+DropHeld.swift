import ByteCoding

/// Drops held tuples, so that they do not return to a space that has got a policy meanwhile. The policy cannot decide this: a job must return to its
/// queue even if neither its writer nor its worker may still write there. So an admin decides it for each space.
extension StateMachine {
    /// Ends the leases of held tuples, so that they are removed when their holders give them back.
    mutating func dropHeld(in space: String, before id: TupleID, _ command: CommandView) -> Outcome {
        guard command.who.isAdmin else { return .failed(.notAdmin) }
        guard SpaceName.isValid(space) else { return .failed(.invalidSpace) }
        confirmAcknowledgements()
        let held = heldTuples(in: space, before: id)
        note(.dropped, UInt64(held.count))
        for tuple in held { endLease(ofHeld: tuple) }
        var reply = ByteWriter()
        Reply.count(UInt64(held.count)).encode(into: &reply)
        return .encoded(reply.bytes)
    }

    private mutating func endLease(ofHeld tuple: UInt64) {
        tuples.setLeaseEnd(of: tuple, leaseTime)
        _ = tuples.passLeaseEnd(ofHeld: tuple)
    }

    /// See `Operation.dropHidden`. A session needs its held tuple to repeat its reply, so that tuple stays until the session lets it go.
    mutating func dropHidden(of user: String, _ command: CommandView) -> Outcome {
        guard command.who.isAdmin else { return .failed(.notAdmin) }
        confirmAcknowledgements()
        let found = hiddenTuples(of: Array(user.utf8))
        note(.dropped, UInt64(found.count))
        for (tuple, reservation) in found {
            if let reservation {
                reservations.remove(reservation)
                tuples.remove(tuple)
            } else {
                endLease(ofHeld: tuple)
            }
        }
        var reply = ByteWriter()
        Reply.count(UInt64(found.count)).encode(into: &reply)
        return .encoded(reply.bytes)
    }

    /// At most `Limits.clearedTuples`, oldest first.
    private func hiddenTuples(of user: [UInt8]) -> [(tuple: UInt64, reservation: UInt64?)] {
        guard tuples.heldCount > 0 else { return [] }
        // Swift would copy a captured machine for each tuple.
        let (owner, reservations, now) = (CallerCounts.key(user), reservations, leaseTime)
        let serversPolicies = rights.policies.filter(\.value.namesServers)
        var found: [(tuple: UInt64, reservation: UInt64?)] = []
        tuples.records.forEach { record in
            guard record.isHeld else { return true }
            let policy = serversPolicies[record.label]
            guard policy?.owner(of: record.bytes)?.elementsEqual(user) ?? (record.owner == owner) else { return true }
            if let id = reservations.id(ofTuple: record.id, in: record.label) {
                if policy != nil || reservations[id]?.caller == user { found.append((record.id, id)) }
            } else if policy != nil, (record.trailer ?? .max) > now {
                found.append((record.id, nil))
            }
            return found.count < Limits.clearedTuples
        }
        return found
    }

    func countHeld(in space: String, before id: TupleID, for caller: Caller) -> Reply {
        guard caller.isAdmin else { return .failed(.notAdmin) }
        guard SpaceName.isValid(space) else { return .failed(.invalidSpace) }
        return .count(UInt64(heldTuples(in: space, before: id).count))
    }

    /// The held tuples that would return to the space, because their leases have not ended.
    private func heldTuples(in space: String, before id: TupleID) -> [UInt64] {
        let number = Array(space.utf8).withUnsafeBytes { tuples.spaces.number(of: $0) }
        guard let number, tuples.heldCount > 0 else { return [] }
        var held: [UInt64] = []
        tuples.records.forEach { tuple in
            guard tuple.id < id.rawValue else { return false }
            if tuple.isHeld, tuple.label == number, (tuple.trailer ?? .max) > leaseTime { held.append(tuple.id) }
            return true
        }
        return held
    }
}
