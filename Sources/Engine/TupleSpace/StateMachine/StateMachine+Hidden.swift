import ByteCoding

/// The hidden tuples that a query lists, and their order.
enum HiddenSelection {
    /// Ascending by id.
    case all(after: UInt64)
    /// Reserved and delayed tuples, the earliest end first.
    case nextToAppear
    /// Ascending by id.
    case heldBySessions
}

/// Tuples that are in a space but that no template finds: a session or a reservation holds them. Delayed tuples have a reservation, too.
///
/// For a caller who may read everything, the time of these queries does not grow with the number of reservations.
extension StateMachine {
    /// A page of the hidden tuples that the caller may read; nil if the budget is not enough.
    func hidden(
        in space: String, _ selection: HiddenSelection, limit: Int, for caller: Caller, within budget: inout ReadBudget
    ) -> Reply? {
        guard (1...Limits.pageTuples).contains(limit) else { return .failed(.pageLimit(limit)) }
        let (permission, number) = access(to: space, for: caller)
        if let failure = permission.failure { return .failed(failure) }
        guard let number else { return .hidden([], more: false) }
        guard budget.spend(priceOfSessionHolders) else { return nil }
        var (verdicts, isPaid) = (Verdicts(permission, for: caller), true)
        var page: [HiddenTuple] = []
        var (bytes, misses, more) = (0, 0, false)
        forEachHolder(in: number, selection) { holder in
            let found = tuples.with(holder.tuple) { _, tuple -> HiddenTuple? in
                let isAllowed = mayDescribe(tuple, &verdicts, within: &budget)
                isPaid = isAllowed != nil
                guard isAllowed == true else { return nil }
                bytes += tuple.count
                return holder.describe(tuple, rest)
            }
            guard isPaid else { return false }
            guard let hidden = found ?? nil else {
                misses += 1
                more = misses > tuples.examinedCandidates
                return !more
            }
            more = page.count == limit || !page.isEmpty && bytes > Limits.pageBytes
            if !more { page.append(hidden) }
            return !more
        }
        guard isPaid else { return nil }
        return more && page.isEmpty ? .failed(.templateTooBroad) : .hidden(page, more: more)
    }

    /// The most sessions and tuples that `hidden` examines besides those of its page.
    func hiddenExamined(in space: String, for caller: Caller) -> Int {
        sessionsExamined + (access(to: space, for: caller).0.isEverything ? 0 : reservations.count)
    }

    /// The number of sessions that are searched for held tuples.
    var sessionsExamined: Int { tuples.heldCount > reservations.count ? table.count : 0 }

    var priceOfSessionHolders: Int {
        guard sessionsExamined > 0 else { return 0 }
        return table.ids.reduce(0) { sum, id in
            sum + WorkPrices.comparison * (1 + (table.slot(of: id).map { table[$0].windowCount } ?? 0))
        }
    }

    /// Whether the caller may read a tuple; nil if the budget is not enough to find out, or to decode it.
    private func mayDescribe(
        _ tuple: UnsafeRawBufferPointer, _ verdicts: inout Verdicts, within budget: inout ReadBudget
    ) -> Bool? {
        let isAllowed = verdicts.allows(tuple, in: self, within: &budget)
        guard isAllowed == true else { return isAllowed }
        return budget.spend(WorkPrices.search + tuple.count * ReadBudget.decodedByte) ? true : nil
    }

    /// - Returns: nil if the budget is not enough.
    func locate(_ id: TupleID, in space: String, for caller: Caller, within budget: inout ReadBudget) -> Reply? {
        let (permission, number) = access(to: space, for: caller)
        if let failure = permission.failure { return .failed(failure) }
        guard let number, tuples.shape(of: id.rawValue)?.space == number else { return .noMatch }
        guard !tuples.isHeld(id.rawValue) || budget.spend(priceOfSessionHolders) else { return nil }
        var (verdicts, isAllowed) = (Verdicts(permission, for: caller), Bool?(false))
        let holder =
            reservations.id(ofTuple: id.rawValue, in: number).flatMap(holder(ofReservation:))
            ?? (tuples.isHeld(id.rawValue) ? sessionHolders(in: number).first { $0.tuple == id.rawValue } : nil)
        let found = tuples.with(id.rawValue) { _, tuple -> HiddenTuple? in
            isAllowed = mayDescribe(tuple, &verdicts, within: &budget)
            guard isAllowed == true else { return nil }
            return (holder ?? Holder(tuple: id.rawValue, caller: [])).describe(tuple, rest)
        }
        guard let tuple = found ?? nil else { return isAllowed == nil ? nil : .noMatch }
        return holder == nil ? .found(tuple.stored, position: lastPosition) : .hidden([tuple], more: false)
    }

