/// The ids under one key of a `PostingIndex`, ascending.
///
/// Nearly all ids are added at the end. So the list itself stores the newest ones: adding an id touches no other memory, and a short list has none.
struct PostingList: Sendable {
    /// All of these ids are below those in `newest`.
    private var older = OrderedChunks<UInt64>()
    private var newest = InlineArray<6, UInt64>(repeating: 0)
    private var newestCount = 0

    var count: Int { older.count + newestCount }
    /// The id of a list that has exactly one.
    var only: UInt64? { count != 1 ? nil : newestCount == 1 ? newest[0] : older.first }

    /// Does nothing if the list has the id.
    mutating func insert(_ id: UInt64) {
        guard id > highest else {
            // This is rare: a held tuple has returned.
            settle()
            return older.insert(id)
        }
        if newestCount == newest.count { settle() }
        newest[newestCount] = id
        newestCount += 1
    }

    /// Inserts many ids, which is fast if they ascend, and are above all others.
    mutating func insert(contentsOf ids: UnsafeBufferPointer<UInt64>) {
        guard ids.count > newest.count, ids[0] > highest, (1..<ids.count).allSatisfy({ ids[$0 - 1] < ids[$0] }) else {
            for id in ids { insert(id) }
            return
        }
        settle()
        older.append(contentsOf: ids)
    }

    /// 0 if the list is empty.
    private var highest: UInt64 { newestCount > 0 ? newest[newestCount - 1] : older.last ?? 0 }

    private mutating func settle() {
        for index in 0..<newestCount { older.insert(newest[index]) }
        newestCount = 0
    }

    mutating func remove(_ id: UInt64) {
        let wasLong = !older.isEmpty
        if newestCount > 0, id >= newest[0] { removeNewest(id) } else { older.remove(id) }
        if wasLong, older.isEmpty || count <= 4 { freeOlder() }
    }

    /// Moves the few remaining ids into the list itself, and frees their memory.
    private mutating func freeOlder() {
        var short = PostingList()
        forEach { id in
            short.insert(id)
            return true
        }
        self = short
    }

    private mutating func removeNewest(_ id: UInt64) {
        guard let index = (0..<newestCount).first(where: { newest[$0] == id }) else { return }
        newestCount -= 1
        for next in index..<newestCount { newest[next] = newest[next + 1] }
    }

    /// Calls `visit` with the ids strictly between two bounds, ascending or descending, until it returns false.
    func forEach(
        above lower: UInt64? = nil, below upper: UInt64? = nil, descending: Bool = false, _ visit: (UInt64) -> Bool
    ) {
        var goesOn = true
        if !descending {
            older.forEach(above: lower, below: upper) { id in
                goesOn = visit(id)
                return goesOn
            }
        }
        for index in 0..<newestCount where goesOn {
            let id = newest[descending ? newestCount - 1 - index : index]
            if id > lower ?? 0, id < upper ?? .max { goesOn = visit(id) }
        }
        if descending, goesOn { older.forEach(above: lower, below: upper, descending: true, visit) }
    }
}
