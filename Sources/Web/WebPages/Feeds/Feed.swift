import Federation
import HTMLTemplates
import RichText
import ClusterStatus
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import Sodium
import TupleSpace
import WebBasics

/// The newest posts of a person or in a topic, for feed readers.
struct Feed: Sendable {
    var title: String
    var timeline: Timeline
    /// The tab of a person's page that the feed belongs to.
    var tab = PersonTab.posts
    var posts: [Status]
    /// The site's id, which is part of all ids in the feed. Feed readers recognize posts by them at every server and address.
    var site: String
    /// The beginning of this site's addresses: scheme and host.
    var origin: String
    var clock: BlogClock

    /// Returns nil for a name that cannot be part of an address.
    static func path(of timeline: Timeline, _ tab: PersonTab = .posts, _ kind: FeedKind) -> String? {
        if tab != .posts { return timeline.path.map { $0 + tab.rawValue + kind.suffix } }
        // If the topic's own name ends like the address of a feed, use the former address.
        return timeline.path.map { FeedKind.split($0) == nil ? $0 + kind.suffix : "\($0)/atom" }
    }

    /// Remote users have their feeds on their own instances.
    static func isPresent(for timeline: Timeline) -> Bool {
        switch timeline {
        case .everyone: false
        case .topic: true
        case .user(let name): !name.isRemote
        }
    }

    var page: String { origin + (timeline.path ?? "/") + tab.rawValue }

    func address(_ kind: FeedKind) -> String {
        origin + (Self.path(of: timeline, tab, kind) ?? "/")
    }

    /// The feed's own id.
    var id: String {
        switch timeline {
        case .topic(let topic): id(PagePath.id(ofTopic: topic))
        case .user(let name): id(PagePath.id(ofPerson: name) + tab.rawValue)
        case .everyone: id("/")
        }
    }

    func id(of status: Status) -> String { id(PagePath.id(ofPost: status.original.id)) }

    private func id(_ path: String) -> String {
        "urn:starling:\(site)\(path.replacing("/", with: ":"))"
    }

    // MARK: - Parts that both formats share

    static func address(of status: Status, _ origin: String) -> String {
        origin + PagePath.post(status.original.id, by: status.original.account.name)
    }

    /// The content warning, which replaces the post's content. Feed readers show entries at once, so the content can be opened only on the post's
    /// page.
    static func warning(of status: Status) -> String? {
        let warning = status.original.post.details.warning
        return warning.isEmpty ? nil : warning
    }

    /// An attribute with the language of a post, or an empty text if it is unknown.
    static func language(of status: Status, _ name: HTML) -> HTML {
        status.original.post.details.language.map { " \(name)=\"\($0)\"" } ?? ""
    }

    /// Both formats carry this as text, so they escape its markup once more.
    func html(of status: Status) -> HTML {
        let post = status.original.post
        let body = post.details.body(of: post.message).shortened(toBytes: PostRules.messageBytes)
        let text = TextHTML(origin: origin, people: post.mentioned).html(of: body)
            .replacing("<p>", with: "<p dir=\"auto\"\(Self.language(of: status, "lang"))>")
        // Feed readers would show sensitive pictures at once, too.
        let pictures = post.details.isSensitive ? [] : post.attachments
        return "\(text)\(pictures.map(html).joined())"
    }

    private func html(of picture: ShownPicture) -> HTML {
        let (url, description) = (origin + picture.address, picture.image.label?.line ?? picture.image.description)
        // Feed readers without a player show the link.
        let link: HTML = "<a href=\"\(url)\">\(description.isEmpty ? url : description)</a>"
        return switch picture.kind.traits.presentation {
        case .picture: "<p><img src=\"\(url)\" alt=\"\(description)\"></p>"
        case .videoPlayer: "<p><video src=\"\(url)\" controls preload=\"none\"></video><br>\(link)</p>"
        case .audioPlayer: "<p><audio src=\"\(url)\" controls preload=\"none\"></audio><br>\(link)</p>"
        case .link: "<p>\(link)</p>"
        }
    }

    static func lastChange(_ status: Status) -> TupleID { status.original.post.edited ?? status.original.id }

    var lastChange: TupleID { posts.map(Self.lastChange).max() ?? TupleID(0) }

    // MARK: - Response

    /// Responds with `notModified` if the feed reader has this version already, because feed readers ask again and
    /// again.
    func response(_ kind: FeedKind, to context: RequestContext) -> Response {
        let text = (kind == .atom ? atom : rss).markup
        let tag = "\"\(Asset.digest(of: Array(text.utf8)))\""
        let date = Timestamp.http(clock.time(of: lastChange))
        let headers: HTTPFields = [
            .contentType: "\(kind.mediaType); charset=utf-8", .cacheControl: "no-cache", .eTag: tag,
            .lastModified: date,
        ]
        let asked = context.request.headers
        if context.knows(tag) || asked[.ifNoneMatch] == nil && asked[.ifModifiedSince] == date {
            return Response(status: .notModified, headers: headers)
        }
        return Response(status: .ok, headers: headers, body: ResponseBody(text: text))
    }
}

/// Serves the feeds of people and topics.
struct FeedRoutes: PageArea {
    let parts: PageParts

    /// Adds the feeds' former addresses. The current ones are the pages' addresses with a suffix, and belong to the timelines.
    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/topics/:topic/atom") { try await feed(.topic($0.parameter("topic")), .atom, $0) }
        routes.on(.get, "/users/:user/atom") { try await feed(.user(AccountName($0.parameter("user"))), .atom, $0) }
    }

    /// Shows only posts that everybody can read, because feed readers are not signed in.
    /// - Parameter tab: the tab of a person's page.
    func feed(
        _ timeline: Timeline, _ kind: FeedKind, _ context: RequestContext, _ tab: PersonTab = .posts
    ) async throws -> Response {
        try await context.respondAmongReaders { try await makeFeed(timeline, kind, $0, tab) }
    }

    private func makeFeed(
        _ timeline: Timeline, _ kind: FeedKind, _ context: RequestContext, _ tab: PersonTab
    ) async throws -> Response {
        _ = try context.query()
        let timeline = timelines.timeline(timeline, for: nil)
        let name =
            switch timeline {
            case .topic(let name): name
            case .user(let name): name.text
            case .everyone: ""
            }
        guard timeline.path != nil, Feed.isPresent(for: timeline) else {
            throw APIError(.notFound, "not-found", "there is nothing at this address")
        }
        let page = StatusPage(limit: GatewayLimits.postsPerPage)
        let selection = tab.selection(of: timeline, inFeed: true) ?? timeline.selection
        let posts = try await timelines.statuses(selection, page, for: nil).statuses
        guard try await !accounts.isNobody(timeline, hasPosts: !posts.isEmpty, for: nil) else {
            throw APIError(.notFound, "not-found", "there is nobody of that name")
        }
        let part = tab == .posts ? "" : ": \(tab.label(Languages.english))"
        let feed = Feed(
            title: "\(name.prefix(64)) on \(site.current.name)\(part)",
            timeline: timeline, tab: tab, posts: posts,
            site: await webSessions.siteID(), origin: context.origin.baseURL, clock: clock)
        return feed.response(kind, to: context)
    }
}

extension HTTPField.Name {
    /// The name is valid, so this cannot fail.
    fileprivate static let ifModifiedSince = HTTPField.Name("If-Modified-Since")!
}
