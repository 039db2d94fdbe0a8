import TupleSpace

/// The delivery state of one instance: the activities that it has received, and those that are next.
///
/// `record.sent` is the position in the outbox up to which the instance needs nothing more in order. `queue` has the activities after it, and
/// `attempt` is the delivery of the first one. If the queue overflows or a delivery fails, the instance `isBehind`: the queue stops growing, and
/// the scheduler refills it from the outbox at `record.nextTry`.
///
/// There are two exceptions to the order. *Companions* are follows that go out while the first activity is in flight. They stay in the queue,
/// and move `record.sent` only when they reach its front, so a new scheduler may repeat them, but skips none. *Late* activities have left the
/// queue to let others overtake them. Each has its own record and retries, and `lateAttempt` delivers one at a time.
struct HostProgress: Sendable {
    /// The attempt to deliver one activity, until the activity is settled or another one comes first.
    struct Attempt: Sendable {
        let entry: TupleID
        var isInFlight = false
        /// An inbox has moved, so fetch the actors again first. `isRefreshed` says that this was done.
        var needsRefresh = false
        var isRefreshed = false
    }

    /// The state of an activity that was sent beside the first one in the queue.
    enum Companion: Sendable {
        case inFlight, done
        /// The activity is tried again when it is the first one.
        case failed
    }

    var record: HostRecord
    /// The next activities, oldest first.
    private(set) var queue: [TupleID] = []
    /// Whether this instance has more activities waiting than the queue holds. They are looked up when it is their
    /// turn, so an unreachable instance needs no memory for each activity.
    private(set) var isBehind = false
    var attempt: Attempt?
    /// Activities that need not wait for the first one: see `DeliveryScheduler.follows`.
    private(set) var companions: [TupleID: Companion] = [:]
    var late = LateActivities()
    var lateAttempt: Attempt?
    /// When a delivery to the instance last failed, in milliseconds since 1970.
    private var lastFailure: UInt64 = 0

    /// The records in the space.
    var storedRecord: HostRecord?
    var storedLate: [LateRecord] = []

    init(host: String) { record = HostRecord(host: host) }

    init(_ stored: HostRecord) {
        record = stored
        storedRecord = stored
        isBehind = stored.nextTry != 0
    }

    var isSilent: Bool { record.silentSince != 0 }

    // MARK: - Waiting activities

    /// Adds an activity that is newer than all before.
    mutating func enqueue(_ entry: TupleID, at now: UInt64) {
        guard entry > record.sent, !isBehind, !late.contains(entry) else { return }
        guard queue.count < FederationLimits.queuePerHost else { return fallBehind(at: now) }
        queue.append(entry)
    }

    private mutating func fallBehind(at time: UInt64) {
        isBehind = true
        // A new record has no position yet, so the next scheduler would repeat the whole outbox.
        if let first = queue.first { record.sent = max(record.sent, TupleID(first.rawValue - 1)) }
        record.nextTry = max(1, time)
    }

    /// Stops the queue until late activities have made room. They are not sent to an unreachable instance, so this one
    /// must count as reachable.
    mutating func waitForRoom(until time: UInt64) {
        answer(at: time)
        fallBehind(at: time)
    }

    /// Continues with activities that were searched.
    mutating func resume(with entries: [TupleID]) {
        queue = entries
        companions = companions.filter { $0.value != .failed }
        promote()
    }

    /// No activity up to this one is left for the instance.
    mutating func catchUp(to entry: TupleID) {
        isBehind = false
        record.sent = max(record.sent, entry)
        record.nextTry = 0
        record.failures = 0
        record.silentSince = 0
        companions = [:]
    }

    // MARK: - Companions

    /// - Returns: false if the activity was begun before.
    mutating func beginCompanion(_ entry: TupleID) -> Bool {
        guard companions[entry] == nil else { return false }
        companions[entry] = .inFlight
        return true
    }

    mutating func finishCompanion(_ entry: TupleID, isSettled: Bool) { companions[entry] = isSettled ? .done : .failed }

    /// After the first activity is settled, its companions take its place.
    private mutating func promote() {
        guard !companions.isEmpty else { return }
        companions = companions.filter { $0.key > record.sent }
        while let first = queue.first, let companion = companions.removeValue(forKey: first) {
            switch companion {
            case .done:
                queue.removeFirst()
                record.sent = max(record.sent, first)
            case .inFlight: return attempt = Attempt(entry: first, isInFlight: true)
            case .failed: return
            }
        }
    }

    // MARK: - Outcomes

    /// The activity needs no further try, at least not in its turn.
    mutating func settle(_ entry: TupleID) {
        queue.removeAll { $0 <= entry }
        record.sent = max(record.sent, entry)
        if attempt?.entry == entry { attempt = nil }
        promote()
    }

    mutating func answer(at now: UInt64) {
        record.failures = 0
        record.silentSince = 0
        record.nextTry = isBehind ? max(1, now) : 0
    }

    /// The instance must be tried again later, with the same activity.
    /// - Parameter pause: the pause that the instance asked for; 0 if it named none.
    mutating func fail(_ entry: TupleID, pause: UInt64, at now: UInt64) {
        record.failures = min(record.failures + 1, 1_000)
        if record.silentSince == 0 { record.silentSince = max(1, now) }
        record.sent = max(record.sent, TupleID(entry.rawValue - 1))
        queue = [entry]
        isBehind = true
        let silence = now - min(now, record.silentSince)
        record.nextTry = now + Self.pause(record.failures, silence: silence, wanted: pause, for: record.host)
        lastFailure = now
        attempt?.isInFlight = false
    }

    /// The instance has sent us something, so it is retried at once. If it sends a lot but never responds, that happens
    /// once a minute.
    mutating func hear() {
        guard isSilent else { return }
        record.failures = 0
        record.silentSince = 0
        record.nextTry = lastFailure == 0 ? 1 : lastFailure + FederationLimits.firstPause
    }

    /// The milliseconds until the next try.
    static func pause(_ failures: Int, silence: UInt64 = 0, wanted: UInt64 = 0, for host: String) -> UInt64 {
        if wanted > 0 { return min(max(wanted, 1_000), FederationLimits.longestPause) }
        var pause = FederationLimits.firstPause
        for _ in 1..<max(1, min(failures, 10)) { pause *= 3 }
        pause = min(pause, FederationLimits.longestPause)
        if silence >= FederationLimits.silenceMilliseconds { pause = FederationLimits.day }
        // Up to 20 % more or less, so that tries of many instances do not come together. Swift's hashes differ in each
        // process.
        let hash = host.utf8.reduce(UInt64(failures)) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        return pause / 1_000 * (800 + (hash >> 20) % 401)
    }

    // MARK: - Records

    /// The record that the instance needs if all others have everything up to a position.
    func neededRecord(_ position: TupleID) -> HostRecord? { isBehind || record.sent > position ? record : nil }

    /// Whether nothing is left to remember.
    func isForgettable(_ position: TupleID) -> Bool {
        queue.isEmpty && attempt == nil && companions.isEmpty && late.records.isEmpty && storedRecord == nil
            && storedLate.isEmpty && neededRecord(position) == nil
    }
}
