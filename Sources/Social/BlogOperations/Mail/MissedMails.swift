import BlogActions
import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Tells people who have asked for it of mentions, messages and news from groups that they have not seen, at most once a day.
package struct MissedMails: BlogService {
    package let database: BlogDatabase
    let unread: UnreadNotifications

    /// The page that stops these mails. It needs no password, because its address has a code.
    package static let stopPath = "/stop-mail"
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
        var selection = NotificationSelection()
        selection.kinds = NotificationKind.all(with: .isMailed)
        // An index that is being built may know a mention, but not yet that it was read.
        guard index.isServing, index.read({ $0.accounts.isActive(mailbox.name) }) else { return }
        let all = try await unread.all(of: .member(mailbox.name), only: selection)
        let missed = index.read { state in all.filter { $0.kind != .status || state.groupFeeds.isInGroup($0.id.tuple) }
        }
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
            path: areMentions ? "/notifications/mentions" : "/notifications",
            stopPath: "\(Self.stopPath)?user=\(mailbox.name)&code=\(try await code(of: mailbox))")
        steps += try await queue.steps(toSend: letter, to: mailbox)
        let fields = MailMarker.fields(
            user: .name(mailbox.name), kind: .string(Self.quota.kind), newest: .id(newest.tuple))
        steps += [.remove(credential: marker), .write(fields, to: BlogSpaces.credentials)]
        try await database.commitUnlessChanged(BlogTransaction(steps))
    }

    package func stop(for name: AccountName, code: String) async throws {
        // Digests are compared, so that the time tells nothing about the right code.
        guard var mailbox = try await queue.mailbox(Mailbox.template(of: name)),
            Secret.digest(code) == Secret.digest(try await self.code(of: mailbox))
        else {
            throw BlogError(.invalid, "This link no longer works. Sign in, and stop the mails in your e-mail settings.")
        }
        mailbox.getsMissedMail = false
        try await database.commit(BlogTransaction(mailbox.stepsToStore))
    }

    private func code(of mailbox: Mailbox) async throws -> String {
        ClientApplication.sign("stop mail:\(mailbox.name):\(mailbox.address)", try await database.currentSecret())
    }

    /// The link in a mail that stops it; nil for other mails. It is the mail's last word.
    static func stopLink(in body: String) -> String? {
        body.split(whereSeparator: \.isWhitespace).last.flatMap { $0.contains("\(stopPath)?") ? String($0) : nil }
    }
}
