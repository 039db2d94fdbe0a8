import Microblog
import MicroblogHTTP
import TupleSpace

/// Decides which number of which open page a change makes stale. Each page's stream then counts that number again, with its reader's rights.
package final class PageStreams: StreamRecipient {
    struct Audience: StreamAudience {
        /// Nil for a page without a list of posts.
        var list: LiveList?
        /// Nil for a visitor.
        var reader: Reader?

        var member: AccountName? { reader.name }
        var hasStrangersPosts: Bool { reader == nil || list?.hasStrangersPosts == true }
    }

    let pages = StreamTable<Audience, OpenPage>()
    private let blog: ReadOnlyBlog

    init(blog: ReadOnlyBlog) { self.blog = blog }

    package var isEmpty: Bool { pages.isEmpty }

    package func endAll() {
        for page in pages.all.values.flatMap(\.values) { page.end() }
    }

    package func tell(_ change: BlogChange) async {
        switch change {
        case .posted(let post):
            await tell(of: post.id, by: post.user, isDirect: post.visibility == .direct)
            // A reply reads the mention that it answers.
            markStale([.notifications], of: post.user)
        case .removed(_, let author, let readers):
            for (audience, pages) in pages.candidates(among: readers)
            where audience.member.map(readers.contains) ?? (readers == .everybody) {
                for page in pages.values { page.add { $0.lowered.formUnion(Self.aboutPosts) } }
            }
            // The post that a deleted reply answered is unread again.
            markStale([.notifications, .messages], of: author)
        case .fact(let fact, let id): await tell(fact, id: id)
        // A new applicant comes with a notification, and waits among the reports.
        case .notified(let name, let notification):
            markStale(notification.kind == .addedToGroup ? LiveNumbers.all : [.notifications, .reports], of: name)
        case .reported: markStale([.reports, .notifications]) { $0.isStaff }
        case .announcement: markStale([.announcements, .notifications]) { _ in true }
        case .changed, .previewed: break
        }
    }

    private static let aboutPosts: LiveNumbers.Kinds = [.posts, .notifications, .messages, .groups]

    private func tell(_ fact: Fact, id: TupleID) async {
        switch fact {
        case .boost(let name, _, _):
            await tell(of: id, by: name)
            markStale([.notifications], of: name)
        // A program may write a reply's fact after its post.
        case .reply(let name, let post, _, _):
            for (audience, pages) in pages.listeners(among: [AccountName]()) {
                guard let list = audience.list, case .conversation = list, has(list, post, by: name, for: audience)
                else { continue }
                for page in pages.values { page.markStale([.posts]) }
            }
        case .favourite(let name, _, _), .bookmark(let name, _), .cleared(let name, _), .dismissed(let name, _):
            markStale([.notifications], of: name)
        case .follow(let name, _), .followedTopic(let name, _): markStale([.posts], of: name)
        case .mute(let name, _), .block(let name, _): markStale(Self.aboutPosts, of: name)
        // The member read something, or changed a filter, perhaps on another device.
        case .record(let record):
            switch record.kind {
            case .marker: markStale([.notifications, .groups], of: record.by)
            case .conversation: markStale([.notifications, .messages], of: record.by)
            case .vote: markStale([.notifications], of: record.by)
            case .filter: markStale([.notifications, .posts], of: record.by)
            case .announcementRead: markStale([.notifications, .announcements], of: record.by)
            default: break
            }
        case .details, .edit, .quote, .quotePolicy, .withdrawnQuote: break
        }
    }

    /// Handles a new post or boost.
    private func tell(of id: TupleID, by author: AccountName, isDirect: Bool = false) async {
        guard !pages.isEmpty else { return }
        let isInGroup = blog.ask { $0.notifications.groups.isInGroup(id) }
        var pace = StreamDispatcher.Pace()
        for (audience, pages) in pages.candidates(for: id, by: author, in: blog) {
            var stale = LiveNumbers.Kinds()
            if let list = audience.list, has(list, id, by: author, for: audience) { stale.insert(.posts) }
            if isInGroup, let name = audience.member, blog.ask({ $0.notifications.groups.isNews(id, to: name) }) {
                stale.insert(.groups)
            }
            if isDirect, has(.messages(nil), id, by: author, for: audience) {
                stale.formUnion([.messages, .notifications])
            }
            if !stale.isEmpty { for page in pages.values { page.markStale(stale) } }
            await pace.step()
        }
    }

    private func has(_ list: LiveList, _ id: TupleID, by author: AccountName, for audience: Audience) -> Bool {
        blog.ask { list.contains(id, by: author, for: audience.reader, $0.timelines) }
    }

    private func markStale(_ kinds: LiveNumbers.Kinds, of name: AccountName) {
        for page in pages[name].values.flatMap(\.values) { page.markStale(kinds) }
    }

    private func markStale(_ kinds: LiveNumbers.Kinds, for isMeant: (Reader) -> Bool) {
        for (audience, pages) in pages.all where audience.reader.map(isMeant) ?? false {
            for page in pages.values { page.markStale(kinds) }
        }
    }
}
