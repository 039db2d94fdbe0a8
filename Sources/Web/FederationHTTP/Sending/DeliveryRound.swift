import Federation
import Microblog
import OutgoingHTTP
import Synchronization
import TupleSpace

/// Delivers activities for the whole cluster, from the moment this server claims the work until it ends.
///
/// One task owns the scheduler. Deliveries and writes run in tasks of their own, and report their results through
/// `DeliveryEvents`.
final class DeliveryRound: Sendable {
    enum End: Sendable {
        /// All activities are sent, or wait for a later time.
        case settled
        /// Another server may have the claim.
        case lost
        /// This server cannot reach any other instance.
        case unreachable
        /// The scheduler has missed changes, so a new round must begin.
        case behind
        case stopped
    }

    /// The longest time between two records, which also extend the claim.
    private static let renewal = Duration.seconds(3)
    static let lease = Duration.milliseconds(FederationLimits.senderMilliseconds)
    /// The time after a record from which this server must not send. Soon after that, another server may have the claim.
    private static let timeout = lease / 5 * 4
    /// This server releases the work only if the next attempt is further away than this, in milliseconds.
    private static let near: UInt64 = 30_000

    private let outbox: OutboxService
    private let log: FailureLog
    private let clock: ClusterClock
    private let times: FederationHTTP.Times
    private let claim: Claim
    /// When the claim was taken or extended last.
    private let claimed: ContinuousClock.Instant
    private let runner: DeliveryWorker
    /// Learns of each new activity, the oldest first.
    private let hear: @Sendable (OutboxEntry) -> Void
    private let events = DeliveryEvents()

    init(
        _ microblog: Microblog, _ claim: Claim, since claimed: ContinuousClock.Instant, _ runner: DeliveryWorker,
        times: FederationHTTP.Times, hear: @escaping @Sendable (OutboxEntry) -> Void
    ) {
        outbox = microblog.outbox
        clock = microblog.clock.cluster
        log = microblog.log
        self.times = times
        self.claim = claim
        self.claimed = claimed
        self.runner = runner
        self.hear = hear
    }

    /// Returns when there is nothing to do. If the task is cancelled, requests that have begun may end.
    func run() async -> End {
        // Cancellation must not reach the requests and writes.
        let work = Task { await self.work() }
        return await withTaskCancellationHandler {
            await work.value
        } onCancel: {
            events.add(.stop)
        }
    }

    private func work() async -> End {
        // After a long outage, there may be much to read.
        let stored = await claim.extended(by: Self.lease) {
            await log.attempt(to: "read the outbox") { try await (outbox.reachedRecords(), outbox.outgoing()) }
        }
        guard let (reached, known) = stored else { return .lost }
        var confirmed = claimed
        if .now - claimed >= Self.renewal {
            confirmed = .now
            guard await log.attempt(to: "renew a claim", { try await claim.renew(for: Self.lease) }) == true else {
                return .lost
            }
        }
        for entry in known.entries.sorted(by: { $0.id < $1.id }) { hear(entry) }
        let pause = UInt64(times.dependency / .milliseconds(1))
        var state = State(
            scheduler: DeliveryScheduler(known.entries, known.hosts, known.late, reached, pause: pause),
            confirmed: confirmed)
        outbox.reportRefused(among: known.entries, by: state.scheduler)
        return await withDiscardingTaskGroup { group in
            group.addTask { [events] in
                for await news in known.news { events.add(.news(news)) }
                events.add(.newsEnded)
            }
            group.addTask { [events, times] in
                // No event tells that a pause or a back-off has ended. The sleep fails only if the task is cancelled.
                while (try? await Task.sleep(for: times.tick)) != nil { events.tick() }
            }
            defer { group.cancelAll() }
            while true {
                for task in begin(&state) {
                    let receipts = state.scheduler.receipts(for: task)
                    group.addTask { [events, runner] in await runner.run(task, receipts, reportingTo: events) }
                }
                if let steps = record(&state) {
                    group.addTask { [events, outbox, claim, log] in
                        let isOurs = await log.attempt(to: "record deliveries") {
                            try await outbox.record(steps, under: claim)
                        }
                        events.add(.recorded(isOurs: isOurs))
                    }
                } else if let end = await end(&state) {
                    return end
                }
                for event in await events.next() {
                    if let end = note(event, &state) { return end }
                }
            }
        }
    }

    // MARK: - Steps

    private struct State {
        var scheduler: DeliveryScheduler
        /// The number of tasks that have begun and have no result yet.
        var inFlight = 0
        /// Tasks that the scheduler has returned, but that have not begun. A deletion may go to 50,000 instances. Those
        /// that respond quickly need not wait for unreachable ones.
        var waiting: (prompt: [DeliveryScheduler.DeliveryTask], others: [DeliveryScheduler.DeliveryTask]) = ([], [])
        /// When the write that is in flight began.
        var writing: ContinuousClock.Instant?
        /// When the last successful write began. Each write extends the claim.
        var confirmed: ContinuousClock.Instant
        /// When the next write may begin after a failed one.
        var pause = ContinuousClock.now
        var pauses = BackOff(from: .milliseconds(500), upTo: .seconds(1))
        /// Whether the last write failed. Everything that is sent without a record would be sent again by the next
        /// scheduler.
        var isUnrecorded = false
        /// When something happened last.
        var latest = ContinuousClock.now
        /// The reason why the round is ending, and since when. It first waits for its tasks, and records their results.
        var ending: (reason: End, since: ContinuousClock.Instant)?
        var reach = SilentHosts()
    }

