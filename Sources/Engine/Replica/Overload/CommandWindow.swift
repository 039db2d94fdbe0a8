import StarlingCollections
import Raft

/// Limits the bytes of commands in flight to what the cluster confirms within `horizon`, like the congestion window of TCP.
///
/// A command in the log or on a link cannot be taken back, and delays all later ones. So this limit is also the longest backlog that the cluster has to
/// work off after an overload.
struct CommandWindow: Sendable {
    /// The commands of one log entry at the leader, or the short ones of one pass at a follower. There, each long command is a flight.
    struct Flight: Sendable {
        /// Never descends from flight to flight.
        var number: UInt64
        var lastKey: CommandKey?
        var bytes: Int
        /// The part of `bytes` that uses the reserve.
        var reserved: Int
        /// The bytes that were in flight when this one left, including its own.
        var bytesInFlight: Int
        var sentAt: MonotonicTime
        /// Since when the links have worked on `bytesInFlight`: the last confirmation before this flight, or the start of the oldest one.
        var busySince: MonotonicTime
        /// The nanoseconds over which `bytesInFlight` were sent.
        var sendingTime: UInt64
    }

    /// The least room while links or disks are known to be slow. It takes a quarter of a second at 500 kbit/s.
    static let leastRoom = 16 << 10
    /// The least room at other times.
    static let defaultRoom = 128 << 10
    /// The bytes beyond the room that are kept for callers who send little.
    static let reserve = 16 << 10
    /// The room is at most this multiple of the bytes that were confirmed together. A few bytes say little about the speed of many.
    private static let growth = 4
    /// If fewer bytes than these take long, the cause is a pause, and their time says nothing about the speed.
    static let leastSample = 4 << 10
    /// The nanoseconds for which a measurement is valid, and for which slowness is remembered.
    private static let validity: UInt64 = 2_000_000_000
    private static let memory: UInt64 = 30_000_000_000

    /// The time in which the bytes in flight should be confirmed, in nanoseconds.
    var horizon: UInt64 = 500_000_000
    private(set) var room = defaultRoom
    /// The bytes in flight, including those that are collected for the next flight.
    private(set) var bytes = 0
    /// The bytes of all confirmed flights. May wrap around.
    private(set) var confirmedBytes = 0
    /// The part of `bytes` that uses the reserve.
    private var reserved = 0
    /// The commands that use the reserve, oldest first.
    private var reservations: Deque<(flow: Flow, bytes: Int)> = []
    private var collected: (bytes: Int, reserved: Int, lastKey: CommandKey?) = (0, 0, nil)
    private var flights: Deque<Flight> = []
    private var measuredAt = MonotonicTime.zero
    private var confirmedAt = MonotonicTime.zero
    /// The latest flight that took nearly the whole horizon or longer.
    private var slowFlight: (bytes: Int, nanoseconds: UInt64, endedAt: MonotonicTime)?

    var oldest: Flight? { flights.first }

    /// The nanoseconds for which the oldest flight has been waiting for its confirmation.
    func delay(at now: MonotonicTime) -> UInt64 { flights.first.map { now.since($0.sentAt) } ?? 0 }

    /// An empty window has room for any one command.
    func hasRoom(for count: Int, within limit: Int = .max) -> Bool {
        bytes <= reserved || bytes - reserved + count <= min(room, limit)
    }

    /// No flow may hold more of the reserve than it leaves for all others. Otherwise a flood of small commands would take all of it.
    func hasReserve(for count: Int, of flow: Flow) -> Bool {
        let left = Self.reserve - reserved - count
        let held = reservations.reduce(0) { $0 + ($1.flow == flow ? $1.bytes : 0) }
        return left >= 0 && (held == 0 || held + count <= left)
    }

    /// Counts the command that is collected next against the reserve.
    mutating func useReserve(_ count: Int, for flow: Flow) {
        reservations.append((flow, count))
        reserved += count
        collected.reserved += count
    }

    /// The nanoseconds that this many bytes need at the present speed; 0 unless the cluster is slow now.
    func time(for count: Int, at now: MonotonicTime) -> UInt64 {
        if let oldest = flights.first, oldest.bytesInFlight >= Self.leastSample, isSlow(now.since(oldest.sentAt)) {
            return Self.scale(now.since(oldest.sentAt), by: count, over: oldest.bytesInFlight)
        }
        guard let slowFlight, slowFlight.bytes >= Self.leastSample, now.since(slowFlight.endedAt) < horizon else {
            return 0
        }
        return Self.scale(slowFlight.nanoseconds, by: count, over: slowFlight.bytes)
    }

