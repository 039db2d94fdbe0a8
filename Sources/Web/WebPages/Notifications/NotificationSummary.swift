import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// A group of notifications in one sentence, with the beginning of its post.
struct NotificationSummary: Encodable, Sendable {
    struct Person: Encodable, Sendable {
        var name: String
        var url: String
        var face: String
    }

    private static let shownFaces = 6
    private static let listsOfPeople: [NotificationKind: String] = [.boost: "/reblogs", .favourite: "/favourites"]

    var icon: String
    var people: [Person] = []
    var sentenceHTML: HTML
    /// The number of people whose faces are not shown, with a link to the whole list.
    var others: PostView.Link?
    /// Whether only some people may read the post.
    var isPrivate: Bool
    var postURL: String?
    var language: String?
    var excerpt: String?
    var iso: String
    var relative: String
    /// The buttons for somebody who still waits for the reader to accept their follow.
    var request: FollowRequestView?

    init(
        _ group: ShownNotificationGroup, _ notifications: NotificationService, _ decisions: DecisionService,
        _ relationships: RelationshipService, _ clock: BlogClock, back: String, _ viewer: Viewer
    ) {
        let say = viewer.say
        let kind = group.latest.kind
        let post = group.status?.original.post
        let time = clock.time(of: group.latest.id.tuple)
        iso = Timestamp.iso8601(time)
        relative = say.time(time, now: clock.now)
        icon = kind.icon
        postURL = group.url
        isPrivate = post?.visibility.isClosed ?? false
        language = post?.details.language
        excerpt =
            group.status?.excerpt(in: .notifications, say)
            ?? group.report.map { "@\($0.name) \($0.comment.prefix(200))" }
        if let notice = notifications.accountNotice(group.latest) {
            sentenceHTML = HTML(text: say(notice.phrase))
            if let path = notice.path { (postURL, excerpt) = (path, say("Read the details")) }
            return
        }
        if let decision = decisions.decision(of: group.latest) {
            sentenceHTML = PostView.anchor(
                SettingsPage.moderation.rawValue, "", HTML(text: say(decision.phrase)))
            postURL = SettingsPage.moderation.rawValue
            excerpt = say("Read the details")
            return
        }
        if let news = notifications.groups.notice(of: group.latest, for: viewer.user?.name) {
            sentenceHTML = HTML(text: say(news.sentence))
            postURL = news.path
            excerpt = news.text
            return
        }
        if let shown = relationships.collection(of: group.latest, for: viewer.user?.reader) {
            postURL = "/collections/\(shown.collection.id)"
            excerpt = shown.collection.name
        }
        sentenceHTML = group.sentenceHTML(say)
        guard group.hasProfiles, let reader = viewer.user?.reader else { return }
        people = group.accounts.prefix(Self.shownFaces).map {
            Person(
                name: $0.distinctName, url: PagePath.person($0.name) ?? PagePath.id(ofPerson: $0.name),
                face: Avatar.url(of: $0))
        }
        if group.peopleCount > people.count {
            let list = Self.listsOfPeople[kind].flatMap { list in postURL.map { $0 + list } }
            others = .init(
                name: "+" + say.number(group.peopleCount - people.count),
                url: list ?? PagePath.person(reader.name).map { $0 + Follows.followers.rawValue })
        }
        if kind == .followRequest, relationships.relationship(of: reader.name, to: group.account.name).isAsked {
            request = FollowRequestView(group.account, back: back, viewer)
        }
    }
}

extension ShownNotificationGroup {
    /// The newest notification. No group is empty.
    var latest: BlogNotification { group.members[0] }

    /// The post, if it is new to the reader and no filter covers it.
    var wholePost: Status? {
        latest.kind.has(.showsWholePost) && status?.filterTitle(in: .notifications) == nil ? status : nil
    }

    /// The line above a whole post. A reply needs none, because it names its parent.
    func cause(_ say: Language) -> PostView.Cause? {
        if latest.kind == .mention, isReply { return nil }
        return .init(icon: latest.kind.icon, html: "\(PostView.name(account.distinctName)) \(action(say))")
    }

    fileprivate var account: Account { accounts[0] }
    fileprivate var peopleCount: Int { group.members.count == 1 ? 1 : Set(group.members.map(\.from)).count }
    /// Deleted users and the moderators of another instance have no profile on this site.
    fileprivate var hasProfiles: Bool { report?.isByFormerUser != true && report?.server == nil }
    private var isReply: Bool { status?.parentID != nil }

    fileprivate var url: String? {
        status.map { PagePath.status($0) } ?? report.map { _ in "/moderation" }
    }

    fileprivate func sentenceHTML(_ say: Language) -> HTML {
        let others = peopleCount - 1
        let hole = PostView.hole
        let name = report?.isByFormerUser == true ? say("Somebody whose account is deleted") : account.plainName
        var html = PostView.anchor(hasProfiles ? PagePath.person(account.name) : nil, "", PostView.name(name))
        // A remote user may have the same display name as a local user.
        if account.name.isRemote, account.displayName != nil {
            html += " <bdi class=\"quiet\">@\(account.handle.text)</bdi>"
        }
        let sentence =
            switch latest.kind {
            case .favourite where others > 0: say("\(hole) and \(others) others liked your post:")
            case .boost where others > 0: say("\(hole) and \(others) others boosted your post:")
            case .follow where others > 0: say("\(hole) and \(others) others followed you")
            default: "\(hole) \(action(say))"
            }
        return PostView.filled(sentence, html)
    }

    fileprivate func action(_ say: Language) -> String {
        switch latest.kind {
        case .mention: isReply ? say("replied:") : say("mentioned you:")
        case .favourite: say("liked your post:")
        case .boost: say("boosted your post:")
        case .follow: say("followed you")
        case .followRequest: say("wants to follow you")
        case .status, .groupPost, .groupNews: say("posted:")
        case .update:
            status?.original.post.details.event == nil
                ? say("edited a post that you boosted:") : say("changed an event:")
        case .quote: say("quoted your post:")
        case .quotedUpdate: say("edited a post that you quoted:")
        case .addedToCollection: say("added you to a collection:")
        case .collectionUpdate: say("changed a collection that includes you:")
        case .poll: say("made a poll that has ended:")
        case .eventChange:
            status?.original.post.details.news?.change == .cancelled
                ? say("cancelled an event:") : say("changed an event:")
        case .eventReminder: say("reminds you of an event:")
        case .report: say("reported:")
        // These have a sentence of their own.
        case .severed, .undelivered, .accountNotice, .moderationWarning, .addedToGroup, .announcement, .eventGone: ""
        }
    }
}

extension NotificationKind {
    fileprivate var icon: String {
        switch self {
        case .mention: "reply"
        case .favourite: "like"
        case .boost: "boost"
        case .follow, .followRequest, .addedToCollection, .collectionUpdate, .addedToGroup: "person"
        case .status, .groupPost, .groupNews, .update, .announcement: "notifications"
        case .quote, .quotedUpdate: "quote"
        case .poll: "poll"
        case .eventChange, .eventReminder, .eventGone: "notifications"
        case .report, .severed, .undelivered, .accountNotice, .moderationWarning: "warning"
        }
    }
}
