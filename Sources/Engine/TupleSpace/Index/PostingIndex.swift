/// An index from 64-bit keys to ascending ids. If a key has a single id, the hash table stores it directly.
///
/// Extendible hashing (Fagin and others, 1979): keys are sharded by their upper bits, and a full shard is split in two. So no insertion copies more
/// than a few thousand keys, and a small index has few tables, which fit into the caches.
struct PostingIndex: Sendable {
    /// The ids under one key.
    enum Posting {
        case none
        case one(UInt64)
        case many(PostingList)

        var count: Int {
            switch self {
            case .none: 0
            case .one: 1
            case .many(let ids): ids.count
            }
        }

        /// The first id from `start` on, which is above 0 and below `UInt64.max`.
        func first(from start: UInt64, descending: Bool) -> UInt64? {
            var found: UInt64?
            forEach(above: descending ? nil : start - 1, below: descending ? start + 1 : nil, descending: descending) {
                found = $0
                return false
            }
            return found
        }

        /// Calls `visit` with the ids strictly between the bounds, in order, until it returns false.
        @inline(__always)
        func forEach(
            above lower: UInt64? = nil, below upper: UInt64? = nil, descending: Bool = false,
            _ visit: (UInt64) -> Bool
        ) {
            switch self {
            case .none: return
            case .one(let id):
                if let lower, id <= lower { return }
                if let upper, id >= upper { return }
                _ = visit(id)
            case .many(let ids): ids.forEach(above: lower, below: upper, descending: descending, visit)
            }
        }
    }

    fileprivate struct Shard: Sendable {
        /// The number of upper bits that all keys of the shard have in common.
        var depth: UInt64
        var table = KeyTable()
        var lists: ContiguousArray<PostingList> = []
        /// Free places in `lists`.
        var free: ContiguousArray<Int> = []
    }

    /// The bit that marks a table's value as a place in `lists`. Ids are below it.
    fileprivate static let listMark: UInt64 = 1 << 63
    /// A shard with more keys is split. A table with 4,096 slots has no room for more.
    fileprivate static let shardKeys = 3_071
    /// The maximum depth. Shards at this depth grow, and are not split. This bounds the directory, whatever keys clients choose.
    fileprivate static let deepest: UInt64 = 16

    private var shards: ContiguousArray<Shard> = [Shard(depth: 1), Shard(depth: 1)]
    /// The index of each key's shard, by the key's upper bits.
    private var directory: ContiguousArray<Int32> = [0, 1]
    /// The number of lower bits, which the directory ignores.
    private var shift: UInt64 = 63

    @inline(__always)
    private func shard(_ key: UInt64) -> Int { Int(directory[Int(truncatingIfNeeded: key >> shift)]) }

    subscript(key: UInt64) -> Posting {
        let shard = shard(key)
        let value = shards[shard].table[key]
        if value == 0 { return .none }
        return value < Self.listMark ? .one(value) : .many(shards[shard].lists[Int(value & ~Self.listMark)])
    }

    func count(_ key: UInt64) -> Int {
        let shard = shard(key)
        let value = shards[shard].table[key]
        if value < Self.listMark { return value == 0 ? 0 : 1 }
        return shards[shard].lists[Int(value & ~Self.listMark)].count
    }

    /// - Parameter id: above 0 and below 2^63.
    mutating func insert(_ key: UInt64, _ id: UInt64) {
        var index = shard(key)
        guard shards[index].insert(key, id) else { return }
        while shards[index].isFull {
            split(index, with: key)
            index = shard(key)
        }
    }

    /// Inserts several ids under one key. This is fastest if they ascend, and are above the key's other ids.
    mutating func insert(_ key: UInt64, contentsOf ids: UnsafeBufferPointer<UInt64>) {
        guard let first = ids.first else { return }
        insert(key, first)
        if ids.count > 1 { shards[shard(key)].insert(key, more: UnsafeBufferPointer(rebasing: ids[1...])) }
    }

    /// Moves half of a shard's keys, those with the next bit set, to a new shard.
    private mutating func split(_ index: Int, with key: UInt64) {
        let depth = shards[index].depth
        if depth == 64 - shift {
            directory = ContiguousArray(directory.flatMap { [$0, $0] })
            shift -= 1
        }
        let new = shards[index].split()
        // These directory entries begin with the bits that the shard's keys have in common. Their upper half belongs to the new shard.
        let count = 1 << Int(64 - shift - depth)
        let first = Int(truncatingIfNeeded: key >> (64 - depth)) * count
        for entry in (first + count / 2)..<(first + count) { directory[entry] = Int32(shards.count) }
        shards.append(new)
    }

    mutating func remove(_ key: UInt64, _ id: UInt64) { shards[shard(key)].remove(key, id) }
}

extension PostingIndex.Shard {
    fileprivate var isFull: Bool { table.count > PostingIndex.shardKeys && depth < PostingIndex.deepest }

    /// - Returns: whether the shard is full now.
    fileprivate mutating func insert(_ key: UInt64, _ id: UInt64) -> Bool {
        let value = table.add(key, id)
        if value == 0 { return isFull }
        if value != id { insert(key, id, beside: value) }
        return false
    }

    /// - Parameter key: a key that the shard has.
    fileprivate mutating func insert(_ key: UInt64, more ids: UnsafeBufferPointer<UInt64>) {
        let value = table[key]
        if value >= PostingIndex.listMark { return lists[Int(value & ~PostingIndex.listMark)].insert(contentsOf: ids) }
        var list = PostingList()
        list.insert(value)
        list.insert(contentsOf: ids)
        // Two fields of one tuple may have the same key.
        if list.count > 1 { table.set(key, add(list)) }
    }

    private mutating func insert(_ key: UInt64, _ id: UInt64, beside value: UInt64) {
        if value >= PostingIndex.listMark { return lists[Int(value & ~PostingIndex.listMark)].insert(id) }
        var list = PostingList()
        list.insert(min(id, value))
        list.insert(max(id, value))
        table.set(key, add(list))
    }

    /// - Returns: the table's value for the list.
    private mutating func add(_ list: PostingList) -> UInt64 {
        let index = free.popLast() ?? lists.count
        if index == lists.count { lists.append(list) } else { lists[index] = list }
        return PostingIndex.listMark | UInt64(index)
    }

    /// - Returns: the half of the keys whose next bit is set.
    fileprivate mutating func split() -> Self {
        let bit: UInt64 = 1 << (63 - depth)
        var (lower, upper) = (Self(depth: depth + 1), Self(depth: depth + 1))
        // A table of half the size would be full, and grow with the next keys.
        (lower.table, upper.table) = (KeyTable(reserving: table.count), KeyTable(reserving: table.count))
        table.forEach { key, value in
            let isUpper = key & bit != 0
            var value = value
            if value >= PostingIndex.listMark {
                let list = lists[Int(value & ~PostingIndex.listMark)]
                value = isUpper ? upper.add(list) : lower.add(list)
            }
            if isUpper { upper.table.set(key, value) } else { lower.table.set(key, value) }
        }
        self = lower
        return upper
    }

    fileprivate mutating func remove(_ key: UInt64, _ id: UInt64) {
        let value = table[key]
        if value == id { return table.remove(key) }
        guard value >= PostingIndex.listMark else { return }
        let index = Int(value & ~PostingIndex.listMark)
        lists[index].remove(id)
        guard let last = lists[index].only else { return }
        table.set(key, last)
        lists[index] = PostingList()
        free.append(index)
    }
}
