import HTTPServer
import HTTPMessages
import Localization
import Microblog
import StarlingCollections
import TupleAPI
import TupleJSON
import TupleSpace

/// Tells an open page how many new posts, notifications and reports there are. Each event is the current state and not
/// a change. So a browser that reconnects misses nothing and counts nothing twice, and notifications that were read on
/// another device no longer count here.
struct LiveRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/live", by: .shared) { try await live($0) }
    }

    private func live(_ context: RequestContext) async throws -> Response {
        let query = try context.query(allowing: "list", "group", "topic", "person", "tab", "post", "messages", "from")
        let list = try LiveList(query)
        guard let newest = TupleID(query["from"] ?? "0") else { throw APIError.malformed("'from' is a post's id") }
        let user = try await viewers.viewer(context).user
        if user == nil, case .people = list { throw BlogError(.signedOut, "You are signed out.") }
        if user == nil, case .home = list { throw BlogError(.signedOut, "You are signed out.") }
        if user == nil, case .group = list { throw BlogError(.signedOut, "You are signed out.") }
        var response = Response(
            status: .ok,
            headers: [
                .contentType: "text/event-stream", .cacheControl: "no-store", .proxyBuffering: "no",
                .contentTypeOptions: "nosniff",
            ])
        guard context.request.method != .head else { return response }

        let ticket = try tuples.openRequests.enter(.stream, for: user?.name.text ?? context.caller.name)
        response.body = context.streamBody { writer in
            // Changes that arrive during a write lead to one further event, however many they are.
            let (signals, source) = AsyncStream.makeStream(of: Signal.self, bufferingPolicy: .bufferingNewest(1))
            let changes = blogView.changes()
            source.yield(.change)
            let listening = Task {
                _ = try? await ticket.run(on: context.connection) {
                    try await context.amongStreams {
                        try await self.listen(to: changes, as: user) { signal in
                            // A signal takes the place of the one that waits, so it must include it.
                            var signal = signal
                            while case .dropped(let older) = source.yield(signal), !signal.isSuperset(of: older) {
                                signal.formUnion(older)
                            }
                        }
                    }
                }
                source.finish()
            }
            defer { listening.cancel() }
            var last = ""
            for await signal in signals {
                var text = last
                if signal.contains(.change), let now = try? await news(list, after: newest, for: user) {
                    text = now.text
                }
                // Heartbeats repeat the state, because the page's script cannot hear comments. A change that this reader may not see sends nothing.
                // Otherwise it would reveal that others write to each other.
                if !text.isEmpty, text != last || signal.contains(.heartbeat) {
                    try await writer.write(Array("data: \(text)\n\n".utf8))
                }
                last = text
                try await Task.sleep(for: Self.pause)
            }
        }
        return response
    }

    private struct Signal: OptionSet {
        let rawValue: UInt8
        /// The numbers may have changed.
        static let change = Signal(rawValue: 1)
        /// The page must get an event, even if the numbers are the same.
        static let heartbeat = Signal(rawValue: 2)
    }

    /// The pause between two events for one page.
    private static let pause = Duration.milliseconds(50)

    /// Listens until the user is signed out, or the task is cancelled.
    private func listen(
        to changes: BoundedStream<[BlogChange]>, as user: SignedInUser?, _ signal: @escaping @Sendable (Signal) -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                for await changes in changes where changes.contains(where: { Self.isNews($0, for: user?.name) }) {
                    signal(.change)
                }
            }
            group.addTask { [heartbeat = tuples.heartbeat] in
                while true {
                    for _ in 0..<GatewayLimits.pageBeats {
                        try await Task.sleep(for: heartbeat / GatewayLimits.pageBeats)
                        signal(.heartbeat)
                    }
                    // No change reports a session that ended on another device, or a filter that has expired, so check
                    // them here.
                    if let user, await !sessions.isSignedIn(user) { return }
                    if user == nil, access.isClosed { return }
                    signal(.change)
                }
            }
            // The first task that ends also ends the other.
            try await group.next()
            group.cancelAll()
        }
    }

    /// Whether the change can affect the numbers on the page.
    private static func isNews(_ change: BlogChange, for name: AccountName?) -> Bool {
        switch change {
        case .posted, .removed, .fact(.boost, _), .fact(.reply, _), .reported: true
        case .notified(let told, _): told == name
        // The user read or cleared their notifications or messages, perhaps on another device.
        case .fact(.record(let record), _):
            [.marker, .conversation, .vote, .filter, .announcementRead].contains(record.kind) && record.by == name
        case .fact(.favourite(let by, _, _), _), .fact(.bookmark(let by, _), _): by == name
        case .fact(.cleared(let by, _), _), .fact(.dismissed(let by, _), _): by == name
        case .announcement: name != nil
        case .changed, .previewed, .fact: false
        }
    }

    /// Counts the posts that are newer than the newest on the page, the unread notifications, conversations, groups and
    /// announcements, and for moderators the open reports.
    private func news(_ list: LiveList?, after newest: TupleID, for user: SignedInUser?) async throws -> JSON {
        var news: [JSON.Member] = []
        if let list {
            news.append(
                .init("posts", .count(try await list.countNewer(than: newest, for: user?.reader, accounts, timelines))))
        }
        if let user {
            news.append(.init("notifications", .count(await frames.unreadNotifications(of: user, upTo: 100))))
            if user.role >= .moderator {
                news.append(.init("reports", .count(moderation.openReports(for: user))))
            }
            // Most people have no unread messages, and every event has this member.
            let messages = timelines.unreadConversations(of: user)
            if messages > 0 { news.append(.init("messages", .count(messages))) }
            let groups = frames.unreadGroups(of: user)
            if groups > 0 { news.append(.init("groups", .count(groups))) }
            let unread = announcements.counts(for: user.name).unread
            if unread > 0 { news.append(.init("announcements", .count(unread))) }
        }
        return .object(news)
    }
}
