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

/// Queues the mails with news when they are due.
///
/// Every server does this. A person's `MailedNews` changes in the transaction that queues their mails, so only one server succeeds. Memory holds
/// only hints about whom to look at, and when: after a start or a gap, a server looks at everybody.
final class NewsCollector: BlogService {
    private struct Hints {
        var everybody = true
        var times: [AccountName: WallTime] = [:]
    }

    /// These two keep a transaction within `Limits.steps`.
    private static let peopleAtOnce = 20
    private static let mailsAtOnce = 36

    let database: BlogDatabase
    private let news: MailableNews
    private let hints = Mutex(Hints())

    init(_ news: MailableNews) { (database, self.news) = (news.database, news) }

    private var queue: MailQueue { MailQueue(database: database) }

    /// Notes who gets notifications, until this server misses changes or the task is cancelled.
    func watch() async {
        let feed = index.changeFeed.listen { Self.hint(in: $0) != nil }
        hints.withLock { $0.everybody = true }
        for await changes in feed {
            let now = clock.now
            for (name, delay) in changes.compactMap(Self.hint) {
                look(at: name, by: delay == .zero ? .epoch : now + delay)
            }
        }
    }

    private static func hint(in change: BlogChange) -> (name: AccountName, delay: TimeSpan)? {
        guard case .notified(let name, let notification) = change else { return nil }
        // Only the first notification about a post is reported, and a quicker one may follow it.
        if notification.kind == .quote || notification.kind == .status { return (name, .zero) }
        return MailPace(notification.kind, isOfEvent: true).map { (name, $0.delay) }
    }

    private func look(at name: AccountName, by time: WallTime = .epoch) {
        hints.withLock { $0.times[name] = min($0.times[name] ?? time, time) }
    }

    /// - Returns: whether it queued a cancellation.
    @discardableResult
    func collect() async throws -> Bool {
        let now = clock.now
        let (everybody, due) = hints.withLock { hints in
            let due = hints.times.filter { $0.value <= now }.keys
            for name in due { hints.times[name] = nil }
            return (exchange(&hints.everybody, with: false), Array(due))
        }
        guard everybody || !due.isEmpty else { return false }
        do {
            let names = everybody ? Array(try await queue.mailboxes().keys) : due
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

    /// After an upgrade, the first call records the start.
    private func start() async throws -> TupleID {
        if let start = try await news.start() { return start }
        let isNew = Transaction.Step.absent(space: NewsMailStart.layout.space, .init(NewsMailStart.layout.template()))
        try await database.commitUnlessChanged(BlogTransaction([isNew, NewsMailStart.written]))
        try await database.catchUp(.linearizable)
        guard let start = try await news.start() else { throw BlogError.justChanged }
        return start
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
            let new = try await advance(&record, of: name, after: max(start, stored.id), room: room - mails.count)
            guard record != former else { continue }
            // The next look shows whether another server has prevented the transaction.
            look(at: name)
            // The deletion of the account must leave nothing behind.
            steps += [.read(space: BlogSpaces.credentials, .init(Mailbox.template(of: name)))] + record.stepsToStore
            steps += new.compactMap(\.bundle).flatMap {
                MailMarker.steps(toSet: $0.kind.rawValue, of: name, to: clock.firstID(at: clock.now))
            }
            mails += new
        }
        guard !steps.isEmpty else { return false }
        try await database.commitUnlessChanged(
            BlogTransaction(steps + mails.map { .write($0.fields, to: BlogSpaces.credentials) }))
        return mails.contains(where: \.isCancellation)
    }

    /// Records a person's news that is due, as far as the queue has room, and returns its mails.
    private func advance(_ record: inout MailedNews, of name: AccountName, after start: TupleID, room: Int) async throws
        -> [QueuedMail]
    {
        let now = clock.now
        let (items, newest) = news.pending(for: name, record, after: start)
        let room = min(
            Self.mailsAtOnce, room - (items.contains(where: \.isCancellation) ? 0 : BlogLimits.waitingNewsMails / 2))
        var mails: [QueuedMail] = []
        func add(_ id: TupleID, isCancellation: Bool = false) {
            let subject = NewsEntry.subject(isCancellation: isCancellation)
            mails.append(QueuedMail(name: name, address: "", subject: Languages.english(subject), time: now))
            (mails[mails.count - 1].news, mails[mails.count - 1].isCancellation) = (NotificationID(id), isCancellation)
        }
        func isFull() -> Bool {
            if mails.count >= room { look(at: name) }
            return mails.count >= room
        }
        for item in items where item.pace == .event {
            if isFull() { return mails }
            record.reminders.removeAll { $0 < clock.firstID(at: now - MailableNews.reminderLifetime * 2) }
            guard record.admit(item, at: now) else { continue }
            add(item.id, isCancellation: item.isCancellation)
            mails[mails.count - 1].event = item.event
        }
        record.newest = max(record.newest, newest[.event] ?? .zero)
        for kind in MailBundle.Kind.allCases where items.contains(where: { kind.paces.contains($0.pace) }) {
            let last = try await queue.marker(kind.rawValue, of: name)
            let (bundle, due) = MailBundle.next(kind, of: items, after: clock.time(of: last), at: now)
            if let due { look(at: name, by: due) }
            guard let bundle, let id = bundle.ranges.values.map(\.upperBound).max(), !isFull() else { continue }
            record.note(bundle)
            add(id)
            mails[mails.count - 1].bundle = bundle
        }
        if let id = newest[.ownersPost], !items.contains(where: { $0.pace == .ownersPost }) {
            record.bundled[.ownersPost] = max(id, record.bundled[.ownersPost] ?? .zero)
        }
        return mails
    }
}
