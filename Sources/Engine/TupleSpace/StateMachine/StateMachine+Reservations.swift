import ByteCoding

// Takes with a visibility timeout. A reservation does not depend on a session: its user can complete, extend or release it by its number in any
// session. If an anonymous caller made it, anybody with the number can.

extension StateMachine {
    /// Reserves a tuple that is hidden already.
    /// - Returns: the reservation's number. Numbers ascend.
    /// - Parameter isByClock: whether the end is a time of day, which the milliseconds from now lead to.
    mutating func reserve(
        _ tuple: UInt64, for milliseconds: UInt64, isByClock: Bool = false, caller: UnsafeRawBufferPointer
    ) -> UInt64 {
        let id = tupleID(after: lastTupleID)
        lastTupleID = id
        note(.reserved, id)
        let end =
            isByClock
            ? ReservationTable.timesOfDay + min(wallStamp + milliseconds, Self.highestWallStamp)
            : reservationEnd(milliseconds)
        insertReservation(id, of: tuple, until: end, caller: caller)
        return id
    }

    /// - Precondition: the tuple is in the table.
    mutating func insertReservation(_ id: UInt64, of tuple: UInt64, until end: UInt64, caller: UnsafeRawBufferPointer) {
        var reservation = ReservationTable.Reservation(tuple: tuple, end: end, caller: [UInt8](caller))
        if let shape = tuples.shape(of: tuple) { reservation.shape = shape }
        if reservation.shape.fields == 3 { reservation.schedule = schedule(ofTick: tuple)?.rawValue ?? 0 }
        reservations.insert(id, reservation)
    }

    func reservationEnd(_ milliseconds: UInt64) -> UInt64 {
        let end = leaseTime.addingReportingOverflow(milliseconds)
        return end.overflow ? .max : end.partialValue
    }

    /// The milliseconds until the end of a reservation.
    func rest(until end: UInt64) -> UInt64 {
        let now = end < ReservationTable.timesOfDay ? leaseTime : ReservationTable.timesOfDay + wallStamp
        return end - min(end, now)
    }

    mutating func act(
        on id: UInt64, _ action: Operation.ReservationAction, _ command: CommandView, into applied: inout Applied
    ) -> Outcome {
        // One entry ends a limited number of reservations, so this one may be overdue. It counts as ended.
        guard let reservation = reservations[id], rest(until: reservation.end) > 0 else { return .noMatch }
        let isTheirs =
            reservation.caller.isEmpty || command.caller.elementsEqual(reservation.caller)
            || command.who.isAdmin && featureLevel >= FeatureLevels.queues
            || mutations.contains(.reservationsAreAnybodys)
        guard isTheirs else { return .failed(.notYours) }
        switch action {
        case .complete:
            if mutations.contains(.completionsAreForgotten) { break }
            note(.taken, reservation.tuple)
            reservations.remove(id)
            tuples.remove(reservation.tuple)
        case .extend(let milliseconds):
            guard milliseconds <= Limits.reservationMilliseconds else {
                return .failed(.reservationTooLong(milliseconds))
            }
            note(.leased, id)
            if !mutations.contains(.extensionsKeepTheEnd) {
                reservations.setEnd(of: id, reservationEnd(milliseconds))
            }
        case .release:
            if mutations.contains(.releasesMove) { return writeAnew(reservation.tuple, id, command, into: &applied) }
            endReservation(id, into: &applied)
        }
        return .done
    }

    /// Ends a reservation and returns its tuple to its place.
    mutating func endReservation(_ id: UInt64, into applied: inout Applied) {
        guard let reservation = reservations.remove(id) else { return }
        giveBack([(reservation.tuple, reservation.caller)], into: &applied)
    }

    /// Does what the mutation `releasesMove` says.
    private mutating func writeAnew(
        _ tuple: UInt64, _ id: UInt64, _ command: CommandView, into applied: inout Applied
    ) -> Outcome {
        guard let bytes = tuples.with(tuple, { (space: [UInt8]($0), tuple: [UInt8]($1)) }) else { return .noMatch }
        reservations.remove(id)
        tuples.remove(tuple)
        return bytes.space.withUnsafeBytes { space in
            bytes.tuple.withUnsafeBytes { tuple in
                _ = write(.init(space: space, lease: nil, tuple: tuple), command, into: &applied)
                return .done
            }
        }
    }

    static func reserved(
        _ reservation: UInt64, _ id: UInt64, _ position: Position, _ tuple: UnsafeRawBufferPointer
    ) -> [UInt8] {
        var writer = ByteWriter(reserving: 29 + tuple.count)
        writer.write(ReplyCode.reserved)
        writer.write(reservation)
        writer.write(id)
        position.encode(into: &writer)
        writer.write(raw: tuple)
        return writer.bytes
    }
}
