import TupleJSON
import Microblog
import MicroblogHTTP
import Synchronization
import TupleSpace

/// Decides which streams of apps hear of a change. An event that many clients share is written once, here. For any
/// other, the stream gets a `PersonalEvent`.
package final class MastodonStreams: StreamRecipient {
    struct Audience: StreamAudience {
        var stream: StreamName
        /// The user as whom they read, or nil if nobody is signed in.
        var reader: Reader?

        var member: AccountName? { stream.owner }
        var hasStrangersPosts: Bool { stream.owner == nil }
        var isHome: Bool { if case .user = stream { true } else { false } }
        var isDirect: Bool { if case .direct = stream { true } else { false } }
    }

    struct Listener: Sendable {
        var client: StreamClient
        var outlet: StreamOutlet

        func hear(_ event: inout StreamEvent) { outlet.send(client.text(of: &event)) }
    }

    typealias Table = StreamTable<Audience, Listener>
    private typealias Listeners = Table.Listeners
    private typealias View = EventRenderer.View

    let table = Table()
    private let blog: ReadOnlyBlog
    private let renderer: EventRenderer
    /// Removed posts that will come back in another tuple.
    private let moving = Mutex<Set<TupleID>>([])

    init(blog: ReadOnlyBlog, renderer: EventRenderer) {
        self.blog = blog
        self.renderer = renderer
    }

    package func endAll() {
        for listener in table.all.values.flatMap(\.values) { listener.outlet.finish() }
    }

    package var isEmpty: Bool { table.isEmpty }

    package func tell(_ change: BlogChange) async {
        guard !table.isEmpty else { return }
        switch change {
        case .posted(let post):
            let hasMoved = moving.withLock { $0.remove(post.id) != nil }
            await tell(hasMoved ? "status.update" : "update", of: post.id, by: post.user)
            guard !hasMoved, post.visibility == .direct else { return }
            mark(.conversation(withLast: post.id), table.candidates(for: post.id, by: post.user, in: blog)) {
                $0.isDirect
            }
        case .changed(let post): await tell("status.update", of: post.id, by: post.user)
        case .fact(.boost(let name, _, _), let id): await tell("update", of: id, by: name)
        case .removed(let id, let author, let readers): tell(removalOf: id, by: author, to: readers)
        case .fact(.withdrawnQuote(_, let quote, _), _):
            // Apps must no longer show the quoted post, or show it again.
            guard let author = blog.ask({ $0.timelines.author(of: quote) }) else { return }
            await tell("status.update", of: quote, by: author)
        case .previewed(let posts):
            for (post, author) in posts { await tell("status.update", of: post, by: author) }
        case .announcement(let id): tell(announcement: id)
        case .fact(.record(let record), _): tell(record)
        case .fact, .reported: return
        case .notified(let name, let notification):
            mark(.notification(notification), table[name]) { $0.stream.notified == name }
        }
    }

    private func tell(_ record: PersonalRecord) {
        switch record.kind {
        case .filter: tell(StreamEvent("filters_changed"), table[record.by], where: \.isHome)
        case .acceptedNotifications:
            tell(StreamEvent("notifications_merged", word: "1"), table[record.by], where: \.isHome)
        // The user has marked the conversation on another device.
        case .conversation: mark(.markedConversation(record), table[record.by], where: \.isDirect)
        case .announcementReaction: tell(reaction: record)
        default: return
        }
    }

    private func tell(_ event: StreamEvent, _ listeners: Listeners, where isMeant: (Audience) -> Bool) {
        var event = event
        for (audience, listeners) in listeners where isMeant(audience) {
            for listener in listeners.values { listener.hear(&event) }
        }
    }

    private func mark(_ event: PersonalEvent, _ listeners: Listeners, where isMeant: (Audience) -> Bool) {
        for (audience, listeners) in listeners where isMeant(audience) {
            for listener in listeners.values { listener.outlet.send(event, to: audience, listener.client) }
        }
    }

    // MARK: - Announcements

    private func tell(announcement id: TupleID) {
        guard let shown = blog.ask({ $0.announcements.find(id) }) else {
            return tell(StreamEvent("announcement.delete", word: id.description), table.all, where: \.isHome)
        }
        var events: [View: StreamEvent] = [:]
        for (audience, listeners) in table.all where audience.isHome {
            for listener in listeners.values {
                let view = View(listener.client, reader: nil, isSigned: false)
                listener.hear(
                    &events[view, default: renderer.event("announcement", in: view) { $0.announcement(shown) }])
            }
        }
    }

    private func tell(reaction record: PersonalRecord) {
        guard let (id, name, count) = blog.ask({ $0.announcements.reaction(changedBy: record) }) else { return }
        let payload: JSON = ["name": .string(name), "count": .count(count), "announcement_id": .string(id.description)]
        tell(StreamEvent("announcement.reaction", payload), table.all, where: \.isHome)
    }

    // MARK: - Posts

    private func tell(removalOf id: TupleID, by author: AccountName, to readers: PostReaders) {
        if blog.ask({ $0.notifications.hasMoved(id) }) {
            moving.withLock { _ = $0.insert(id) }
            return
        }
        // Visitors see no remote posts in timelines.
        let wasPublic = readers == .everybody && blog.ask { $0.federation.person(author) == nil }
        // Do not report the deletion to people who could not see the post. The id would tell them when it was written.
        tell(StreamEvent("delete", word: id.description), table.candidates(among: readers)) { audience in
            guard audience.stream.hasPosts else { return false }
            guard let reader = audience.reader else { return wasPublic }
            return readers.contains(reader.name) && !blog.ask { $0.notifications.isBlocked(author, reader) }
        }
    }

    /// - Parameter author: the person who wrote or boosted the post.
    private func tell(_ name: String, of id: TupleID, by author: AccountName) async {
        var pace = StreamDispatcher.Pace()
        var (sharing, personal) = (Listeners(), Listeners())
        // Unless the site is open, visitors get other counts than members.
        let isOpen = blog.ask { $0.access.current == .open }
        for (audience, listeners) in table.candidates(for: id, by: author, in: blog) {
            await pace.step()
            guard isShown(id, by: author, to: audience) || name == "status.update" && isMentioned(audience, in: id)
            else { continue }
            if audience.reader.map({ reader in blog.ask { $0.notifications.hasOwnView(of: id, reader) } }) ?? !isOpen {
                personal[audience] = listeners
            } else {
                sharing[audience] = listeners
            }
        }
        mark(.post(id, name: name), personal) { _ in true }
        guard let first = sharing.keys.first else { return }
        guard let status = await sharedStatus(id, as: first.reader, isOpen: isOpen) else {
            return mark(.post(id, name: name), sharing) { _ in true }
        }
        var events: [View: StreamEvent] = [:]
        // Apps offer a vote only if the poll says that this reader has given none.
        let hasPoll = status.original.post.results != nil
        let isSigned = renderer.isSigned(status)
        for (audience, listeners) in sharing where !status.isHidden(in: audience.stream.place) {
            await pace.step()
            let mayQuote = audience.reader.map { reader in blog.ask { $0.posts.mayQuote(id, reader.name) } } ?? false
            for listener in listeners.values {
                let view = View(
                    listener.client, reader: hasPoll ? audience.reader : nil, mayQuote: mayQuote, isSigned: isSigned)
                // Thousands of listeners may each have their own view of a large post.
                if events.count >= 16, events[view] == nil { events.removeAll() }
                listener.hear(&events[view, default: renderer.event(name, of: status, in: view)])
            }
        }
    }

    /// The post as all readers without a view of their own see it; nil if each of them must read it.
    /// - Parameter reader: one of these readers.
    private func sharedStatus(_ id: TupleID, as reader: Reader?, isOpen: Bool) async -> Status? {
        if isOpen, let status = await blog.status(id, for: nil) { return status }
        guard let reader, let status = await blog.status(id, for: reader) else { return nil }
        // If the post is a reply, only some readers can see the parent post, so this status is not for everybody.
        // Members who cannot see the parent of a members-only reply have their own view.
        let post = status.original.post
        return post.parent == nil || post.audience.isMembersOnly && !post.readerState[.isParentGone] ? status : nil
    }

    /// Apps also show a post in the notification of a mention.
    private func isMentioned(_ audience: Audience, in id: TupleID) -> Bool {
        if case .user(let name, _) = audience.stream { blog.ask { $0.timelines.mentions(name, in: id) } } else { false }
    }

    private func isShown(_ id: TupleID, by author: AccountName, to audience: Audience) -> Bool {
        blog.ask { blog -> Bool in
            switch audience.stream {
            case .user(let name, _): blog.timelines.isAtHome(id, by: author, for: name)
            case .everybody(let origin, let onlyMedia):
                blog.timelines.isListed(id, from: origin, for: audience.reader)
                    && !blog.timelines.isReplyToOther(id)
                    && (!onlyMedia || blog.notifications.hasPictures(id))
            case .hashtag(let tag, let origin):
                blog.timelines.hasHashtag(tag, id)
                    && blog.timelines.isListed(id, from: origin, for: audience.reader)
            case .list(let list, let name): blog.relationships.isOnList(id, by: author, list: list, of: name)
            case .notifications, .direct: false
            }
        }
    }
}
