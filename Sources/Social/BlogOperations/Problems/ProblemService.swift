import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import ClusterStatus
import Localization
import TupleSpace

/// Reads what the site's data says of its health, and stores what the admins are told of it.
package struct ProblemService: BlogService {
    package let database: BlogDatabase
    let site: SiteService
    let backups: BackupService
    let mail: MailService
    let contactFile: AdminContactFile
    /// The demo's user sits at its terminal, and needs no mail.
    private let isDemo: Bool

    /// - Parameters:
    ///   - directory: the data directory; nil in tests.
    ///   - key: this server's secret key, if it has one.
    package init(
        database: BlogDatabase, site: SiteService, backups: BackupService, mail: MailService, directory: String?,
        key: [UInt8]?, isDemo: Bool
    ) {
        self.isDemo = isDemo
        (self.database, self.site, self.backups, self.mail) = (database, site, backups, mail)
        contactFile = AdminContactFile(directory: directory, key: key)
    }

    /// Whether this server may read and change the site.
    var isServing: Bool { index.isServing && database.upgrade.isOpen }

    /// Nil if this server cannot read them now.
    package func facts() async -> SiteFacts? {
        guard isServing else { return nil }
        return await log.attempt(to: "check the backups, certificates and mail") {
            var facts = SiteFacts()
            facts.certificates = try await site.expiringCertificates().map {
                .init(
                    server: $0.server, expires: $0.time.seconds, file: $0.file, renewalError: $0.problem,
                    nextTry: $0.nextTry?.seconds)
            }
            facts.backups = try await backups.health(at: clock.now).facts
            facts.mailPause = try await mail.pause().map {
                .init(remedy: $0.problem.advice, reply: $0.problem.detailWithoutAddresses)
            }
            if !isDemo, try await site.accounts.hasAccounts() { facts.lacksAdminContact = try await !reachesAdmin() }
            facts.heartbeats = try await heartbeats()
            return facts
        }
    }

    /// Whether a mail or a push from `tell` would go to any admin.
    private func reachesAdmin() async throws -> Bool {
        for name in admins {
            let isPushed = mail.notifications.pushSubscriptions(of: name).contains {
                $0.subscription.policy != .none
                    && AppTypes.pushed(.accountNotice, alerts: $0.subscription.alerts) != nil
            }
            if isPushed { return true }
            if try await mailbox(of: name) != nil { return true }
        }
        return false
    }

    /// Nil if mail is off, or the account has no confirmed address.
    private func mailbox(of name: AccountName) async throws -> Mailbox? {
        guard mail.isOn else { return nil }
        return try await MailQueue(database: database).mailbox(Mailbox.template(of: name), .local)
    }

    private func heartbeats() async throws -> [String] {
        try await server.readAllPages(AnsweredHeartbeat.all, from: BlogSpaces.settings, consistency: .local)
            .compactMap { AnsweredHeartbeat.server(in: $0.tuple.fields) }
    }

    /// Stores whether a server has a heartbeat, so that all servers agree whether an admin can be reached.
    package func note(hasHeartbeat: Bool, of name: String) async {
        await log.attempt(to: "note this server's heartbeat") {
            guard try await site.accounts.hasAccounts(), try await heartbeats().contains(name) != hasHeartbeat else {
                return
            }
            let (fields, space) = (AnsweredHeartbeat.fields(of: name), BlogSpaces.settings)
            var steps: [Transaction.Step] = [.takeIfAny(space: space, .init(exactly: fields))]
            if hasHeartbeat { steps.append(.write(fields, to: space)) }
            try await database.commit(BlogTransaction(steps))
        }
    }

    func told() async throws -> [ToldProblem] {
        try await server.readAllPages(ToldProblem.all, from: BlogSpaces.settings, consistency: .local)
            .compactMap { ToldProblem($0.tuple.fields) }
    }

    /// The oldest accounts come first.
    var admins: [AccountName] {
        let all = index.read { $0.accounts.all.filter { $0.role == .admin && $0.standing == .active } }
        return all.sorted { $0.id < $1.id }.prefix(BlogLimits.toldAdmins).map(\.name)
    }

    /// Throws unless the cluster commits a write now.
    func tryWriting() async throws { _ = try await database.clusterTime() }

    /// Notifies and mails all admins in one transaction, unless another server was first.
    func tell(_ news: ProblemNews) async throws {
        let queue = MailQueue(database: database)
        // The facts are some seconds old, and a pause that is over stays untold.
        if case .problem(let problem, _) = news, problem.kind == .mailPaused, try await mail.pause() == nil { return }
        var steps = steps(toReplace: news.former, by: news.record(at: clock.now), key: news.key)
        for name in admins {
            steps += Self.steps(toNotify: name, of: news)
            guard news.isMailed, let mailbox = try await mailbox(of: name) else { continue }
            steps += try await queue.steps(toSend: news.letter(to: mailbox), to: mailbox)
        }
        try await database.commitUnlessChanged(BlogTransaction(steps))
    }

    /// Stores a problem that was mailed without the cluster, or is gone already, so that the admins hear of its end.
    func remember(_ told: ToldProblem, replacing former: ToldProblem?) async throws {
        try await database.commitUnlessChanged(BlogTransaction(steps(toReplace: former, by: told, key: told.key)))
    }

    private func steps(toReplace former: ToldProblem?, by new: ToldProblem?, key: String) -> [Transaction.Step] {
        let space = BlogSpaces.settings
        let isUnchanged: Transaction.Step =
            former.map { .take(space: space, .init(Template(exactly: $0.fields))) }
            ?? .absent(space: space, .init(ToldProblem.template(key: key)))
        return [isUnchanged] + (new.map { [.write($0.fields, to: space)] } ?? [])
    }

    /// Each problem has at most one notice, and one of its end.
    private static func steps(toNotify name: AccountName, of news: ProblemNews) -> [Transaction.Step] {
        let key = TupleID(news.key.utf8.reduce(0) { ($0 &* 1_099_511_628_211) ^ UInt64($1) } & UInt64(Int64.max))
        switch news {
        case .problem(let problem, _):
            let text = Phrase("Problem: \(problem.title). \(problem.consequence) \(problem.remedy)")
            return [AccountEvent.problemSolved.withdrawal(from: name, key: key)]
                + AccountEvent.siteProblem.steps(toTell: name, key: key, saying: text)
        case .solved(let told): return AccountEvent.problemSolved.steps(toTell: name, key: key, saying: told.title)
        }
    }

    /// Nil if mail is off, or must wait for the end of a restore.
    /// - Parameter known: saves the reads that open the password, which need a leader, while the settings stay the same.
    func contacts(known: AdminContacts?) async throws -> AdminContacts? {
        let queue = MailQueue(database: database)
        guard mail.isReady, let stored = try await queue.read(MailSettings.template, .local).first else { return nil }
        var settings = known?.storedSettings == stored ? known?.settings : nil
        if settings == nil { settings = try await mail.settings(.local) }
        guard let settings else { return nil }
        var mailboxes: [Mailbox] = []
        for name in admins {
            if let mailbox = try await queue.mailbox(Mailbox.template(of: name), .local) { mailboxes.append(mailbox) }
        }
        return AdminContacts(
            settings: settings, site: try await queue.siteAddress(.local), mailboxes: mailboxes, storedSettings: stored)
    }
}
