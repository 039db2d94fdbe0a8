import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleAPI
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
        response.body = ResponseBody { writer in
            let (page, pages) = (OpenPage(), parts.streams.pages)
            let place = pages.add(page, to: .init(list: list, reader: user?.reader))
            defer { pages.remove(place) }
            page.markStale(LiveNumbers.all)
            // The stream has no way to report an error. The browser connects again.
            _ = try? await ticket.run(on: context.connection) {
                try await context.amongStreams { try await serve(page, of: list, after: newest, to: user, writer) }
            }
        }
        return response
    }

    /// The shortest time between two counts for one page.
    private static let pause = Duration.milliseconds(50)

    /// Writes events until the reader is signed out, the page's stream is ended, or the task is cancelled.
    private func serve(
        _ page: OpenPage, of list: LiveList?, after newest: TupleID, to user: SignedInUser?,
        _ writer: any ResponseBodyWriter
    )
        async throws
    {
        let access = await StreamAccess(of: user, to: parts.microblog)
        var (sent, event) = (LiveNumbers(), [UInt8]())
        // A count that fails is repeated with the next work.
        var stale = LiveNumbers.Kinds()
        var nextCount = ContinuousClock.now
        for await _ in page.wakeUps {
            // A flood of changes must not keep one page counting. The changes during this wait are counted together.
            if .now < nextCount { try await Task.sleep(until: nextCount) }
            let work = page.takeWork()
            stale.formUnion(work.stale)
            stale.formUnion(work.lowered.filter { sent.counts[$0] ?? 0 > 0 })
            var numbers = sent
            if !stale.isEmpty {
                if let counted = try? await count(stale, in: sent, of: list, after: newest, for: user) {
                    (numbers, stale) = (counted, [])
                }
                nextCount = .now + Self.pause
            }
            guard access.holds else { return }
            // A change that this reader may not see sends nothing. Otherwise it would reveal that others write to each other.
            let isNews = numbers != sent || event.isEmpty && stale.isEmpty
            if isNews { (sent, event) = (numbers, numbers.event) }
            // Heartbeats repeat the state, because the page's script cannot hear comments.
            if isNews || work.needsHeartbeat && !event.isEmpty { try await writer.write(event) }
        }
    }

    private func count(
        _ kinds: LiveNumbers.Kinds, in former: LiveNumbers, of list: LiveList?, after newest: TupleID,
        for user: SignedInUser?
    ) async throws -> LiveNumbers {
        var numbers = former
        for kind in kinds {
            numbers.counts[kind] =
                switch (kind, user) {
                case (.posts, _): try await list?.countNewer(than: newest, for: user?.reader, accounts, timelines)
                case (_, nil): nil
                case (.notifications, let user?): await frames.unreadNotifications(of: user, upTo: 100)
                case (.reports, let user?): user.role >= .moderator ? moderation.openReports(for: user) : nil
                case (.messages, let user?): timelines.unreadConversations(of: user)
                case (.groups, let user?): frames.unreadGroups(of: user)
                case (.announcements, let user?): announcements.counts(for: user.name).unread
                }
        }
        return numbers
    }
}
