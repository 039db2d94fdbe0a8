import TupleSpace

/// Activities that wait beside an instance's queue, because they have failed or depend on others.
extension DeliveryScheduler {
    /// Whether an instance may still be storing an activity. The next scheduler would not know that, so this one must stay.
    package func isPausing(at now: UInt64) -> Bool { (now + 1...now + recent.pause + 1).contains(recent.lastEnd) }

    /// Nil if the instance has had time to store all activities on which this one depends.
    /// - Parameter unsent: the result of `LateActivities.prerequisites`, if the caller has it.
    func end(
        ofPauseBefore entry: OutboxEntry, _ host: HostProgress, unsent: [Matter: LateRecord]? = nil, at now: UInt64,
        _ recipients: some Recipients
    ) -> UInt64? {
        let matters = recipients.prerequisites(of: entry)
        guard !matters.isEmpty else { return nil }
        let soon = now + recent.pause
        // `LateActivities` keeps the order within a matter.
        let others = matters.filter { $0 != entry.matter }
        if !others.isEmpty {
            let unsent = unsent ?? host.late.prerequisites(entries, ledger.isPartlyDelivered(to: host.record.host))
            let times = others.compactMap { unsent[$0] }.filter { $0.entry < entry.id }.map(\.nextTry)
            if let next = times.max() { return max(next, soon) }
        }
        let end = min(soon, recent.time(ofStoring: matters, at: host.record.host))
        return end > now ? end : nil
    }

    /// Lets later activities overtake this one.
    /// - Returns: false if too many activities are postponed already.
    mutating func postpone(_ entry: TupleID, of host: inout HostProgress, until time: UInt64, failures: Int = 0) -> Bool
    {
        isChanged = true
        if host.late.isCrowded {
            let share = FederationLimits.sharedLate / max(1, hosts.values.count(where: \.late.isCrowded))
            guard host.late.records.count < min(FederationLimits.latePerHost, share) else { return false }
        }
        host.late.add(LateRecord(host: host.record.host, entry: entry, failures: failures, nextTry: time))
        host.settle(entry)
        return true
    }

    mutating func removeNeedlessLate(of host: inout HostProgress, at now: UInt64) {
        guard !host.late.records.isEmpty, now >= host.late.nextLook else { return }
        let inFlight = host.lateAttempt.flatMap { $0.isInFlight ? $0.entry : nil }
        for entry in host.late.removeNeedless(entries, inFlight: inFlight) {
            ledger.remove(entry, at: host.record.host)
            isChanged = true
        }
    }

    /// The late activity to send now. If there is none, `nextLook` says when there may be one.
    mutating func nextLate(of host: inout HostProgress, at now: UInt64, _ recipients: some Recipients) -> OutboxEntry? {
        guard now >= host.late.nextLook else { return nil }
        removeNeedlessLate(of: &host, at: now)
        var (due, next) = host.late.due(entries, at: now)
        let unsent =
            due.isEmpty ? [:] : host.late.prerequisites(entries, ledger.isPartlyDelivered(to: host.record.host))
        for id in due {
            guard let entry = entries[id] else { continue }
            // A deletion is certain only after it is recorded, which takes a moment longer.
            let certain = deletions.time(of: entry.object).map { max($0, now + 1_000) }
            guard let time = certain ?? end(ofPauseBefore: entry, host, unsent: unsent, at: now, recipients) else {
                return entry
            }
            next = min(next, time)
        }
        host.late.nextLook = next
        return nil
    }
}
