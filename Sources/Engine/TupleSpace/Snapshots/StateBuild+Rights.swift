import ByteCoding

extension StateBuild {
    mutating func readPolicy(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let name = try reader.readPrefixed("space")
        let space = machine.tuples.spaces.number(of: name)
        guard name.isEmpty || space != nil else { throw MalformedBytes("space of a policy", at: start) }
        try Self.requireAscending(space.map { UInt64($0) + 2 } ?? 1, after: &last.policy, upTo: .max, at: start)
        let policy = try Policy(from: &reader)
        if !machine.mutations.contains(.snapshotsForgetRights) { machine.rights.set(policy, for: space) }
    }

    mutating func readToken(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let token = try TokenRecord(from: &reader)
        guard last.token.map({ $0 < token.digest }) ?? true, machine.rights.tokens.count < Limits.tokens else {
            throw MalformedBytes("order or number of tokens", at: start)
        }
        last.token = token.digest
        if !machine.mutations.contains(.snapshotsForgetRights) { machine.rights.set(token) }
    }

    mutating func readReservation(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let id = try reader.readUInt64("reservation")
        let tuple = try reader.readUInt64("tuple id")
        let end = try reader.readUInt64("end of a reservation")
        let caller = try reader.readPrefixed("caller")
        try Self.requireAscending(id, after: &last.reservation, upTo: machine.lastTupleID, at: start)
        guard UTF8Check.isValid(caller) else { throw MalformedBytes("caller of a reservation", at: start) }
        guard machine.tuples.isHeld(tuple), held.insert(tuple).inserted else {
            throw MalformedBytes("reserved tuple", at: start)
        }
        let forgets = machine.mutations.contains(.snapshotsForgetReservations)
        machine.insertReservation(id, of: tuple, until: forgets ? .max : end, caller: caller)
    }

    mutating func readFailureTuples(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let session = try reader.readUInt64("session")
        let credential = try reader.readPrefixed("caller")
        var tuples: [FailureTuple] = []
        for _ in 0..<(try reader.readCount(of: "failure tuples", minimumBytes: 4)) {
            tuples.append(try FailureTuple(from: &reader))
        }
        try Self.requireAscending(session, after: &last.lastWill, upTo: .max, at: start)
        let bytes = tuples.reduce(0) { $0 + $1.encodedTuple.count }
        let slot = machine.table.slot(of: session)
        let isSound =
            slot != nil && UTF8Check.isValid(credential)
            && (1...Limits.failureTuplesPerSession).contains(tuples.count)
            && bytes <= Limits.failureTupleBytesPerSession
            && machine.lastWills.byteCount + bytes <= Limits.failureTupleBytes + Limits.placesKept
            && tuples.allSatisfy { $0.refusal == nil }
        guard isSound, let slot else { throw MalformedBytes("failure tuples of a session", at: start) }
        if machine.mutations.contains(.snapshotsForgetFailureTuples) { return }
        machine.lastWills.set(
            .init(
                credential: [UInt8](credential), tuples: tuples, byteCount: bytes,
                owner: CallerCounts.key(machine.table[slot].caller)), of: session)
    }
}
