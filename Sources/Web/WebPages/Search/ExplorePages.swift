import HTMLTemplates
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP

/// Trends and the directory. They list the same as the Mastodon API, at the addresses of Mastodon's pages.
struct ExplorePages: PageArea {
    let parts: PageParts

    private enum ExploreTab: String, CaseIterable {
        case posts = "/explore"
        case topics = "/explore/tags"
        case links = "/explore/links"
        case people = "/directory"

        func label(_ say: Language) -> String {
            switch self {
            case .posts: say("Posts")
            case .topics: say("Topics")
            case .links: say("Links")
            case .people: say("People")
            }
        }
    }

    func addRoutes(to routes: inout Routes) {
        for tab in ExploreTab.allCases { routes.on(.get, tab.rawValue) { try await explore(tab, $0) } }
    }

    private func explore(_ tab: ExploreTab, _ context: RequestContext) async throws -> Response {
        let query = try context.query(allowing: "offset", "order")
        guard let offset = UInt32(query["offset"] ?? "0").map(Int.init) else {
            throw APIError.malformed("'offset' is a number")
        }
        guard let order = DirectoryOrder(rawValue: query["order"] ?? "active") else {
            throw APIError.malformed("'order' is active or new")
        }
        let (viewer, back, limit) = (
            try await viewers.viewer(context), WayBack.address(context), GatewayLimits.postsPerPage
        )
        let reader = viewer.user?.reader
        let say = viewer.say
        var view = ExploreView(
            frame: await frames.frame("\(tab.label(say)) · \(say("Explore"))", at: back, viewer, place: .explore),
            tabs: ExploreTab.allCases.map { PageTab(url: $0.rawValue, label: $0.label(say), isCurrent: $0 == tab) })
        if reader != nil {
            view.tabs.insert(PageTab(url: viewer.latestPostsPath, label: say("Latest"), isCurrent: false), at: 1)
        }
        // Some of the listed people do not want search engines to find them.
        view.frame.isUnlisted = true
        // Each list is read with one more item, which tells whether there is another page.
        func shown<Item>(_ items: [Item]) -> ArraySlice<Item> {
            view.isEmpty = items.isEmpty
            if items.count > limit {
                view.nextURL = "\(tab.rawValue)?offset=\(offset + limit)\(order == .new ? "&order=new" : "")"
            }
            return items.prefix(limit)
        }
        switch tab {
        case .posts:
            let posts = try await timelines.popular(limit: limit, offset: offset, for: reader)
            // The reader's filters may hide posts, so a short page is not the last one.
            if try await !timelines.popular(limit: limit, offset: offset + limit, for: reader).isEmpty {
                view.nextURL = "\(tab.rawValue)?offset=\(offset + limit)"
            }
            view.isEmpty = posts.isEmpty
            view.lead = say("Recent posts with the most likes, boosts and replies")
            view.posts = posts.map { PostView($0, clock, back: back, viewer: viewer).html }
        case .topics:
            let topics = shown(timelines.popularTopics(limit: limit + 1, offset: offset, for: reader))
            view.lead = say("Topics that the most people are writing about")
            view.topics = topics.compactMap { peopleLists.topicInList($0, back: back, viewer) }
        case .links:
            let pages = shown(previews.trending(limit: limit + 1, offset: offset, for: reader))
            view.lead = say("Links that the most people shared in the last week")
            view.links = pages.map(\.card.html)
        case .people:
            let people = shown(timelines.directory(order, limit: limit + 1, offset: offset, for: reader))
            view.people = people.map { peopleLists.personInList($0, back: back, viewer) }
            view.orders = [
                PageTab(url: tab.rawValue, label: say("Recently active"), isCurrent: order == .active),
                PageTab(url: "\(tab.rawValue)?order=new", label: say("New members"), isCurrent: order == .new),
            ]
        }
        return .page(view, template: "explore")
    }
}

struct ExploreView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    /// Says how the list is ranked; nil if the viewer chooses one of `orders`.
    var lead: String?
    var orders: [PageTab] = []
    var posts: [HTML] = [] { didSet { hasPosts = !posts.isEmpty } }
    var hasPosts = false
    var topics: [Suggestions.Topic] = []
    /// Each link's preview.
    var links: [HTML] = []
    var people: [FollowsView.Person] = []
    var isEmpty = true
    var nextURL: String?
}
