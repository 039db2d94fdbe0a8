import BlogJobs
import BlogModel
import BlogStore
import RecordCoding
import SMTP
import Timeouts
import TupleSpace

/// Empties the queue, and keeps the `MailPause`. One server at a time does that, so that the mail server sees few logins.
struct MailSender: BlogService {
    /// The mails that may be sent now.
    enum Scope: Equatable {
        case all
        /// No news, and no mail that was queued earlier.
        case accountMail(since: WallTime)
    }

    private struct Work {
        var round: MailRound
        let settings: StoredTuple
        var pause: MailPause?
        let accountMails: Set<UInt64>
    }

    /// The time after which another server takes over from one that died.
    private static let lease = Duration.seconds(10)
    /// Microsoft 365 allows three connections.
    private static let mostConnections = 3
    /// A shorter queue is not worth another login.
    private static let longQueue = 10
    /// The time after which the queue is read again, in intervals of the transport.
    private static let roundLength = 10
    /// The probes that are left out after a wrong password. Servers ban clients for five in ten minutes.
    private static let skippedProbes = 3
    /// How often a reply may end mails although no later one was accepted. Otherwise a wrong server would unconfirm all addresses, one by one.
    private static let trust = MailQueue.Quota(kind: "unproven refusal", mails: 3, period: .days(1))

    let database: BlogDatabase
    private let collector: NewsCollector
    private let delivery: MailDelivery
    private let scope: @Sendable () async -> Scope?

    private var connections: [SMTPConnection] = []
    /// False once the mail server has refused a mail since the connections opened.
    private var mayWiden = true
    /// The pause that this server wrote last. Others get the first turn to probe, because only this one may be cut off.
    private var ownPause: MailPause?
    /// The turns of the mails that were set aside: how many have failed in a row, and when the next one is.
    var retries = (failures: 0, due: WallTime.epoch)

    /// - Parameter scope: returns nil while nothing may be sent.
    init(collector: NewsCollector, delivery: MailDelivery, scope: @escaping @Sendable () async -> Scope?) {
        (database, self.collector, self.delivery, self.scope) = (delivery.database, collector, delivery, scope)
    }

    private var queue: MailQueue { MailQueue(database: database) }
    private var transport: MailTransport { delivery.transport }

    /// Queues news. If mails are due, it sends until none is left, or the queue pauses.
    mutating func work() async throws {
        let claim = Claim(.mailing, of: database)
        // The sending server queues news itself, and so learns of a cancellation at once.
        guard try await claim.state() == .free, try await dueWork(isRested: true) != nil,
            try await claim.take(for: Self.lease)
        else { return }
        await claim.extended(by: Self.lease) {
            await log.attempt(to: "send mail") { try await sendAll(claim) }
            await close()
        }
        try await claim.release()
    }

    private mutating func sendAll(_ claim: Claim) async throws {
        var previous: MailRound?
        while var work = try await dueWork(isRested: previous == nil) {
            if let previous { work.round.follow(previous) }
            let isEmpty = work.round.count == 0
            let hasSent = try await send(&work, claim)
            try await tryOwnAddress(&work)
            if let isAccepted = work.round.isRetryAccepted { noteRetry(isAccepted: isAccepted) }
            if work.round.needsEarlyRetry { retries = (0, clock.now) }
            guard try await finish(work, isProbeNeeded: isEmpty), hasSent else { return }
            previous = work.round
        }
    }

    /// Each refusal costs a login, and every server takes turns. So the last interval is longer than in a pause.
    private mutating func noteRetry(isAccepted: Bool) {
        let failures = isAccepted ? 0 : retries.failures + 1
        let seconds = ([0] + transport.probeSeconds).dropFirst(failures).first
        retries = (failures, clock.now + (seconds.map { .seconds($0) } ?? .hours(1)))
    }

    private func dueWork(isRested: Bool) async throws -> Work? {
        guard let scope = await scope() else { return nil }
        if scope == .all { await log.attempt(to: "queue news") { try await collector.collect() } }
        guard let settings = try await queue.storedSettings(.local) else { return nil }
        let (pause, now) = (try await queue.pause(), clock.now)
        var mails = try await queue.mails(QueuedMail.waiting(), .local)
        let accountMails = Set(mails.map(\.number))
        let isDue =
            pause.map { $0.isDue(at: $0 == ownPause ? now - TimeSpan(transport.interval * 2) : now) } ?? true
            || mails.contains(where: \.isTest)
        guard isDue || pause?.awaitsOtherMail == true else { return nil }
        if case .accountMail(let since) = scope {
            mails.removeAll { $0.time < since }
        } else {
            mails += try await queue.mails(QueuedMail.waitingNews, .local)
        }
        let round = MailRound(
            mails, isPaused: pause != nil, retries: retries.due <= now, isRested: isRested, at: now)
        guard pause.map({ pause in isDue || mails.contains { $0.time > pause.tried } }) ?? (round.count > 0) else {
            return nil
        }
        return Work(round: round, settings: settings, pause: pause, accountMails: accountMails)
    }

