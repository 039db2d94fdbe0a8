/// Walks through the ids that a tuple file has under one key, and leaves out the rows that no longer count.
struct FileList {
    private static let idsPerRead = 4...32

    private let key: UInt64
    private let isDescending: Bool
    /// The ids that were read last, and the first of them that the search has not passed.
    private var ids: [UInt64] = []
    private var place = 0
    private var hasMore = true

    init(key: UInt64, isDescending: Bool) {
        self.key = key
        self.isDescending = isDescending
    }

    /// The first id from `start` on. Later calls must not begin earlier.
    mutating func first(from start: UInt64, in disk: DiskTuples, _ runs: inout StaleRuns) -> UInt64? {
        var (start, skipped, last) = (start, 0, UInt64(0))
        var marks: [StaleRuns.Place] = []
        defer { if skipped >= StaleRuns.interval { runs.note(marks, endAt: last, in: disk) } }
        while let id = firstRow(from: start, in: disk), id <= disk.lastID {
            guard disk.hasChanged(id) else { return id }
            let place = StaleRuns.Place(key: key, id: id, isDescending: isDescending)
            if skipped.isMultiple(of: StaleRuns.interval) { marks.append(place) }
            skipped += 1
            last = runs.end(from: place, in: disk) ?? id
            start = isDescending ? last - 1 : last + 1
        }
        return nil
    }

    private mutating func firstRow(from start: UInt64, in disk: DiskTuples) -> UInt64? {
        let before = place
        while place < ids.count, isDescending ? ids[place] > start : ids[place] < start { place += 1 }
        if place == ids.count, hasMore {
            // After a leap over all that was read, the next one is probably as far.
            let limit = before == 0 && place > 0 ? Self.idsPerRead.lowerBound : Self.idsPerRead.upperBound
            ids = disk.ids(under: key, from: start, descending: isDescending, limit: limit)
            (place, hasMore) = (0, ids.count == limit)
        }
        return place < ids.count ? ids[place] : nil
    }
}
