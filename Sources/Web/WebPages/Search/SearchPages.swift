import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The search page: people, topics and posts.
struct SearchPages: PageArea {
    private static let searchLength = 500
    /// The numbers of people and of topics above the posts, and on the pages that show only people or topics.
    private static let fewResults = 3
    private static let manyResults = 40

    let parts: PageParts
    private var addressSearch: AddressSearch { AddressSearch(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/search") { try await search($0) }
    }

    private func search(_ context: RequestContext) async throws -> Response {
        let fields = try context.query(allowing: "q", "before", "only", "add", "from", "topic", "newer", "older")
        let text = String((fields["q"] ?? "").prefix(Self.searchLength))
        if let whole = Self.adding(fields, to: text) { return .redirect(PagePath.search(whole)) }
        let (viewer, back) = (try await viewers.viewer(context), WayBack.address(context))
        let (reader, say) = (viewer.user?.reader, viewer.say)
        let query = PostQuery(text, clock, localName: context.origin.localName)
        let title = query.parts.isEmpty ? say("Search") : say("Search for “\(text.prefix(64))”")
        var view = SearchView(
            frame: await frames.frame(title, at: query.parts.isEmpty ? "/search" : back, viewer, place: .explore),
            text: text,
            additions: Self.additions(viewer))
        guard !query.parts.isEmpty else {
            view.suggestions = peopleLists.suggestions(viewer, back: "/search")
            view.addressHint = Self.addressHint(for: viewer)
            return .page(view, template: "search")
        }
        if viewer.hasAccounts, viewer.user?.role != .admin {
            try limits.count(.search, of: reader?.name.text ?? context.origin.network)
        }
        let isFirstPage = fields["before"] == nil && fields["only"] == nil
        switch isFirstPage ? try await addressSearch.find(address: text, context, viewer) : nil {
        case .page(let path)?: return .redirect(path)
        case .problem(let hint)?: view.hints = [hint]
        case nil: break
        }
        let hasProblem = !view.hints.isEmpty
        describe(query, in: &view, for: reader, say)
        let before = fields["before"].flatMap(TupleID.init)
        // A condition is about posts, so it finds neither people nor topics.
        if query.isPlain, before == nil { findNames(text, only: fields["only"], in: &view, context, viewer) }
        if fields["only"] == nil {
            let found = try await timelines.search(
                query, within: (below: before, above: nil), limit: GatewayLimits.postsPerPage, for: reader)
            view.olderURL = found.next.map { PagePath.search(text, "&before=\($0)") }
            let highlight = SearchHighlight(query)
            // Results are not grouped into conversations.
            view.posts = found.statuses.filter { !$0.isHidden(in: .public) }.map {
                postLists.html(of: $0, back: back, viewer, in: .public, highlight: highlight)
            }
        }
        if !hasProblem, view.people.isEmpty, view.topics.isEmpty, view.posts.isEmpty {
            view.emptyText =
                view.olderURL != nil
                ? say("Nothing yet. Look at older posts.")
                : query.isPlain
                    ? say("Nothing here has all these words. Try fewer, or only the beginning of one.")
                    : say("No post matches all of this. Remove a condition, or try fewer words.")
            // Somebody who enters only a friend's first name may not know that the server needs the full one.
            if query.isPlain { view.addressHint = Self.addressHint(for: viewer) }
        }
        return .page(view, template: "search")
    }

    /// Says how to find remote users; nil if the viewer cannot.
    private static func addressHint(for viewer: Viewer) -> String? {
        guard viewer.isFederated, viewer.user != nil else { return nil }
        return viewer.say(
            "To find friends on Mastodon or a similar site, enter their full name, such as @bea@b.example, or the address of their profile."
        )
    }

    // MARK: - Conditions

    /// Adds the conditions from the fields and buttons of the form to the search. So its address is complete, and people can keep and share it.
    /// - Returns: nil if the form adds none.
    private static func adding(_ fields: [String: String], to text: String) -> String? {
        var conditions = [fields["add"] ?? ""]
        for (field, name) in [("from", "from"), ("topic", "in"), ("newer", "after"), ("older", "before")] {
            guard let value = fields[field]?.trimmed, !value.isEmpty else { continue }
            conditions.append("\(name):\(value.contains(where: \.isWhitespace) ? "\"\(value)\"" : value)")
        }
        conditions.removeAll(where: \.isEmpty)
        guard !conditions.isEmpty else { return nil }
        let known = PostQuery(text).parts.map(\.text)
        return (known + conditions.filter { !known.contains($0) }).joined(separator: " ")
    }

    private static func additions(_ viewer: Viewer) -> [Choice] {
        let say = viewer.say
        let own = [Choice(value: "from:me", label: say("By me")), Choice(value: "to:me", label: say("To me"))]
        return [
            Choice(value: "has:media", label: say("With media")), Choice(value: "has:file", label: say("With a PDF")),
            Choice(value: "has:link", label: say("With a link")), Choice(value: "has:poll", label: say("With a poll")),
        ] + (viewer.user == nil ? [] : own)
    }

    /// Lists the conditions, each with a link that removes it, and says which of them cannot be met.
    private func describe(_ query: PostQuery, in view: inout SearchView, for reader: Reader?, _ say: Language) {
        for (place, part) in query.parts.enumerated() {
            if !part.isWords || part.isExcluded {
                let rest = PagePath.search(query.text(replacing: place))
                view.conditions.append(.init(text: part.text, url: rest, label: say("Remove \(part.text)")))
            }
            if let problem = timelines.problem(with: part, for: reader) {
                let url = part.correction.map { PagePath.search(query.text(replacing: place, by: $0)) }
                view.hints.append(.init(text: say(problem.sentence), url: url))
            }
        }
    }

    // MARK: - People and topics

    /// - Parameter only: `people` or `topics` for many of them alone; nil for a few of each.
    private func findNames(
        _ text: String, only: String?, in view: inout SearchView, _ context: RequestContext, _ viewer: Viewer
    ) {
        let (reader, back) = (viewer.user?.reader, WayBack.address(context))
        // One more tells whether there are more.
        func limit(_ kind: String) -> Int { only == nil ? Self.fewResults + 1 : only == kind ? Self.manyResults : 0 }
        func shown(_ count: Int) -> Int { only == nil ? min(count, Self.fewResults) : count }
        let people =
            context.origin.localName(text).map {
                timelines.accounts(like: $0.text, withBlocked: true, limit: limit("people"), for: reader)
            } ?? []
        let topics = timelines.topics(
            like: text, limit: limit("topics"), for: reader, now: clock.now)
        view.people = people.prefix(shown(people.count)).map { peopleLists.personInList($0, back: back, viewer) }
        view.topics = topics.prefix(shown(topics.count)).compactMap { peopleLists.topicInList($0, back: back, viewer) }
        if people.count > view.people.count { view.morePeopleURL = PagePath.search(text, "&only=people") }
        if topics.count > Self.fewResults, only == nil {
            view.moreTopicsURL = PagePath.search(text, "&only=topics")
        }
    }
}

struct SearchView: FramedView {
    /// A condition of the search.
    struct Condition: Encodable, Sendable {
        var text: String
        /// The address of the search without this condition.
        var url: String
        var label: String
    }

    /// Why a condition finds nothing.
    struct Hint: Encodable, Sendable {
        var text: String
        /// The address of the search that the person probably meant.
        var url: String?
    }

    var frame: Frame
    var text: String
    /// Conditions that a button adds to the search.
    var additions: [Choice]
    var conditions: [Condition] = [] { didSet { hasConditions = !conditions.isEmpty } }
    private(set) var hasConditions = false
    var hints: [Hint] = []
    /// Says how to find remote users, before anything is searched and after a search that found nothing.
    var addressHint: String?
    var people: [FollowsView.Person] = [] { didSet { hasPeople = !people.isEmpty } }
    private(set) var hasPeople = false
    var morePeopleURL: String?
    var topics: [Suggestions.Topic] = [] { didSet { hasTopics = !topics.isEmpty } }
    private(set) var hasTopics = false
    var moreTopicsURL: String?
    var posts: [HTML] = []
    var olderURL: String?
    /// Nil if the search found something.
    var emptyText: String?
    /// People and topics, before anything is searched.
    var suggestions: Suggestions?

    init(frame: Frame, text: String, additions: [Choice]) {
        self.frame = frame
        self.text = text
        self.additions = additions
    }
}
