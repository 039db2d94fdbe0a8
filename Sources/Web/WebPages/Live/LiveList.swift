import HTTPServer
import Microblog
import TupleSpace
import WebBasics

/// A list of posts on a page that is told about newer posts.
enum LiveList: Hashable, Sendable {
    case home
    /// One of the reader's lists of people.
    case people(TupleID)
    case group(GroupID)
    /// The second value is the tab of a person's page.
    case timeline(Timeline, PersonTab? = nil)
    case conversation(TupleID)
    /// The private messages in one conversation; nil: in all.
    case messages(UInt64?)

    /// The address that reports posts newer than `newest`.
    /// - Parameter newest: the newest post on the page, or nil if there is none.
    func address(from newest: TupleID?) -> String { "/live?\(query)&from=\(newest ?? .zero)" }

    private var query: String {
        switch self {
        case .home: "list=home"
        case .people(let list): "list=\(list)"
        case .group(let id): "group=\(PercentCoding.encode(id.text))"
        case .timeline(.everyone, _): "list=everyone"
        case .timeline(.topic(let name), _): "topic=\(PercentCoding.encode(name))"
        case .timeline(.user(let name), let tab):
            "person=\(PercentCoding.encode(name.text))"
                + (tab.map { "&tab=\(PercentCoding.encode($0.rawValue))" } ?? "")
        case .conversation(let post): "post=\(post)"
        case .messages(let id): id.map { "messages=\($0)" } ?? "list=messages"
        }
    }

    /// Returns nil for lists whose pages are not told about newer posts.
    init?(_ selection: PostSelection) {
        switch selection {
        case .home: self = .home
        case .list(let list): self = .people(list)
        case .group(let id): self = .group(id)
        default: return nil
        }
    }

    /// Returns nil if the query names no list.
    /// - Throws: 400 for queries that no page sends.
    init?(_ query: [String: String]) throws(APIError) {
        let names = ["list", "group", "topic", "person", "post", "messages"]
        let named = names.compactMap { name in query[name].map { (name, $0) } }
        guard let (name, value) = named.first else { return nil }
        guard named.count == 1 else { throw .malformed("one of \(named.map(\.0)) can be given") }
        switch (name, value) {
        case ("list", "home"): self = .home
        case ("list", "everyone"): self = .timeline(.everyone)
        case ("list", "messages"): self = .messages(nil)
        case ("messages", _):
            guard let id = UInt64(value) else { throw .malformed("'messages' is a conversation's id") }
            self = .messages(id)
        case ("group", _):
            guard let id = GroupID(value) else { throw .malformed("'group' is a group's id") }
            self = .group(id)
        case ("topic", _): self = .timeline(.topic(value))
        case ("person", _): self = .timeline(.user(AccountName(value)), query["tab"].flatMap(PersonTab.init))
        case ("post", _):
            guard let id = TupleID(value) else { throw .malformed("'post' is a post's id") }
            self = .conversation(id)
        default:
            guard let id = TupleID(value) else {
                throw .malformed("'list' is 'home', 'everyone', 'messages' or the id of a list of people")
            }
            self = .people(id)
        }
    }

    /// See `StreamAudience.hasStrangersPosts`. People outside an open group can read its page.
    var hasStrangersPosts: Bool {
        switch self {
        case .home, .people, .messages: false
        case .group, .timeline, .conversation: true
        }
    }

    /// Whether `countNewer` may count a new post or boost. It ignores the reader's filters.
    /// - Parameter author: the person who wrote or boosted the post.
    func contains(_ id: TupleID, by author: AccountName, for reader: Reader?, _ timelines: TimelineService) -> Bool {
        switch self {
        case .home: reader.map { timelines.isAtHome(id, by: author, for: $0.name) } ?? false
        case .people(let list): timelines.contains(id, in: .list(list), for: reader)
        case .group(let group): timelines.contains(id, in: .group(group), for: reader)
        case .timeline(let timeline, let tab):
            timelines.contains(id, in: tab?.selection(of: timeline) ?? timeline.selection, for: reader)
        case .conversation(let post): timelines.isNewAnswer(id, to: post, for: reader)
        case .messages(let conversation):
            reader.map { timelines.countDirects(newerThan: id.previous, in: conversation, for: $0.name) > 0 } ?? false
        }
    }

    /// Counts the posts that are newer than `newest` and visible to the reader. On Home, a boost of a recent post is not a new post.
    func countNewer(than newest: TupleID, for reader: Reader?, _ accounts: AccountService, _ timelines: TimelineService)
        async throws -> Int
    {
        if case .home = self, let reader, case let preferences = accounts.preferences(of: reader.name),
            preferences.narrowsHome
        {
            let page = StatusPage(limit: StatusPage.limits.upperBound, sinceID: newest)
            let statuses = try await timelines.statuses(.newOnHome, page, for: reader).statuses
            return statuses.count { preferences.showsOnHome($0, to: reader.name) }
        }
        return switch self {
        case .home: try await timelines.countNewer(than: newest, in: .newOnHome, for: reader)
        case .people(let list): try await timelines.countNewer(than: newest, in: .list(list), for: reader)
        case .group(let id): try await timelines.countNewer(than: newest, in: .group(id), for: reader)
        case .timeline(let timeline, let tab):
            try await timelines.countNewer(
                than: newest, in: tab?.selection(of: timeline) ?? timeline.selection, for: reader)
        case .conversation(let post):
            try await timelines.countAnswers(to: post, newerThan: newest, for: reader)
        case .messages(let id):
            reader.map { timelines.countDirects(newerThan: newest, in: id, for: $0.name) } ?? 0
        }
    }
}
