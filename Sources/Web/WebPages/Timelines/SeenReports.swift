import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Learns which posts a browser has shown. The script reports those in the window. Without it, a hidden image reports those of the page.
package struct SeenReports: PagePart {
    package let parts: PageParts

    private var reading: PostReading { notifications.reading }

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/home/marker") { context in
            let (form, _, user) = try await forms.submitted(context)
            let (place, seen) = (try form.id("post"), try Self.entries(in: form["seen"]))
            guard place != nil || !seen.isEmpty else { throw APIError.malformed("'post' is a post's id") }
            try await reading.see(seen, at: place, as: user)
            return Response(status: .noContent)
        }
        routes.on(.get, "/home/seen") { context in
            let (_, user) = try await viewers.signedIn(context)
            let seen = try Self.entries(in: context.query(allowing: "seen")["seen"])
            if context.request.method == .get { try await reading.see(seen, as: user) }
            return Response(status: .noContent, headers: [.cacheControl: "no-store"])
        }
    }

    private static func entries(in text: String?) throws -> Set<TupleID> {
        let words = (text ?? "").split(separator: ",", maxSplits: PostReading.reportLimit)
        let ids = words.compactMap { TupleID(String($0)) }
        guard ids.count == words.count, ids.count <= PostReading.reportLimit else {
            throw APIError.malformed(
                "'seen' has at most \(PostReading.reportLimit) ids of posts, with commas between them")
        }
        return Set(ids)
    }

    /// Tells the page of Home or of a group which of its posts are unread.
    /// - Parameter group: nil for Home.
    func addUnread(among statuses: [Status], in group: GroupID?, to view: inout TimelineView, _ viewer: Viewer) {
        guard let name = viewer.user?.name,
            let newest = reading.newestSeen(in: group, by: name)
        else { return }
        view.newestSeen = newest.description
        view.unreadEntries = unread(among: statuses, areOnHome: group == nil, viewer)
        view.frame.seenURL = view.unreadEntries.map(Self.address)
    }

    /// The address of the hidden image; nil if the page needs none.
    func address(forGroupPostsAmong statuses: [Status], _ viewer: Viewer) -> String? {
        unread(among: statuses, areOnHome: false, viewer).map(Self.address)
    }

    private static func address(reporting entries: String) -> String { "/home/seen?seen=\(entries)" }

    private func unread(among statuses: [Status], areOnHome: Bool, _ viewer: Viewer) -> String? {
        guard let name = viewer.user?.name else { return nil }
        let ids = statuses.compactMap { $0.account.name == name ? nil : $0.id }
        let unread = reading.unread(among: ids, areOnHome: areOnHome, of: name)
        return unread.isEmpty ? nil : unread.prefix(PostReading.reportLimit).map(\.description).joined(separator: ",")
    }

    /// Reads the posts of a group's page that no report will name, such as those that a filter hides.
    package func readUnreported(
        on page: TimelinePage, of group: GroupID, _ context: RequestContext, as user: SignedInUser
    ) async {
        guard context.request.method == .get, let newest = page.newest else { return }
        let part = (page.hasOlder ? min(page.oldest ?? newest, newest) : .zero)...newest
        let unread = Set(reading.unread(in: group, within: part, of: user.name))
        await reading.passOver(Self.canReport(context) ? unread.subtracting(page.statuses.map(\.id)) : unread, as: user)
    }

    func readUnreported(_ statuses: [Status], _ context: RequestContext, as user: SignedInUser) async {
        guard context.request.method == .get, !Self.canReport(context) else { return }
        await reading.passOver(Set(statuses.map(\.id)), as: user)
    }

    /// Text browsers load neither scripts nor images. All others call themselves Mozilla.
    static func canReport(_ context: RequestContext) -> Bool {
        context.request.headers[.userAgent]?.hasPrefix("Mozilla/") == true
    }
}

extension PagePart {
    package var seenReports: SeenReports { SeenReports(parts: parts) }
}
