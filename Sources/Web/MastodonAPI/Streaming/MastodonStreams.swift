import TupleJSON
import HTTPServer
import Microblog
import MicroblogHTTP
import Synchronization
import TupleSpace

/// Sends news to all clients that follow a stream. Each event is written once for all clients that get the same text.
package final class MastodonStreams: ServiceUser, StreamRecipient {
    struct Audience: StreamAudience {
        var stream: StreamName
        /// The user as whom they read, or nil if nobody is signed in.
        var reader: Reader?

        var member: AccountName? { stream.owner }
        var hasAnnouncements: Bool { if case .user = stream { true } else { false } }
    }

    struct Listener: Sendable {
        /// The client's name for the stream of a WebSocket, or nil for server-sent events.
        var label: [String]?
        /// The beginning of this server's addresses, as the client used it: `http://host:port`.
        var origin: String
        /// See `SignedInUser.knowsBlur`.
        var knowsBlur = true
        var outlet: StreamOutlet

        func hear(_ event: inout StreamEvent) { outlet.send(label.map { event.message(on: $0) } ?? event.block) }
    }

    typealias Table = StreamTable<Audience, Listener>
    private typealias Listeners = Table.Listeners

    let microblog: Microblog
    /// The routes render with these, too, so that both share one cache.
    let sources: EntitySources
    let table = Table()
    /// Removed posts that will come back in another tuple.
    private let moving = Mutex<Set<TupleID>>([])

    package init(microblog: Microblog, caches: CacheSizes) {
        self.microblog = microblog
        sources = EntitySources(microblog: microblog, caches: caches)
    }

    package func endAll() {
        for listener in table.all.values.flatMap(\.values) { listener.outlet.finish() }
    }

    package var isEmpty: Bool { table.isEmpty }

    package func tell(_ change: BlogChange) async {
        let listeners = table.all
        guard !listeners.isEmpty else { return }
        switch change {
        case .posted(let post):
            let hasMoved = moving.withLock { $0.remove(post.id) != nil }
            await tell(hasMoved ? "status.update" : "update", of: post.id, by: post.user, listeners)
            if hasMoved { return }
            if post.visibility == .direct {
                await tellConversation(listeners) { name in
                    try await timelines.conversation(withLast: post.id, for: name)
                }
            }
        case .changed(let post):
            await tell("status.update", of: post.id, by: post.user, listeners)
        case .fact(.boost(let name, _, _), let id):
            await tell("update", of: id, by: name, listeners)
        case .removed(let id, let author, let readers):
            if notifications.hasMoved(id) {
                moving.withLock { _ = $0.insert(id) }
                return
            }
            // Visitors see no remote posts in timelines.
            let wasPublic = readers == .everybody && federation.person(author) == nil
            // Do not report the deletion to people who could not see the post. The id would tell them when it was written.
            tell(StreamEvent("delete", word: id.description), listeners) { audience in
                guard audience.stream.hasPosts else { return false }
                guard let reader = audience.reader else { return wasPublic }
                return readers.contains(reader.name) && !notifications.isBlocked(author, reader)
            }
        case .fact(.withdrawnQuote(_, let quote, _), _):
            // Apps must no longer show the quoted post, or show it again.
            guard let author = timelines.author(of: quote) else { return }
            await tell("status.update", of: quote, by: author, listeners)
        // The user has marked the conversation on another device.
        case .fact(.record(let record), _) where record.kind == .conversation:
            await tellConversation(table[record.by]) { _ in try await timelines.conversation(markedBy: record) }
        case .previewed(let posts):
            for (post, author) in posts { await tell("status.update", of: post, by: author, listeners) }
        case .announcement(let id): tell(announcement: id, listeners)
        case .fact(.record(let record), _) where record.kind == .announcementReaction: tell(reaction: record, listeners)
        case .fact(.record(let record), _): tell(record, table[record.by])
        case .fact, .reported: return
        case .notified(let name, _):
            // There are many notifications, and most of them are for people who follow no stream.
            let own = table[name]
            guard own.keys.contains(where: { $0.stream.notified == name }) else { return }
            for (name, notice) in await notifications.notices(causedBy: change) {
                tell(notice, to: name, await notifications.numbers(of: name), own)
            }
        }
    }

    /// Reports changed filters and accepted notifications.
    private func tell(_ record: PersonalRecord, _ listeners: Listeners) {
        let event: StreamEvent
        switch record.kind {
        case .filter: event = StreamEvent("filters_changed")
        case .acceptedNotifications: event = StreamEvent("notifications_merged", word: "1")
        default: return
        }
        tell(event, listeners) { audience in
            if case .user(record.by, _) = audience.stream { true } else { false }
        }
    }

    private func tell(_ event: StreamEvent, _ listeners: Listeners, where isMeant: (Audience) -> Bool) {
        var event = event
        for (audience, listeners) in listeners where isMeant(audience) {
            for listener in listeners.values { listener.hear(&event) }
        }
    }

    private func tell(
        _ notice: ShownNotification, to name: AccountName, _ numbers: NotificationNumbers, _ listeners: Listeners
    ) {
        var events: [View: StreamEvent] = [:]
        for (audience, listeners) in listeners where audience.stream.notified == name {
            for listener in listeners.values {
                let view = View(listener, reader: .member(name))
                listener.hear(
                    &events[view, default: StreamEvent("notification", entities(view).notification(notice, numbers))])
            }
        }
    }

    /// Sends a conversation to people who take part in it. Each of them gets it without themselves.
    /// - Parameter find: returns the conversation as this user sees it, or nil.
    private func tellConversation(
        _ listeners: Listeners, _ find: (AccountName) async throws -> Conversation?
    ) async {
        for (audience, listeners) in listeners {
            guard case .direct(let name) = audience.stream, let conversation = try? await find(name) else { continue }
            for listener in listeners.values {
                let entities = entities(View(listener, reader: .member(name)))
                var event = StreamEvent("conversation", entities.conversation(conversation))
                listener.hear(&event)
            }
        }
    }

    /// Everything on which the text of an event depends: the reader, the addresses and the app.
    private struct View: Hashable {
        /// Nil if the reader has no relation to the post. All such readers see the same.
        var reader: Reader?
        var origin: String
        var knowsBlur: Bool
        /// Whether the listener may quote the post.
        var mayQuote = false

        init(_ listener: Listener, reader: Reader?) {
            self.reader = reader
            origin = listener.origin
            knowsBlur = listener.knowsBlur
        }
    }

    private func entities(_ view: View) -> Entities {
        Entities(sources: sources, origin: view.origin, reader: view.reader, knowsBlur: view.knowsBlur)
    }

    // MARK: - Announcements

    private func tell(announcement id: TupleID, _ listeners: Listeners) {
        guard let shown = announcements.find(id) else {
            return tell(StreamEvent("announcement.delete", word: id.description), listeners, where: \.hasAnnouncements)
        }
        var events: [View: StreamEvent] = [:]
        for (audience, listeners) in listeners where audience.hasAnnouncements {
            for listener in listeners.values {
                let view = View(listener, reader: nil)
                listener.hear(&events[view, default: StreamEvent("announcement", entities(view).announcement(shown))])
            }
        }
    }

    private func tell(reaction record: PersonalRecord, _ listeners: Listeners) {
        guard let (id, name, count) = announcements.reaction(changedBy: record) else { return }
        let payload: JSON = ["name": .string(name), "count": .count(count), "announcement_id": .string(id.description)]
        tell(StreamEvent("announcement.reaction", payload), listeners, where: \.hasAnnouncements)
    }

    // MARK: - Posts

    /// - Parameter author: the person who wrote or boosted the post.
    private func tell(_ name: String, of id: TupleID, by author: AccountName, _ listeners: Listeners) async {
        var pace = StreamDispatcher.Pace()
        var wanting: [(Audience, [UInt64: Listener])] = []
        for (audience, listeners) in listeners {
            if isShown(id, by: author, to: audience) || name == "status.update" && isMentioned(audience, in: id) {
                wanting.append((audience, listeners))
            }
            await pace.step()
        }
        guard !wanting.isEmpty else { return }
        var common = try? await timelines.status(id, for: nil)
        var events: [View: StreamEvent] = [:]
        for (audience, listeners) in wanting {
            await pace.step()
            let own = audience.reader.flatMap { notifications.hasOwnView(of: id, $0) ? $0 : nil }
            var (status, reader) = (own == nil ? common : nil, own)
            if status == nil {
                status = try? await timelines.status(id, for: audience.reader)
                // If the post is a reply, only some readers can see the parent post, so this status is not for
                // everybody. Members who cannot see the parent of a members-only reply have their own view.
                let post = status?.original.post
                let isShared =
                    post.map { $0.parent == nil || $0.audience.isMembersOnly && !$0.readerState[.isParentGone] } ?? true
                if own == nil, isShared { common = status } else { reader = audience.reader }
            }
            guard let status, !status.isHidden(in: audience.stream.place) else { continue }
            let mayQuote = audience.reader.map { posts.mayQuote(id, $0.name) } ?? false
            let hasPoll = status.original.post.results != nil
            let quotable = status.changed { $0.readerState[.mayQuote] = mayQuote }
            for listener in listeners.values {
                // Apps offer a vote only if the poll says that this reader has given none.
                var view = View(listener, reader: hasPoll ? audience.reader : reader)
                view.mayQuote = mayQuote
                // Thousands of listeners may each have their own view of a large post.
                if events.count >= 16, events[view] == nil { events.removeAll() }
                listener.hear(&events[view, default: StreamEvent(name, entities(view).status(quotable))])
            }
        }
    }

    /// Apps also show a post in the notification of a mention.
    private func isMentioned(_ audience: Audience, in id: TupleID) -> Bool {
        if case .user(let name, _) = audience.stream { timelines.mentions(name, in: id) } else { false }
    }

    private func isShown(_ id: TupleID, by author: AccountName, to audience: Audience) -> Bool {
        switch audience.stream {
        case .user(let name, _): timelines.isAtHome(id, by: author, for: name)
        case .everybody(let origin, let onlyMedia):
            timelines.isListed(id, from: origin, for: audience.reader)
                && !timelines.isReplyToOther(id)
                && (!onlyMedia || notifications.hasPictures(id))
        case .hashtag(let tag, let origin):
            timelines.hasHashtag(tag, id)
                && timelines.isListed(id, from: origin, for: audience.reader)
        case .list(let list, let name): relationships.isOnList(id, by: author, list: list, of: name)
        case .notifications, .direct: false
        }
    }
}
