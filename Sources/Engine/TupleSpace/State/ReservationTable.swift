/// Tuples that are reserved until a certain time, independent of any session.
struct ReservationTable: Sendable {
    struct Reservation: Sendable {
        /// The tuple's id.
        var tuple: UInt64
        /// Lease time in ms.
        var end: UInt64
        /// The name of the user who made the reservation, in UTF-8. If it is empty, anybody who knows the reservation's number can use it.
        var caller: [UInt8]
    }

    private var reservations: [UInt64: Reservation] = [:]
    private var ends = OrderedChunks<Deadline>()
    private(set) var shares = CallerCounts()

    var count: Int { reservations.count }
    /// The earliest end.
    var first: Deadline? { ends.first }
    var ids: [UInt64] { reservations.keys.sorted() }

    subscript(id: UInt64) -> Reservation? { reservations[id] }

    /// - Precondition: no reservation has that id.
    mutating func insert(_ id: UInt64, _ reservation: Reservation) {
        reservations[id] = reservation
        shares.add(1, to: CallerCounts.key(reservation.caller))
        ends.insert(Deadline(time: reservation.end, id: id))
    }

    @discardableResult
    mutating func remove(_ id: UInt64) -> Reservation? {
        guard let reservation = reservations.removeValue(forKey: id) else { return nil }
        shares.remove(1, from: CallerCounts.key(reservation.caller))
        ends.remove(Deadline(time: reservation.end, id: id))
        return reservation
    }

    mutating func setEnd(of id: UInt64, _ end: UInt64) {
        guard var reservation = remove(id) else { return }
        reservation.end = end
        insert(id, reservation)
    }
}
