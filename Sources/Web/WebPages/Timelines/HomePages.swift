import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The home page, bookmarks and likes.
final class HomePages: Sendable {
    private let accounts: AccountService
    private let notifications: NotificationService
    private let cluster: any ClusterView
    private let webSessions: WebSessions
    private let viewers: Viewers
    private let formReaders: FormReaders
    private let forms: Forms
    private let newcomerSteps: NewcomerSteps
    private let timelineViews: TimelineViews
    private let homeCache: ResponseCache<CachedHome>

    init(
        accounts: AccountService, notifications: NotificationService, cluster: any ClusterView,
        webSessions: WebSessions, viewers: Viewers, formReaders: FormReaders, forms: Forms,
        newcomerSteps: NewcomerSteps,
        timelineViews: TimelineViews, cacheBytes: Int
    ) {
        self.accounts = accounts
        self.notifications = notifications
        self.cluster = cluster
        self.webSessions = webSessions
        self.viewers = viewers
        self.formReaders = formReaders
        self.forms = forms
        self.newcomerSteps = newcomerSteps
        self.timelineViews = timelineViews
        homeCache = ResponseCache(byteLimit: cacheBytes)
    }

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/home") { [self] context in
            // The installed page opens here.
            let hasUsers = try await accounts.hasAccounts() || webSessions.isDemo
            guard hasUsers else { return .redirect("/") }
            let (viewer, user) = try await viewers.signedIn(context)
            return try await home(context, viewer, user)
        }
        routes.on(.post, "/home/marker") { [self] context in
            let (form, _, user) = try await forms.submitted(context)
            guard let post = try form.id("post") else { throw APIError.malformed("'post' is a post's id") }
            _ = try await notifications.setMarker(.home, to: post, as: user)
            return Response(status: .noContent)
        }
        viewers.onPage(&routes, "/bookmarks", needs: .user) { [self] context, viewer, _ in
            try await bookmarks(context, viewer)
        }
        viewers.onPage(&routes, "/favourites", needs: .user) { [self] context, viewer, _ in
            try await likes(context, viewer)
        }
    }

    private func home(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        // These parts of a page do not come from the index. Without a leader, the page has a warning.
        guard viewer.notice == nil, viewer.renewedCookie == nil, await cluster.hasLeader() else {
            return .page(try await homeView(context, viewer, user), template: "timeline")
        }
        let address = AnswerAddress(
            context, language: "\(viewer.say.code) \(viewer.writtenLanguage ?? "")", session: user.session.digest)
        if let known = homeCache.answer(at: address, revision: viewer.revision) {
            return known.response(token: viewer.formToken)
        }
        var anyRequest = viewer
        anyRequest.formToken = HTMLWithGaps.Gap.token.placeholder
        var view = try await homeView(context, anyRequest, user)
        view.form?.key = HTMLWithGaps.Gap.key.placeholder
        let made = CachedHome(
            Templates.shared.render(view, "timeline", in: viewer.say),
            of: Response.page([], in: viewer.say, colours: view.frame.colours))
        if made.html.byteCount <= CachedHome.byteLimit {
            homeCache.keep(made, bytes: made.html.byteCount, at: address, revision: viewer.revision)
        }
        return made.response(token: viewer.formToken)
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
        let marker = notifications.markers(of: user)[.home]?.lastRead
        view.marker = (marker ?? .zero).description
        if view.newerURL == nil {
            if let marker, let oldest = view.oldest, marker.rawValue < oldest {
                view.markerURL = TimelineView.address("/home", from: marker)
            }
            view.form = await formReaders.added(to: PostFormView(back: "/home", viewer: viewer), viewer)
            view.newcomer = await newcomerSteps.newcomer(viewer)
            timelineViews.addActivity(to: &view, nil, viewer.user?.reader)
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
