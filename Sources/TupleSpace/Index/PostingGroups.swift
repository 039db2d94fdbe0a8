/// Groups ids by their keys, with a counting sort. The ids of a key keep their order.
struct PostingGroups {
    private struct Group {
        var key: UInt64
        var count = 0
        /// The place in `sorted` for the group's next id.
        var next = 0
    }

    /// Each key's place in `groups`, plus one.
    private var places = KeyTable()
    private var groups: ContiguousArray<Group> = []
    private var entries: ContiguousArray<(group: Int, id: UInt64)> = []
    private var sorted: ContiguousArray<UInt64> = []

    @inline(__always)
    mutating func add(_ key: UInt64, _ id: UInt64) {
        var place = Int(places[key]) - 1
        if place < 0 {
            place = groups.count
            groups.append(Group(key: key))
            places.set(key, UInt64(groups.count))
        }
        groups[place].count += 1
        entries.append((place, id))
    }

    /// Calls `visit` with each key and its ids, and removes them.
    mutating func removeAll(_ visit: (UInt64, UnsafeBufferPointer<UInt64>) -> Void) {
        var start = 0
        for place in groups.indices {
            groups[place].next = start
            start += groups[place].count
        }
        sorted.append(contentsOf: repeatElement(0, count: max(0, start - sorted.count)))
        for (group, id) in entries {
            sorted[groups[group].next] = id
            groups[group].next += 1
        }
        sorted.withUnsafeBufferPointer { ids in
            for group in groups {
                visit(group.key, UnsafeBufferPointer(rebasing: ids[group.next - group.count..<group.next]))
            }
        }
        places = KeyTable(reserving: groups.count * 2)
        groups.removeAll(keepingCapacity: true)
        entries.removeAll(keepingCapacity: true)
    }
}
