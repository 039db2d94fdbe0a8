import BlogIndexing
import BlogModel
import Localization
import RecordCoding
import TupleSpace

/// The cluster's queue of mails. `MailSender` empties it.
package struct MailQueue: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    /// A limit on the mails of one kind for one person. Each mail occupies a leased tuple, so the limit holds across servers.
    package struct Quota {
        package var kind: String
        var mails: Int
        var period: TimeSpan

        package init(kind: String, mails: Int, period: TimeSpan) {
            self.kind = kind
            self.mails = mails
            self.period = period
        }

        package static func daily(_ kind: String) -> Quota {
            Quota(kind: kind, mails: BlogLimits.mailedLinksPerDay, period: .days(1))
        }

        package static func hourly(_ kind: String) -> Quota { Quota(kind: kind, mails: 1, period: .hours(1)) }
    }

    /// Reads the store, because commands have no index.
    package func storedSettings(_ consistency: Consistency = .linearizable) async throws -> StoredTuple? {
        // Before there are accounts, anybody can write such a tuple.
        guard try await database.isSetUp(consistency) else { return nil }
        return try await server.read(
            MailSettings.template, from: BlogSpaces.credentials, timeout: .none, consistency: consistency
        ).tuple
    }

    package func read(_ template: Template, _ consistency: Consistency = .linearizable) async throws -> [[Value]] {
        try await server.readAllPages(template, from: BlogSpaces.credentials, consistency: consistency).map(
            \.tuple.fields)
    }

    package func mails(_ template: Template, _ consistency: Consistency) async throws -> [QueuedMail] {
        try await read(template, consistency).compactMap { QueuedMail($0) }
    }

    package func waiting(_ consistency: Consistency) async throws -> [QueuedMail] {
        try await mails(QueuedMail.waiting(), consistency) + mails(QueuedMail.waitingNews, consistency)
    }

    package func texts(_ consistency: Consistency) async throws -> MailTexts {
        let found = try await server.count(
            Template(exactly: MailTexts.on.fields), in: BlogSpaces.settings, consistency: consistency)
        return found.count > 0 ? .on : .off
    }

    package func mailedNews(of name: AccountName) async throws -> MailedNews {
        MailedNews(of: name, try await read(MailedNews.template(of: name), .local).first)
    }

    package func count(_ template: Template) async throws -> Int {
        Int(try await server.count(template, in: BlogSpaces.credentials, consistency: .local).count)
    }

    package func mailbox(_ template: Template, _ consistency: Consistency = .linearizable) async throws -> Mailbox? {
        try await read(template, consistency).first.flatMap { Mailbox($0) }
    }

    /// The addresses that wait for their confirmation, among all accounts.
    package func unconfirmedMailboxes(at address: String) async throws -> [Mailbox] {
        let address = address.lowercased()
        return try await read(Mailbox.unconfirmed(), .local).compactMap { Mailbox($0) }.filter {
            $0.address.lowercased() == address
        }
    }

    /// The moderators and admins who want to hear of work that waits.
    package func staff() async throws -> [(account: Account, mailbox: Mailbox)] {
        var found: [(account: Account, mailbox: Mailbox)] = []
        for account in index.read({ $0.accounts.all.filter { $0.role >= .moderator && $0.standing == .active } }) {
            guard let mailbox = try await mailbox(Mailbox.template(of: account.name), .local), mailbox.getsStaffMail
            else { continue }
            found.append((account, mailbox))
        }
        return found
    }

    /// The public address that an operator configured last. Links never use a request's `Host` header, which its sender chooses.
    package func siteAddress(_ consistency: Consistency = .linearizable) async throws -> String {
        let known = try await server.readAllPages(
            ServedAddress.template, from: BlogSpaces.settings, consistency: consistency)
        guard let address = known.last.flatMap({ ServedAddress($0.tuple.fields) })?.address else {
            throw BlogError(
                .invalid, "Links in mails need this site’s address. Start the servers with --public-address first.")
        }
        return address
    }

    package func letterhead(_ consistency: Consistency = .linearizable) async throws -> Letterhead {
        let stored = try await read(MailSettings.template, consistency).first
        return Letterhead(site: try await siteAddress(consistency), sender: stored.map(MailSettings.sender) ?? "")
    }

    /// Nil while the mail server works.
    package func pause(_ consistency: Consistency = .local) async throws -> MailPause? {
        guard let pause = try await read(MailPause.template, consistency).first.flatMap({ MailPause($0) }) else {
            return nil
        }
        return try await storedSettings(consistency)?.id == pause.settings ? pause : nil
    }

    /// The id in a person's `MailMarker`.
    package func marker(_ kind: String, of name: AccountName) async throws -> TupleID {
        let found = try await read(MailMarker.layout.template([.user: .name(name), .kind: .string(kind)]), .local)
        return found.first.flatMap { MailMarker.layout.row($0) }?[.newest].tupleID ?? .zero
    }

    package func mail(_ letter: Letter, to mailbox: Mailbox) async throws -> QueuedMail {
        let (written, seal) = (letter.written(for: mailbox, try await letterhead()), try await database.mailSeal())
        var mail = QueuedMail(
            name: mailbox.name, address: mailbox.address, subject: written.subject,
            body: seal.close(written.body), time: clock.now)
        mail.placeholder = letter.placeholder

        return mail
    }

    /// The steps that queue a mail, or tell the admins that the queue is full.
    package func steps(toSend letter: Letter, to mailbox: Mailbox) async throws -> [Transaction.Step] {
        let mail = try await mail(letter, to: mailbox)
        guard try await count(QueuedMail.waiting()) < BlogLimits.waitingMails else {
            return try await steps(toGiveUp: mail, .queueFull)
        }
        return [.write(mail.fields, to: BlogSpaces.credentials)]
    }

    /// The steps that record a failure for the admins, without the mail's address and text.
    package func steps(toGiveUp mail: QueuedMail, _ problem: MailProblem) async throws -> [Transaction.Step] {
        log.record(problem.error, failingTo: "send a mail, and gave it up (see /admin/mail)")
        var failed = mail
        failed.address = ""
        (failed.body, failed.stopLink, failed.news, failed.bundle) = (nil, nil, nil, nil)
        failed.problem = problem
        let isFull = try await count(QueuedMail.failed()) >= BlogLimits.failedMails
        return (isFull ? [.remove(credential: QueuedMail.failed())] : []) + [
            .write(failed.fields, to: BlogSpaces.credentials)
        ]
    }

    /// Gives up the waiting mails that were queued before a time.
    package func giveUp(before time: WallTime = .distantFuture, _ problem: MailProblem) async throws {
        for mail in try await waiting(.linearizable) where mail.time < time {
            try await replace(mail, by: steps(toGiveUp: mail, problem))
        }
    }

    /// Takes a mail out of the queue, and runs the steps if it was still there.
    package func replace(_ mail: QueuedMail, by steps: [Transaction.Step]) async throws {
        try await database.submit(
            BlogTransaction(if: .take(space: BlogSpaces.credentials, .init(mail.template)), steps))
    }

    /// The steps that count one mail. They fail if another server counts one at the same moment.
    /// - Returns: nil if the quota is used up.
    package func steps(toUse quota: Quota, of name: AccountName) async throws -> [Transaction.Step]? {
        let layout = UsedMailQuota.layout
        let slots = layout.template([.user: .name(name), .kind: .string(quota.kind)])
        let used = try await database.usedSlots(slots, in: BlogSpaces.credentials, period: quota.period)
            .map { layout.row($0)?[.number].int }
        guard let free = (0..<quota.mails).first(where: { !used.contains($0) }) else { return nil }
        let fields = UsedMailQuota.fields(user: .name(name), kind: .string(quota.kind), number: .int(Int64(free)))
        return [
            .absent(space: BlogSpaces.credentials, .init(exactly: fields)),
            .write(fields, to: BlogSpaces.credentials, lease: .lasting(quota.period)),
        ]
    }

}
