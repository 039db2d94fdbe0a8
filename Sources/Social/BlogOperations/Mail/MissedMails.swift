import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Tells people who have asked for it of mentions, messages and posts of groups that they have not seen, at most once a day.
package struct MissedMails: BlogService {
    package let database: BlogDatabase
    let unread: UnreadNotifications
    let links: MailLinks

    /// The time for which a notification may be unread before it counts as missed.
    static let delay = TimeSpan.hours(1)
    private static let quota = MailQueue.Quota(kind: "missed", mails: 1, period: .days(1))

    private var queue: MailQueue { MailQueue(database: database) }

    func announce(olderThan time: WallTime) async throws {
        for mailbox in try await queue.read(Mailbox.template(), .local).compactMap({ Mailbox($0) })
        where mailbox.getsMissedMail {
            try await announce(to: mailbox, olderThan: time)
        }
    }

    private func announce(to mailbox: Mailbox, olderThan time: WallTime) async throws {
        // An index that is being built may know a mention, but not yet that it was read.
        guard index.isServing, index.read({ $0.accounts.isActive(mailbox.name) }) else { return }
        let missed = try await missed(by: mailbox.name)
        let (unread, areMentions) = (missed.map(\.id), missed.allSatisfy { $0.kind == .mention })
        guard let newest = unread.max() else { return }
        let marker = MailMarker.layout.template([.user: .name(mailbox.name), .kind: .string(Self.quota.kind)])
        let announced =
            try await queue.read(marker, .local).first.flatMap { MailMarker.layout.row($0) }?[.newest].notificationID
            ?? .zero
        guard unread.contains(where: { $0 > announced && clock.time(of: $0.tuple) < time }),
            var steps = try await queue.steps(toUse: Self.quota, of: mailbox.name)
        else { return }
        // The mail names nobody and quotes nothing, because it leaves the site.
        let letter = Letter(
            subject: areMentions ? Phrase("Somebody has written to you") : Phrase("There is news for you"),
            paragraphs: [
                areMentions
                    ? Phrase(
                        "Mentions and messages that you have not seen: \(unread.count). You get at most one such mail a day."
                    )
                    : Phrase(
                        "Notifications that you have not seen: \(unread.count). You get at most one such mail a day.")
            ],
            path: areMentions
                ? "/notifications/mentions"
                : missed.allSatisfy { $0.kind == .groupPost } ? "/groups" : "/notifications",
            stopPath: try await links.path(toStop: mailbox))
        steps += try await queue.steps(toSend: letter, to: mailbox)
        let fields = MailMarker.fields(
            user: .name(mailbox.name), kind: .string(Self.quota.kind), newest: .id(newest.tuple))
        steps += [.remove(credential: marker), .write(fields, to: BlogSpaces.credentials)]
        try await database.commitUnlessChanged(BlogTransaction(steps))
    }

    /// Includes the news that got no mail of its own.
    private func missed(by name: AccountName) async throws -> [BlogNotification] {
        let daily = try await unread.all(of: .member(name), only: NotificationSelection(for: .dailyMail))
        let excess = Set(try await queue.mailedNews(of: name).excess)
        if excess.isEmpty { return daily }
        let news = try await unread.all(of: .member(name), only: NotificationSelection(for: .mail))
        let counted = Set(daily.map(\.id))
        return daily + news.filter { !counted.contains($0.id) && excess.contains($0.id.tuple) }
    }
}
