import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// Finds the notifications that mail can carry, each with its `MailPace`.
struct MailableNews: BlogService {
    /// A reminder comes at most a day before its event.
    static let reminderLifetime = TimeSpan.days(2)

    let database: BlogDatabase
    let unread: UnreadNotifications

    /// A person's notifications in a range, the oldest first. Each post appears once, at its quickest pace.
    /// - Parameter isWanted: comes before the costly checks. It also gets the notifications that the person does not hear of.
    func items(
        of name: AccountName, above first: TupleID, upTo last: TupleID = .max,
        where isWanted: (MailedNews.Item) -> Bool = { _ in true }
    ) -> [MailedNews.Item] {
        var items: [MailedNews.Item] = []
        index.read { state in
            func item(_ notification: BlogNotification) -> MailedNews.Item? {
                let isOfEvent =
                    notification.post.flatMap(state.details).map { $0.event != nil || $0.news != nil } == true
                return MailPace(notification.kind, isOfEvent: isOfEvent).map {
                    MailedNews.Item(notification, $0, at: clock.time(of: notification.id.tuple))
                }
            }
            guard state.accounts.isActive(name), !state.settings.isPaused(name) else { return }
            state.notificationFeed.forEach(
                of: .member(name), only: .init(for: .mail), above: NotificationID(first),
                below: NotificationID(last == .max ? last : last.next), where: { item($0).map(isWanted) ?? false }
            ) { notification in
                guard var new = item(notification) else { return true }
                if new.pace == .event { Self.addEvent(to: &new, for: name, state) }
                guard let same = items.last, same.id == new.id else {
                    items.append(new)
                    return true
                }
                if new.pace != .other, same.pace != .event { items[items.count - 1] = new }
                return true
            }
        }
        let unread = unread.among(items.map(\.notification), of: name)
        for place in items.indices { items[place].isUnread = unread.contains(items[place].notification.id) }
        return items
    }

    private static func addEvent(to item: inout MailedNews.Item, for name: AccountName, _ state: BlogIndex.State) {
        if let post = item.notification.post {
            let details = state.details(of: post)
            item.event = details?.event == nil ? details?.news?.event : post
            item.isCancellation = details?.news?.change == .cancelled
            item.isByStaff = state.author(item.notification.from).isModerating
        } else if case .record(let record)? = state.facts[item.id],
            case .event(let event, let key, _)? = AccountNotice(record)
        {
            (item.event, item.isCancellation) = (TupleID(key), event == .eventDeleted)
        }
        item.isAnswered = item.event.flatMap { state.polls.vote(in: $0, by: name) } != nil
    }

    /// The notifications for which no mail was queued yet.
    /// - Returns: also the newest id of each pace, including those that the person does not hear of. Ending a mute must not mail them.
    func pending(for name: AccountName, _ record: MailedNews, after start: TupleID)
        -> (items: [MailedNews.Item], newest: [MailPace: TupleID])
    {
        let now = clock.now
        let (oldest, recent) = (
            clock.firstID(at: now - .days(BlogLimits.bundledDays)), clock.firstID(at: now - Self.reminderLifetime)
        )
        // A full list has forgotten its oldest reminders.
        let oldestReminder =
            record.reminders.count < MailedNews.remembered ? recent : max(recent, record.reminders.max() ?? .zero)
        var newest: [MailPace: TupleID] = [:]
        let found = items(of: name, above: max(start, min(record.newest, oldest))) { item in
            if item.notification.kind == .eventReminder { return item.id > oldestReminder }
            newest[item.pace] = item.id
            return item.id > oldest || item.pace == .event && item.id > record.newest
        }
        return (found.map(record.placing).filter(record.lacks), newest)
    }

    /// Nothing up to this id is mailed; nil before the first server has recorded it.
    func start() async throws -> TupleID? {
        let mark = try await database.readAll(NewsMailStart.layout.template(), from: NewsMailStart.layout.space).first
        let restored = index.read { $0.settings.origin.value?.mailStart }
        return mark.map { max($0.id, restored.map { clock.firstID(at: $0) } ?? .zero) }
    }
}
