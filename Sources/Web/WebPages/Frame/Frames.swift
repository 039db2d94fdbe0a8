import ClusterStatus
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// Makes the frame around a page: the tabs with their counts, the user's menu, warnings and the other servers.
package struct Frames: PagePart {
    private static let settingsPaths = ["/account", "/admin", "/moderation", "/cluster", "/spaces"]

    package let parts: PageParts

    /// - Parameter path: the page's own path, for the links to the same page of other servers.
    package func frame(
        _ title: String, at path: String, _ viewer: Viewer, place: Frame.Place? = nil, banner: String? = nil
    ) async -> Frame {
        let (status, say) = (await cluster.snapshot(), viewer.say)
        var others = status.members.filter { viewer.seesServers && $0.name != status.server }.compactMap { member in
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
            language: say.code, title: title, site: site.current.name,
            hasSettingsStyle: Self.settingsPaths.contains(where: path.hasPrefix), tabs: tabs.main, moreTabs: tabs.more,
            reader: reader(viewer),
            signIn: viewer.hasAccounts && viewer.user == nil ? "/login?back=\(PercentCoding.encode(path))" : nil,
            server: status.server, others: others, hasOthers: !others.isEmpty, path: path,
            banner: banner ?? Self.warning(status, say), notice: viewer.notice,
            renewedCookie: viewer.renewedCookie, sent: viewer.sent)
        if !others.isEmpty {
            frame.ownAddress = status.members.first { $0.name == status.server }.flatMap(status.address)
        }
        // The site's pictures need the view, too.
        if blogView.isServing { frame.show(site.look) }
        if viewer.isInClub, let user = viewer.user {
            frame.club = await ClubFrames(parts: parts).frame(
                of: user, at: path, place, isWide: frame.hasSettingsStyle, say)
        }
        frame.scheme = viewer.preferences.scheme?.rawValue
        let isFirstPage = place == .everyone && path == "/"
        frame.isInner = viewer.user != nil && !isFirstPage && !tabs.main.contains { $0.isCurrent && $0.url == path }
        frame.showsServers =
            viewer.seesServers && (!viewer.hasAccounts || viewer.user.map { $0.role == .admin } ?? true)
        if frame.hasSettingsStyle { frame.guide = await guide.view(at: path, viewer) }
        frame.announcements = announcementViews.announcements(
            for: viewer, onTimeline: place == .home || place == .everyone)
        if place == .home, frame.banner == nil, let user = viewer.user, autoDeletion.isPaused(for: user.name) {
            frame.banner = Frame.autoDeletionPause(say)
        }
        return frame
    }

    private func tabs(_ viewer: Viewer, _ place: Frame.Place?) async -> (main: [Frame.Tab], more: [Frame.Tab]) {
        let say = viewer.say
        func tab(_ place: Frame.Place, _ url: String, _ icon: String, _ label: String) -> Frame.Tab {
            Frame.Tab(url: url, icon: icon, label: label, isCurrent: place == current)
        }
        let current = place
        let everyone = tab(.everyone, viewer.latestPostsPath, "everyone", say("Latest"))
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
        messages.news = Self.badge(timelines.unreadConversations(of: user), say)
        messages.id = "mail"
        var groups = tab(.groups, "/groups", "group", say("Groups"))
        groups.news = Self.badge(unreadGroups(of: user), say)
        groups.id = "groups"
        let main = [tab(.home, "/home", "home", say("Home")), groups, compose, notifications, messages]
        let events = tab(.events, "/events", "event", say("Events"))
        // The user's menu has the other links.
        if viewer.isInClub { return (main, [tab(.explore, "/search", "search", say("Search")), events]) }
        let more = [
            explore, events, everyone,
            tab(.bookmarks, "/bookmarks", "bookmark", say("Bookmarks")),
            tab(.likes, "/favourites", "like", say("Likes")), tab(.lists, "/lists", "list", say("Lists")),
        ]
        return (main, more)
    }

    /// The number of the user's groups that have unread posts.
    func unreadGroups(of user: SignedInUser) -> Int { notifications.groups.unreadGroups(of: user.name) }

    package static func badge(_ news: Int, _ say: Language) -> String? {
        news == 0 ? nil : news < 100 ? say.number(news) : "99+"
    }

    /// The number of new notifications that the user will find on their page.
    func unreadNotifications(of user: SignedInUser, upTo limit: Int) async -> Int {
        await notifications.unread.count(of: user, only: accounts.preferences(of: user.name).notifications, upTo: limit)
    }

    private func reader(_ viewer: Viewer) -> Frame.Reader? {
        viewer.user.map { user in
            let reports = moderation.openReports(for: user)
            let scheduled = posts.scheduledPosts(of: user)
            let missed = scheduled.count { $0.isMissed(at: clock.now) }
            let requests = relationships.requestCount(to: user.name)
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

    /// A page with one form. The form carries the viewer's token.
    package func form(
        _ heading: String, _ viewer: Viewer, action: String, button: String?, fields: [FormPage.Field] = [],
        hidden: [(String, String)] = []
    ) async -> FormPage {
        var page = FormPage(
            frame: await frame(heading, at: "/", viewer), heading: heading, action: action, fields: fields,
            button: button)
        page.hidden = (hidden + [("token", viewer.formToken)]).map { FormPage.Hidden(name: $0.0, value: $0.1) }
        // After choosing another language, the viewer comes back to the form.
        page.frame.path = action
        return page
    }
}

extension PagePart {
    package var frames: Frames { Frames(parts: parts) }
}
