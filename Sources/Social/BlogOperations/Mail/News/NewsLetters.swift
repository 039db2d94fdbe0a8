import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Localization
import TupleSpace

/// Writes a mail with news at the moment when it is sent, so that it says only what is still true and its recipient may still read.
struct NewsLetters: BlogService {
    private enum Finding {
        case entry(NewsEntry)
        case obsolete
        /// The event is over.
        case late
    }

    let database: BlogDatabase
    let notifications: NotificationService
    let timelines: TimelineService
    let links: MailLinks

    private var queue: MailQueue { MailQueue(database: database) }
    private var news: MailableNews { MailableNews(database: database, unread: notifications.unread) }

    /// - Parameter mails: one mail with news, or several bundles for one person.
    func draft(of mails: [QueuedMail]) async throws -> MailDraft {
        try await database.confirmView()
        guard let mailbox = try await queue.mailbox(Mailbox.template(of: mails[0].name), .local), mailbox.getsMissedMail
        else { return .unneeded }
        let (items, hasTexts) = (try await items(of: mails), try await queue.texts(.local) == .on)
        let posts = try await timelines.statuses(
            Set(items.compactMap(\.notification.post)).sorted(by: >), for: .member(mailbox.name))
        let statuses = Dictionary(posts.map { ($0.id, $0) }) { first, _ in first }
        var entries: [NewsEntry] = []
        for notification in items.map(\.notification) {
            switch try await finding(
                notification, notification.post.flatMap { statuses[$0] }, mailbox, hasTexts: hasTexts)
            {
            case .entry(let entry): entries.append(entry)
            case .late where mails[0].bundle == nil: return .givenUp(.tooLate)
            case .late, .obsolete: break
            }
        }
        guard !entries.isEmpty else { return .unneeded }
        let (layout, head) = (NewsLayout(entries, mailbox.say), try await queue.letterhead(.local))
        let stopPath = try await links.path(toStop: mailbox)
        return .ready(
            to: mailbox.address,
            head.mail(layout.subject, layout.paragraphs(at: head.site), mailbox.say, stopPath: stopPath))
    }

    private func items(of mails: [QueuedMail]) async throws -> [MailedNews.Item] {
        let (name, bundles) = (mails[0].name, mails.compactMap(\.bundle))
        let ranges = bundles.flatMap(\.ranges.values)
        guard let first = ranges.map(\.lowerBound).min(), let last = ranges.map(\.upperBound).max() else {
            return try mails[0].news.map { try item($0, of: name) } ?? []
        }
        let record = try await queue.mailedNews(of: name)
        return news.items(of: name, above: NotificationID(first).previous.tuple, upTo: last).map(record.placing).filter
        { item in
            bundles.contains { $0.covers(item) && (item.isUnread || $0.lead == item.id) }
        }
    }

    /// - Returns: nothing if the notification no longer holds.
    func item(_ id: NotificationID, of name: AccountName) throws -> [MailedNews.Item] {
        let found = news.items(of: name, above: id.previous.tuple, upTo: id.tuple)
        guard found.isEmpty else { return found }
        // Each server makes reminders by its own timer, so the server that queued this mail may be a second ahead.
        guard let now = clock.certainNow else { throw BlogError.reading }
        index.endPolls(upTo: now - .seconds(1))
        return news.items(of: name, above: id.previous.tuple, upTo: id.tuple)
    }

    private func finding(_ notification: BlogNotification, _ status: Status?, _ mailbox: Mailbox, hasTexts: Bool)
        async throws -> Finding
    {
        guard notification.post != nil else { return finding(ofNotice: notification, mailbox, hasTexts: hasTexts) }
        guard let status, !status.isHidden(in: .notifications) else { return .obsolete }
        let (say, post) = (mailbox.say, status.original.post)
        guard post.details.event == nil, post.details.news == nil else {
            return try await finding(
                ofEvent: status, isReminder: notification.kind == .eventReminder, mailbox, hasTexts: hasTexts)
        }
        let isMention = notification.kind == .mention
        if hasTexts, post.visibility == .direct {
            return .entry(NewsEntry(messageFrom: status.original.account, path: "/posts/\(status.original.id)", say))
        }
        if hasTexts { return .entry(NewsEntry(post: status, isMention: isMention, say)) }
        let kind = isMention ? Phrase("Somebody has written to you") : NewsEntry.subject(isCancellation: false)
        return .entry(NewsEntry(say(kind), say(kind.sentence), path: "/posts/\(status.id)"))
    }

