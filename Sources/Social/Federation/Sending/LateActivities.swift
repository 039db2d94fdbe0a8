import TupleSpace

/// The activities that wait beside an instance's queue, because they have failed or depend on others.
///
/// Activities about one matter keep their order. But one that has failed for two hours may never arrive. So right after
/// each further failure, its successors are tried, too. After an outage, the oldest one still comes first.
struct LateActivities: Sendable {
    /// Whether some inboxes of the instance have an activity. If it then fails, the cause is another inbox, and nothing
    /// needs to wait for two hours.
    typealias IsPartlyDelivered = (TupleID) -> Bool

    /// Oldest first.
    private(set) var records: [LateRecord] = [] { didSet { nextLook = 0 } }
    /// No activity can be sent before this time, unless a post is deleted or restored.
    var nextLook: UInt64 = 0
    /// For each matter, the activity that has just failed, and that its successors may overtake now.
    private var overtaken: [Matter: TupleID] = [:]
    /// When the instance's rate limit ends.
    private var limitEnd: UInt64 = 0
    /// The earliest time of the next retry; 0 unless many activities fail, and the last retry failed, too.
    private var nextRetry: UInt64 = 0

    /// Whether there may be no room for another activity.
    var isCrowded: Bool { records.count >= FederationLimits.assuredLatePerHost }

    func contains(_ entry: TupleID) -> Bool { records.contains { $0.entry == entry } }

    mutating func add(_ record: LateRecord) {
        records.insert(record, at: records.lastIndex { $0.entry < record.entry }.map { $0 + 1 } ?? 0)
    }

    /// The position of the oldest activity before this one that has the same matter.
    func predecessor(of entry: OutboxEntry, _ entries: OutboxQueue) -> Int? {
        let matter = entry.matter
        return records.firstIndex { $0.entry < entry.id && entries[$0.entry]?.matter == matter }
    }

    /// Retries an activity at once if it keeps failing, so that a new successor can overtake it.
    mutating func hurry(_ position: Int, at now: UInt64, _ isPartlyDelivered: IsPartlyDelivered) {
        if records[position].keepsFailing(isPartlyDelivered) { records[position].nextTry = now }
    }

    /// Removes the activities that have expired, or that a later one replaces.
    /// - Parameter inFlight: this one stays, because its successor must wait for the response.
    /// - Returns: their ids.
    mutating func removeNeedless(_ entries: OutboxQueue, inFlight: TupleID?) -> Set<TupleID> {
        var (needless, successors) = (Set<TupleID>(), [Matter: OutboxEntry]())
        for record in records.reversed() where record.entry != inFlight {
            if let entry = entries.needed(record.entry),
                record.failures == 0 || successors[entry.matter]?.replaces(entry) != true
            {
                successors[entry.matter] = entry
            } else {
                needless.insert(record.entry)
            }
        }
        if !needless.isEmpty { records.removeAll { needless.contains($0.entry) } }
        return needless
    }

    // MARK: - Turns

    /// The next activity of each matter if its time has come, the most urgent first, and the earliest time of the others.
    mutating func due(_ entries: OutboxQueue, at now: UInt64) -> (entries: [TupleID], next: UInt64) {
        overtaken = overtaken.filter { matter, last in
            records.contains { $0.entry > last && entries[$0.entry]?.matter == matter }
        }
        var (matters, due, next) = (Set<Matter>(), [LateRecord](), UInt64.max)
        for var record in records {
            guard let matter = entries[record.entry]?.matter else { continue }
            if let last = overtaken[matter] {
                guard record.entry > last else { continue }
                (record.nextTry, record.failures) = (now, 0)
            }
            guard matters.insert(matter).inserted else { continue }
            let time = max(record.nextTry, limitEnd, record.failures > 0 ? nextRetry : 0)
            if time <= now { due.append(record) } else { next = min(next, time) }
        }
        var retries = due.filter { $0.failures > 0 }
        // A new activity that has failed by chance must not wait for hundreds that always fail.
        if nextRetry > 0 { retries.sort { ($0.failures, $1.entry) < ($1.failures, $0.entry) } }
        return ((due.filter { $0.failures == 0 } + retries).map(\.entry), next)
    }

    /// For each matter, the oldest activity for which those of other matters must wait, such as a post for its replies.
    func prerequisites(_ entries: OutboxQueue, _ isPartlyDelivered: IsPartlyDelivered) -> [Matter: LateRecord] {
        var found: [Matter: LateRecord] = [:]
        for record in records.reversed() where !record.keepsFailing(isPartlyDelivered) {
            guard let entry = entries.needed(record.entry), entry.action == .post || entry.action == .profile else {
                continue
            }
            found[entry.matter] = record
        }
        return found
    }

    // MARK: - Outcomes

    /// The activity needs no further attempt. Those that it has overtaken must not undo it.
    mutating func settle(_ entry: OutboxEntry, isAccepted: Bool, _ entries: OutboxQueue) {
        let hasOvertaken = isAccepted && overtaken[entry.matter] != nil
        if isAccepted, records.contains(where: { $0.entry == entry.id && $0.failures > 0 }) { nextRetry = 0 }
        records.removeAll {
            $0.entry == entry.id || hasOvertaken && $0.entry < entry.id && entries[$0.entry].map(entry.outdates) == true
        }
    }

    mutating func fail(
        _ entry: OutboxEntry, _ outcome: DeliveryOutcome, at now: UInt64, _ isPartlyDelivered: IsPartlyDelivered
    ) {
        guard let index = records.firstIndex(where: { $0.entry == entry.id }) else { return }
        var record = records[index]
        if outcome.isRateLimit {
            limitEnd = now + HostProgress.pause(1, wanted: outcome.pause, for: record.host)
            record.nextTry = limitEnd
        } else {
            record.failures = min(record.failures + 1, 1_000)
            record.nextTry = now + HostProgress.pause(record.failures, wanted: outcome.pause, for: record.host)
            let isMany = records.count { $0.failures > 0 } > FederationLimits.promptRetries
            nextRetry = isMany ? now + FederationLimits.retrySpacing : 0
            if record.keepsFailing(isPartlyDelivered) || overtaken[entry.matter] != nil {
                overtaken[entry.matter] = entry.id
            }
        }
        records[index] = record
    }
}

extension LateRecord {
    fileprivate func keepsFailing(_ isPartlyDelivered: LateActivities.IsPartlyDelivered) -> Bool {
        failures > FederationLimits.failuresOfPrerequisite || failures > 0 && isPartlyDelivered(entry)
    }
}
