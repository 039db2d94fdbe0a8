import TupleSpace

/// Records which activities other instances have received.
///
/// An instance's record is never written before its late activities. The shared position of all other instances
/// moves only in a write that includes every change. So whenever this server dies, the next one finds each activity
/// that is still undelivered.
extension DeliveryScheduler {
    /// One write, and the state of the space after it.
    struct Writing: Sendable {
        struct Change: Sendable {
            var host: String
            var record: HostRecord?
            var late: [LateRecord]
            /// The late activities whose records the steps write or remove.
            var touched: [TupleID] = []
            var steps: [Transaction.Step] = []
            /// False if the changes of the late activities need several writes.
            var isComplete = true
        }

        var changes: [Change] = []
        var position: TupleID?
        var heard: Set<String> = []
        var receipts: [ReachedRecord.Key] = []
        /// Activities with `deleting` that are replaced.
        var deletions: [TupleID] = []
        var steps: [Transaction.Step] = []
        /// Whether nothing else is left to record.
        var isComplete = true
    }

    /// The steps that record all changes since the last call; empty if there are none. They also turn deletions that
    /// are a minute old into activities to deliver. Call this again only after `recorded`, so that one write covers all
    /// changes in between.
    package mutating func record(at now: UInt64) -> [Transaction.Step] {
        guard writing == nil else { return [] }
        if let deletions = deletions(at: now) {
            writing = deletions
            return deletions.steps
        }
        let progress = progress(movesPosition: hasSent)
        if progress.isComplete {
            isChanged = false
            hasSent = false
        }
        guard !progress.steps.isEmpty else { return [] }
        heard.subtract(progress.heard)
        ledger.unrecorded.subtract(progress.receipts)
        writing = progress
        return progress.steps
    }

    /// - Parameter isDone: false if the write failed. The next one repeats its steps.
    package mutating func recorded(_ isDone: Bool) {
        guard let written = writing else { return }
        writing = nil
        guard isDone else { return repeatLater(written) }
        position = written.position ?? position
        for change in written.changes {
            hosts[change.host]?.storedRecord = change.record
            hosts[change.host]?.storedLate = change.late
        }
        for entry in written.deletions { remove(entry) }
        let position = position
        for name in hosts.compactMap({ $0.value.isForgettable(position) ? $0.key : nil }) { hosts[name] = nil }
    }

    /// The failed write may still have been committed, so the contents of the space are unknown. The next write
    /// replaces the records in any case.
    private mutating func repeatLater(_ failed: Writing) {
        isChanged = true
        hasSent = true
        heard.formUnion(failed.heard)
        ledger.unrecorded.formUnion(failed.receipts)
        for entry in failed.deletions { deletions.postpone(entry, by: 1_000) }
        for change in failed.changes {
            guard let host = hosts[change.host] else { continue }
            var record = HostRecord(host: change.host)
            record.failures = -1
            hosts[change.host]?.storedRecord = record
            let touched = Set(change.touched)
            hosts[change.host]?.storedLate =
                host.storedLate.filter { !touched.contains($0.entry) }
                + change.touched.map { LateRecord(host: change.host, entry: $0, failures: -1, nextTry: 0) }
        }
    }

    /// The steps that end the work, with a `SettledRecord`. Call this when nothing is left to record, and `nextTime` is far away.
    package func settle(_ recipients: some Recipients) -> [Transaction.Step] {
        let progress = progress(movesPosition: true)
        // Without this record, some server continues.
        guard progress.isComplete, writing == nil else { return progress.steps }
        let settled = SettledRecord(entry: max(entries.newest, position), nextTry: nextDue ?? 0)
        return progress.steps + [
            .takeIfAny(space: FederationSpaces.hosts, .init(SettledRecord.template)),
            .write(settled.fields, to: FederationSpaces.hosts),
        ]
    }

    // MARK: - Progress

    private func progress(movesPosition: Bool) -> Writing {
        // Every instance has received the activities before the first one that is still queued. Instances that are
        // behind have records of their own.
        let reached = hosts.values.reduce(assigned) { reached, host in
            host.isBehind ? reached : min(reached, host.queue.first.map { TupleID($0.rawValue - 1) } ?? reached)
        }
        var writing = Writing()
        let all = changes(reached)
        if all.allSatisfy(\.isComplete), all.reduce(2, { $0 + $1.steps.count }) <= FederationLimits.stepsPerRecord {
            writing.changes = all
            if reached > position, movesPosition || !all.isEmpty { writing.position = reached }
        } else {
            writing.isComplete = false
            var count = 0
            writing.changes = Array(
                changes(position).prefix { change in
                    count += change.steps.count
                    return count <= FederationLimits.stepsPerRecord
                })
        }
        writing.steps = writing.changes.flatMap(\.steps)
        writing.heard = heard.intersection(writing.changes.map(\.host))
        if let position = writing.position {
            var record = HostRecord(host: HostRecord.others)
            record.sent = position
            writing.steps += Self.replace(HostRecord.template(of: record.host), by: record.fields)
        }
        // Receipts must stay until the records say that their activity is settled.
        if writing.isComplete { addReceipts(to: &writing) }
        return writing
    }

