import BlogJobs
import BlogModel
import BlogStore
import RecordCoding
import Timeouts
import TupleSpace

/// Decides the order and the pace of mails with news. One server at a time sends them, so that the mail server sees few connections.
struct NewsSender: BlogService {
    let database: BlogDatabase
    private let collector: NewsCollector
    private let delivery: MailDelivery

    private static let mostConnections = 8
    /// The time after which the queue is read again, in intervals of the transport.
    private static let roundLength = 10

    /// The mails that are sent at the same time. The number falls when the mail server refuses some.
    private var connections = 2
    /// While nothing is due, a long queue is not read at each look.
    private var rest: (count: Int, settings: TupleID, end: ContinuousClock.Instant)?

    init(collector: NewsCollector, delivery: MailDelivery) {
        (database, self.collector, self.delivery) = (delivery.database, collector, delivery)
    }

    private var queue: MailQueue { MailQueue(database: database) }
    private var interval: Duration { delivery.transport.interval }

    /// Queues news, and sends the mails that are due for one round.
    /// - Returns: whether more may be due.
    mutating func work() async throws -> Bool {
        let claim = Claim(.mailing(mail: .string("news")), of: database)
        // The sending server queues news itself, and so learns of a cancellation at once.
        guard try await claim.state() == .free else { return false }
        try await collector.collect()
        let count = try await queue.count(QueuedMail.waitingNews)
        guard count > 0, let settings = try await queue.storedSettings(.local)?.id,
            // A restored site that awaits its admin may have members who were removed.
            try await database.readAll(RestoreStage.layout.template(), from: BlogSpaces.settings).isEmpty
        else { return false }
        if let rest, rest.count == count, rest.settings == settings, .now < rest.end { return false }
        let (waiting, now) = (
            try await queue.mails(QueuedMail.waitingNews, .local).sorted { $0.due < $1.due }, clock.now
        )
        guard waiting.contains(where: { $0.isDue(at: now, settings: settings) }) else {
            rest = (
                count, settings,
                .now + min(interval * Self.roundLength, waiting.first?.due.since(now).duration ?? .zero)
            )
            return false
        }
        guard try await claim.take(for: MailDelivery.lease) else { return false }
        let result: Void? = await claim.extended(by: MailDelivery.lease) {
            await log.attempt(to: "mail news") { try await send(waiting, settings, claim) }
        }
        try await claim.release()
        return result != nil
    }

    private mutating func send(_ waiting: [QueuedMail], _ settings: TupleID, _ claim: Claim) async throws {
        let (now, end) = (clock.now, ContinuousClock.now + interval * Self.roundLength)
        let due = waiting.filter { $0.isDue(at: now, settings: settings) }
        let cancellations = due.filter(\.isCancellation)
        var mails = (cancellations.isEmpty ? due : cancellations)[...]
        var overtaking = [try await queue.mails(QueuedMail.waiting(), .local).filter { $0.attempts > 0 }.shuffled()]
        if cancellations.isEmpty { overtaking.append(waiting.filter(\.isCancellation).shuffled()) }
        var isRefusing = true
        while !mails.isEmpty, .now < end, !Task.isCancelled {
            if isRefusing { for place in overtaking.indices { try await sendEarly(&overtaking[place], claim) } }
            guard try await claim.renew(for: MailDelivery.lease) else { return }
            let outcomes = await sendTogether(mails.prefix(connections))
            mails = mails.dropFirst(outcomes.count)
            let done = outcomes.count { $0 == .done }
            isRefusing = done < outcomes.count
            connections = isRefusing ? max(1, done) : min(connections + 1, Self.mostConnections)
            // The claim lasts during this pause, so that other servers pause, too.
            if done == 0 { await Task.pause(for: outcomes.contains(.unreachable) ? interval * 5 : interval / 10) }
            if try await collector.collect() { return }
        }
    }

    /// Tries mails before their time, until one fails. Otherwise less urgent news would use up all that a limiting mail server accepts.
    private func sendEarly(_ mails: inout [QueuedMail], _ claim: Claim) async throws {
        while let mail = mails.popLast(), try await claim.renew(for: MailDelivery.lease) {
            let outcome =
                mail.news == nil
                ? try await delivery.claimAndSend(mail, isEarly: true) : try await delivery.send(mail, isEarly: true)
            guard outcome == .done else { return mails.insert(mail, at: 0) }
        }
    }

    private func sendTogether(_ mails: ArraySlice<QueuedMail>) async -> [MailDelivery.Outcome] {
        await withTaskGroup(of: MailDelivery.Outcome.self) { [delivery, log] group in
            for mail in mails {
                group.addTask { await log.attempt(to: "send a mail") { try await delivery.send(mail) } ?? .deferred }
            }
            var outcomes: [MailDelivery.Outcome] = []
            for await outcome in group { outcomes.append(outcome) }
            return outcomes
        }
    }
}
