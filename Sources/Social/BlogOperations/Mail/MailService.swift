import RecordCoding
import BlogActions
import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Localization
import SMTP
import Timeouts
import TupleSpace

/// The site's optional e-mail: the admins' settings, and the background work that sends it.
package struct MailService: BlogService {
    package struct Overview: Sendable {
        /// The settings without the password; nil if mail is off.
        package var settings: MailSettings?
        /// Nil while the mail server works.
        package var pause: MailPause?
        package var waiting: [QueuedMail]
        /// The mails that were given up, newest first.
        package var failed: [QueuedMail]
    }

    package let database: BlogDatabase
    let sessions: SessionService
    let notifications: NotificationService
    let posts: PostService
    let transport: MailTransport
    /// The time of the restore with which this server began, if any.
    let restored: WallTime?
    package let waitingNews: WaitingNews

    package init(
        database: BlogDatabase, sessions: SessionService, notifications: NotificationService, posts: PostService,
        transport: MailTransport,
        restored: WallTime?
    ) {
        self.database = database
        self.sessions = sessions
        self.notifications = notifications
        self.posts = posts
        self.transport = transport
        self.restored = restored
        waitingNews = WaitingNews(MailableNews(database: database, unread: notifications.unread))
    }

    package var addresses: MailboxService { MailboxService(database: database, sessions: sessions) }

    package var links: MailLinks { MailLinks(database: database, posts: posts) }
    package var claims: MailboxClaims { MailboxClaims(database: database, sessions: sessions) }
    package var linkRequests: LinkRequests { LinkRequests(database: database, sessions: sessions) }
    private var queue: MailQueue { MailQueue(database: database) }
    var news: MailableNews { MailableNews(database: database, unread: notifications.unread) }
    var letters: NewsLetters {
        NewsLetters(database: database, notifications: notifications, timelines: posts.timelines, links: links)
    }

    package var isOn: Bool { index.read { $0.settings.sendsMail } }

    package func overview(_ consistency: Consistency = .local) async throws -> Overview {
        var settings = try await settings(consistency)
        settings?.server.password = ""
        let pause = try await queue.pause(consistency)
        var waiting = try await queue.waiting(consistency)
        for place in waiting.indices { waiting[place].problem = waiting[place].problem ?? pause?.problem }
        return Overview(
            settings: settings, pause: pause, waiting: waiting,
            failed: try await queue.read(QueuedMail.failed(), consistency).reversed().compactMap { QueuedMail($0) })
    }

    /// Nil while the mail server works.
    package func pause() async throws -> MailPause? { isOn ? try await queue.pause() : nil }

    func settings(_ consistency: Consistency) async throws -> MailSettings? {
        guard let stored = try await queue.storedSettings(consistency) else { return nil }
        return MailSettings(stored.tuple.fields, try await database.mailSeal())
    }

    /// Turns mail on, or changes its settings. Mails that wait are tried again at once.
    /// - Parameter checksLogin: whether to keep the former settings unless the mail server accepts the new ones.
    package func set(_ entered: MailSettings, checksLogin: Bool = false, by who: Administrator) async throws {
        var new = entered
        new.sender = new.sender.trimmed
        new.server.authority = new.server.authority.split(whereSeparator: \.isNewline).joined(separator: "\n").trimmed
        let former = try await settings(.linearizable)
        new.keepPassword(of: former)
        try new.check()
        _ = try await queue.siteAddress()
        if checksLogin, let failure = await transport.check(new.server, try MailAddress(entered: new.sender)) {
            throw BlogError(.invalid, "Nothing was saved. \(MailProblem(failure).phrase)")
        }
        let written = Transaction.Step.write(new.fields(try await database.mailSeal()), to: BlogSpaces.credentials)
        let marker = Transaction.Step.write(MailSettings.marker, to: BlogSpaces.settings)
        var steps = [written, marker, .auditEntry("mail", who.name, "", "on")]
        if former == nil {
            steps += [.remove(credential: NewsMailStart.layout.template()), NewsMailStart.written]
        }
        try await replaceSettings(by: who, steps)
    }

    package func texts(_ consistency: Consistency = .local) async throws -> MailTexts {
        try await queue.texts(consistency)
    }

    /// The choice also holds for mails that wait.
    package func setTexts(_ texts: MailTexts, by who: Administrator) async throws {
        let former = Transaction.Step.takeIfAny(space: BlogSpaces.settings, .init(MailTexts.layout.template()))
        try await database.commit(
            [former, texts.written, .auditEntry("mail texts", who.name, "", texts.rawValue)], byAdmin: who)
    }

    /// The people whom a cancellation reaches neither by mail nor by push.
    package func unreachable(among names: [AccountName]) async throws -> Set<AccountName> {
        let mailboxes = isOn ? try await queue.mailboxes() : [:]
        return Set(names).filter { name in
            (mailboxes[name]?.getsMissedMail != true || index.read { $0.settings.isPaused(name) })
                && !notifications.pushSubscriptions(of: name).contains {
                    $0.subscription.policy != .none
                        && AppTypes.pushed(.eventChange, alerts: $0.subscription.alerts) != nil
                }
        }
    }

    /// The members who can sign in only by mail.
    package func dependants() async throws -> Int {
        var count = 0
        for name in try await queue.mailboxes().keys {
            let ways = try await sessions.identity.ways(of: name, .local)
            if ways.address != nil, !ways.hasPassword, !ways.hasProvider { count += 1 }
        }
        return count
    }

    /// Deletes the settings, and gives up the mails that wait. People keep their addresses.
    package func turnOff(by who: Administrator) async throws {
        try await replaceSettings(by: who, [.auditEntry("mail", who.name, "", "off")])
        try await queue.giveUp(.turnedOff)
    }

    private func replaceSettings(by who: Administrator, _ steps: [Transaction.Step]) async throws {
        let former: [Transaction.Step] = [
            .remove(credential: MailSettings.template), .remove(credential: MailPause.template),
            .takeIfAny(space: BlogSpaces.settings, .init(exactly: MailSettings.marker)),
        ]
        try await database.commit(BlogTransaction(by: who, atLeast: .admin, former + steps))
    }

    package func clearFailures(by who: Administrator) async throws {
        try await database.commit(
            BlogTransaction(by: who, atLeast: .admin, [.auditEntry("mail", who.name, "", "clear")]))
        try await database.takeAll(QueuedMail.failed(), BlogSpaces.credentials)
    }

    /// Queues a mail like any other, and returns when the mail server has accepted it.
    /// - Throws: the reason why it has not.
    package func sendTest(to address: String, in language: Language = Languages.english, by who: Administrator)
        async throws
    {
        guard try await queue.storedSettings() != nil else { throw BlogError(.invalid, MailProblem.turnedOff.phrase) }
        let mailbox = Mailbox(of: who.name, address: try MailAddress(entered: address).text, language: language.code)
        let letter = Letter(subject: Phrase("Test mail"), paragraphs: [Phrase("This site can send e-mail.")])
        var mail = try await queue.mail(letter, to: mailbox)
        mail.isTest = true
        try await database.commit(
            BlogTransaction(
                by: who, atLeast: .admin,
                [.write(mail.fields, to: BlogSpaces.credentials), .auditEntry("mail", who.name, "", "test")]))
        let end = ContinuousClock.now + .seconds(25)
        while try await !queue.read(QueuedMail.waiting(mail.number)).isEmpty {
            guard ContinuousClock.now < end, await Task.pause(for: transport.interval / 5) else {
                throw BlogError(.notReady, "The test mail is still waiting. Look at the queue again in a minute.")
            }
        }
        let failed = try await queue.read(QueuedMail.failed(mail.number)).first.flatMap { QueuedMail($0) }
        guard let problem = failed?.problem else { return }
        // The admin learns of this failure now, so the list need not keep it.
        try await database.takeAll(QueuedMail.failed(mail.number), BlogSpaces.credentials)
        throw BlogError(.conflict, problem.phrase)
    }

    /// Queues and sends mails until the task is cancelled. While mail is off, it reads only the index.
    package func run() async {
        let delivery = MailDelivery(database: database, transport: transport, letters: letters)
        let collector = NewsCollector(news)
        while !isReady { guard await Task.pause(for: transport.interval) else { return } }
        await withDiscardingTaskGroup { group in
            group.addTask {
                repeat {
                    if index.isServing { await collector.watch() }
                } while await Task.pause(for: transport.interval)
            }
            group.addTask {
                var sender = MailSender(collector: collector, delivery: delivery, scope: scope)
                while await Task.pause(for: transport.interval) {
                    if isReady { await log.attempt(to: "send mail") { try await sender.work() } }
                }
            }
            await queueOtherMail()
        }
    }

    /// Until a restore is finished, the cluster may have addresses that were removed and mails that were sent.
    var isReady: Bool {
        isOn && index.read { $0.settings.origin.value?.restored ?? .epoch } >= restored ?? .epoch
    }

    /// A restored site that awaits its admin may still lack such changes, or may be only a trial.
    func maySend() async -> Bool {
        guard isReady else { return false }
        guard index.read({ $0.settings.origin.value != nil }) else { return true }
        return await log.attempt(to: "see whether the site is open") { try await database.restoreStage(.local) == nil }
            ?? false
    }

    /// The admins of a closed site still get its problems and their password links.
    @Sendable private func scope() async -> MailSender.Scope? {
        guard isReady else { return nil }
        guard await maySend() else { return .accountMail(since: index.read(\.lastRestore)) }
        return index.isServing ? .all : .accountMail(since: .epoch)
    }

    private func queueOtherMail() async {
        var reports = ReportMails(database: database)
        while await Task.pause(for: transport.interval) {
            guard isReady else { continue }
            await log.attempt(to: "mail password links") { try await linkRequests.answer() }
            if await maySend() { await log.attempt(to: "mail moderators") { try await reports.announce() } }
        }
    }
}