    private func finding(ofNotice notification: BlogNotification, _ mailbox: Mailbox, hasTexts: Bool) -> Finding {
        let say = mailbox.say
        if let notice = notifications.groups.notice(of: notification, for: mailbox.name) {
            // A page shows only the beginning of an announcement.
            let text =
                index.read { $0.groupFeeds.announcement(notification.id, for: mailbox.name)?.text } ?? notice.text
            let kind = notification.kind.title(from: "")
            guard hasTexts else { return .entry(NewsEntry(say(kind), say(kind.sentence), path: "/notifications")) }
            let sentence = say(notice.sentence)
            return .entry(
                NewsEntry("\(sentence): \(notice.text.clipped(to: 70))", "\(sentence): \(text)", path: notice.path))
        }
        guard let notice = notifications.accountNotice(notification), case .event(let event, let key, _) = notice else {
            return .obsolete
        }
        // The notice of a vanished event has no time of its own.
        let end = index.read { $0.details(of: TupleID(key))?.event?.lastMoment }
        if event != .seriesEnded, let end, end <= clock.now { return .late }
        let subject =
            event == .seriesEnded
            ? Phrase("News of an event") : NewsEntry.subject(of: event == .eventDeleted ? .cancelled : .reinstated)
        return .entry(NewsEntry(say(subject), say(hasTexts ? notice.phrase : subject.sentence), path: "/notifications"))
    }

    private func finding(ofEvent status: Status, isReminder: Bool, _ mailbox: Mailbox, hasTexts: Bool) async throws
        -> Finding
    {
        let (id, say, details) = (status.id, mailbox.say, status.original.post.details)
        var (news, plan) = (details.news, details.event)
        if let told = news {
            // Release 0.5.0 has kept the news of a cancellation that was undone.
            guard index.read({ $0.limited.news(of: told.event).last }) == id else { return .obsolete }
            plan = try await timelines.statuses([told.event], for: .member(mailbox.name)).first?.original.post.details
                .event
        }
        let (event, isReadable) = (news?.event ?? id, plan != nil)
        if news?.change == .cancelled || news?.change == .laterDates {
            plan = nil
        } else {
            guard let plan, !plan.isCancelled else { return .obsolete }
            // The event may have moved again, and mails can overtake each other.
            news?.start = plan.start
        }
        guard let end = index.read({ $0.events.expiry(of: id) }), clock.now < end else { return .late }

        let isOpen = plan.map { clock.now < $0.closingTime } == true
        let isAnswered = !isOpen || index.read { $0.events.hasAnswered(mailbox.name, event) }
        var entry = NewsEntry(event: status, plan, news, isReminder: isReminder, isAnswered: isAnswered, say)
        let isMessage = status.original.post.visibility == .direct
        if !hasTexts || isMessage {
            let kind =
                news.map { NewsEntry.subject(of: $0.change) }
                ?? (isReminder ? Phrase("Reminder of an event") : Phrase("There is a new event"))
            let requests = [
                news?.change.asksAgain == true ? say("Please answer again.") : nil,
                isReminder && !isAnswered ? say("You have not answered yet.") : nil,
            ]
            let text = ([say(kind.sentence)] + requests.compactMap { $0 }).joined(separator: "\n")
            entry =
                hasTexts
                ? NewsEntry(messageFrom: status.original.account, news: text, path: entry.path, say)
                : NewsEntry(say(kind), text, path: entry.path)
            entry.section = entry.path
        }
        // The next change replaces a news post, so the link leads to the event while that exists.
        if isReadable { entry.path = "/posts/\(event)" }
        // The page for answers shows the event to anybody who has the mail.
        if isOpen, !isMessage { entry.answerPath = try await links.path(toAnswer: event, mailbox) }
        return .entry(entry)
    }
}
