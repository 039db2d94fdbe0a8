import TupleSpace

/// Activities that wait beside an instance's queue, because they have failed or depend on others.
extension DeliveryScheduler {
    /// Whether an instance may still be storing an activity. The next scheduler would not know that, so this one must stay.
    package func isPausing(at now: UInt64) -> Bool { (now + 1...now + recent.pause + 1).contains(recent.lastEnd) }

    /// Nil if the instance has had time to store all activities on which this one depends.
    func end(ofPauseBefore entry: OutboxEntry, _ host: HostProgress, at now: UInt64, _ recipients: some Recipients)
        -> UInt64?
    {
        let matters = recipients.prerequisites(of: entry)
        guard !matters.isEmpty else { return nil }
        // An activity that keeps failing may never arrive, so nothing waits for it.
        let unsent = host.late.filter { late in
            late.entry < entry.id && late.failures <= FederationLimits.failuresOfPrerequisite
                && entries[late.entry].map { matters.contains($0.matter) } == true
        }
        let soon = now + recent.pause
        if let next = unsent.map(\.nextTry).max() { return max(next, soon) }
        let end = min(soon, recent.time(ofStoring: matters, at: host.record.host))
        return end > now ? end : nil
    }

    /// Lets later activities overtake this one.
    /// - Returns: false if too many activities are postponed already. Then the instance is tried again later.
    mutating func postpone(
        _ entry: TupleID, of host: inout HostProgress, until time: UInt64, failures: Int = 0, at now: UInt64
    ) -> Bool {
        isChanged = true
        let record = LateRecord(host: host.record.host, entry: entry, failures: failures, nextTry: time)
        let all = host.late + [record]
        let soon = now + recent.pause
        guard all.count(where: { $0.failures > 0 || $0.nextTry > soon }) <= FederationLimits.latePerHost,
            all.count <= FederationLimits.latePerHost + FederationLimits.dependentPerHost
        else {
            host.fail(entry, pause: 0, at: now)
            return false
        }
        host.late = all
        host.settle(entry)
        return true
    }

    /// The late activity that is due first, and when. Of several activities about one matter, only the oldest can be sent.
    func nextLate(of host: HostProgress, at now: UInt64, _ recipients: some Recipients) -> (OutboxEntry, UInt64)? {
        var matters: Set<Matter> = []
        let first = host.late.compactMap { record -> (OutboxEntry, UInt64)? in
            guard let entry = entries[record.entry], matters.insert(entry.matter).inserted else { return nil }
            // A deletion is certain only after it is recorded, which takes a moment longer.
            let certain = deletions.time(of: entry.object).map { max($0, now + 1_000) } ?? 0
            return (entry, max(record.nextTry, certain, end(ofPauseBefore: entry, host, at: now, recipients) ?? 0))
        }
        return first.min { ($0.1, $0.0.id) < ($1.1, $1.0.id) }
    }
}
