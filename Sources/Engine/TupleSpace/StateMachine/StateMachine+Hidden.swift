import ByteCoding

/// Tuples that are in a space but that no query finds: a session or a reservation holds them. Tuples that appear later have a reservation, too.
extension StateMachine {
    /// A page of the hidden tuples that the caller may read, ascending by id.
    func hidden(in space: String, after: TupleID?, limit: Int, for caller: Caller) -> Reply {
        guard (1...Limits.pageTuples).contains(limit) else { return .failed(.pageLimit(limit)) }
        guard SpaceName.isValid(space) else { return .failed(.invalidSpace) }
        let name = Array(space.utf8)
        let permission = name.withUnsafeBytes { self.permission(.read, in: $0, for: caller) }
        if let failure = permission.failure { return .failed(failure) }
        guard let number = name.withUnsafeBytes(tuples.spaces.number(of:)) else { return .hidden([], more: false) }
        var page: [HiddenTuple] = []
        var bytes = 0
        for holder in holders(in: number, after: after?.rawValue ?? 0) {
            let found = tuples.with(holder.tuple) { _, tuple -> HiddenTuple? in
                guard allows(permission, tuple, for: caller) else { return nil }
                bytes += tuple.count
                return holder.describe(tuple, at: leaseTime)
            }
            guard let hidden = found ?? nil else { continue }
            guard page.count < limit, page.isEmpty || bytes <= Limits.pageBytes else {
                return .hidden(page, more: true)
            }
            page.append(hidden)
        }
        return .hidden(page, more: false)
    }

    /// The holders of a space's hidden tuples, ascending by the tuple's id.
    private func holders(in space: UInt16, after first: UInt64) -> [Holder] {
        var found: [Holder] = []
        func add(_ holder: Holder) {
            guard holder.tuple > first, let place = tuples.records.place(of: holder.tuple),
                tuples.records.label(place) == space
            else { return }
            found.append(holder)
        }
        for id in reservations.ids {
            guard let reservation = reservations[id] else { continue }
            add(Holder(tuple: reservation.tuple, caller: reservation.caller, reservation: id, end: reservation.end))
        }
        for id in table.ids {
            guard let slot = table.slot(of: id) else { continue }
            for command in table[slot].window {
                if let tuple = command.outcome.heldTuple { add(Holder(tuple: tuple, caller: table[slot].caller)) }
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
    /// The end of the reservation in lease time.
    var end: UInt64 = 0

    func describe(_ bytes: UnsafeRawBufferPointer, at time: UInt64) -> HiddenTuple? {
        var reader = ByteReader(bytes)
        guard let fields = try? Tuple(from: &reader) else { return nil }
        return HiddenTuple(
            StoredTuple(id: TupleID(tuple), tuple: fields), caller: String(decoding: caller, as: UTF8.self),
            reservation: reservation.map { ReservationID($0) }, milliseconds: end - min(end, time))
    }
}
