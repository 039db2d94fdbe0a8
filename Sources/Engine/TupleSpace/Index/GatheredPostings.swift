/// Keys and ids on their way into a large index.
///
/// A large index does not fit into the processor's caches, and each insertion would wait for memory. So the entries are gathered by the upper bits
/// of their keys. When one of these parts is full, it moves to the index, where it touches only a few shards.
struct GatheredPostings: Sendable {
    typealias Entry = PostingGroups.Entry

    /// The number of upper bits that the keys of a part have in common.
    private static let commonBits: UInt64 = 8
    /// The parts grow by this factor once the index has enough entries to fill them. So a small index needs little memory.
    private static let growth = 6
    /// The maximum number of entries in a part. All parts then take 40 MiB. The number is not a power of two, so that the parts use different lines
    /// of the caches.
    private static let largestRoom = 10_368

    /// The number of entries that a part has room for.
    private var room = 0
    /// All parts, side by side. With an array for each part, adding an entry would wait for that array's header.
    private var entries: ContiguousArray<Entry> = []
    /// The number of entries in each part.
    private var counts = ContiguousArray<Int>(repeating: 0, count: 1 << Int(commonBits))
    /// The number of entries that have moved to the index.
    private var moved = 0
    private var groups = PostingGroups()

    /// Gathers an entry. This may move other entries to the index.
    @inline(__always)
    mutating func add(_ key: UInt64, _ id: UInt64, for index: inout PostingIndex) {
        let part = Int(truncatingIfNeeded: key >> (64 - Self.commonBits))
        if counts[part] == room { makeRoom(in: part, &index) }
        entries[part * room + counts[part]] = Entry(key: key, id: id)
        counts[part] += 1
    }

    /// Moves all entries to the index.
    mutating func move(to index: inout PostingIndex) {
        for part in counts.indices { move(part, to: &index) }
    }

    private mutating func makeRoom(in part: Int, _ index: inout PostingIndex) {
        guard room < Self.largestRoom, moved >= entries.count * Self.growth else { return move(part, to: &index) }
        move(to: &index)
        room = min(max(8, room * Self.growth), Self.largestRoom)
        entries = ContiguousArray(repeating: Entry(key: 0, id: 0), count: counts.count * room)
    }

    private mutating func move(_ part: Int, to index: inout PostingIndex) {
        let places = part * room..<part * room + counts[part]
        counts[part] = 0
        moved += places.count
        entries.withUnsafeMutableBufferPointer { groups.move(.init(rebasing: $0[places]), to: &index) }
    }
}
