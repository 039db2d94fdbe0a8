import TupleSpace

/// Records which activities other instances have received.
///
/// An instance's record and its late activities are always written together. The shared position of all other instances
/// moves only in a write that includes every change. So whenever this server dies, the next one finds each activity
/// that is still undelivered.
extension DeliveryScheduler {
    /// One write, and the state of the space after it.
    struct Writing: Sendable {
        struct Change: Sendable {
            var host: String
            var record: HostRecord?
            var late: [LateRecord]
            var steps: [Transaction.Step]
        }

        var changes: [Change] = []
        var position: TupleID?
        var heard: Set<String> = []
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
        for entry in failed.deletions { deletions.postpone(entry, by: 1_000) }
        for change in failed.changes {
            guard let host = hosts[change.host] else { continue }
            var record = HostRecord(host: change.host)
            record.failures = -1
            hosts[change.host]?.storedRecord = record
            let entries = Set((host.storedLate + change.late).map(\.entry)).sorted()
            hosts[change.host]?.storedLate = entries.map {
                LateRecord(host: change.host, entry: $0, failures: -1, nextTry: 0)
            }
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
        if all.reduce(2, { $0 + $1.steps.count }) <= FederationLimits.stepsPerRecord {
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
        return writing
    }

    /// The changes to each instance's records, given that all other instances have everything up to a position. The
    /// order is the same in each run.
    private func changes(_ position: TupleID) -> [Writing.Change] {
        heard.union(hosts.lazy.compactMap { $0.value.isStored(position) ? nil : $0.key }).sorted().map { name in
            let host = hosts[name] ?? HostProgress(host: name)
            let record = host.neededRecord(position)
            var steps: [Transaction.Step] = []
            if record != host.storedRecord {
                steps += Self.replace(HostRecord.template(of: name), by: record?.fields)
            }
            for late in host.storedLate where !host.late.contains(where: { $0.entry == late.entry }) {
                steps += Self.replace(LateRecord.template(of: name, late.entry), by: nil)
            }
            for late in host.late where !host.storedLate.contains(late) {
                let lease = Timeout.milliseconds(FederationLimits.outboxMilliseconds)
                steps += Self.replace(LateRecord.template(of: name, late.entry), by: late.fields, lease: lease)
            }
            if heard.contains(name) {
                let template = Template(HeardRecord(host: name).fields.map { .literal($0) })
                steps += Self.replace(template, by: nil)
            }
            return Writing.Change(host: name, record: record, late: host.late, steps: steps)
        }
    }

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
        neededRecord(position) == storedRecord && late == storedLate
    }
}
