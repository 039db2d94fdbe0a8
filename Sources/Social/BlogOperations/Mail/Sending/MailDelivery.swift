import BlogIndexing
import BlogJobs
import BlogModel
import BlogSignIn
import BlogStore
import Localization
import SMTP
import Timeouts
import TupleSpace

/// Hands one mail to the mail server, and records what became of it.
///
/// A mail leaves the queue only after the mail server has accepted it. If its sender dies between the two, it is sent twice, with one `Message-ID`.
struct MailDelivery: BlogService {
    enum Outcome {
        case accepted
        /// The mail has left the queue without being sent.
        case unneeded
        /// This server cannot send it now.
        case skipped
        case refused(MailRound.Refusal)
    }

    let database: BlogDatabase
    let transport: MailTransport
    let letters: NewsLetters

    private var queue: MailQueue { MailQueue(database: database) }

    /// The caller must have the claim on all mail.
    /// - Parameter mails: one mail, or several bundles for one person.
    func send(_ mails: [QueuedMail], by connection: SMTPConnection) async -> Outcome {
        await log.attempt(to: "send a mail") { try await handOver(mails, by: connection) } ?? .skipped
    }

    private func handOver(_ mails: [QueuedMail], by connection: SMTPConnection) async throws -> Outcome {
        let mail = mails[0]
        // Another server may have tried the mail since this one read the queue.
        guard try await queue.mails(mail.template, .linearizable).first == mail else { return .skipped }
        switch try await draft(of: mails) {
        case .unneeded: await remove(mails)
        case .givenUp(let problem): try await queue.replace(mail, by: queue.steps(toGiveUp: mail, problem))
        case .ready(let address, let written):
            let head = try await queue.letterhead(.local)
            guard let sender = MailAddress(head.sender), let recipient = MailAddress(address) else {
                return .refused(.init(mail: mail, failure: Self.damage, address: address))
            }

            let message = MailMessage(
                from: sender, named: head.name(of: index.read { $0.settings.site }), to: recipient,
                subject: written.subject,
                body: written.body, id: mails.reduce(0) { $0 ^ $1.number }, seconds: mail.time.seconds,
                unsubscribe: written.stopLink)
            guard let failure = await transport.send(connection, message, .seconds(mail.isTest ? 15 : 60)) else {
                await remove(mails, noting: mail.bundle?.kind)
                return .accepted
            }
            return Task.isCancelled ? .skipped : .refused(.init(mail: mail, failure: failure, address: address))
        }
        return .unneeded
    }

    private static let damage = SMTPFailure(.refused, "the stored mail is damaged")

    private func draft(of mails: [QueuedMail]) async throws -> MailDraft {
        let mail = mails[0]
        if mail.news != nil { return try await letters.draft(of: mails) }
        if mail.stopLink != nil {
            let mailbox = try await queue.mailbox(Mailbox.template(of: mail.name, address: mail.address))
            guard mailbox?.getsMissedMail == true, !index.read({ $0.settings.isPaused(mail.name) }) else {
                return .unneeded
            }
        }
        // A link for signing in ends after a day, and its reader needs time to find it.
        let lifetime = mail.placeholder == nil ? .days(BlogLimits.mailDays) : BlogLimits.linkLifetime / 2
        guard clock.now < mail.time + lifetime else { return .givenUp(.tooLate) }
        let seal = try await database.mailSeal()
        guard var body = seal.open(mail.body) else { return .givenUp(MailProblem(Self.damage)) }
        if let placeholder = mail.placeholder {
            let secrets = try await MailedSignIns.renewSecrets(ofLinkFor: mail.name, at: mail.address, in: database)
            body.replace(QueuedMail.digits(for: placeholder), with: secrets.digits)
            body.replace(placeholder, with: secrets.link)
        }
        return .ready(
            to: mail.address, WrittenMail(subject: mail.subject, body: body, stopLink: seal.open(mail.stopLink)))
    }

    /// Keeps trying during an election, because a mail that stays in the queue is sent again.
    /// - Parameter kind: of a bundle that was sent. It may have waited, so its period begins anew.
    private func remove(_ mails: [QueuedMail], noting kind: MailBundle.Kind? = nil) async {
        var steps = mails.dropFirst().map { Transaction.Step.remove(credential: $0.template) }
        if let kind {
            steps += MailMarker.steps(toSet: kind.rawValue, of: mails[0].name, to: clock.firstID(at: clock.now))
        }
        var pauses = BackOff()
        while await log.attempt(to: "record a sent mail", { try await queue.replace(mails[0], by: steps) }) == nil {
            guard await Task.pause(for: pauses.next()) else { return }
        }
    }

    func record(_ verdicts: [MailRound.Verdict]) async throws {
        for verdict in verdicts {
            switch verdict {
            case .waits(let mail): try await queue.replace(mail, by: [.write(mail.fields, to: BlogSpaces.credentials)])
            case .ends(let refusal, let isAddressDead):
                let mail = refusal.mail
                var steps = try await queue.steps(toGiveUp: mail, MailProblem(refusal.failure))
                if isAddressDead { steps += try await queue.steps(toUnconfirm: refusal.address, of: mail.name) }
                try await queue.replace(mail, by: steps)
            }
        }
    }
}
