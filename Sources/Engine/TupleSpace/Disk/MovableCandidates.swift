/// The ids of the tuples of the `DiskRule` that are under all of some `FileKeys`, one by one.
///
/// Each list of ids leaps to the place that the others have reached (Veldhuizen, *Leapfrog Triejoin*, 2014). So a search for one user's like of one
/// post reads a few ids, however many likes both have. A list joins the ids in memory with those in the file. So every server makes the same leaps,
/// wherever it keeps its tuples, and they can be charged.
struct MovableCandidates {
    private struct List {
        let memory: PostingIndex.Posting
        var file: FileList
        /// The last result of the search in `memory`; 0 before the first, and nil at the end.
        var inMemory: UInt64? = 0

        mutating func first(
            from start: UInt64, _ isDescending: Bool, _ disk: DiskTuples, _ runs: inout StaleRuns
        ) -> UInt64? {
            if let known = inMemory, known == 0 || (isDescending ? known > start : known < start) {
                inMemory = memory.first(from: start, descending: isDescending)
            }
            let last = disk.lastID
            let needsFile = isDescending ? inMemory ?? 0 <= last : start <= last
            guard disk.count > 0, needsFile, inMemory != start,
                let inFile = file.first(from: min(start, last), in: disk, &runs)
            else { return inMemory }
            return isDescending ? max(inFile, inMemory ?? 0) : min(inFile, inMemory ?? .max)
        }
    }

    private var lists: [List]
    private let isDescending: Bool
    /// Only ids strictly between these are still possible.
    private var above: UInt64
    private var below: UInt64

    init(keys: [UInt64], within bounds: TupleTable.Bounds, index: TupleIndex) {
        lists = keys.map {
            List(memory: index.movable(under: $0), file: FileList(key: $0, isDescending: bounds.descending))
        }
        isDescending = bounds.descending
        (above, below) = (bounds.above ?? 0, bounds.below ?? .max)
    }

    /// The id up to which the search has come.
    var place: UInt64 { isDescending ? below : above }

    /// Takes the next candidate, unless it comes after `end` in the order of the search.
    /// - Parameter end: nil for no limit.
    /// - Returns: nil also if the allowance is not enough.
    mutating func take(upTo end: UInt64?, from disk: DiskTuples, _ allowance: inout WorkAllowance) -> UInt64? {
        var (number, agreeing) = (0, 0)
        while above < below, above + 1 < below {
            let candidate = isDescending ? below - 1 : above + 1
            if let end, isDescending ? candidate < end : candidate > end { return nil }
            if agreeing == lists.count {
                if isDescending { below = candidate } else { above = candidate }
                return candidate
            }
            guard let id = lists[number].first(from: candidate, isDescending, disk, &allowance.staleRuns) else { break }
            if id != candidate {
                guard agreeing == 0 || allowance.spend(WorkPrices.leap) && disk.meter?.spend(1) ?? true else {
                    return nil
                }
                if isDescending { below = id + 1 } else { above = id - 1 }
                agreeing = 0
            }
            agreeing += 1
            number = number + 1 < lists.count ? number + 1 : 0
        }
        above = below
        return nil
    }
}
