import TupleSpace

/// Decides which instance gets which activity when, and how to handle the response. One server of the cluster runs the
/// scheduler at a time. If it dies, the next one starts from the records in `FederationSpaces.hosts`.
///
/// Each instance gets its activities one at a time, in the order of their ids. Only follows between different people,
/// and the responses to them, may go out together. An activity that depends on a recent one waits beside the queue, so
/// that it holds up no others. No memory is kept for an activity that an unreachable instance must
/// receive later: the position in its record and `Recipients` determine it.
package struct DeliveryScheduler: Sendable {
    /// One piece of work for another instance. Each instance has at most one at a time, one more for a late activity,
    /// and several for follows.
    package enum DeliveryTask: Hashable, Sendable {
        case deliver(OutboxEntry, to: String)
        /// Fetch the addressed actors of this instance again, because an inbox has moved or an actor is gone.
        case refresh(OutboxEntry, at: String)

        package var host: String {
            switch self {
            case .deliver(_, let host), .refresh(_, let host): host
            }
        }

        var entry: OutboxEntry {
            switch self {
            case .deliver(let entry, _), .refresh(let entry, _): entry
            }
        }
    }

    package typealias Outcome = DeliveryOutcome

    var entries = OutboxQueue()
    /// The instances that have something to receive, or a record.
    var hosts: [String: HostProgress] = [:]
    /// The newest activity whose recipients are known.
    var assigned: TupleID
    /// Instances that may have a task now.
    private var ready: Set<String> = []
    /// No instance outside `ready` has a task before this time.
    private var alarm: UInt64 = 0
    var deletions = PendingDeletions()
    /// Whether a post was deleted or restored since the late activities were looked at.
    private var haveDeletionsChanged = false
    var ledger = ReceiptLedger()
    private(set) var recent: RecentDeliveries

    /// The activity in the record of `HostRecord.others`.
    var position: TupleID
    /// Unreachable instances that have sent us something. The next record removes their `HeardRecord`.
    var heard: Set<String> = []
    /// Whether something may have to be recorded.
    var isChanged = true
    /// Whether an instance has received something since the last record.
    var hasSent = false
    /// The write that is in flight.
    var writing: Writing?

    /// - Parameters:
    ///   - entries: all activities that exist, in any order.
    ///   - hosts, late, reached: the records of the previous scheduler.
    ///   - pause: the milliseconds that an activity waits after one on which it depends.
    package init(
        _ entries: [OutboxEntry], _ hosts: [HostRecord], _ late: [LateRecord], _ reached: [ReachedRecord] = [],
        pause: UInt64 = FederationLimits.dependencyMilliseconds
    ) {
        recent = RecentDeliveries(pause: pause)
        position = hosts.first { $0.host == HostRecord.others }?.sent ?? TupleID(0)
        assigned = position
        for entry in entries.sorted(by: { $0.id < $1.id }) { add(entry) }
        for record in hosts where record.host != HostRecord.others { self.hosts[record.host] = HostProgress(record) }
        for record in late.sorted(by: { $0.entry < $1.entry }) {
            self.hosts[record.host, default: HostProgress(host: record.host)].late.add(record)
            self.hosts[record.host]?.storedLate.append(record)
        }
        ledger = ReceiptLedger(reached.filter { has($0.key.entry) })
    }

    // MARK: - Events

    /// An activity was written. Activities must come in the order of their ids.
    package mutating func add(_ entry: OutboxEntry) {
        entries.add(entry)
        if entry.action == .deleting { deletions.add(entry) }
        if entry.action == .delete { haveDeletionsChanged = true }
    }

    /// False after `add` if the activity is beyond its writer's hourly limit.
    package func has(_ entry: TupleID) -> Bool { entries[entry] != nil }

    /// The activity's lease has ended, or its tuple was taken.
    package mutating func remove(_ entry: TupleID) {
        if entries[entry]?.action == .deleting { haveDeletionsChanged = true }
        entries.remove(entry)
        ledger.remove(entry)
        deletions.remove(entry)
    }

    /// The instance has sent us something, so it is reachable again. The next record removes its `HeardRecord`.
    package mutating func hear(from host: String) {
        heard.insert(host)
        hosts[host]?.hear()
        ready.insert(host)
        isChanged = true
    }

    // MARK: - Work

    /// The tasks that can begin now. Each is returned once, until `finish` is called.
    /// - Parameter now: milliseconds since 1970.
    package mutating func begin(at now: UInt64, _ recipients: some Recipients) -> [DeliveryTask] {
        assign(at: now, recipients)
        deletions.limit(at: now)
        if haveDeletionsChanged {
            haveDeletionsChanged = false
            for name in hosts.compactMap({ $0.value.late.records.isEmpty ? nil : $0.key }) {
                hosts[name]?.late.nextLook = 0
                ready.insert(name)
            }
        }
        if now >= alarm {
            alarm = .max
            ready.formUnion(hosts.keys)
        }
        let names = ready.sorted()
        ready.removeAll(keepingCapacity: true)
        return names.flatMap { tasks(for: $0, at: now, recipients) }
    }

    /// Finds out who must receive the newest activities. That may be thousands of people, so it is asked once for each
    /// activity.
    private mutating func assign(at now: UInt64, _ recipients: some Recipients) {
        while let entry = entries.first(after: assigned, where: { _ in true }) {
            assigned = entry.id
            if entry.action == .deleting { continue }
            for host in recipients.hosts(for: entry) {
                hosts[host, default: HostProgress(host: host)].enqueue(entry.id, at: now)
                ready.insert(host)
            }
        }
        assigned = max(assigned, entries.newest)
    }

    private mutating func tasks(for name: String, at now: UInt64, _ recipients: some Recipients) -> [DeliveryTask] {
        guard var host = hosts[name] else { return [] }
        defer { hosts[name] = host }
        var tasks: [DeliveryTask] = []
        if now >= host.record.nextTry { removeNeedlessLate(of: &host, at: now) }
        if host.attempt?.isInFlight != true {
            if now >= host.record.nextTry, let entry = nextEntry(for: &host, at: now, recipients) {
                tasks.append(Self.begin(entry, &host.attempt, at: name))
            } else if host.isBehind, host.attempt?.isInFlight != true {
                alarm = min(alarm, host.record.nextTry)
            }
        }
        tasks += follows(for: name, &host, at: now, recipients)
        // The queue may be stuck at an activity that always fails, and only late activities can make room for it.
        if host.lateAttempt?.isInFlight != true, !host.isSilent || host.late.isCrowded && now >= host.record.nextTry {
            if let entry = nextLate(of: &host, at: now, recipients) {
                tasks.append(Self.begin(entry, &host.lateAttempt, at: name))
            } else {
                alarm = min(alarm, host.late.nextLook)
            }
        }
        return tasks
    }

    private static func begin(_ entry: OutboxEntry, _ attempt: inout HostProgress.Attempt?, at host: String)
        -> DeliveryTask
    {
        var next = HostProgress.Attempt(entry: entry.id)
        if let attempt, attempt.entry == entry.id { next = attempt }
        next.isInFlight = true
        attempt = next
        return next.needsRefresh ? .refresh(entry, at: host) : .deliver(entry, to: host)
    }

    /// The activity that the instance receives next in its turn; nil if there is none, or if it must wait.
    private mutating func nextEntry(
        for host: inout HostProgress, at now: UInt64, _ recipients: some Recipients
    ) -> OutboxEntry? {
        while true {
            while let first = host.queue.first, entries.needed(first) == nil { host.settle(first) }
            if host.queue.isEmpty, host.isBehind {
                let next = waiting(for: host, recipients)
                if next.isEmpty { host.catchUp(to: assigned) } else { host.resume(with: next) }
                isChanged = true
            }
            // A companion of the last activity may still be in flight.
            guard host.attempt?.isInFlight != true else { return nil }
            guard let entry = host.queue.first.flatMap({ entries[$0] }) else { return nil }
            // An edit or deletion must not overtake the post. And if a deletion may still be undone, it is not certain yet what must be sent.
            let earlier = host.late.predecessor(of: entry, entries)
            let soon = now + recent.pause
            // If this empties the queue of an unreachable instance, `catchUp` lets the late activities try it.
            let pause = end(ofPauseBefore: entry, host, at: now, recipients).map { min($0, soon) }
            guard let time = earlier == nil ? deletions.time(of: entry.object) ?? pause : now else { return entry }
            guard postpone(entry.id, of: &host, until: time) else {
                let isFailing = host.late.records.contains { $0.failures > 0 }
                host.waitForRoom(until: isFailing ? now + FederationLimits.firstPause : soon)
                return nil
            }
            if let earlier { host.late.hurry(earlier, at: now, ledger.isPartlyDelivered(to: host.record.host)) }
        }
    }

    /// The next activities for an instance that is behind: one, or several about follows.
    private func waiting(for host: HostProgress, _ recipients: some Recipients) -> [TupleID] {
        let name = host.record.host
        let limit = host.isSilent ? 1 : FederationLimits.followsAtOnce
        var waiting: [TupleID] = []
        while waiting.count < limit {
            let next = entries.first(after: waiting.last ?? host.record.sent, upTo: assigned) { entry in
                entry.action != .deleting && host.companions[entry.id] != .done
                    && recipients.isRecipient(name, of: entry) && !host.late.contains(entry.id)
            }
            guard let next else { break }
            waiting.append(next.id)
            guard next.isAboutFollow else { break }
        }
        return waiting
    }

    /// Starts more follow activities beside the one that is in flight. A thousand actors of one instance may follow a
    /// local user within a minute, or an actor with thousands of local followers may move there. Later posts would
    /// otherwise wait for all of these. Other activities keep their order: a post must not arrive before the `Accept`
    /// that makes its recipient a follower.
    private func follows(for name: String, _ host: inout HostProgress, at now: UInt64, _ recipients: some Recipients)
        -> [DeliveryTask]
    {
        guard let first = host.attempt, first.isInFlight, !first.needsRefresh, !host.isSilent,
            entries[first.entry]?.isAboutFollow == true
        else { return [] }
        var (tasks, people): ([DeliveryTask], Set<[String]>) = ([], [])
        for id in host.queue.prefix(FederationLimits.followsAtOnce) {
            // Activities between the same two people must arrive in order.
            guard let entry = entries[id], entry.isAboutFollow, people.insert([entry.person] + entry.to).inserted,
                host.late.predecessor(of: entry, entries) == nil,
                end(ofPauseBefore: entry, host, at: now, recipients) == nil
            else { break }
            if id != first.entry, host.beginCompanion(id) { tasks.append(.deliver(entry, to: name)) }
        }
        return tasks
    }

    // MARK: - Outcomes

    private enum Verdict {
        /// The activity is delivered, or can never be.
        case settled
        case moved
        /// The instance is overloaded or down.
        case pause
        /// The instance responds, but cannot take this activity now.
        case late
    }

    /// After this many errors of a proxy, which takes six hours, the activity itself may be what brings the instance down.
    private static let triesOfDown = 6

    /// - Parameter failures: how often the instance has failed in a row.
    private static func verdict(
        _ outcome: Outcome, _ attempt: HostProgress.Attempt, after failures: Int = 0
    ) -> Verdict {
        if outcome.lacksInbox { return attempt.isRefreshed ? .settled : .moved }
        if outcome.isFailure || outcome.isDownBehindProxy && failures >= triesOfDown { return .late }
        return outcome.isUnavailable ? .pause : .settled
    }

    /// The receipts of the inboxes that need no further request for the task's activity.
    package func receipts(for task: DeliveryTask) -> Set<InboxReceipt> {
        Set(ledger.receipts(for: task.entry.id, at: task.host))
    }

    /// One of several inboxes has responded. The task goes on.
    package mutating func add(_ receipt: InboxReceipt, for task: DeliveryTask) {
        guard has(task.entry.id) else { return }
        ledger.add(receipt, for: task.entry.id, at: task.host)
        isChanged = true
    }

    package mutating func finish(_ task: DeliveryTask, _ outcome: Outcome, at now: UInt64) {
        guard var host = hosts[task.host] else { return }
        let id = task.entry.id
        if outcome.isAcceptance || isPartlyDelivered(id, to: host), task.entry.delaysSuccessors {
            recent.add(task.entry.matter, to: task.host, at: now)
        }
        if var attempt = host.attempt, attempt.isInFlight, attempt.entry == id {
            attempt.isInFlight = false
            if attempt.needsRefresh, outcome != .silence {
                attempt.needsRefresh = false
                attempt.isRefreshed = true
                host.attempt = attempt
            } else {
                host.attempt = attempt
                finish(&host, attempt, outcome, at: now)
            }
        } else if var attempt = host.lateAttempt, attempt.isInFlight, attempt.entry == id {
            attempt.isInFlight = false
            if attempt.needsRefresh, outcome != .silence {
                attempt.needsRefresh = false
                attempt.isRefreshed = true
                host.lateAttempt = attempt
            } else {
                host.lateAttempt = attempt
                finishLate(task.entry, &host, attempt, outcome, at: now)
            }
        } else if host.companions[id] == .inFlight {
            let verdict = Self.verdict(outcome, HostProgress.Attempt(entry: id))
            hasSent = hasSent || verdict == .settled
            host.finishCompanion(id, isSettled: verdict == .settled)
        }
        hosts[task.host] = host
        ready.insert(task.host)
        isChanged = true
    }

    private mutating func finish(
        _ host: inout HostProgress, _ attempt: HostProgress.Attempt, _ outcome: Outcome, at now: UInt64
    ) {
        switch Self.verdict(outcome, attempt, after: host.record.failures) {
        case .settled:
            if outcome == .nothing, let time = entries[attempt.entry].flatMap({ deletions.time(of: $0.object) }) {
                // The post was deleted a moment ago. If that is undone, the post must be sent.
                _ = postpone(attempt.entry, of: &host, until: time)
                return
            }
            host.settle(attempt.entry)
            ledger.remove(attempt.entry, at: host.record.host)
            guard outcome != .nothing else { return }
            host.answer(at: now)
            hasSent = true
        case .moved: host.attempt?.needsRefresh = true
        case .pause where !isPartlyDelivered(attempt.entry, to: host):
            host.fail(attempt.entry, pause: outcome.pause, at: now)
        case .pause where outcome.isRateLimit:
            // The other inboxes may need many periods of the limit, so later activities go first.
            host.answer(at: now)
            host.fail(attempt.entry, pause: outcome.pause, at: now)
            _ = postpone(attempt.entry, of: &host, until: host.record.nextTry)
        case .pause, .late:
            let next = now + HostProgress.pause(1, wanted: outcome.pause, for: host.record.host)
            if postpone(attempt.entry, of: &host, until: next, failures: 1) {
                host.answer(at: now)
            } else {
                host.fail(attempt.entry, pause: 0, at: now)
            }
        }
    }

    private func isPartlyDelivered(_ entry: TupleID, to host: HostProgress) -> Bool {
        !ledger.receipts(for: entry, at: host.record.host).isEmpty
    }

    private mutating func finishLate(
        _ entry: OutboxEntry, _ host: inout HostProgress, _ attempt: HostProgress.Attempt, _ outcome: Outcome,
        at now: UInt64
    ) {
        switch Self.verdict(outcome, attempt) {
        case .settled:
            if outcome.isAcceptance, host.late.isCrowded { host.answer(at: now) }
            host.late.settle(entry, isAccepted: outcome.isAcceptance, entries)
            host.lateAttempt = nil
            hasSent = true
            ledger.remove(entry.id, at: host.record.host)
        case .moved: host.lateAttempt?.needsRefresh = true
        case .pause, .late: host.late.fail(entry, outcome, at: now, ledger.isPartlyDelivered(to: host.record.host))
        }
    }

    // MARK: - Time

    /// The next time at which `begin` or `record` has something to do without a new event, in milliseconds since 1970;
    /// 0 if they have something to do now. Nil if that is never the case.
    package func nextTime(_ recipients: some Recipients) -> UInt64? {
        if !ready.isEmpty || assigned < entries.newest || isChanged && writing == nil { return 0 }
        return nextDue
    }

    /// The time at which an instance, a late activity or a deletion is due.
    var nextDue: UInt64? {
        let due = min(alarm, writing == nil ? deletions.nextTime ?? .max : .max)
        return due == .max ? nil : due
    }
}
