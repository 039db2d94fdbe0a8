import TupleSpace

// Reservations and last wills.

extension NaiveModel {
    package struct Reservation {
        package var id: ReservationID
        var tuple: TupleID
        var end: UInt64
        /// The user who made the reservation. If it is empty, anybody who knows the number can use it.
        var caller: String
        /// Whether `end` is a wall stamp, and not a lease time.
        var isByClock = false
    }

    /// The milliseconds until a reservation ends.
    func rest(of reservation: Reservation) -> UInt64 {
        let now = reservation.isByClock ? wallStamp : leaseTime
        return reservation.end > now ? reservation.end - now : 0
    }

    mutating func reserve(_ place: Int, for milliseconds: UInt64, _ caller: String, isByClock: Bool = false) -> Reply {
        guard case .found(let stored, let position) = take(place, holds: true, by: caller) else { return .noMatch }
        lastID = nextID
        let id = ReservationID(lastID.rawValue)
        let end = (isByClock ? wallStamp : leaseTime) + milliseconds
        reservations.append(.init(id: id, tuple: stored.id, end: end, caller: caller, isByClock: isByClock))
        return .reserved(id, stored, position: position)
    }

    mutating func act(
        on id: ReservationID, _ action: TupleSpace.Operation.ReservationAction, _ who: NaiveRights.Who
    ) -> Reply {
        guard let number = reservations.firstIndex(where: { $0.id == id && rest(of: $0) > 0 }) else {
            return .noMatch
        }
        let reservation = reservations[number]
        guard reservation.caller == "" || reservation.caller == who.name || who.isAdmin && toldLevel >= 8 else {
            return .refused
        }
        switch action {
        case .complete:
            reservations.remove(at: number)
            if let place = place(of: reservation.tuple) { items[place].standing = .gone }
        case .extend(let milliseconds):
            (reservations[number].end, reservations[number].isByClock) = (leaseTime + milliseconds, false)
        case .release:
            reservations.remove(at: number)
            giveBack([(reservation.tuple, reservation.caller)])
        }
        return .done
    }

    /// Ends the expired reservations, in the order in which they expire.
    mutating func endReservations() {
        while true {
            let due = reservations.indices.filter { rest(of: reservations[$0]) == 0 }
            let first = due.min { reservations[$0].order < reservations[$1].order }
            guard let first else { return }
            let ended = reservations.remove(at: first)
            giveBack([(ended.tuple, ended.caller)])
        }
    }

    // MARK: - Dropped tuples

    mutating func dropHeld(in space: String, before id: TupleID, _ who: NaiveRights.Who) -> Reply {
        guard who.isAdmin else { return .refused }
        let held = heldSlots(in: space, before: id)
        for place in held { items[place].leaseEnd = leaseTime }
        return .count(UInt64(held.count))
    }

    /// The places of held tuples that would return to the space.
    func heldSlots(in space: String, before id: TupleID) -> [Int] {
        items.indices.filter { place in
            let item = items[place]
            return item.standing == .held && item.space == space && item.id < id && !hasEnded(item)
        }
    }

    // MARK: - Failure tuples

    struct LastWill {
        /// The credential in the command that set this last will.
        var credential: String
        var tuples: [FailureTuple]
    }

    mutating func leave(_ tuples: [FailureTuple], _ header: CommandHeader, _ who: NaiveRights.Who) -> Reply {
        let judge = judge(who)
        guard tuples.allSatisfy({ judge.isAllowed([\.write], $0.space, $0.tuple) }) else { return .refused }
        sessions[header.session]?.lastWill = tuples.isEmpty ? nil : .init(credential: header.caller, tuples: tuples)
        return .done
    }

    /// Writes the tuples of a last will that its session may still write.
    mutating func deposit(_ lastWill: LastWill) {
        for one in lastWill.tuples {
            guard let who = rights.who(lastWill.credential), judge(who).isAllowed([\.write], one.space, one.tuple)
            else { continue }
            deposited += 1
            noteWritten(one.tuple, one.space)
            _ = enter(one.space, one.tuple, one.lease, by: who.name)
            if one.lease != .none { offer([items.count - 1]) }
        }
    }
}

extension NaiveModel.Reservation {
    /// Those that end by lease time come first.
    var order: (Int, UInt64, UInt64) { (isByClock ? 1 : 0, end, id.rawValue) }
}
