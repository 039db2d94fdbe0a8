import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The home page, bookmarks and likes.
struct HomePages: PageArea {
    let parts: PageParts
    private var newcomerSteps: NewcomerSteps { NewcomerSteps(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/home") { context in
            // The installed page opens here.
            let hasUsers = try await accounts.hasAccounts() || webSessions.isDemo
            guard hasUsers else { return .redirect("/") }
            let (viewer, user) = try await viewers.signedIn(context)
            if let round = try await providerPages.renewal(for: user, context) { return round }
            return .page(try await homeView(context, viewer, user), template: "timeline")
        }
        seenReports.addRoutes(to: &routes)
        viewers.onPage(&routes, "/bookmarks", needs: .user) { context, viewer, _ in
            try await bookmarks(context, viewer)
        }
        viewers.onPage(&routes, "/favourites", needs: .user) { context, viewer, _ in
            try await likes(context, viewer)
        }
    }

    private func homeView(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws
        -> TimelineView
    {
        let say = viewer.say
        var view = try await timelineViews.view(.home, say("Home"), at: "/home", .home, context, viewer)
        view.emptyText =
            view.olderURL == nil
            ? say("Nothing yet. Follow people and topics to see their posts here.")
            : say("Nothing yet. Look at older posts.")
        view.scopes = timelineViews.listTabs(of: user, at: "/home", say)
        let marker = notifications.markers(of: user)[.home]
        view.marker = (marker?.lastRead ?? .zero).description
        view.markerAge = marker.map { String(clock.now.since(clock.time(of: $0.tuple)).milliseconds) }
        if view.newerURL == nil {
            if let marker = marker?.lastRead, let oldest = view.oldest, marker.rawValue < oldest {
                view.markerURL = TimelineView.address("/home", from: marker)
            }
            view.form = await formReaders.added(to: PostFormView(back: "/home", viewer: viewer), viewer)
            view.newcomer = await newcomerSteps.newcomer(viewer)
            if mail.isOn { view.waitingAddress = await AddressConfirmationPages(parts: parts).waiting(for: user, say) }
            // A club's frame has the next dates, and no topics.
            if !viewer.isInClub {
                if let next = try await events.next(of: user), !view.firstPosts.contains(next.id.rawValue) {
                    view.nextEvent = .init(title: next.title, time: next.start.words(say), url: next.path)
                }
                timelineViews.addActivity(to: &view, nil, viewer.user?.reader)
            }
        }
        return view
    }

    private func bookmarks(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        let say = viewer.say
        var view = try await timelineViews.view(
            .bookmarks, say("Bookmarks"), at: "/bookmarks", .bookmarks, context, viewer)
        view.subheading = say("Only you can see them")
        view.emptyText = say("Nothing yet. Press Bookmark below a post to find it here again.")
        return .page(view, template: "timeline")
    }

    private func likes(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        var view = try await timelineViews.view(
            .favourites, viewer.say("Likes"), at: "/favourites", .likes, context, viewer)
        view.emptyText = viewer.say("Nothing yet. Posts that you like will be here.")
        return .page(view, template: "timeline")
    }
}
