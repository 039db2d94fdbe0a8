import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// The posts that a list shows to a reader.
package enum PostSelection: Sendable {
    /// The page Home. It lacks the reader's replies in conversations.
    case home
    /// The same without boosts of posts that came not long before.
    case newOnHome
    /// The same as `newOnHome`, but with the reader's replies in conversations.
    case homeInApps
    case everything
    case topic(String)
    case by(
        AccountName, withoutReplies: Bool = false, withoutBoosts: Bool = false, onlyImages: Bool = false,
        withoutSensitive: Bool = false, withoutDirect: Bool = false, topic: String? = nil)
    /// All posts that meet the conditions, or only those under a topic.
    case some(PostConditions, topic: String? = nil)
    case list(TupleID)
    case group(GroupID)
    /// A group's posts that have a PDF.
    case files(in: GroupID)
    /// The posts that quote a post.
    case quotes(of: TupleID)
    case favourites, bookmarks

    /// The place whose filters apply; nil for the reader's own collections, which are not filtered.
    package var place: PostFilter.Place? {
        switch self {
        case .home, .newOnHome, .homeInApps, .list, .group, .files: .home
        case .everything, .topic, .some: .public
        case .by: .account
        case .quotes: .thread
        case .favourites, .bookmarks: nil
        }
    }
}

/// A page, newest first.
/// `oldest` and `newest` are the ids at which the pages before and after this one begin.
package struct StatusList: Sendable {
    package var statuses: [Status]
    package var oldest: TupleID?
    package var newest: TupleID?
    /// Whether there are more posts in the direction of the page, or the search stopped before the end.
    package var hasMore: Bool
    /// Whether the page had as many posts as it may have, before filters applied.
    fileprivate var isFull: Bool
}

/// Lists of posts, a page at a time.
extension TimelineService {
    package func statuses(_ selection: PostSelection, _ page: StatusPage, for reader: Reader?) async throws
        -> StatusList
    {
        var (page, list) = (page, try await pageOf(selection, page, for: reader))
        // Clients take an empty page for the end. If only filters made it empty, go on with the next one.
        for _ in 0..<Self.blankPages where list.statuses.isEmpty && list.hasMore && list.isFull {
            if page.minID == nil { page.maxID = list.oldest } else { page.minID = list.newest }
            list = try await pageOf(selection, page, for: reader)
        }
        return list
    }

    private static let blankPages = 10

    private func pageOf(_ selection: PostSelection, _ page: StatusPage, for reader: Reader?) async throws
        -> StatusList
    {
        // Ask for one more post, to find out whether there is another page.
        var wanted = page
        wanted.limit += 1
        var places = try ids(of: selection, wanted, enough: page.limit, for: reader)
        let hasMore = places.end != nil || places.ids.count > page.limit
        places.shorten(to: page.limit)
        let ids =
            selection.isOfMarks
            ? index.read(each: places.ids) { $0.facts.post(marked: $1) }.compactMap { $0 } : places.ids
        var found = try await statuses(ids, for: reader)
        if let place = selection.place { found.removeAll { $0.isHidden(in: place) } }
        return StatusList(
            statuses: found, oldest: places.oldest, newest: places.newest, hasMore: hasMore,
            isFull: places.ids.count == page.limit)
    }

    /// Whether the reader sees an older post in the list. Ask this for pages that were read upwards, whose `hasMore` is about newer posts.
    package func hasPosts(in selection: PostSelection, before id: TupleID, for reader: Reader?) throws -> Bool {
        let found = try ids(of: selection, StatusPage(limit: 1, maxID: id), for: reader)
        return found.end != nil || !found.ids.isEmpty
    }

    /// Whether the reader sees any post in the list.
    package func hasPosts(in selection: PostSelection, for reader: Reader?) throws -> Bool {
        try !ids(of: selection, StatusPage(limit: 1), for: reader).ids.isEmpty
    }

    /// How often the index is asked for one page. Other requests get their turn in between.
    private static let searchRounds = 10

    /// The ids of the posts that the index finds for the reader, before filters apply. For favourites and bookmarks: the ids of these marks.
    /// - Parameter enough: the number of ids after which the index is not asked again; nil for a full page.
    func ids(
        of selection: PostSelection, _ page: StatusPage, enough: Int? = nil, for reader: Reader?
    ) throws -> PageIDs {
        guard index.isServing else { throw BlogError.reading }
        var found = PageIDs(isUpwards: page.minID != nil)
        var rest = page
        for _ in 0..<Self.searchRounds {
            guard let part = index.read({ Self.ids(of: selection, rest, for: reader, in: $0) }) else {
                throw BlogError.noRecord
            }
            found.append(part)
            guard let end = part.end, found.ids.count < enough ?? page.limit else { break }
            rest.limit = page.limit - found.ids.count
            if found.isUpwards { rest.minID = end } else { rest.maxID = end }
        }
        return found
    }
}

extension PostSelection {
    /// Whether pages use the ids of the marks, and not those of the posts.
    fileprivate var isOfMarks: Bool {
        switch self {
        case .favourites, .bookmarks: true
        default: false
        }
    }
}

extension TimelineService {
    /// Returns nil if the reader has no such list.
    private static func ids(
        of selection: PostSelection, _ page: StatusPage, for reader: Reader?, in state: BlogIndex.State
    ) -> PageIDs? {
        switch selection {
        case .home: return state.homeTimeline.page(of: reader.name ?? "", withRepeats: true, withChat: false, page)
        case .newOnHome:
            return state.homeTimeline.page(of: reader.name ?? "", withRepeats: false, withChat: false, page)
        case .homeInApps:
            return state.homeTimeline.page(of: reader.name ?? "", withRepeats: false, withChat: true, page)
        case .everything: return state.timelines.everything(for: reader, page)
        case .topic(let topic): return state.timelines.topic(topic, for: reader, page)
        case .some(let conditions, let topic):
            return state.timelines.posts(under: topic, with: conditions, for: reader, page)
        case .group(let group): return state.groupFeeds.page(of: group, for: reader, page)
        case .files(let group): return state.groupFeeds.page(of: group, for: reader, page, onlyWithPDFs: true)
        case .list(let list): return state.listTimelines.posts(onList: list, of: reader.name ?? "", page)
        case .by(
            let author, let withoutReplies, let withoutBoosts, let onlyImages, let withoutSensitive, let withoutDirect,
            let topic):
            var kinds: Set<Timelines.Kind> = []
            if withoutReplies { kinds.insert(.replies) }
            if withoutBoosts { kinds.insert(.boosts) }
            if onlyImages { kinds.formUnion([.plain, .boosts]) }
            if withoutSensitive { kinds.insert(.sensitive) }
            if withoutDirect { kinds.insert(.direct) }
            return state.timelines.posts(by: author, without: kinds, under: topic, for: reader, page)
        case .quotes(let post): return state.quoteRules.quotes(of: post, for: reader, page)
        case .favourites: return page.merge([state.person(reader.name ?? "")?.favourites ?? .empty])
        case .bookmarks: return page.merge([state.person(reader.name ?? "")?.bookmarks ?? .empty])
        }
    }
}