    /// Adds a command to the next flight.
    mutating func collect(_ count: Int, _ key: CommandKey?) {
        bytes += count
        collected = (collected.bytes + count, collected.reserved, key)
    }

    /// Makes a flight of the collected commands, if there are any.
    mutating func dispatch(as number: UInt64, at now: MonotonicTime) {
        guard collected.bytes > 0 else { return }
        flights.append(
            Flight(
                number: number, lastKey: collected.lastKey, bytes: collected.bytes, reserved: collected.reserved,
                bytesInFlight: bytes, sentAt: now, busySince: flights.first.map { max($0.sentAt, confirmedAt) } ?? now,
                sendingTime: delay(at: now)))
        collected = (0, 0, nil)
    }

    /// Ends all flights up to this number, and adapts the room to the time that the last one took.
    mutating func confirm(through number: UInt64, at now: MonotonicTime) {
        confirmFirst(flights.firstIndex { $0.number > number } ?? flights.count, at: now)
    }

    /// Ends all flights up to that of a long command. Those after it may have the same number, and still be on the link.
    mutating func confirm(through number: UInt64, endingWith key: CommandKey, at now: MonotonicTime) {
        let own = flights.firstIndex { $0.number == number && $0.lastKey == key }
        confirmFirst(own.map { $0 + 1 } ?? flights.firstIndex { $0.number >= number } ?? flights.count, at: now)
    }

    private mutating func confirmFirst(_ count: Int, at now: MonotonicTime) {
        var last: Flight?
        for _ in 0..<count {
            let first = flights.removeFirst()
            last = first
            bytes -= first.bytes
            release(reserved: first.reserved)
            confirmedBytes &+= first.bytes
        }
        guard let last else { return }
        let took = max(now.since(last.sentAt), 1)
        if isSlow(took) { slowFlight = (last.bytesInFlight, took, now) }
        confirmedAt = now
        // A small flight that leaves just before a large one arrives is confirmed at once. Its own time would overrate the speed many times.
        // So would confirmations that were held up and then arrive together. Bytes cannot have arrived faster than they were sent.
        let busy = max(now.since(last.busySince), last.sendingTime)
        let inTime = Int(clamping: Self.scale(horizon, by: last.bytesInFlight, over: Int(clamping: busy)))
        let measured = max(min(inTime, Self.growth * last.bytesInFlight), floor(at: now))
        // A quick flight with few bytes does not show that the cluster has become slower.
        guard took > horizon || measured >= room || now.since(measuredAt) >= Self.validity else { return }
        room = measured
        measuredAt = now
    }

    /// Forgets an old measurement, because the links may have changed since.
    mutating func age(to now: MonotonicTime) {
        if bytes == 0, now.since(measuredAt) >= Self.validity { room = floor(at: now) }
    }

    /// Gives up all flights, because no confirmation will come. Their bytes may still occupy the links, so the room starts small again.
    mutating func abandon(at now: MonotonicTime) {
        if !flights.isEmpty {
            room = Self.leastRoom
            measuredAt = now
        }
        flights.removeAll()
        bytes = 0
        release(reserved: reserved)
        collected = (0, 0, nil)
    }

    /// Ends the oldest reservations.
    private mutating func release(reserved count: Int) {
        let remaining = reserved - count
        while reserved > remaining, let oldest = reservations.popFirst() { reserved -= oldest.bytes }
    }

    private func isSlow(_ nanoseconds: UInt64) -> Bool { nanoseconds >= horizon / 4 * 3 }

    private func floor(at now: MonotonicTime) -> Int {
        slowFlight.map { now.since($0.endedAt) < Self.memory } ?? false ? Self.leastRoom : Self.defaultRoom
    }

    /// Computes `value * factor / divisor` without an overflow.
    private static func scale(_ value: UInt64, by factor: Int, over divisor: Int) -> UInt64 {
        UInt64(min(Double(value) * Double(factor) / Double(max(divisor, 1)), 1e18))
    }
}
