import BlogIndexing
import BlogModel
import BlogStore
import Localization

import TupleSpace

/// Tells moderators of new reports, at most once an hour. Reports that arrive within that hour are announced after it, if they are still open.
struct ReportMails: BlogService {
    let database: BlogDatabase
    private var last: (report: TupleID, time: ContinuousClock.Instant)?

    init(database: BlogDatabase) { self.database = database }

    /// Looks at the reports if there is a new one, and otherwise once a minute.
    mutating func announce() async throws {
        guard let newest = index.read({ $0.moderation.newestReport }) else { return }
        if let last, last.report == newest, .now - last.time < .seconds(60) { return }
        let queue = MailQueue(database: database)
        for (account, mailbox) in try await queue.staff() { try await announce(to: account, mailbox, queue) }
        last = (newest, .now)
    }

    private func announce(to account: Account, _ mailbox: Mailbox, _ queue: MailQueue) async throws {
        let reports = index.read { state in
            state.moderation.openReports.compactMap {
                state.reportRules.handlesReports(about: $0.about, account) ? $0.id : nil
            }
        }
        let announced = try await queue.marker("reports", of: account.name)
        guard let newest = reports.max(), newest > announced,
            var steps = try await queue.steps(toUse: .hourly("reports"), of: account.name)
        else { return }
        // The mail names nobody and quotes nothing, because it leaves the site.
        let letter = Letter(
            subject: Phrase("New reports"),
            paragraphs: [Phrase("Open reports: \(reports.count). You get at most one such mail an hour.")],
            path: "/moderation")
        steps += try await queue.steps(toSend: letter, to: mailbox)
        steps += MailMarker.steps(toSet: "reports", of: account.name, to: newest)
        try await database.commitUnlessChanged(BlogTransaction(steps))
    }
}
