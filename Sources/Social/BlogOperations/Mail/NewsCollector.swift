import BlogText
import BlogIndexing
import BlogModel
import BlogStore
import IndexRuntime
import Localization
import RecordCoding
import StarlingCollections
import Synchronization
import TupleSpace

/// Queues a mail for each notification that is news.
///
/// Every server does this. A person's `MailedNews` changes in the transaction that queues their mails, so only one server succeeds. Memory holds
/// only hints about whom to look at: after a start or a gap, a server looks at everybody.
final class NewsCollector: BlogService {
    private struct Hints {
        var everybody = true
        var names: Set<AccountName> = []
    }

    /// These two keep a transaction within `Limits.steps`.
    private static let peopleAtOnce = 20
    private static let mailsAtOnce = 40
    /// A reminder comes at most a day before its event.
    private static let reminderLifetime = TimeSpan.days(2)

    let database: BlogDatabase
    private let hints = Mutex(Hints())

    init(database: BlogDatabase) { self.database = database }

    private var queue: MailQueue { MailQueue(database: database) }

    /// Notes who gets notifications, until this server misses changes or the task is cancelled.
    func watch() async {
        let feed = index.changeFeed.listen { Self.recipient(of: $0) != nil }
        hints.withLock { $0.everybody = true }
        for await changes in feed { note(changes.compactMap(Self.recipient)) }
    }

    private static func recipient(of change: BlogChange) -> AccountName? {
        guard case .notified(let name, let notification) = change else { return nil }
        // Only the first notification about a post is reported, and news may follow it.
        let kind = notification.kind
        return kind == .mention || kind == .quote || kind == .status || Hearing(of: kind).channels.contains(.mail)
            ? name : nil
    }

    private func note(_ names: some Sequence<AccountName>) { hints.withLock { $0.names.formUnion(names) } }

    /// - Returns: whether it queued a cancellation.
    @discardableResult
    func collect() async throws -> Bool {
        let taken = hints.withLock { exchange(&$0, with: Hints(everybody: false)) }
        guard taken.everybody || !taken.names.isEmpty else { return false }
        do {
            let names = taken.everybody ? Array(try await queue.mailboxes().keys) : Array(taken.names)
            let start = try await start()
            var hasCancellation = false
            // Each server has another order, so that they seldom collide.
            for batch in names.shuffled().batches(of: Self.peopleAtOnce)
            where try await collect(for: batch, after: start) {
                hasCancellation = true
            }
            return hasCancellation
        } catch {
            hints.withLock { $0.everybody = true }
            throw error
        }
    }

    /// Nothing up to this id is mailed. After an upgrade, the first call records it.
    private func start() async throws -> TupleID {
        let (template, space) = (NewsMailStart.layout.template(), NewsMailStart.layout.space)
        if try await queue.count(template) == 0 {
            try await database.commitUnlessChanged(
                BlogTransaction([.absent(space: space, .init(template)), NewsMailStart.written]))
            try await database.catchUp(.linearizable)
        }
        guard let mark = try await database.readAll(template, from: space).first else { throw BlogError.justChanged }
        let restored = index.read { $0.settings.origin.value?.mailStart }
        return max(mark.id, restored.map { clock.firstID(at: $0) } ?? .zero)
    }

    private func collect(for names: ArraySlice<AccountName>, after start: TupleID) async throws -> Bool {
        let room = BlogLimits.waitingNewsMails - (try await queue.count(QueuedMail.waitingNews))
        var (steps, mails) = ([Transaction.Step](), [QueuedMail]())
        for name in names {
            guard
                let stored = try await database.readAll(Mailbox.template(of: name), from: BlogSpaces.credentials).first,
                Mailbox(stored.tuple.fields)?.getsMissedMail == true
            else { continue }
            let former = try await queue.mailedNews(of: name)
            var record = former
            let new = advance(&record, of: name, after: max(start, stored.id), room: room - mails.count)
            guard record != former else { continue }
            // The deletion of the account must leave nothing behind.
            steps += [.read(space: BlogSpaces.credentials, .init(Mailbox.template(of: name)))] + record.stepsToStore
            mails += new
        }
        guard !steps.isEmpty else { return false }
        // The next look shows whether another server has prevented the transaction.
        note(names)
        try await database.commitUnlessChanged(
            BlogTransaction(steps + mails.map { .write($0.fields, to: BlogSpaces.credentials) }))
        return mails.contains(where: \.isCancellation)
    }

    /// Records a person's unhandled news, as far as the queue has room, and returns its mails.
    private func advance(_ record: inout MailedNews, of name: AccountName, after start: TupleID, room: Int)
        -> [QueuedMail]
    {
        let now = clock.now
        let oldestReminder = clock.firstID(at: now - Self.reminderLifetime)
        let (items, newest) = index.read { Self.news(of: name, beyond: record, after: start, oldestReminder, in: $0) }
        let reserved = items.contains(where: \.isCancellation) ? 0 : BlogLimits.waitingNewsMails / 2
        var mails: [QueuedMail] = []
        if !items.isEmpty {
            let forgotten = clock.firstID(at: now - Self.reminderLifetime * 2)
            record.reminders.removeAll { $0 < forgotten }
        }
        for item in items {
            guard mails.count < min(room - reserved, Self.mailsAtOnce) else {
                note([name])
                return mails
            }
            guard record.admit(item, at: now) else { continue }
            let subject = NewsLetters.subject(isCancellation: item.isCancellation)
            var mail = QueuedMail(name: name, address: "", subject: Languages.english(subject), time: now, due: now)
            (mail.news, mail.isCancellation) = (item.notification.id, item.isCancellation)
            mails.append(mail)
        }
        record.newest = newest
        return mails
    }

    /// - Returns: also the newest id, including news that the person does not hear of. Ending a mute must not mail those.
    private static func news(
        of name: AccountName, beyond record: MailedNews, after start: TupleID, _ oldestReminder: TupleID,
        in state: BlogIndex.State
    ) -> (items: [MailedNews.Item], newest: TupleID) {
        var (items, newest) = ([MailedNews.Item](), record.newest)
        // A full list has forgotten its oldest reminders.
        let oldestReminder =
            record.reminders.count < MailedNews.remembered
            ? oldestReminder : max(oldestReminder, record.reminders.max() ?? .zero)
        func isUnhandled(_ notification: BlogNotification) -> Bool {
            let id = notification.id.tuple
            if notification.kind == .eventReminder { return id > oldestReminder && !record.reminders.contains(id) }
            newest = max(newest, id)
            return id > record.newest
        }
        let first = NotificationID(max(start, min(record.newest, oldestReminder)))
        state.notificationFeed.forEach(of: .member(name), only: .init(for: .mail), above: first, where: isUnhandled) {
            items.append(item($0, of: name, in: state))
            return true
        }
        return (items, newest)
    }

    private static func item(_ notification: BlogNotification, of name: AccountName, in state: BlogIndex.State)
        -> MailedNews.Item
    {
        var item = MailedNews.Item(notification)
        if let post = notification.post {
            let details = state.details(of: post)
            item.event = details?.event == nil ? details?.news?.event : post
            item.isCancellation = details?.news?.change == .cancelled
            item.isByStaff = state.author(notification.from).isModerating
        } else if case .record(let record)? = state.facts[notification.id.tuple],
            case .event(let event, let key, _)? = AccountNotice(record)
        {
            (item.event, item.isCancellation) = (TupleID(key), event == .eventDeleted)
        }
        item.isAnswered = item.event.flatMap { state.polls.vote(in: $0, by: name) } != nil
        return item
    }
}
