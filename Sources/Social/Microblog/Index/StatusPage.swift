import StarlingCollections
import TupleSpace

/// The requested part of a long list, as in the Mastodon API.
package struct StatusPage: Equatable, Sendable {
    package static let limits = 1...80

    package var limit: Int
    /// The page has entries older than this.
    package var maxID: TupleID?
    /// The page has entries newer than this, beginning with the newest of all.
    package var sinceID: TupleID?
    /// The page has entries newer than this, beginning with the oldest of them.
    package var minID: TupleID?

    package init(limit: Int = 20, maxID: TupleID? = nil, sinceID: TupleID? = nil, minID: TupleID? = nil) {
        self.limit = min(max(limit, Self.limits.lowerBound), Self.limits.upperBound)
        self.maxID = maxID
        self.sinceID = sinceID
        self.minID = minID
    }

    /// A page for one entry.
    package init(only id: TupleID) {
        self.init(limit: 1, maxID: id < .max ? id.next : nil, sinceID: id > .zero ? id.previous : nil)
    }

    /// The exclusive bounds of a page of notifications.
    var notificationBounds: (above: NotificationID, below: NotificationID) {
        (NotificationID(minID ?? sinceID ?? .zero), NotificationID(maxID ?? .max))
    }

    /// Whether an id lies within the bounds.
    package func contains(_ id: TupleID) -> Bool {
        maxID.map { id < $0 } ?? true && (minID ?? sinceID).map { id > $0 } ?? true
    }

    /// The part of a complete list that is on this page.
    /// - Parameter all: the list, newest first.
    package func part<Item>(of all: [Item], _ id: (Item) -> TupleID) -> [Item] {
        let within = all.filter { contains(id($0)) }
        return Array(minID == nil ? within.prefix(limit) : within.suffix(limit))
    }

    /// The number of ids that the index checks in one go. Its lock is held meanwhile, so all other requests wait.
    static let lookedAt = 2_000
}

extension StatusPage {
    /// The ids on this page of several lists together.
    ///
    /// The ids are checked in the order of the page, as far as it needs. So the cost depends on the number of lists, and not on their length.
    /// - Parameters:
    ///   - most: the page ends after this many checked ids, even if it is not full.
    ///   - isWanted: ids for which this is false are skipped.
    func merge(
        _ lists: [StoredList], lookingAt maximum: Int = lookedAt,
        where isWanted: (TupleID) -> Bool = { _ in true }
    ) -> PageIDs {
        let isUpwards = minID != nil
        func rank(_ id: TupleID) -> UInt64 { isUpwards ? ~id.rawValue : id.rawValue }
        var waiting = Heap(
            lists.indices.lazy.filter { !lists[$0].isEmpty }.map { index in
                Run(rank: isUpwards ? .max : lists[index].newest?.rawValue ?? .max, list: index)
            })
        var ids = [TupleID]()
        var last = TupleID?.none
        var rest = maximum
        while ids.count < limit, rest > 0, let run = waiting.popMax() {
            let rival = waiting.max?.rank ?? 0
            var next: TupleID?
            lists[run.list].forEach(
                above: isUpwards ? last ?? minID : sinceID, below: isUpwards ? maxID : last ?? maxID,
                newestFirst: !isUpwards
            ) { id in
                guard ids.count < limit, rest > 0, rank(id) >= rival else {
                    next = id
                    return false
                }
                last = id
                rest = rest - 1
                if isWanted(id) { ids.append(id) }
                return true
            }
            if let next { waiting.insert(Run(rank: rank(next), list: run.list)) }
        }
        let isCut = ids.count < limit && !waiting.isEmpty
        return PageIDs(ids: isUpwards ? ids.reversed() : ids, end: isCut ? last : nil, isUpwards: isUpwards)
    }

    /// A list with more ids for the page.
    private struct Run: Comparable {
        /// The rank of the list's next id: the first id on the page ranks highest. Until the next id is looked up, this is an upper bound.
        var rank: UInt64
        /// The index of the list. There may be thousands of lists, and the heap moves its entries about, so they are small.
        var list: Int

        static func == (one: Run, other: Run) -> Bool { one.rank == other.rank }
        static func < (one: Run, other: Run) -> Bool { one.rank < other.rank }
    }
}

/// The ids on a page.
struct PageIDs: Sendable {
    /// The ids, newest first.
    var ids: [TupleID] = []
    /// The last id that was checked, if the page ended before it was full because too many ids were not wanted. The next page continues there.
    var end: TupleID?
    /// Whether the page was read from its oldest id upwards.
    var isUpwards: Bool

    /// The bounds from which the pages before and after this one begin.
    var oldest: TupleID? { isUpwards ? ids.last ?? end : end ?? ids.last }
    var newest: TupleID? { isUpwards ? end ?? ids.first : ids.first ?? end }

    /// Drops the ids that were found last.
    mutating func shorten(to count: Int) {
        guard ids.count > count else { return }
        ids = Array(isUpwards ? ids.suffix(count) : ids.prefix(count))
    }

    /// Adds the ids that were found after `end`.
    mutating func append(_ more: PageIDs) {
        ids = isUpwards ? more.ids + ids : ids + more.ids
        end = more.end
    }
}

/// Further conditions for the posts of a list.
package struct PostConditions: Equatable, Sendable {
    package enum Origin: Sendable {
        case local, remote, any
    }

    /// Visitors get no remote posts in any case.
    package var origin = Origin.local
    package var hasImages = false
    /// Further topics whose posts are included in the list of a topic.
    package var anyTopics: [String] = []
    /// Topics that each post must be in, too.
    package var allTopics: [String] = []
    package var noTopics: [String] = []
    /// Whether the list of a topic has the replies that only inherit it, as the topic's page does.
    var includesInherited = false
    /// The digests of links, if each post must show the preview of one.
    var links: Set<UInt64>?

    package init(from origin: Origin = .local) { self.origin = origin }
}