    private func begin(_ state: inout State) -> [DeliveryScheduler.DeliveryTask] {
        guard state.ending == nil, !state.isUnrecorded else { return [] }
        for task in state.scheduler.begin(at: clock.now, outbox) {
            if runner.turns.isPrompt(task.host) {
                state.waiting.prompt.append(task)
            } else {
                state.waiting.others.append(task)
            }
        }
        var room = max(0, DeliveryLimits.tasks - state.inFlight)
        func take(_ waiting: inout [DeliveryScheduler.DeliveryTask]) -> [DeliveryScheduler.DeliveryTask] {
            let taken = Array(waiting.suffix(room))
            waiting.removeLast(taken.count)
            room -= taken.count
            return taken
        }
        let tasks = take(&state.waiting.prompt) + take(&state.waiting.others)
        state.inFlight += tasks.count
        return tasks
    }

    /// - Returns: the steps of a write that must begin now, or nil.
    private func record(_ state: inout State) -> [Transaction.Step]? {
        let now = ContinuousClock.now
        guard state.writing == nil, now >= state.pause else { return nil }
        let steps = state.scheduler.record(at: clock.now)
        guard !steps.isEmpty || now - state.confirmed >= Self.renewal else {
            state.scheduler.recorded(true)
            return nil
        }
        state.writing = now
        return steps
    }

    /// - Returns: nil if the work goes on.
    private func end(_ state: inout State) async -> End? {
        let now = ContinuousClock.now
        if now - state.confirmed >= Self.timeout { return .lost }
        guard state.writing == nil, now >= state.pause else { return nil }
        if let (reason, since) = state.ending {
            guard state.inFlight == 0 || now - since >= DeliveryLimits.grace else { return nil }
            if reason == .stopped { await log.attempt(to: "release a claim") { try await claim.release() } }
            return reason
        }
        if state.reach.isCutOff(at: now) {
            await log.attempt(to: "release a claim") { try await claim.release() }
            return .unreachable
        }
        let quiet = state.scheduler.isPausing(at: clock.now) ? max(times.quiet, times.dependency) : times.quiet
        guard state.inFlight == 0, now - state.latest >= quiet,
            state.scheduler.nextTime(outbox).map({ $0 > clock.now + Self.near }) ?? true
        else {
            return nil
        }
        let steps = state.scheduler.settle(outbox)
        let isOurs = await log.attempt(to: "record deliveries") { try await outbox.record(steps, under: claim) }
        guard isOurs == true else { return .lost }
        await log.attempt(to: "release a claim") { try await claim.release() }
        return .settled
    }

    private func note(_ event: DeliveryEvents.Event, _ state: inout State) -> End? {
        if case .recorded = event {} else { state.latest = .now }
        switch event {
        case .news(.written(let entry)):
            state.scheduler.add(entry)
            outbox.reportRefused(among: [entry], by: state.scheduler)
            hear(entry)
        case .news(.removed(let entry)): state.scheduler.remove(entry)
        case .news(.heard(let host)): state.scheduler.hear(from: host)
        case .newsEnded: state.ending = state.ending ?? (.behind, .now)
        case .reached(let task, let receipt): state.scheduler.add(receipt, for: task)
        case .interrupted: state.inFlight -= 1
        case .finished(let task, let outcome):
            state.inFlight -= 1
            state.reach.note(task.host, outcome, at: .now)
            state.scheduler.finish(task, outcome, at: clock.now)
        case .recorded(let isOurs):
            if isOurs == false { return .lost }
            state.scheduler.recorded(isOurs == true)
            if isOurs == true, let began = state.writing {
                state.confirmed = began
                state.pauses.reset()
            } else {
                state.pause = .now + state.pauses.next()
            }
            (state.writing, state.isUnrecorded) = (nil, isOurs != true)
        case .stop: state.ending = (.stopped, .now)
        }
        if state.ending != nil { events.isEnding.store(true, ordering: .relaxed) }
        return nil
    }
}

/// Notices that this server cannot reach any other instance. Then another server of the cluster should try.
struct SilentHosts: Sendable {
    /// If this many instances fail without a single response in between, the cause is probably this server.
    private static let sites = 3
    private static let timeout = Duration.seconds(60)

    private var silent: Set<String> = []
    private var since: ContinuousClock.Instant?

    mutating func note(_ host: String, _ outcome: DeliveryScheduler.Outcome, at now: ContinuousClock.Instant) {
        switch outcome {
        case .answered: self = SilentHosts()
        case .silence:
            if silent.count < Self.sites { silent.insert(host) }
            since = since ?? now
        case .nothing, .refreshed: break
        }
    }

    func isCutOff(at now: ContinuousClock.Instant) -> Bool {
        silent.count >= Self.sites && since.map { now - $0 >= Self.timeout } ?? false
    }
}
