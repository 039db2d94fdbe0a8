/// Tuples that are reserved until a certain time, independent of any session. Delayed tuples are among them, so there may be millions.
struct ReservationTable: Sendable {
    struct Reservation: Sendable {
        /// The tuple's id.
        var tuple: UInt64
        /// Lease time in ms, or a time of day: see `timesOfDay`.
        var end: UInt64
        /// The name of the user who made the reservation, in UTF-8. If it is empty, anybody who knows the reservation's number can use it.
        var caller: [UInt8]
        /// The schedule whose tick the tuple is; 0 for other tuples.
        var schedule: UInt64 = 0
        var shape = Shape(space: 0, fields: 0)
    }

    /// A tuple's space, and its number of fields.
    struct Shape: Hashable, Sendable {
        var space: UInt16
        var fields: UInt8
    }

    /// An entry of an index that orders the reservations of each space by a key.
    private struct Entry: Comparable, BitwiseCopyable, Sendable {
        var space: UInt16
        var key: UInt64
        var id: UInt64

        static func < (a: Self, b: Self) -> Bool { (a.space, a.key, a.id) < (b.space, b.key, b.id) }
    }

    private static let shardCount = 251

    /// An end from here on is this number plus a wall stamp. Lease time stands still during an outage, but a time of day must not wait for it.
    static let timesOfDay = UInt64.max - StateMachine.highestWallStamp

    /// Sharded by id, so that neither growth nor a snapshot makes the replica thread copy all reservations at once.
    private var shards = [[UInt64: Reservation]](repeating: [:], count: shardCount)
    private var ends = OrderedChunks<Deadline>()
    private var byTuple = OrderedChunks<Entry>()
    private var byEnd = OrderedChunks<Entry>()
    /// The ids of ticks, by their schedules.
    private var ticks = OrderedChunks<Entry>()
    private var counts: [Shape: Int] = [:]
    private(set) var shares = CallerCounts()

    var count: Int { ends.count }
    /// The earliest end in lease time.
    var first: Deadline? { ends.first.flatMap { $0.time < Self.timesOfDay ? $0 : nil } }

    /// The earliest end that is a time of day, with its wall stamp.
    var firstByClock: Deadline? {
        var found: Deadline?
        ends.forEach(above: Deadline(time: Self.timesOfDay - 1, id: .max), below: nil) { end in
            found = Deadline(time: end.time - Self.timesOfDay, id: end.id)
            return false
        }
        return found
    }

    var ids: [UInt64] { shards.flatMap(\.keys).sorted() }

    subscript(id: UInt64) -> Reservation? { shards[Self.shard(id)][id] }

    func count(of shape: Shape) -> Int { counts[shape] ?? 0 }

    /// The id of a tuple's reservation; nil if it has none.
    func id(ofTuple tuple: UInt64, in space: UInt16) -> UInt64? {
        var found: UInt64?
        let (lower, upper) = (Entry(space: space, key: tuple, id: 0), Entry(space: space, key: tuple, id: .max))
        byTuple.forEach(above: lower, below: upper) { entry in
            found = entry.id
            return false
        }
        return found
    }

    /// Calls `visit` with the ids of a space's reservations, ascending by their tuples' ids, until it returns false.
    func forEach(in space: UInt16, afterTuple tuple: UInt64, _ visit: (UInt64) -> Bool) {
        byTuple.forEach(above: Entry(space: space, key: tuple, id: .max), below: Self.last(space)) { visit($0.id) }
    }

    /// Calls `visit` with the ids of a space's reservations, the earliest end first, until it returns false.
    /// - Parameter rest: the milliseconds until an end.
    func forEachByEnd(in space: UInt16, by rest: (UInt64) -> UInt64, _ visit: (UInt64) -> Bool) {
        let border = Entry(space: space, key: Self.timesOfDay - 1, id: .max)
        func next(after entry: Entry, below limit: Entry) -> Entry? {
            var found: Entry?
            byEnd.forEach(above: entry, below: limit) { entry in
                found = entry
                return false
            }
            return found
        }
        var delayed = next(after: Entry(space: space, key: 0, id: 0), below: border)
        var timed = next(after: border, below: Self.last(space))
        while let entry = [delayed, timed].compactMap({ $0 }).min(by: { (rest($0.key), $0) < (rest($1.key), $1) }),
            visit(entry.id)
        {
            if entry == delayed {
                delayed = next(after: entry, below: border)
            } else {
                timed = next(after: entry, below: Self.last(space))
            }
        }
    }

    func newestTicks(of schedule: TupleID, in space: UInt16, limit: Int) -> [TupleID] {
        var found: [TupleID] = []
        let key = schedule.rawValue
        ticks.forEach(above: Entry(space: space, key: key, id: 0), below: Entry(space: space, key: key, id: .max)) {
            found.append(TupleID(~$0.id))
            return found.count < limit
        }
        return found
    }

    /// The id is inverted, so that the newest tick comes first.
    private static func tick(_ reservation: Reservation) -> Entry {
        Entry(space: reservation.shape.space, key: reservation.schedule, id: ~reservation.tuple)
    }

    /// - Precondition: no reservation has that id.
    mutating func insert(_ id: UInt64, _ reservation: Reservation) {
        shards[Self.shard(id)][id] = reservation
        shares.add(1, to: CallerCounts.key(reservation.caller))
        counts[reservation.shape, default: 0] += 1
        if reservation.schedule != 0 { ticks.insert(Self.tick(reservation)) }
        ends.insert(Deadline(time: reservation.end, id: id))
        byTuple.insert(Entry(space: reservation.shape.space, key: reservation.tuple, id: id))
        byEnd.insert(Entry(space: reservation.shape.space, key: reservation.end, id: id))
    }

    @discardableResult
    mutating func remove(_ id: UInt64) -> Reservation? {
        guard let reservation = shards[Self.shard(id)].removeValue(forKey: id) else { return nil }
        shares.remove(1, from: CallerCounts.key(reservation.caller))
        let left = count(of: reservation.shape) - 1
        counts[reservation.shape] = left > 0 ? left : nil
        if reservation.schedule != 0 { ticks.remove(Self.tick(reservation)) }
        ends.remove(Deadline(time: reservation.end, id: id))
        byTuple.remove(Entry(space: reservation.shape.space, key: reservation.tuple, id: id))
        byEnd.remove(Entry(space: reservation.shape.space, key: reservation.end, id: id))
        return reservation
    }

    mutating func setEnd(of id: UInt64, _ end: UInt64) {
        guard var reservation = remove(id) else { return }
        reservation.end = end
        insert(id, reservation)
    }

    private static func shard(_ id: UInt64) -> Int { Int(id % UInt64(shardCount)) }

    private static func last(_ space: UInt16) -> Entry { Entry(space: space, key: .max, id: .max) }
}
