import HTTPServer
import ServerLogging
import Microblog
import OutgoingHTTP
import StarlingCollections
import Synchronization
import TupleSpace

/// Sends notifications to devices of people whose apps do not run.
///
/// Every server sees each notification. The first one checks at once whether another server has it, and the next one some seconds later. A server
/// that finds it free claims it by a tuple with a lease. So it is sent once, and if its server dies, a little later by another. A queue would need
/// one more write for each notification. Notifications that a push service wants later are kept as tuples: see `PostponedPush`.
package final class PushDelivery: ServiceUser, Sendable {
    package struct Times: Sendable {
        /// The time between the checks of two servers, and between two checks of one server that waits for another.
        package var turn = Duration.seconds(5)
        /// The pauses before each new attempt, if the push service does not accept the notification.
        package var pauses: [Duration] = [.seconds(10), .seconds(60), .seconds(300), .seconds(900)]

        package init() {}
    }

    /// The lease of a claim. It must be longer than one request can take.
    private static let lease = Duration.seconds(15)
    private static let memory = NotificationService.sentPushMemory.duration
    /// The longest pause that a push service can ask for.
    private static let longestPause = Duration.seconds(86_400)
    /// How long a request may still take when this server stops.
    private static let grace = Duration.seconds(3)

    let microblog: Microblog
    private let times: Times
    /// The number of servers that check a notification before this one. It depends on the given number.
    private let rank: @Sendable (UInt64) async -> Int
    private let writer: PushWriter
    private let sender: PushSender
    private let log: PushLog
    /// Most phones share one push service. At two seconds each, one server then sends 2,000 messages in about four minutes.
    private let turns = HostTurns(perHost: 16, inAll: 256)
    private let inFlight = Mutex(PushesInFlight())

    /// - Parameter server: the name of this server.
    package init(
        microblog: Microblog, http: OutgoingHTTP, times: Times = Times(), logger: Logger,
        server: @escaping @Sendable () async -> String, rank: @escaping @Sendable (UInt64) async -> Int
    ) {
        self.microblog = microblog
        self.times = times
        self.rank = rank
        log = PushLog(logger)
        writer = PushWriter(microblog: microblog)
        sender = PushSender(microblog: microblog, http: http, log: log, server: server)
    }

    package var metrics: MetricFamily { sender.metrics }

    /// Runs until the task is cancelled. Then it waits for the requests that have begun.
    package func run() async {
        // A restored site may have phones that were signed out since. No event tells when it opens.
        while await isClosedByRestore() {
            guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { return }
        }
        await withDiscardingTaskGroup { group in
            func push(_ notification: BlogNotification, to name: AccountName) {
                // Later subscriptions did not ask for this notification.
                for (id, _) in notifications.pushSubscriptions(of: name) where id < notification.id.tuple {
                    guard inFlight.withLock({ $0.begin(of: name) }) else { return }
                    group.addTask {
                        await self.follow(.init(notification: notification, user: name, subscription: id))
                        self.inFlight.withLock { $0.end(of: name) }
                    }
                }
            }
            group.addTask { await self.sendPostponed() }
            group.addTask { await self.pushTokens.maintain(every: self.times.turn) }
            while !Task.isCancelled {
                // Until the index is complete, subscriptions and notifications may be missing. No event tells when it is, and a check costs little.
                while !view.isServing, !Task.isCancelled { try? await Task.sleep(for: .milliseconds(100)) }
                let feed = view.changes { if case .notified = $0 { true } else { false } }
                // During an update, all servers stop one after another, and perhaps each before it could send these.
                for (name, notification) in notifications.notificationsToPush(now: clock.now) {
                    push(notification, to: name)
                }
                // The stream ends if this server misses changes.
                for await changes in feed {
                    for case .notified(let name, let notification) in changes { push(notification, to: name) }
                }
            }
            group.cancelAll()
        }
    }

    private func isClosedByRestore() async -> Bool {
        do { return try await !view.isServing ? true : microblog.restoring.stage() != nil } catch { return true }
    }

    // MARK: - The first attempt

    /// Returns when a server has sent or postponed the notification, or nobody wants it.
    private func follow(_ push: PushedNotification) async {
        let number = push.notification.sharedID
        let claim = notifications.claim(toPush: number, to: push.subscription)
        await claim.whenFree(
            after: await rank(number.rawValue ^ push.subscription.rawValue), every: times.turn, within: Self.memory / 2,
            failed: { [log] in log.warn(of: $0) }
        ) {
            switch await firstDraft(push) {
            case nil: false
            case .notAskedFor: true
            // Tell the other servers. Otherwise one could send it later, when the user wants such notifications again.
            case .unwanted: await log.trying { try await claim.skip(rememberedFor: Self.memory) } ?? false
            case .message(let message):
                await attempt(1, message, push) {
                    // Another server may have sent it while it waited for its turn. This look saves a write.
                    guard try await claim.state() == .free else { return Claim?.none }
                    return try await claim.take(for: Self.lease) ? claim : nil
                } record: { claim, due in
                    if let due, try await self.canPostpone(push) {
                        let postponed = PostponedPush(of: push.user, to: push.subscription, number, due: due)
                        return try await self.notifications.postpone(postponed, after: claim)
                    }
                    if try await claim.finish(rememberedFor: Self.memory) { return true }
                    // The claim has expired while the cluster was busy. Other servers must learn of the message all the same.
                    return try await claim.skip(rememberedFor: Self.memory)
                }
            }
        }
    }

    /// Nil if this server cannot tell now. A post that cannot be read during an election must not count as unwanted.
    private func firstDraft(_ push: PushedNotification) async -> PushDraft? {
        guard view.isServing else { return nil }
        let draft = await writer.draft(push)
        guard case .unwanted = draft else { return draft }
        let exists = await log.trying {
            try await notifications.notice(push.notification.id, for: .addressee(push.user)) != nil
        }
        guard let exists else { return nil }
        return exists ? await writer.draft(push) : draft
    }

    private func canPostpone(_ push: PushedNotification) async throws -> Bool {
        guard let problem = try await notifications.problem(postponingFor: push.user) else { return true }
        log.warn("push notifications are lost: \(problem)")
        return false
    }

    // MARK: - Later attempts

    private func sendPostponed() async {
        await withDiscardingTaskGroup { group in
            // No event tells that a notification is due, so every server checks regularly.
            while (try? await Task.sleep(for: times.turn)) != nil {
                for push in await duePushes() where inFlight.withLock({ $0.begin(push) }) {
                    group.addTask {
                        await self.send(push)
                        self.inFlight.withLock { $0.end(push) }
                    }
                }
            }
            group.cancelAll()
        }
    }

    /// The postponed notifications for which it is this server's turn.
    private func duePushes() async -> [PostponedPush] {
        // While the index is built anew, notifications may seem to be gone.
        guard view.isServing else { return [] }
        let now = clock.now
        var due: [PostponedPush] = []
        for push in await log.trying({ try await notifications.postponedPushes(dueBy: now) }) ?? [] {
            // Another server is likely to be the first this time. The last one may be behind a closed firewall.
            let servers = await rank((push.notification.rawValue ^ push.subscription.rawValue) &+ UInt64(push.attempts))
            if push.due + TimeSpan(times.turn * servers) <= now { due.append(push) }
        }
        return due
    }

    private func send(_ postponed: PostponedPush) async {
        guard let (push, message) = await message(postponed) else {
            if inFlight.withLock({ $0.isGone(postponed) }) {
                await log.trying { try await notifications.replace(postponed, by: nil) }
            }
            return
        }
        _ = await attempt(postponed.attempts + 1, message, push) {
            let attempted = postponed.attempted(until: self.clock.now + TimeSpan(Self.lease))
            return try await self.notifications.replace(postponed, by: attempted) ? attempted : nil
        } record: { attempted, due in
            try await BackOff.whileBusy {
                try await self.notifications.replace(attempted, by: due.map(attempted.postponed(until:)))
            }
        }
    }

    /// Nil if this server does not find the notification, or a subscription that wants it.
    private func message(_ postponed: PostponedPush) async -> (PushedNotification, OutgoingRequest)? {
        guard let notification = notifications.notification(postponed.notification, of: postponed.user) else {
            return nil
        }
        let push = PushedNotification(
            notification: notification, user: postponed.user, subscription: postponed.subscription)
        guard case .message(let message) = await writer.draft(push) else { return nil }
        return (push, message)
    }

    // MARK: - Sending

    /// Sends a message when it is the turn of its push service.
    /// - Parameters:
    ///   - number: how many attempts there are with this one.
    ///   - take: claims the attempt for this server. It returns nil if another server has it.
    ///   - record: tells the other servers the result: when to try again, or nil if it is over.
    /// - Returns: false if another server may have to send the message.
    private func attempt<Claimed: Sendable>(
        _ number: Int, _ message: OutgoingRequest, _ push: PushedNotification,
        take: @escaping @Sendable () async throws -> Claimed?,
        record: @escaping @Sendable (Claimed, _ due: WallTime?) async throws -> Bool
    ) async -> Bool {
        await turns.run(message.url.host) {
            await complete { () -> (result: Bool, hasAnswered: Bool?) in
                guard let claimed = await self.log.trying(take) ?? nil else { return (false, nil) }
                let outcome = await self.sender.send(message, push, isFirst: number == 1)
                let due = self.nextAttempt(after: number, outcome)
                let isRecorded = await self.log.trying { try await record(claimed, due) } ?? false
                return (due == nil || isRecorded, outcome.hasAnswered)
            }
        } ?? false
    }

    /// Lets a request end although this server stops: the push service may have the message already, and the other servers must learn of it.
    private func complete<Result: Sendable>(_ request: @escaping @Sendable () async -> Result) async -> Result {
        let running = Task(operation: request)
        return await withTaskCancellationHandler {
            await running.value
        } onCancel: {
            Task {
                // A push service that does not answer must not keep this server from stopping.
                try? await Task.sleep(for: Self.grace)
                running.cancel()
            }
        }
    }

    private func nextAttempt(after number: Int, _ outcome: PushSender.Outcome) -> WallTime? {
        guard case .later(let retryAfter) = outcome, number <= times.pauses.count else { return nil }
        let pause = max(times.pauses[number - 1], min(retryAfter, Self.longestPause))
        return clock.now + TimeSpan(pause)
    }
}
