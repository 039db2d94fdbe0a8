import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The home page, bookmarks and likes.
extension WebPages {
    func addReading(to routes: inout Routes) {
        routes.on(.get, "/home") { context in
            // The installed page opens here.
            let hasUsers = try await microblog.accounts.hasAccounts() || sessions.isDemo
            guard hasUsers else { return .redirect("/") }
            let (viewer, user) = try await signedIn(context)
            return try await home(context, viewer, user)
        }
        routes.on(.post, "/home/marker") { context in
            let (form, _, user) = try await submitted(context)
            guard let post = try form.id("post") else { throw APIError.malformed("'post' is a post's id") }
            _ = try await microblog.notifications.setMarker(.home, to: post, as: user)
            return Response(status: .noContent)
        }
        onPage(&routes, "/bookmarks", needs: .user) { context, viewer, _ in try await bookmarks(context, viewer) }
        onPage(&routes, "/favourites", needs: .user) { context, viewer, _ in try await likes(context, viewer) }
    }

    /// The page of posts that the address asks for.
    static func page(_ context: RequestContext) throws -> StatusPage {
        let query = try context.query(allowing: "before", "after")
        guard query["before"] == nil || query["after"] == nil else {
            throw APIError.malformed("either 'before' or 'after' can be given, not both")
        }
        func id(_ name: String) throws(APIError) -> TupleID? {
            guard let text = query[name] else { return nil }
            guard let id = TupleID(text) else { throw .malformed("'\(name)' is a post's id") }
            return id
        }
        return StatusPage(limit: GatewayLimits.postsPerPage, maxID: try id("before"), minID: try id("after"))
    }

    private func home(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        // These parts of a page do not come from the index. Without a leader, the page has a warning.
        guard viewer.notice == nil, viewer.renewedCookie == nil, await cluster.hasLeader() else {
            return page(try await homeView(context, viewer, user), template: "timeline")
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
            of: Self.page([], in: viewer.say, colours: view.frame.colours))
        if made.html.byteCount <= CachedHome.byteLimit {
            homeCache.keep(made, bytes: made.html.byteCount, at: address, revision: viewer.revision)
        }
        return made.response(token: viewer.formToken)
    }

    private func homeView(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws
        -> TimelineView
    {
        let say = viewer.say
        var view = try await list(.home, say("Home"), at: "/home", .home, context, viewer)
        view.emptyText =
            view.olderURL == nil
            ? say("Nothing yet. Follow people and topics to see their posts here.")
            : say("Nothing yet. Look at older posts.")
        view.scopes = listTabs(of: user, at: "/home", say)
        let marker = microblog.notifications.markers(of: user)[.home]?.lastRead
        view.marker = (marker ?? .zero).description
        if view.newerURL == nil {
            if let marker, let oldest = view.oldest, marker.rawValue < oldest {
                view.markerURL = TimelineView.address("/home", from: marker)
            }
            view.form = PostFormView(back: "/home", viewer: viewer)
            view.newcomer = await newcomer(viewer)
            addActivity(to: &view, nil, viewer.user?.reader)
        }
        return view
    }

    /// Home and the user's lists, each one press from the others; nil if the user has no list.
    func listTabs(of user: SignedInUser, at current: String, _ say: Language) -> TimelineView.Scopes? {
        let lists = microblog.relationships.lists(of: user.name).map { (ListPages.path(of: $0), $0.title) }
        guard !lists.isEmpty else { return nil }
        let tabs = [("/home", say("Home"))] + lists
        return .init(tabs: tabs.map { PageTab(url: $0, label: $1, isCurrent: $0 == current) })
    }

    private func bookmarks(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        let say = viewer.say
        var view = try await list(.bookmarks, say("Bookmarks"), at: "/bookmarks", .bookmarks, context, viewer)
        view.subheading = say("Only you can see them")
        view.emptyText = say("Nothing yet. Press Bookmark below a post to find it here again.")
        return page(view, template: "timeline")
    }

    private func likes(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        var view = try await list(.favourites, viewer.say("Likes"), at: "/favourites", .likes, context, viewer)
        view.emptyText = viewer.say("Nothing yet. Posts that you like will be here.")
        return page(view, template: "timeline")
    }

    func list(
        _ selection: PostSelection, _ heading: String, at path: String, _ place: Frame.Place?,
        _ context: RequestContext, _ viewer: Viewer
    ) async throws -> TimelineView {
        var wanted = try Self.page(context)
        var found = try await microblog.timelines.statuses(selection, wanted, for: viewer.user?.reader)
        if wanted.minID != nil, !found.hasMore {
            // There are no newer posts, so show the first page.
            wanted = StatusPage(limit: wanted.limit)
            found = try await microblog.timelines.statuses(selection, wanted, for: viewer.user?.reader)
        }
        let isNewest = wanted.maxID == nil && wanted.minID == nil
        var statuses = found.statuses
        if case .home = selection { statuses.removeAll { !viewer.preferences.showsOnHome($0, to: viewer.user?.name) } }
        var view = TimelineView(
            frame: await frame(heading, at: path, viewer, place: place), heading: heading, emptyText: "",
            newestURL: path,
            posts: try await list(
                statuses, back: Self.address(context), viewer, in: selection.place),
            newerURL: isNewest ? nil : found.newest.map { "\(path)?after=\($0)" } ?? path,
            olderURL: found.hasMore || wanted.minID != nil ? found.oldest.map { "\(path)?before=\($0)" } : nil)
        view.pageURL = TimelineView.address(path, from: found.newest)
        view.oldest = found.hasMore ? found.oldest?.rawValue : nil
        if isNewest, let live = LiveList(selection) { view.stream = live.address(from: found.newest) }
        return view
    }
}
