/// Keys and ids on their way into a large index.
///
/// Such an index does not fit into the processor's caches, and each insertion would wait for memory. So the entries are gathered first. Then the index
/// is filled part by part, and each key gets all its ids at once.
struct GatheredPostings: Sendable {
    private struct Entry: BitwiseCopyable, Sendable {
        var key: UInt64
        var id: UInt64
    }

    /// The number of upper bits that the keys of a part have in common.
    private static let commonBits: UInt64 = 8
    /// How many entries are gathered at a time. They take 16 bytes each.
    private static let limit = 4 << 20
    /// The number of entries in a block.
    private static let blockEntries = 256

    /// Blocks of entries. Each block belongs to one part. With an array for each part, adding an entry would wait for that array's header.
    private var entries: ContiguousArray<Entry> = []
    /// For each part, the places at which its blocks begin.
    private var blocks = ContiguousArray<ContiguousArray<Int>>(repeating: [], count: 1 << Int(commonBits))
    /// For each part, the place after its last entry.
    private var ends = ContiguousArray<Int>(repeating: 0, count: 1 << Int(commonBits))

    var isFull: Bool { entries.count >= Self.limit }

    @inline(__always)
    mutating func add(_ key: UInt64, _ id: UInt64) {
        let part = Int(truncatingIfNeeded: key >> (64 - Self.commonBits))
        let place = ends[part].isMultiple(of: Self.blockEntries) ? beginBlock(of: part) : ends[part]
        entries[place] = Entry(key: key, id: id)
        ends[part] = place + 1
    }

    /// - Returns: the place at which the new block begins.
    private mutating func beginBlock(of part: Int) -> Int {
        let start = entries.count
        // A large array that doubled again and again would touch twice the memory.
        if start == Self.limit / 16 { entries.reserveCapacity(Self.limit + Self.limit / 8) }
        blocks[part].append(start)
        entries.append(contentsOf: repeatElement(Entry(key: 0, id: 0), count: Self.blockEntries))
        return start
    }

    /// Moves all entries to the index.
    mutating func move(to index: inout PostingIndex) {
        var groups = PostingGroups()
        for part in blocks.indices {
            guard let last = blocks[part].last else { continue }
            for start in blocks[part] {
                for entry in entries[start..<(start == last ? ends[part] : start + Self.blockEntries)] {
                    groups.add(entry.key, entry.id)
                }
            }
            groups.removeAll { key, ids in index.insert(key, contentsOf: ids) }
            blocks[part].removeAll(keepingCapacity: true)
            ends[part] = 0
        }
        entries.removeAll(keepingCapacity: true)
    }
}
