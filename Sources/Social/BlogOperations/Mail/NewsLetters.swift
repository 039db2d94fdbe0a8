import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Localization
import TupleSpace

/// Writes a mail with news at the moment when it is sent, so that it says only what is still true and its recipient may still read.
struct NewsLetters: BlogService {
    let database: BlogDatabase
    let notifications: NotificationService
    let timelines: TimelineService
    let links: MailLinks

    private var queue: MailQueue { MailQueue(database: database) }

    /// A subject that tells nothing of the post.
    static func subject(isCancellation: Bool) -> Phrase {
        isCancellation ? Phrase("An event was cancelled") : Phrase("There is news for you")
    }

    /// - Returns: nil if the mail is no longer wanted, allowed or true.
    func write(_ id: NotificationID, to name: AccountName) async throws -> (address: String, mail: WrittenMail)? {
        try await database.confirmView()
        guard let mailbox = try await queue.mailbox(Mailbox.template(of: name), .local), mailbox.getsMissedMail,
            let notification = try notification(id, of: name),
            var letter = try await letter(about: notification, to: mailbox)
        else { return nil }
        letter.stopPath = try await links.path(toStop: mailbox)
        return (mailbox.address, letter.written(for: mailbox, at: try await queue.siteAddress()))
    }

    /// - Returns: nil if the notification no longer holds.
    func notification(_ id: NotificationID, of name: AccountName) throws -> BlogNotification? {
        if let found = index.read({ Self.notification(id, of: name, in: $0) }) { return found }
        // Each server makes reminders by its own timer, so the server that queued this mail may be a second ahead.
        guard let now = clock.certainNow else { throw BlogError.reading }
        index.endPolls(upTo: now - .seconds(1))
        return index.read { Self.notification(id, of: name, in: $0) }
    }

    private static func notification(_ id: NotificationID, of name: AccountName, in state: BlogIndex.State)
        -> BlogNotification?
    {
        guard state.accounts.isActive(name) else { return nil }
        var found: BlogNotification?
        state.notificationFeed.forEach(of: .member(name), only: .init(for: .mail), above: id.previous, below: id.next) {
            found = $0
            return false
        }
        return found
    }

    private func letter(about notification: BlogNotification, to mailbox: Mailbox) async throws -> Letter? {
        let hasTexts = try await queue.texts(.local) == .on
        guard let id = notification.post else {
            guard let notice = notifications.accountNotice(notification), case .event(let event, _, _) = notice else {
                return nil
            }
            let change: EventNews.Change = event == .eventDeleted ? .cancelled : .reinstated
            return Letter(
                subject: event == .seriesEnded ? Phrase("News of an event") : Self.subject(of: change),
                paragraphs: hasTexts ? [notice.phrase] : [], path: "/notifications")
        }
        guard let status = try await status(id, mailbox), !status.isHidden(in: .notifications) else { return nil }
        let post = status.original.post
        var (news, plan) = (post.details.news, post.details.event)
        if let former = news, former.change != .cancelled {
            plan = try await self.status(former.event, mailbox)?.original.post.details.event
            guard let plan else { return nil }
            // The event may have moved again, and mails can overtake each other.
            news = EventNews(former.change, of: former.source, title: former.title, plan.occasion)
        }
        // Release 0.5.0 has kept the news of a cancellation that was undone.
        if let news, index.read({ $0.limited.news(of: news.event).last }) != id { return nil }
        let isReminder = notification.kind == .eventReminder
        if let plan, plan.isCancelled || isReminder && plan.lastMoment <= clock.now { return nil }

        let ofEvent = isReminder ? Phrase("An event begins soon") : Phrase("There is a new event")
        let subject =
            news.map { Self.subject(of: $0.change) } ?? (plan == nil ? Self.subject(isCancellation: false) : ofEvent)
        // The next change replaces a news post, so the link leads to the event while that exists.
        let event = news.flatMap { news in
            index.read { $0.access(for: .member(mailbox.name)).allows(news.event) } ? news.event : nil
        }
        var letter = Letter(subject: subject, path: "/posts/\(event ?? id)")
        if let plan, clock.now < plan.closingTime {
            letter.answerPath = try await links.path(toAnswer: news?.event ?? id, mailbox)
        }
        guard hasTexts else {
            if news?.change.asksAgain == true {
                letter.paragraphs = [subject.sentence, Phrase("Please answer again.")]
            }
            return letter
        }
        let (say, group) = (mailbox.say, post.group.flatMap { $0.id == .everybody ? nil : $0.title })
        let (headline, text) = Self.words(of: post, news, say)
        if !headline.isEmpty { letter.headline = isReminder ? say("Reminder: \(headline)") : headline }
        letter.paragraphs = [
            subject.sentence, Phrase(verbatim: "@\(status.account.name)" + (group.map { " · \($0)" } ?? "")),
        ]
        letter.quote = text
        return letter
    }

    private func status(_ id: TupleID, _ mailbox: Mailbox) async throws -> Status? {
        try await timelines.statuses([id], for: .member(mailbox.name)).first
    }

    private static func subject(of change: EventNews.Change) -> Phrase {
        switch change {
        case .cancelled: subject(isCancellation: true)
        case .moved, .postponed: Phrase("An event was moved")
        case .reinstated, .rescheduled: Phrase("An event is no longer cancelled")
        }
    }

    /// A content warning replaces the text and the place.
    private static func words(of post: PostContent, _ news: EventNews?, _ say: Language) -> (
        headline: String, text: String
    ) {
        let details = post.details
        let isHidden = !details.warning.isEmpty
        if let news { return (news.headline(say), isHidden ? news.headline(say) : news.text(say)) }
        let words = details.namingPDFs(after: details.poll == nil ? post.shownText : details.message(post.shownText))
        let title = details.eventTitle(in: words)
        // Markdown stays as it was typed, because its links would lose their addresses.
        let text = isHidden ? details.warning : words
        guard let plan = details.event else { return (title, text) }
        let time = [plan.start, plan.end].compactMap { $0?.words(say) }.joined(separator: " – ")
        let place = isHidden || plan.occasion.place.isEmpty ? "" : "📍 \(plan.occasion.place)\n"
        return ("\(title), \(plan.start.words(say))", "📅 \(time) (\(plan.occasion.zone))\n\(place)\(text)")
    }
}
