import BlogModel
import Localization
import TupleSpace

/// Lets any service send mail. Nothing happens without a mail server or a confirmed address. Errors are logged, because the caller's action is done.
extension BlogDatabase {
    /// Mails a person in their language, also if their account is suspended.
    /// - Parameters:
    ///   - subject: a phrase without arguments.
    ///   - path: the page of this site to which the mail links.
    package func mail(
        to name: AccountName, subject: Phrase, _ paragraphs: [Phrase] = [], quoting quote: String = "",
        path: String? = nil
    ) async {
        let letter = Letter(subject: subject, paragraphs: paragraphs, quote: quote, path: path)
        let steps = await steps(toMail: letter, to: name)
        guard !steps.isEmpty else { return }
        await log.attempt(to: "queue a mail") { try await submit(BlogTransaction(steps)) }
    }

    /// The steps that queue a mail; none if it cannot be sent.
    package func steps(toMail letter: Letter, to name: AccountName) async -> [Transaction.Step] {
        let queue = MailQueue(database: self)
        let steps = await log.attempt(to: "queue a mail") { () -> [Transaction.Step] in
            guard try await queue.storedSettings(.local) != nil,
                let mailbox = try await queue.mailbox(Mailbox.template(of: name))
            else { return [] }
            return try await queue.steps(toSend: letter, to: mailbox)
        }
        return steps ?? []
    }

    /// Tells moderators and admins that work waits on a page. Each gets at most one mail an hour with this subject.
    package func mailStaff(subject: Phrase, path: String) async {
        let queue = MailQueue(database: self)
        await log.attempt(to: "queue a mail") {
            guard try await queue.storedSettings(.local) != nil else { return }
            for (_, mailbox) in try await queue.staff() {
                guard let quota = try await queue.steps(toUse: .hourly(subject.key), of: mailbox.name) else { continue }
                let mail = try await queue.steps(toSend: Letter(subject: subject, path: path), to: mailbox)
                try await commitUnlessChanged(BlogTransaction(quota + mail))
            }
        }
    }

    package func mailSeal() async throws -> MailSeal { MailSeal(secrets: try await allSecrets()) }
}
