import Synchronization
import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// Counts the people whose mail about an event or an owner's post has not left yet, or was given up.
package final class WaitingNews: BlogService {
    package struct Count: Sendable {
        package let people: Int
        /// The further people whose mail was given up, or is refused while others leave.
        package let refused: Int
        /// Whether the mail server takes no mail.
        package let isPaused: Bool
    }

    /// An owner's post waits for an hour after each person's last mail, which may have been late itself.
    private static let longestWait = TimeSpan.hours(2)

    package let database: BlogDatabase
    private let news: MailableNews
    /// The recent posts whose mails have all been queued, so that their pages need not look at every member again.
    private let queued = Mutex<Set<TupleID>>([])

    init(_ news: MailableNews) { (database, self.news) = (news.database, news) }

    private var queue: MailQueue { MailQueue(database: database) }

    /// Nil if all mails have left, or the user is neither the post's author nor an owner of its group.
    package func count(about status: Status, for user: SignedInUser) async throws -> Count? {
        let (id, author, post) = status.original
        let event = post.details.event == nil ? post.details.news?.event : id
        let (maySee, posts) = index.read { state in
            let group = post.group?.id
            let isMailedSoon = event != nil || group.map { state.groups.isOwner(author.name, of: $0) } == true
            let isResponsible =
                author.name == user.name || group.map { state.groups.isOwner(user.name, of: $0) } == true
            return (
                state.settings.sendsMail && isMailedSoon && isResponsible, [id] + (event.map(state.limited.news) ?? [])
            )
        }
        guard maySee, let newest = posts.max() else { return nil }
        let mails = try await queue.mails(QueuedMail.waitingNews, .local).filter {
            event != nil ? $0.event == event : isCovered(id, by: $0)
        }
        var names = Set(mails.map(\.name))
        let isPaused = try await queue.pause() != nil
        var refused = Set(mails.filter { $0.isSetAside && !isPaused }.map(\.name))
        if event != nil {
            let failed = try await queue.mails(QueuedMail.failed(), .local)
            refused.formUnion(failed.filter { $0.event == event && $0.time >= clock.time(of: newest) }.map(\.name))
        }
        let age: TimeSpan = event == nil ? Self.longestWait : .minutes(1)
        if clock.now < clock.time(of: newest) + age, !queued.withLock({ $0.contains(newest) }) {
            let rest = try await unqueued(newest, isEvent: event != nil)
            names.formUnion(rest)
            let oldest = clock.firstID(at: clock.now - Self.longestWait)
            if rest.isEmpty { queued.withLock { $0 = $0.filter { $0 > oldest }.union([newest]) } }
        }
        guard !names.isEmpty || !refused.isEmpty else { return nil }
        return Count(
            people: names.subtracting(refused).count, refused: refused.count, isPaused: isPaused)
    }

    private func item(_ post: TupleID, of name: AccountName) -> MailedNews.Item? {
        news.items(of: name, above: NotificationID(post).previous.tuple, upTo: post).first
    }

    private func isCovered(_ post: TupleID, by mail: QueuedMail) -> Bool {
        guard let bundle = mail.bundle, bundle.ranges[.ownersPost]?.contains(post) == true else { return false }
        return item(post, of: mail.name).map { $0.isUnread || bundle.lead == post } == true
    }

    private func unqueued(_ post: TupleID, isEvent: Bool) async throws -> [AccountName] {
        guard let start = try await news.start(), start < post else { return [] }
        var names: [AccountName] = []
        for stored in try await database.readAll(Mailbox.template(), from: BlogSpaces.credentials)
        where stored.id < post {
            guard let mailbox = Mailbox(stored.tuple.fields), mailbox.getsMissedMail,
                let item = item(post, of: mailbox.name),
                item.pace == (isEvent ? .event : .ownersPost), isEvent || item.isUnread,
                try await queue.mailedNews(of: mailbox.name).lacks(item)
            else { continue }
            names.append(mailbox.name)
        }
        return names
    }
}
