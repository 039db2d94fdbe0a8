import ClusterStatus
import HTTPServer
import MicroblogHTTP
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The frame around every page.
struct Frame: Encodable, Sendable {
    /// A link that is on every page.
    struct Tab: Encodable, Sendable {
        var url: String
        var icon: String
        var label: String
        var isCurrent: Bool

        /// The number of new items, or nil if there are none.
        var news: String?
        /// The id by which the page's script finds the tab.
        var id: String?
    }

    enum Place: Sendable { case home, everyone, explore, compose, notifications, messages, bookmarks, likes, lists }

    /// The signed-in user.
    struct Reader: Encodable, Sendable {
        var name: String
        var url: String
        var face: String
        var token: String
        var isStaff: Bool
        var isAdmin: Bool
        /// Whether this is the guest of a demo, who cannot sign out.
        var isGuest: Bool
        /// The number of open reports, for moderators.
        var reports: String?
        /// The number of people who wait until the user accepts them as followers.
        var requests: String?
        var hasScheduled: Bool
        /// The number of scheduled posts that were not published at their time.
        var missed: String?
    }

    struct Other: Encodable, Sendable {
        var name: String
        var url: String
        var isReachable: Bool
        var isLast = false
        /// Whether readers try this server first if theirs is gone.
        var isOffered = false
    }

    /// The language's code.
    var language: String
    var title: String
    /// The site's name.
    var site: String
    var colours: Colours?
    var logo, icon: Picture?
    /// The address of the site's cover.
    var cover: String?
    /// Nil for visitors, and if the site has no announcements.
    var announcements: Announcements?
    /// The way to the next of the first steps, for admins.
    var guide: GuideView?
    /// The preview for search engines and shared links. If it is nil, they get the site's description.
    var preview: LinkPreview?
    /// Whether search engines are asked to leave the page out.
    var isUnlisted = false
    /// Whether the page needs `settings.css`.
    var hasSettingsStyle: Bool
    /// The main links. Phones show them in the bar at the bottom, which has room for five.
    var tabs: [Tab]
    /// Further links. Phones show the first one at the top, and the others in the user's menu.
    var moreTabs: [Tab]
    var reader: Reader?
    /// The address for signing in, or nil if the viewer is signed in or there are no accounts.
    var signIn: String?
    var server: String
    var others: [Other]
    let hasOthers: Bool
    /// The path of this page, for forms that lead back to it.
    var path: String
    /// A warning that the reader must see before the page.
    var banner: String?
    /// The result of the form that the reader sent.
    var notice: FlashMessage?
    /// The cookie that keeps the reader signed in, if it is time to send it again.
    var renewedCookie: String?
    /// The refused form that the reader sent.
    var sent: SentForm?
    /// `light` or `dark`; nil: as the device says.
    var scheme: String?
    /// Whether no tab leads to this page. Phones then have a Back button.
    var isInner = false
    /// Whether the page names the servers. Members need not know of them.
    var showsServers = true
}

/// A view that a template shows within the frame.
protocol FramedView: Encodable, Sendable {
    var frame: Frame { get }
}

extension WebPages {
    private static let settingsPaths = ["/account", "/admin", "/moderation", "/cluster", "/spaces"]

    /// - Parameter path: the page's own path, for the links to the same page of other servers.
    func frame(
        _ title: String, at path: String, _ viewer: Viewer, place: Frame.Place? = nil, banner: String? = nil
    ) async -> Frame {
        let (status, say) = (await cluster.snapshot(), viewer.say)
        var others = status.members.filter { $0.name != status.server }.compactMap { member in
            status.address(of: member).map {
                Frame.Other(name: member.name, url: $0 + path, isReachable: member.isReachable)
            }
        }
        if !others.isEmpty {
            others[others.count - 1].isLast = true
            others[others.firstIndex(where: \.isReachable) ?? 0].isOffered = true
        }
        let tabs = await tabs(viewer, place)
        var frame = Frame(
            language: say.code, title: title, site: microblog.site.current.name,
            hasSettingsStyle: Self.settingsPaths.contains(where: path.hasPrefix), tabs: tabs.main, moreTabs: tabs.more,
            reader: reader(viewer),
            signIn: viewer.hasAccounts && viewer.user == nil ? "/login?back=\(PercentCoding.encode(path))" : nil,
            server: status.server, others: others, hasOthers: !others.isEmpty, path: path,
            banner: banner ?? Self.warning(status, say), notice: viewer.notice,
            renewedCookie: viewer.renewedCookie, sent: viewer.sent)
        // The site's pictures need the view, too.
        if microblog.view.isServing { frame.show(microblog.site.look) }
        frame.scheme = viewer.preferences.scheme?.rawValue
        frame.isInner = viewer.user != nil && !tabs.main.contains { $0.isCurrent && $0.url == path }
        frame.showsServers = !viewer.hasAccounts || viewer.user.map { $0.role == .admin } ?? true
        if frame.hasSettingsStyle { frame.guide = await guide(at: path, viewer) }
        frame.announcements = announcements(for: viewer, onTimeline: place == .home || place == .everyone)
        if place == .home, frame.banner == nil, let user = viewer.user, microblog.autoDeletion.isPaused(for: user.name)
        {
            frame.banner = SettingsPages.autoDeletionPause(say)
        }
        return frame
    }

