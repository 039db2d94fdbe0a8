import BlogActions
import BlogModel
import BlogStore
import SMTP
import Timeouts

/// Mails problems to the admins without the cluster's queue, while nothing can be written.
struct DirectMail {
    /// How long to wait for the disk, which may be the problem.
    private static let diskTimeout = Duration.seconds(2)

    private let service: ProblemService
    private var contacts: AdminContacts?
    /// The contents of the file, once it has been read.
    private var saved: AdminContacts??
    private var isSaving: Task<Bool, Never>?
    private var mailed: [AccountName: [ToldProblem]] = [:]

    init(_ service: ProblemService) { self.service = service }

    /// Reads the contacts from the site, or else from the file.
    mutating func refreshContacts() async {
        let (file, log) = (service.contactFile, service.log)
        if saved == nil {
            saved = await Task { await file.read() }.value(within: Self.diskTimeout)
            contacts = contacts ?? saved ?? nil
        }
        guard service.isServing,
            let current = await log.attempt(
                to: "read the admins' addresses", { try await service.contacts(known: contacts) })
        else { return }
        contacts = current
        guard let known = saved, known != current else { return }
        // A disk that hangs gets no second request.
        if let isSaving, await isSaving.value(within: .zero) == nil { return }
        let saving = Task {
            await log.attempt(to: "save the admins' addresses") { try await file.write(current) } != nil
        }
        isSaving = saving
        // After a late or failed write, nobody knows what the file has.
        saved = await saving.value(within: Self.diskTimeout) == true ? .some(current) : .none
    }

    /// Mails each admin the lasting problems that they have not heard of lately.
    /// - Parameter told: the problems that the cluster has told.
    mutating func send(_ history: ProblemHistory, told: [ToldProblem]) async {
        guard let contacts else { return }
        let now = service.clock.now
        for mailbox in contacts.mailboxes {
            for news in ProblemNews.due(history, told: mailed[mailbox.name, default: []] + told, now: now) {
                guard case .problem = news, news.isMailed else { continue }
                guard await send(news, to: mailbox, contacts, at: now) else { break }
                news.note(in: &mailed[mailbox.name, default: []], at: now)
            }
        }
    }

    private func send(_ news: ProblemNews, to mailbox: Mailbox, _ contacts: AdminContacts, at now: WallTime) async
        -> Bool
    {
        guard let sender = MailAddress(contacts.settings.sender), let recipient = MailAddress(mailbox.address) else {
            return false
        }
        let head = Letterhead(site: contacts.site, sender: contacts.settings.sender)
        let written = news.letter(to: mailbox).written(for: mailbox, head)
        let message = MailMessage(
            from: sender, named: head.name(of: service.site.current), to: recipient, subject: written.subject,
            body: written.body, id: .random(in: 1..<1 << 63),
            seconds: now.seconds, unsubscribe: nil)
        let connection = SMTPConnection(to: contacts.settings.server)
        let failure = await service.mail.transport.send(connection, message, .seconds(15))
        await connection.close()
        guard let problem = failure.map(MailProblem.init) else { return true }
        service.log.record(problem.error, failingTo: "mail a problem to an admin, and will try again")
        return false
    }

    func hasMailed(_ key: String) -> Bool { mailed.values.joined().contains { $0.key == key } }

    /// Call this once the cluster has taken over.
    mutating func forget() { mailed = [:] }
}
