/// The ids in a tuple file that are under all of some keys, one by one.
///
/// Each list of ids leaps to the place that the others have reached (Veldhuizen, *Leapfrog Triejoin*, 2014). So a search for one user's like of one
/// post reads a few ids, however many likes both have.
struct FileCandidates {
    private struct List {
        let key: UInt64
        /// The ids that were read last, from the place that the search has reached.
        var ids: ArraySlice<UInt64> = []
        var hasMore = true
    }

    private static let idsPerRead = 32

    private var lists: [List]
    private let isDescending: Bool
    /// The ids that are still possible; nil at the end.
    private var range: ClosedRange<UInt64>?
    /// The next candidate, if it has been found already.
    private var next: UInt64?

    init(keys: [UInt64], within bounds: TupleTable.Bounds, upTo lastID: UInt64) {
        lists = keys.map { List(key: $0) }
        isDescending = bounds.descending
        let (above, below) = (bounds.above ?? 0, min(bounds.below ?? .max, lastID + 1))
        range = above < below && above + 1 < below ? above + 1...below - 1 : nil
    }

    /// Takes the next candidate, unless it comes after `end` in the order of the search. Reads nothing if the file has only later ids.
    /// - Parameter end: nil for no limit.
    mutating func take(upTo end: UInt64?, from disk: DiskTuples) -> UInt64? {
        guard let range, isWithin(next ?? (isDescending ? range.upperBound : range.lowerBound), end) else { return nil }
        guard let id = next ?? find(in: range, disk) else {
            self.range = nil
            return nil
        }
        guard isWithin(id, end) else {
            next = id
            return nil
        }
        next = nil
        if id == (isDescending ? range.lowerBound : range.upperBound) {
            self.range = nil
        } else {
            self.range = isDescending ? range.lowerBound...id - 1 : id + 1...range.upperBound
        }
        return id
    }

    private func isWithin(_ id: UInt64, _ end: UInt64?) -> Bool {
        end.map { isDescending ? id >= $0 : id <= $0 } ?? true
    }

    private mutating func find(in range: ClosedRange<UInt64>, _ disk: DiskTuples) -> UInt64? {
        var candidate = isDescending ? range.upperBound : range.lowerBound
        var (number, agreeing) = (0, 0)
        while agreeing < lists.count {
            guard let id = first(ofList: number, from: candidate, disk), range.contains(id) else { return nil }
            agreeing = id == candidate ? agreeing + 1 : 1
            candidate = id
            number = (number + 1) % lists.count
        }
        return candidate
    }

    private mutating func first(ofList number: Int, from id: UInt64, _ disk: DiskTuples) -> UInt64? {
        let isDescending = isDescending
        lists[number].ids = lists[number].ids.drop { isDescending ? $0 > id : $0 < id }
        if lists[number].ids.isEmpty, lists[number].hasMore {
            let ids = disk.ids(under: lists[number].key, from: id, descending: isDescending, limit: Self.idsPerRead)
            lists[number].ids = ids[...]
            lists[number].hasMore = ids.count == Self.idsPerRead
        }
        return lists[number].ids.first
    }
}
