import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The timelines of everybody, of a person and of a topic.
struct TimelinePages: PageArea {
    let parts: PageParts
    private var feeds: FeedRoutes { FeedRoutes(parts: parts) }
    private var personViews: PersonViews { PersonViews(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        addTimelines(to: &routes)
        addPeople(to: &routes)
    }

    /// The routes are `.shared`, because a cached page costs almost nothing. Other pages are rendered on the readers' threads.
    private func addTimelines(to routes: inout Routes) {
        for path in ["/", PagePath.latest] { routes.on(.get, path, by: .shared) { try await timeline(.everyone, $0) } }
        for path in ["/@:user", "/users/:user"] {
            routes.on(.get, path, by: .shared) { context in
                if let feed = FeedKind.split(context.parameter("user")) {
                    return try await feeds.feed(.user(AccountName(feed.name)), feed.kind, context)
                }
                return try await timeline(.user(Self.user(context)), context, .posts)
            }
        }
        routes.on(.get, "/tags/:topic", by: .shared) { context in
            let name = context.parameter("topic")
            if let feed = FeedKind.split(name) { return try await feeds.feed(.topic(feed.name), feed.kind, context) }
            return try await timeline(.topic(name), context)
        }
        routes.on(.get, "/topics/:topic", by: .shared) { try await timeline(.topic($0.parameter("topic")), $0) }
    }

    private func addPeople(to routes: inout Routes) {
        for tab in PersonTab.usual where tab != .posts {
            routes.on(.get, "/@:user\(tab.rawValue)", by: .shared) { try await timeline(.user(Self.user($0)), $0, tab) }
            for kind in FeedKind.allCases {
                routes.on(.get, "/@:user\(tab.rawValue)\(kind.suffix)", by: .shared) {
                    try await feeds.feed(.user(Self.user($0)), kind, $0, tab)
                }
            }
        }
        routes.on(.get, "/@:user/tagged/:topic", by: .shared) { context in
            let topic = context.parameter("topic")
            if let (name, kind) = FeedKind.split(topic) {
                return try await feeds.feed(.user(Self.user(context)), kind, context, .tagged(name))
            }
            return try await timeline(.user(Self.user(context)), context, .tagged(topic))
        }
    }

    /// - Parameter tab: the tab of a person's page, or nil for other timelines.
    private func timeline(_ timeline: Timeline, _ context: RequestContext, _ tab: PersonTab? = nil) async throws
        -> Response
    {
        if case .topic(let topic) = timeline, case .group(let group) = PostTopic(topic) {
            return .redirect(PagePath.group(group))
        }
        let wanted = try context.statusPage()
        let viewer = try await viewers.viewer(context)
        if viewer.beginsOnHome, context.path == "/", context.query.isEmpty { return .redirect("/home") }
        let (reader, say) = (viewer.user?.reader, viewer.say)
        if let original = remoteUsers.remotePage(of: timeline, viewer) { return original }
        let isComplete = try await remoteUsers.refresh(timeline, for: viewer)
        if timeline != .everyone,
            let path = remoteUsers.withHandle(timelines.timeline(timeline, for: reader?.name)).path,
            let moved = Response.moved(to: path + (tab?.rawValue ?? ""), context)
        {
            return moved
        }
        let (position, isStale) = try await readingAnyway { (consistency) async throws(Failure) in
            try await blogView.catchUp(consistency)
        }
        positions.advance(to: position)
        // Every request needs the steps above. The rest is the same for all viewers who are not signed in, so it is cached.
        let address = AnswerAddress(context, language: say.code)
        let revision = viewer.user == nil && !isStale ? blogView.revision : nil
        if let revision, let page = parts.pageCache.answer(at: address, revision: revision) {
            return page.response(to: context)
        }
        return try await context.respondAmongReaders { context in
            // After a change, many requests arrive at once. The first one makes the page for all.
            if let revision, let page = parts.pageCache.answer(at: address, revision: revision) {
                return page.response(to: context)
            }
            let banner = isStale ? Frame.staleBanner(say) : nil
            var (view, status) = try await timelineView(timeline, wanted, tab, banner: banner, context, viewer)
            if !isComplete, view.newerURL == nil { view.comingURL = view.newestURL }
            guard let revision else { return .page(view, template: "timeline", status: status) }
            var shared = view
            shared.form?.key = CachedPage.key
            let made = CachedPage(
                Templates.piece(shared, template: "timeline", in: say),
                of: Response.page([], in: say, status: status, colours: shared.frame.colours))
            parts.pageCache.keep(made, bytes: made.byteCount, at: address, revision: revision)
            return made.response(to: context)
        }
    }

    private func timelineView(
        _ timeline: Timeline, _ wanted: StatusPage, _ tab: PersonTab?, banner: String?, _ context: RequestContext,
        _ viewer: Viewer
    ) async throws -> (view: TimelineView, status: HTTPStatus) {
        let (reader, say) = (viewer.user?.reader, viewer.say)
        let timeline = timelines.timeline(timeline, for: reader?.name)
        // If the person has no account, the page has no tabs and shows all posts.
        let tab = accounts.isSomebody(timeline, for: reader) ? tab : nil
        let selection = tab?.selection(of: timeline) ?? timeline.selection
        let page = try await TimelinePage(selection, wanted, timelines, reader)
        let back = WayBack.address(context)
        var words = TimelineTexts(
            remoteUsers.withHandle(timeline),
            isKnown: !page.statuses.isEmpty || accounts.isSomebody(timeline, for: reader),
            site.current, say)
        if timeline == .everyone { words.path = viewer.latestPostsPath }
        if reader == nil, viewer.access != .open {
            words.emptyText = say("There are no public posts here. Members see more.")
        }
        if let tab, case .user(let name) = timeline {
            words.path += tab.rawValue
            words.emptyText = personViews.emptyText(of: name, on: tab, for: viewer)
        }
        if page.statuses.isEmpty, page.hasOlder { words.emptyText = say("Nothing yet. Look at older posts.") }
        var frame = await frames.frame(
            words.title, at: words.path, viewer, place: timeline == .everyone ? .everyone : nil,
            banner: banner)
        let account: Account? =
            if case .user(let name) = timeline { accounts.account(named: name, for: reader) } else { nil }
        frame.preview = LinkPreview(
            timeline, (words.path, words.title), site, account, context.origin.baseURL,
            description: await siteSummary.sentence(say), say)
        if let account {
            frame.isUnlisted = !accounts.preferences(of: account.name).isIndexable || account.standing == .suspended
        }
        var view = TimelineView(
            frame: frame, heading: words.heading, emptyText: words.emptyText, path: words.path, page: page, posts: [])
        view.subheading = words.subheading
        view.frame.seenURL = seenReports.address(forGroupPostsAmong: page.statuses, viewer)
        view.stream = page.isNewest ? LiveList.timeline(timeline, tab).address(from: page.newest) : nil
        view.feed =
            Feed.isPresent(for: timeline) && viewer.access != .closed
            ? Feed.path(of: timeline, tab ?? .posts, .atom) : nil
        timelineViews.addActivity(to: &view, timeline, reader)
        view.form = await form(timeline, isNewest: page.isNewest, path: words.path, topics: view.topics, viewer: viewer)
        var (statuses, pinned) = (page.statuses, [Status]())
        switch timeline {
        case .everyone:
            view.scopes = FederatedTimelinePages.scopes(at: words.path, viewer)
            if viewer.user == nil, page.isNewest { view.welcome = try await welcome(viewer) }
            view.offersSetup = viewer.choosesName && page.isNewest && statuses.isEmpty
        case .user(let name):
            view.person = personViews.person(name, tab, back: back, viewer)
            if page.isNewest, wanted.minID == nil, tab == .posts {
                pinned = try await accounts.pinned(by: name, for: reader)
                let ids = Set(pinned.map(\.id))
                statuses.removeAll { ids.contains($0.id) }
            }
        case .topic(let name):
            view.follow = peopleLists.follow(topic: name, back: back, viewer)
            if let rights = site.rights(of: name, for: reader?.name) {
                view.rights = TopicRightsForm.sentence(name, rights, say)
                if let user = viewer.user, !rights.mayPost(user) { view.form = nil }
            }
        }
        view.begin(with: statuses)
        view.posts = pinned.map { status in
            postLists.html(of: status, back: back, viewer, in: .account, .init(isPinned: true))
        }
        view.posts += try await postLists.html(
            statuses, back: back, viewer, in: timeline.selection.place ?? .public)
        return (
            view, try await accounts.isNobody(timeline, hasPosts: !page.statuses.isEmpty, for: reader) ? .notFound : .ok
        )
    }

    /// Reads the newest data. Without a majority, it reads this server's own data, which may be old.
    private func readingAnyway<T>(
        _ read: (Consistency) async throws(Failure) -> T
    ) async throws(Failure) -> (T, isStale: Bool) {
        if await cluster.hasLeader() {
            do throws(Failure) {
                return (try await read(.linearizable), false)
            } catch  where [.noLeader, .busy, .outcomeUnknown].contains(error.code) {}
        }
        return (try await read(.local), true)
    }

    private func welcome(_ viewer: Viewer) async throws -> WelcomeView? {
        guard viewer.hasAccounts else { return nil }
        let (site, rule) = (self.site.current, try await accounts.signUpRule())
        return WelcomeView(
            site: site.name, description: await siteSummary.sentence(viewer.say),
            signUp: rule.isPublic ? "/signup" : nil, signIn: "/login")
    }

    private func form(
        _ timeline: Timeline, isNewest: Bool, path: String, topics: [TimelineView.Entry], viewer: Viewer
    ) async -> PostFormView? {
        guard isNewest, viewer.user != nil || !viewer.hasAccounts else { return nil }
        if case .user = timeline { return nil }
        var form = PostFormView(back: path, viewer: viewer)
        form.topicNames = topics.map(\.name)
        if case .topic(let topic) = timeline { form.topic = topic }
        return await formReaders.added(to: form, viewer)
    }

    /// The person in the path. As in Mastodon, `/@ann@this.host` is ann.
    private static func user(_ context: RequestContext) -> AccountName {
        let name = context.parameter("user")
        return name.contains("@") ? context.origin.localName(name) ?? AccountName(name).plain : AccountName(name)
    }
}

extension Timeline {
    /// The path of the timeline's page, or nil for a name that cannot be part of an address.
    var path: String? {
        switch self {
        case .everyone: "/"
        case .topic(let topic): PagePath.topic(topic)
        case .user(let name): PagePath.person(name)
        }
    }

