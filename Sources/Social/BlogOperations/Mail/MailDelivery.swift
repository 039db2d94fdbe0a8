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

/// Sends the queued mails. Every server looks at the queue, and the one that claims a mail sends it.
///
/// A mail leaves the queue only after the mail server has accepted it. If its sender dies between the two, it is sent twice, with one `Message-ID`.
struct MailDelivery: BlogService {
    let database: BlogDatabase
    let transport: MailTransport

    /// The time after which another server takes over from one that died.
    private static let lease = Duration.seconds(10)

    private var queue: MailQueue { MailQueue(database: database) }

    /// Tries one mail. New ones come first, so that old ones which time out do not delay them.
    /// - Returns: false if no mail is due.
    func sendNext() async throws -> Bool {
        let waiting = try await queue.read(QueuedMail.waiting(), .local).compactMap { QueuedMail($0) }
        guard !waiting.isEmpty, let settings = try await queue.storedSettings(.local) else { return false }
        let now = clock.now
        let due = waiting.filter { $0.due <= now || $0.settings < settings.id }
        func rank(_ mail: QueuedMail) -> (Int, WallTime) { (mail.isTest ? -1 : mail.attempts, mail.time) }
        for mail in due.sorted(by: { rank($0) < rank($1) }) {
            let claim = Claim(.mailing(mail: .unsigned(mail.number)), of: database)
            guard try await claim.state() == .free, try await claim.take(for: Self.lease) else { continue }
            let result: Void? = await claim.extended(by: Self.lease) {
                await log.attempt(to: "send a mail") { try await send(mail) }
            }
            // After an unexpected error the claim expires by itself, so that other mails get their turn.
            if result != nil { try await claim.release() }
            return true
        }
        return false
    }

    private func send(_ mail: QueuedMail) async throws {
        // Another server may have tried the mail since this one read the queue.
        guard try await queue.read(QueuedMail.waiting(mail.number)).first.flatMap({ QueuedMail($0) }) == mail,
            let stored = try await queue.storedSettings()
        else { return }
        let seal = try await database.mailSeal()
        var body = seal.open(mail.body)
        if let placeholder = mail.placeholder {
            let code = try await PasswordResets(database: database).renewCode(ofLinkFor: mail.name)
            body = body?.replacing(placeholder, with: code)
        }
        guard let failure = await handOver(mail, body, MailSettings(stored.tuple.fields, seal)) else {
            return await recordSuccess(of: mail)
        }
        try Task.checkCancellation()
        let problem = MailProblem(cause: failure.cause.rawValue, detail: failure.detail)
        var next = mail
        next.attempts += 1
        guard !mail.isTest, failure.cause != .refused, transport.retrySeconds.indices.contains(mail.attempts) else {
            return try await queue.replace(mail, by: queue.steps(toGiveUp: next, problem))
        }
        log.record(problem.error, failingTo: "send a mail, and will try again")
        next.due = clock.now + .seconds(transport.retrySeconds[mail.attempts])
        next.settings = stored.id
        next.problem = problem
        try await queue.replace(mail, by: [.write(next.fields, to: BlogSpaces.credentials)])
    }

    private func handOver(_ mail: QueuedMail, _ body: String?, _ settings: MailSettings) async -> SMTPFailure? {
        guard let sender = MailAddress(settings.sender), let recipient = MailAddress(mail.address), let body
        else { return SMTPFailure(.refused, "the stored mail is damaged") }
        let message = MailMessage(
            from: sender, to: recipient, subject: mail.subject, body: body, id: mail.number, seconds: mail.time.seconds,
            unsubscribe: MissedMails.stopLink(in: body))
        return await transport.send(settings.server, message, .seconds(mail.isTest ? 15 : 60))
    }

    /// Keeps trying during an election, because a mail that stays in the queue is sent again.
    private func recordSuccess(of mail: QueuedMail) async {
        var pauses = BackOff()
        while await log.attempt(to: "record a sent mail", { try await queue.replace(mail, by: []) }) == nil {
            guard await Task.pause(for: pauses.next()) else { return }
        }
    }
}