    func counts(of space: String, for caller: Caller) -> Reply {
        let (permission, number) = access(to: space, for: caller)
        if let failure = permission.failure { return .failed(failure) }
        guard permission.isEverything else {
            return .failed(Failure(.notAllowed, "Counting needs the right to read all tuples of the space."))
        }
        guard let number else { return .counts(SpaceCounts()) }
        var counts = SpaceCounts(held: UInt64(tuples.spaces.sizes[Int(number)]))
        for fields in 1...Limits.fieldsPerTuple {
            let visible = UInt64(tuples.count(inSpace: number, fields: fields))
            let reserved = UInt64(reservations.count(of: .init(space: number, fields: UInt8(fields))))
            guard visible + reserved > 0 else { continue }
            counts.groups.append(.init(fields: fields, visible: visible, reserved: reserved))
            counts.held -= min(counts.held, visible + reserved)
        }
        return .counts(counts)
    }

    /// - Returns: what the caller may read, and the space's number if it exists.
    private func access(to space: String, for caller: Caller) -> (Permission, UInt16?) {
        guard SpaceName.isValid(space) else { return (Permission(failure: .invalidSpace), nil) }
        return Array(space.utf8).withUnsafeBytes {
            (permission(.read, in: $0, for: caller), tuples.spaces.number(of: $0))
        }
    }

    /// The ids of hidden tuples, whoever may read them.
    func hiddenIDs(in space: UInt16, _ selection: HiddenSelection, limit: Int) -> [TupleID] {
        var ids: [TupleID] = []
        forEachHolder(in: space, selection) { holder in
            ids.append(TupleID(holder.tuple))
            return ids.count < limit
        }
        return ids
    }

    /// Calls `visit` with the selected holders, in their order, until it returns false.
    private func forEachHolder(in space: UInt16, _ selection: HiddenSelection, _ visit: (Holder) -> Bool) {
        switch selection {
        case .nextToAppear:
            reservations.forEachByEnd(in: space, by: rest) { holder(ofReservation: $0).map(visit) ?? true }
        case .heldBySessions: _ = sessionHolders(in: space).allSatisfy(visit)
        case .all(let after):
            var held = sessionHolders(in: space).drop { $0.tuple <= after }
            var goesOn = true
            reservations.forEach(in: space, afterTuple: after) { id in
                guard let reserved = holder(ofReservation: id) else { return true }
                while goesOn, let first = held.first, first.tuple < reserved.tuple {
                    goesOn = visit(held.removeFirst())
                }
                goesOn = goesOn && visit(reserved)
                return goesOn
            }
            if goesOn { _ = held.allSatisfy(visit) }
        }
    }

    private func holder(ofReservation id: UInt64) -> Holder? {
        reservations[id].map { Holder(tuple: $0.tuple, caller: $0.caller, reservation: id, end: $0.end) }
    }

    /// Ascending by the tuple's id.
    private func sessionHolders(in space: UInt16) -> [Holder] {
        guard sessionsExamined > 0 else { return [] }
        var found: [Holder] = []
        for id in table.ids {
            guard let slot = table.slot(of: id) else { continue }
            if let tuple = jobs[id].job?.tuple.rawValue, tuples.shape(of: tuple)?.space == space {
                found.append(Holder(tuple: tuple, caller: table[slot].caller))
            }
            for command in table[slot].window {
                guard let tuple = command.outcome.heldTuple, tuples.shape(of: tuple)?.space == space else { continue }
                found.append(Holder(tuple: tuple, caller: table[slot].caller))
            }
        }
        return found.sorted { $0.tuple < $1.tuple }
    }
}

private struct Holder {
    var tuple: UInt64
    var caller: [UInt8]
    /// Nil if a session holds the tuple.
    var reservation: UInt64?
    /// The end of the reservation.
    var end: UInt64 = 0

    func describe(_ bytes: UnsafeRawBufferPointer, _ rest: (UInt64) -> UInt64) -> HiddenTuple? {
        var reader = ByteReader(bytes)
        guard let fields = try? Tuple(from: &reader) else { return nil }
        return HiddenTuple(
            StoredTuple(id: TupleID(tuple), tuple: fields), caller: String(decoding: caller, as: UTF8.self),
            reservation: reservation.map { ReservationID($0) }, milliseconds: rest(end))
    }
}