    var selection: PostSelection {
        switch self {
        case .everyone: .everything
        case .topic(let topic): .topic(topic)
        case .user(let name): .by(name, withoutBoosts: true)
        }
    }
}

/// The title and texts of a timeline's page.
private struct TimelineTexts {
    var title: String
    var heading: String
    var subheading: String?
    var emptyText: String
    var path: String

    /// - Parameter isKnown: whether there is such a person or topic. Otherwise, the name comes only from the address, which anybody can write. The page then
    ///   quotes the name, so that it does not look like the site's own words.
    init(_ timeline: Timeline, isKnown: Bool, _ site: Site, _ say: Language) {
        path = timeline.path ?? "/"
        switch timeline {
        case .everyone:
            title = say("Latest posts")
            emptyText = say("Nobody has said anything yet. You could be the first.")
        case .topic(let topic):
            title = isKnown ? String(topic.prefix(64)) : say("No posts about “\(topic.prefix(64))”")
            subheading = isKnown ? say("Everything in this topic") : nil
            emptyText = say("Nobody has said anything about this yet. You could be the first.")
        case .user(let user):
            title = isKnown ? String(user.text.prefix(64)) : say("No posts by “\(user.text.prefix(64))”")
            emptyText = say("There are no posts under this name.")
        }
        heading = title
    }
}
