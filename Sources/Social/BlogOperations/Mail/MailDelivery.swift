import BlogIndexing
import BlogSignIn
import BlogJobs
import BlogModel
import BlogStore
import SMTP
import Timeouts
import TupleSpace

/// How a server hands mails over. Only tests change it.
package struct MailTransport: Sendable {
    /// Returns nil if the mail server has accepted the message within the time.
    package var send: @Sendable (SMTPServer, MailMessage, Duration) async -> SMTPFailure? = {
        await $0.send($1, within: $2)
    }
    /// The time between two looks at the queue.
    package var interval = Duration.seconds(1)
    /// The pauses after failed attempts. They add up to less than half of the day for which mailed links are valid.
    package var retrySeconds: [UInt64] = [10, 60, 300, 900, 3_600, 7_200, 14_400, 14_400]

    package init() {}
}

/// Sends the queued mails. Every server looks at the queue, and the one that claims a mail sends it. `NewsSender` claims all news at once.
///
/// A mail leaves the queue only after the mail server has accepted it. If its sender dies between the two, it is sent twice, with one `Message-ID`.
struct MailDelivery: BlogService {
    let database: BlogDatabase
    let transport: MailTransport
    let letters: NewsLetters

    enum Outcome {
        /// The mail needs no further attempt by this server.
        case done
        /// The mail server wants this mail later.
        case deferred
        /// The mail server takes no mail at all.
        case unreachable
    }

    /// The time after which another server takes over from one that died.
    static let lease = Duration.seconds(10)

    private var queue: MailQueue { MailQueue(database: database) }

    /// Tries one mail. New ones come first, so that old ones which time out do not delay them.
    /// - Parameter since: mails that were queued earlier wait.
    /// - Returns: false if no mail is due.
    func sendNext(since: WallTime = .epoch) async throws -> Bool {
        let waiting = try await queue.mails(QueuedMail.waiting(), .local)
        guard !waiting.isEmpty, let settings = try await queue.storedSettings(.local) else { return false }
        let now = clock.now
        let due = waiting.filter { $0.time >= since && $0.isDue(at: now, settings: settings.id) }
        func rank(_ mail: QueuedMail) -> (Int, WallTime) { (mail.isTest ? -1 : mail.attempts, mail.time) }
        for mail in due.sorted(by: { rank($0) < rank($1) }) where try await claimAndSend(mail) != nil { return true }
        return false
    }

    /// - Returns: nil if another server has the mail.
    func claimAndSend(_ mail: QueuedMail, isEarly: Bool = false) async throws -> Outcome? {
        let claim = Claim(.mailing(mail: .unsigned(mail.number)), of: database)
        guard try await claim.state() == .free, try await claim.take(for: Self.lease) else { return nil }
        let outcome = await claim.extended(by: Self.lease) {
            await log.attempt(to: "send a mail") { try await send(mail, isEarly: isEarly) }
        }
        // After an unexpected error the claim expires by itself, so that other mails get their turn.
        if outcome != nil { try await claim.release() }
        return outcome ?? .deferred
    }

    /// The caller must have a claim.
    /// - Parameter isEarly: whether the mail is not due yet, so that a failure does not count.
    func send(_ mail: QueuedMail, isEarly: Bool = false) async throws -> Outcome {
        // Another server may have tried the mail since this one read the queue.
        guard try await queue.mails(mail.template, .linearizable).first == mail,
            let stored = try await queue.storedSettings()
        else { return .done }
        guard let failure = try await handOver(mail, stored) else {
            await recordSuccess(of: mail)
            return .done
        }
        try Task.checkCancellation()
        if isEarly { return .deferred }
        let problem = MailProblem(cause: failure.cause.rawValue, detail: failure.detail)
        var next = mail
        next.attempts += 1
        guard !mail.isTest, failure.cause != .refused, let pause = pause(afterFailureOf: mail) else {
            try await queue.replace(mail, by: queue.steps(toGiveUp: next, problem))
            return .done
        }
        log.record(problem.error, failingTo: "send a mail, and will try again")
        next.due = clock.now + pause
        next.settings = stored.id
        next.problem = problem
        try await queue.replace(mail, by: [.write(next.fields, to: BlogSpaces.credentials)])
        return failure.cause == .other ? .deferred : .unreachable
    }

    /// Nil if the mail is given up. News goes by its age, because a limiting mail server refuses it many times.
    private func pause(afterFailureOf mail: QueuedMail) -> TimeSpan? {
        let pauses = transport.retrySeconds.map { TimeSpan.seconds($0) }
        guard mail.news != nil else { return pauses.dropFirst(mail.attempts).first }
        let age = clock.now.since(mail.time)
        // The site may have been off for days.
        guard age < .days(BlogLimits.newsMailDays) || mail.attempts < pauses.count else { return nil }
        return pauses.first.map { min(max($0, age / 4), .minutes(15)) }
    }

    /// - Returns: nil if the mail server has accepted the mail, or its news is obsolete.
    private func handOver(_ mail: QueuedMail, _ stored: StoredTuple) async throws -> SMTPFailure? {
        if mail.news != nil || mail.stopLink != nil, index.read({ $0.settings.isPaused(mail.name) }) { return nil }
        let seal = try await database.mailSeal()
        let settings = MailSettings(stored.tuple.fields, seal)
        var (address, written) = (mail.address, try await open(mail, seal))
        if let news = mail.news {
            guard let current = try await letters.write(news, to: mail.name) else { return nil }
            (address, written) = (current.address, current.mail)
        } else if mail.stopLink != nil {
            guard try await queue.mailbox(Mailbox.template(of: mail.name, address: address))?.getsMissedMail == true
            else { return nil }
        }
        guard let sender = MailAddress(settings.sender), let recipient = MailAddress(address), let written
        else { return SMTPFailure(.refused, "the stored mail is damaged") }
        let message = MailMessage(
            from: sender, to: recipient, subject: written.subject, body: written.body, id: mail.number,
            seconds: mail.time.seconds, unsubscribe: written.stopLink)
        return await transport.send(settings.server, message, .seconds(mail.isTest ? 15 : 60))
    }

    private func open(_ mail: QueuedMail, _ seal: MailSeal) async throws -> WrittenMail? {
        guard var body = seal.open(mail.body) else { return nil }
        if let placeholder = mail.placeholder {
            let secrets = try await MailedSignIns.renewSecrets(ofLinkFor: mail.name, at: mail.address, in: database)
            body.replace(QueuedMail.digits(for: placeholder), with: secrets.digits)
            body.replace(placeholder, with: secrets.link)
        }
        return WrittenMail(subject: mail.subject, body: body, stopLink: seal.open(mail.stopLink))
    }

    /// Keeps trying during an election, because a mail that stays in the queue is sent again.
    private func recordSuccess(of mail: QueuedMail) async {
        var pauses = BackOff()
        while await log.attempt(to: "record a sent mail", { try await queue.replace(mail, by: []) }) == nil {
            guard await Task.pause(for: pauses.next()) else { return }
        }
    }
}