    /// - Returns: whether a mail has left the queue.
    private mutating func send(_ work: inout Work, _ claim: Claim) async throws -> Bool {
        let server = MailSettings(work.settings.tuple.fields, try await database.mailSeal()).server
        if connections.contains(where: { $0.server != server }) { await close() }
        let end = ContinuousClock.now + transport.interval * Self.roundLength
        var (hasSent, isOpen) = (false, false)
        while !Task.isCancelled {
            let isWide =
                isOpen && mayWiden
                && work.round.hasFreshMails(connections.count > 1 ? Self.mostConnections : Self.longQueue)
            let batch = (0..<(isWide ? Self.mostConnections : 1)).map { _ in work.round.next() }.filter { !$0.isEmpty }
            guard !batch.isEmpty else { break }
            guard try await claim.renew(for: Self.lease) else { throw BlogError.justChanged }
            while connections.count < batch.count { connections.append(SMTPConnection(to: server)) }
            let outcomes = await send(batch)
            if let place = outcomes.firstIndex(where: { if case .accepted = $0 { true } else { false } }) {
                (hasSent, isOpen) = (true, true)
                try await delivery.record(work.round.noteAcceptance(of: batch[place][0]))
                if work.pause.take() != nil { try await store(nil) }
            }
            for (place, outcome) in outcomes.enumerated().reversed() {
                if case .unneeded = outcome { hasSent = true }
                guard case .refused(let refusal) = outcome else { continue }
                // A refusal has closed its connection.
                connections.remove(at: place)
                mayWiden = false
                // Beside other mails, an unclear refusal proves nothing.
                let counts = batch.count == 1 || refusal.failure.blamesMail
                work.round.putBack(batch[place].dropFirst(counts ? 1 : 0))
                if counts { try await delivery.record(work.round.note(refusal)) }
            }
            if hasSent, work.round.isSettled, try await .now > end ? true : hasUrgentMail(beside: work) { break }
        }
        return hasSent
    }

    private func send(_ batch: [[QueuedMail]]) async -> [MailDelivery.Outcome] {
        await withTaskGroup(of: (Int, MailDelivery.Outcome).self) { [delivery, connections] group in
            for (place, mails) in batch.enumerated() {
                group.addTask { (place, await delivery.send(mails, by: connections[place])) }
            }
            var outcomes = [MailDelivery.Outcome](repeating: .skipped, count: batch.count)
            for await (place, outcome) in group { outcomes[place] = outcome }
            return outcomes
        }
    }

    private func hasUrgentMail(beside work: Work) async throws -> Bool {
        if await scope() == .all, await log.attempt(to: "queue news", collector.collect) == true { return true }
        return try await queue.mails(QueuedMail.waiting(), .local).contains { !work.accountMails.contains($0.number) }
    }

    /// Finds out whether the mail server refuses only the round's last recipients, or all.
    private mutating func tryOwnAddress(_ work: inout Work) async throws {
        guard work.round.needsOwnAddress, !Task.isCancelled else { return }
        // Some providers allow only one connection.
        await close()
        let settings = MailSettings(work.settings.tuple.fields, try await database.mailSeal())
        guard await transport.takesOwnAddress(settings.server, try MailAddress(entered: settings.sender)) else {
            return
        }
        let trust = work.round.hasUnprovenBlame ? try await queue.steps(toUse: Self.trust, of: "") : nil
        if let trust { try await database.commit(BlogTransaction(trust)) }
        try await delivery.record(work.round.noteOwnAddress(trustingReplies: trust != nil))
    }

    /// Records the round's last verdicts, and pauses the queue if the mail server is at fault.
    /// - Parameter isProbeNeeded: whether only a login can show that a pause is over, because no mail waits.
    /// - Returns: false if it has paused the queue.
    private mutating func finish(_ work: Work, isProbeNeeded: Bool) async throws -> Bool {
        try Task.checkCancellation()
        let end = work.round.end()
        var trouble = end.pause
        try await delivery.record(end.verdicts)
        if isProbeNeeded, work.pause != nil {
            let settings = MailSettings(work.settings.tuple.fields, try await database.mailSeal())
            trouble = await transport.check(settings.server, try MailAddress(entered: settings.sender)).map {
                ($0, false)
            }
            if trouble == nil { try await store(nil) }
        }
        guard let (failure, awaitsOtherMail) = trouble else { return true }
        let problem = MailProblem(failure)
        var pause = work.pause ?? MailPause(since: clock.now, settings: work.settings.id, problem)
        if work.pause == nil { log.record(problem.error, failingTo: "send mail, and has paused the queue") }
        let step = max(pause.attempts, failure.cause == .login ? Self.skippedProbes : 0)
        let seconds = transport.probeSeconds.prefix(step + 1).last ?? 0
        (pause.problem, pause.attempts, pause.awaitsOtherMail) = (problem, step + 1, awaitsOtherMail)
        (pause.tried, pause.due) = (work.round.now, clock.now + .seconds(seconds))
        try await store(pause)
        return false
    }

    private mutating func store(_ pause: MailPause?) async throws {
        let written = pause.map { [Transaction.Step.write($0.fields, to: BlogSpaces.credentials)] } ?? []
        try await database.commit(BlogTransaction([.remove(credential: MailPause.template)] + written))
        ownPause = pause
    }

    private mutating func close() async {
        for connection in exchange(&connections, with: []) { await connection.close() }
        mayWiden = true
    }
}
