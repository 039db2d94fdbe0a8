import ByteCoding

/// Drops held tuples, so that they do not return to a space that has got a policy meanwhile. The policy cannot decide this: a job must return to its
/// queue even if neither its writer nor its worker may still write there. So an admin decides it for each space.
extension StateMachine {
    /// Ends the leases of held tuples, so that they are removed when their holders give them back.
    mutating func dropHeld(in space: String, before id: TupleID, _ command: CommandView) -> Outcome {
        guard command.who.isAdmin else { return .failed(.notAdmin) }
        guard SpaceName.isValid(space) else { return .failed(.invalidSpace) }
        let held = heldTuples(in: space, before: id)
        note(.dropped, UInt64(held.count))
        for tuple in held {
            tuples.setLeaseEnd(of: tuple, leaseTime)
            _ = tuples.passLeaseEnd(ofHeld: tuple)
        }
        var reply = ByteWriter()
        Reply.count(UInt64(held.count)).encode(into: &reply)
        return .encoded(reply.bytes)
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