    private func addReceipts(to writing: inout Writing) {
        let keys = ledger.unrecorded.sorted { ($0.entry, $0.host, $0.part) < ($1.entry, $1.host, $1.part) }
        writing.receipts = Array(keys.prefix((FederationLimits.stepsPerRecord - writing.steps.count) / 2))
        writing.isComplete = writing.receipts.count == keys.count
        for key in writing.receipts {
            writing.steps += Self.replace(key.template, by: ledger.record(key)?.fields, lease: Self.lease)
        }
    }

    /// The changes to each instance's records, given that all other instances have everything up to a position. The
    /// order is the same in each run.
    private func changes(_ position: TupleID) -> [Writing.Change] {
        heard.union(hosts.lazy.compactMap { $0.value.isStored(position) ? nil : $0.key }).sorted().map { name in
            let host = hosts[name] ?? HostProgress(host: name)
            let record = host.neededRecord(position)
            var change = Self.change(ofLate: host)
            if change.isComplete, record != host.storedRecord {
                change.record = record
                change.steps += Self.replace(HostRecord.template(of: name), by: record?.fields)
            }
            if heard.contains(name) {
                let template = Template(HeardRecord(host: name).fields.map { .literal($0) })
                change.steps += Self.replace(template, by: nil)
            }
            return change
        }
    }

    /// As many changes of an instance's late activities as fit into one write, the oldest first.
    private static func change(ofLate host: HostProgress) -> Writing.Change {
        var change = Writing.Change(host: host.record.host, record: host.storedRecord, late: host.late.records)
        guard change.late != host.storedLate else { return change }
        var stored = Dictionary(host.storedLate.map { ($0.entry, $0) }) { first, _ in first }
        let wanted = Dictionary(change.late.map { ($0.entry, $0) }) { first, _ in first }
        let differing =
            stored.keys.filter { wanted[$0] == nil } + change.late.filter { stored[$0.entry] != $0 }.map(\.entry)
        change.touched = Array(differing.sorted().prefix(FederationLimits.stepsPerRecord / 3))
        for entry in change.touched {
            change.steps += replace(
                LateRecord.template(of: change.host, entry), by: wanted[entry]?.fields, lease: lease)
            stored[entry] = wanted[entry]
        }
        change.isComplete = change.touched.count == differing.count
        if !change.isComplete { change.late = stored.values.sorted { $0.entry < $1.entry } }
        return change
    }

    /// The lease of a record about one activity.
    private static let lease = Timeout.milliseconds(FederationLimits.outboxMilliseconds)

    private static func replace(
        _ template: Template, by fields: [Value]?, lease: Timeout = .forever
    ) -> [Transaction.Step] {
        [.takeIfAny(space: FederationSpaces.hosts, .init(template))]
            + (fields.map { [.write($0, to: FederationSpaces.hosts, lease: lease)] } ?? [])
    }

    // MARK: - Deletions

    /// Replaces deletions that are old enough. If one of them was undone a moment ago, its tuple is gone and nothing is written. The next write leaves
    /// it out.
    private func deletions(at now: UInt64) -> Writing? {
        let due = deletions.due(at: now).prefix(FederationLimits.stepsPerRecord / 2)
        guard !due.isEmpty else { return nil }
        var writing = Writing(deletions: Array(due))
        for entry in due.compactMap({ entries[$0] }) {
            var deletion = OutboxEntry(.delete, by: entry.person, isByServer: true, object: entry.object)
            deletion.to = entry.to
            deletion.mentioned = entry.mentioned
            deletion.isForFollowers = entry.isForFollowers
            writing.steps += [
                .take(space: FederationSpaces.out, .init(entry.sameAction)), deletion.step(),
            ]
        }
        return writing
    }
}

extension HostProgress {
    /// Whether the stored records of the instance are up to date.
    fileprivate func isStored(_ position: TupleID) -> Bool {
        neededRecord(position) == storedRecord && late.records == storedLate
    }
}