    private func tabs(_ viewer: Viewer, _ place: Frame.Place?) async -> (main: [Frame.Tab], more: [Frame.Tab]) {
        let say = viewer.say
        func tab(_ place: Frame.Place, _ url: String, _ icon: String, _ label: String) -> Frame.Tab {
            Frame.Tab(url: url, icon: icon, label: label, isCurrent: place == current)
        }
        let current = place
        let everyone = tab(.everyone, "/", "everyone", say("Everyone"))
        let explore = tab(.explore, "/explore", "search", say("Explore"))
        let compose = tab(.compose, "/compose", "new", say("New post"))
        guard let user = viewer.user else {
            if viewer.access == .closed { return ([tab(.everyone, "/about", "everyone", say("About"))], []) }
            return (viewer.hasAccounts ? [everyone, explore] : [everyone, compose, explore], [])
        }
        var notifications = tab(.notifications, "/notifications", "notifications", say("Notifications"))
        let news = await unreadNotifications(of: user, upTo: 100)
        notifications.news = Self.badge(news, say)
        notifications.id = "news"
        var messages = tab(.messages, "/messages", "message", say("Messages"))
        messages.news = Self.badge(microblog.timelines.unreadConversations(of: user), say)
        messages.id = "mail"
        let more = [
            explore, tab(.bookmarks, "/bookmarks", "bookmark", say("Bookmarks")),
            tab(.likes, "/favourites", "like", say("Likes")), tab(.lists, "/lists", "list", say("Lists")),
        ]
        return ([tab(.home, "/home", "home", say("Home")), everyone, compose, notifications, messages], more)
    }

    private static func badge(_ news: Int, _ say: Language) -> String? {
        news == 0 ? nil : news < 100 ? say.number(news) : "99+"
    }

    /// The number of new notifications that the user will find on their page.
    func unreadNotifications(of user: SignedInUser, upTo limit: Int) async -> Int {
        let wanted = microblog.accounts.preferences(of: user.name).notifications
        let all = microblog.notifications.unreadNotifications(of: user, only: wanted, upTo: limit)
        guard all > 0 else { return 0 }
        // Filters may hide some of them. Only this reads posts, which is not possible without the cluster.
        return (try? await microblog.notifications.shownUnreadNotifications(of: user, only: wanted, upTo: limit))
            ?? all
    }

    private func reader(_ viewer: Viewer) -> Frame.Reader? {
        viewer.user.map { user in
            let reports = microblog.moderation.openReports(for: user)
            let scheduled = microblog.posts.scheduledPosts(StatusPage(limit: BlogLimits.scheduledPosts), of: user)
            let missed = scheduled.count { $0.isMissed(at: microblog.clock.now) }
            let requests = microblog.relationships.requestCount(to: user.name)
            return Frame.Reader(
                name: user.name.text, url: PagePath.person(user.name) ?? PagePath.id(ofPerson: user.name),
                face: Avatar.url(of: user.account), token: viewer.formToken, isStaff: user.role >= .moderator,
                isAdmin: user.role == .admin, isGuest: !viewer.hasAccounts,
                reports: reports == 0 ? nil : viewer.say.number(reports),
                requests: requests == 0 ? nil : viewer.say.number(requests),
                hasScheduled: !scheduled.isEmpty, missed: missed == 0 ? nil : viewer.say.number(missed))
        }
    }

    private static func warning(_ status: ClusterStatus, _ say: Language) -> String? {
        guard status.members.contains(where: { $0.name == status.server }) else {
            return say(
                "\(status.server) is waiting to be added to the cluster. An admin can do that on the “Servers” page of another server."
            )
        }
        return status.leader == nil ? Frame.staleBanner(say) : nil
    }
}

extension Frame {
    static func staleBanner(_ say: Language) -> String {
        say(
            "This server cannot reach a majority of the cluster. What you see may be old, and nothing can be posted here until enough servers are back."
        )
    }
}

extension Avatar {
    /// The address of a person's avatar.
    /// - Parameter isLarge: whether it is shown larger than beside a post.
    static func url(of account: Account, isLarge: Bool = false) -> String {
        account.remoteAvatar ?? account.shownProfile.avatar.map { "/media/\($0)\(isLarge ? "" : "/small")" }
            ?? "/avatars/\(PercentCoding.encode(account.name.text)).png"
    }
}
