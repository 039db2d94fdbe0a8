import BlogModel
import StarlingCollections
import TupleSpace

/// The ids on a page.
package struct PageIDs: Sendable {
    /// The ids, newest first.
    package internal(set) var ids: [TupleID] = []
    /// The last id that was checked, if the page ended before it was full because too many ids were not wanted. The next page continues there.
    package internal(set) var end: TupleID?
    /// Whether the page was read from its oldest id upwards.
    package internal(set) var isUpwards: Bool

    package init(ids: [TupleID] = [], end: TupleID? = nil, isUpwards: Bool) {
        self.ids = ids
        self.end = end
        self.isUpwards = isUpwards
    }

    /// The bounds from which the pages before and after this one begin.
    package var oldest: TupleID? { isUpwards ? ids.last ?? end : end ?? ids.last }
    package var newest: TupleID? { isUpwards ? end ?? ids.first : ids.first ?? end }

    /// Drops the ids that were found last.
    package mutating func shorten(to count: Int) {
        guard ids.count > count else { return }
        ids = Array(isUpwards ? ids.suffix(count) : ids.prefix(count))
    }

    /// Adds the ids that were found after `end`.
    package mutating func append(_ more: PageIDs) {
        ids = isUpwards ? more.ids + ids : ids + more.ids
        end = more.end
    }
}

extension StatusPage {
    /// The ids on this page of several lists together.
    ///
    /// The ids are checked in the order of the page, as far as it needs. So the cost depends on the number of lists, and not on their length.
    /// - Parameters:
    ///   - most: the page ends after this many checked ids, even if it is not full.
    ///   - isWanted: ids for which this is false are skipped.
    package func merge(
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
