/// A row of a `FlatTable`.
protocol FlatRow: BitwiseCopyable, Sendable {
    associatedtype Key: FlatKey
    var key: Key { get }
}

typealias FlatKey = Comparable & BitwiseCopyable & Sendable

/// Rows in the order of their keys, side by side in memory. A `Dictionary` takes about twice the memory, and stalls whenever it grows.
///
/// The rows lie in chunks, so any change moves only some kilobytes. Most keys are added in ascending order, and then the chunks are full.
struct FlatTable<Row: FlatRow>: Sendable {
    typealias Key = Row.Key

    private struct Chunk: Sendable {
        /// The key of the last row, so that a search reads the rows of only one chunk.
        var last: Key
        var rows: ContiguousArray<Row>

        /// A chunk without unused memory.
        init?(_ rows: ContiguousArray<Row>, _ more: ArraySlice<Row>) {
            guard let last = more.last ?? rows.last else { return nil }
            self.last = last.key
            self.rows = []
            self.rows.reserveCapacity(rows.count + more.count)
            self.rows.append(contentsOf: rows)
            self.rows.append(contentsOf: more)
        }

        /// Reserves memory for one more row. An array that grows by itself doubles its memory.
        mutating func reserve() {
            guard rows.count == rows.capacity else { return }
            rows.reserveCapacity(min(max(FlatTable.chunkRows, rows.count + 1), rows.count + max(4, rows.count / 4)))
        }
    }

    /// The maximum number of rows in a chunk.
    private static var chunkRows: Int { 256 }

    /// The number of chunks on each side of the cursor that are searched first.
    private static var nearChunks: Int { 4 }

    /// Sorted by key. No chunk is empty.
    private var chunks: ContiguousArray<Chunk> = []
    private(set) var count = 0
    /// The chunk of the last row that was set or sought. The next row is usually near it. Any value gives the same results.
    private var cursor = 0

    var isEmpty: Bool { count == 0 }
    var last: Row? { chunks.last?.rows.last }

    // MARK: - Finding

    private typealias Slot = (chunk: Int, row: Int)

    /// The place of the first row with this key or a higher one. If there is none, its chunk is the number of chunks.
    @inline(__always)
    private func slot(of key: Key) -> Slot {
        // New tuples, which are not in the table yet, are looked up most often.
        guard let last = chunks.last?.last, !(last < key) else { return (chunks.count, 0) }
        let chunk = chunks.withUnsafeBufferPointer { chunks in
            var high = min(cursor + Self.nearChunks, chunks.count)
            var low = max(0, high - 2 * Self.nearChunks)
            if low > 0, !(chunks[low - 1].last < key) {
                (low, high) = (0, low)
            } else if chunks[high - 1].last < key {
                low = high
                high = chunks.count
            }
            return low + Self.search(high - low) { chunks[low + $0].last < key }
        }
        let row = chunks[chunk].rows.withUnsafeBufferPointer { rows in Self.search(rows.count) { rows[$0].key < key } }
        return (chunk, row)
    }

    /// The first index for which `isBelow` is false; `count` if there is none.
    ///
    /// Each step tests three places, and counts the results. A binary search would be compiled to branches, which the processor guesses wrong half of
    /// the time. And the three places are read at once, which helps if they are not in the caches.
    @inline(__always)
    private static func search(_ count: Int, _ isBelow: (Int) -> Bool) -> Int {
        @inline(__always)
        func one(ifBelow slot: Int) -> Int { isBelow(slot) ? 1 : 0 }
        // No place is above `count`, so nothing overflows.
        var (low, rest) = (0, count)
        while rest >= 4 {
            let (quarter, before) = (rest >> 2, low &- 1)
            let below =
                one(ifBelow: before &+ quarter) &+ one(ifBelow: before &+ 2 &* quarter)
                &+ one(ifBelow: before &+ 3 &* quarter)
            low &+= below &* quarter
            rest &-= 3 &* quarter
        }
        return (low..<low + rest).reduce(low) { $0 &+ one(ifBelow: $1) }
    }

    subscript(key: Key) -> Row? { row(key, at: slot(of: key)) }

    /// Finds a row, and makes it faster to find the rows near it.
    mutating func seek(_ key: Key) -> Row? {
        let slot = slot(of: key)
        cursor = slot.chunk
        return row(key, at: slot)
    }

    @inline(__always)
    private func row(_ key: Key, at slot: Slot) -> Row? {
        guard slot.chunk < chunks.count else { return nil }
        let row = chunks[slot.chunk].rows[slot.row]
        return row.key == key ? row : nil
    }

    /// The number of rows between two keys, which are included.
    func count(from lower: Key, to upper: Key) -> Int {
        let (start, end) = (slot(of: lower), slot(after: upper))
        if start.chunk == end.chunk { return max(0, end.row - start.row) }
        guard start.chunk < end.chunk else { return 0 }
        return (start.chunk..<end.chunk).reduce(end.row - start.row) { $0 + chunks[$1].rows.count }
    }

    private func slot(after key: Key) -> Slot {
        let slot = slot(of: key)
        guard slot.chunk < chunks.count, chunks[slot.chunk].rows[slot.row].key == key else { return slot }
        return (slot.chunk, slot.row + 1)
    }

    /// Calls `visit` with the rows between two keys, which are included, until it returns false.
    func forEach(from lower: Key, to upper: Key, descending: Bool = false, _ visit: (Row) -> Bool) {
        if descending { return forEachDescending(from: lower, to: upper, visit) }
        var (chunk, row) = slot(of: lower)
        while chunk < chunks.count {
            let rows = chunks[chunk].rows
            while row < rows.count {
                guard !(upper < rows[row].key), visit(rows[row]) else { return }
                row += 1
            }
            chunk = chunk + 1
            row = 0
        }
    }

    private func forEachDescending(from lower: Key, to upper: Key, _ visit: (Row) -> Bool) {
        var (chunk, row) = slot(after: upper)
        while true {
            if row > 0 {
                let rows = chunks[chunk].rows
                while row > 0 {
                    row -= 1
                    guard !(rows[row].key < lower), visit(rows[row]) else { return }
                }
            }
            guard chunk > 0 else { return }
            chunk -= 1
            row = chunks[chunk].rows.count
        }
    }

    /// Calls `visit` with all rows, in ascending order.
    func forEach(_ visit: (Row) -> Void) {
        for chunk in chunks { for row in chunk.rows { visit(row) } }
    }

    // MARK: - Changing

    /// Adds a row, or replaces the one with the same key.
    /// - Returns: the replaced row; nil if there was none.
    @discardableResult
    mutating func set(_ row: Row) -> Row? {
        let key = row.key
        var slot = slot(of: key)
        cursor = slot.chunk
        guard slot.chunk < chunks.count else {
            append(row)
            return nil
        }
        let former = chunks[slot.chunk].rows[slot.row]
        guard former.key != key else {
            chunks[slot.chunk].rows[slot.row] = row
            return former
        }
        if chunks[slot.chunk].rows.count >= Self.chunkRows {
            makeRoom(in: slot.chunk)
            slot = self.slot(of: key)
        }
        chunks[slot.chunk].reserve()
        chunks[slot.chunk].rows.insert(row, at: slot.row)
        count += 1
        return nil
    }

    private mutating func append(_ row: Row) {
        count += 1
        guard let tail = chunks.indices.last, chunks[tail].rows.count < Self.chunkRows else {
            if let new = Chunk([row], []) { chunks.append(new) }
            return
        }
        chunks[tail].reserve()
        chunks[tail].rows.append(row)
        chunks[tail].last = row.key
    }

    /// Moves some rows of a full chunk to the one before it, or to a new one if that is full, too.
    private mutating func makeRoom(in chunk: Int) {
        let rows = chunks[chunk].rows
        let room = chunk > 0 ? Self.chunkRows - chunks[chunk - 1].rows.count : 0
        let joins = room >= Self.chunkRows / 8
        let moved = joins ? room / 2 : rows.count / 2
        guard let upper = Chunk([], rows[moved...]),
            let lower = Chunk(joins ? chunks[chunk - 1].rows : [], rows[..<moved])
        else { return }
        chunks[chunk] = upper
        if joins { chunks[chunk - 1] = lower } else { chunks.insert(lower, at: chunk) }
    }

    /// - Returns: the removed row; nil if there was none.
    @discardableResult
    mutating func remove(_ key: Key) -> Row? {
        let slot = slot(of: key)
        guard slot.chunk < chunks.count, chunks[slot.chunk].rows[slot.row].key == key else { return nil }
        let row = chunks[slot.chunk].rows.remove(at: slot.row)
        count -= 1
        guard let last = chunks[slot.chunk].rows.last else {
            chunks.remove(at: slot.chunk)
            return row
        }
        chunks[slot.chunk].last = last.key
        if chunks[slot.chunk].rows.count * 4 <= chunks[slot.chunk].rows.capacity { shrink(slot.chunk) }
        return row
    }

    /// Frees the unused memory of a chunk, and joins it with the one before it if both are small.
    private mutating func shrink(_ chunk: Int) {
        let joins = chunk > 0 && chunks[chunk - 1].rows.count + chunks[chunk].rows.count <= Self.chunkRows / 2
        guard let new = Chunk(joins ? chunks[chunk - 1].rows : [], chunks[chunk].rows[...]) else { return }
        chunks[chunk] = new
        if joins { chunks.remove(at: chunk - 1) }
    }
}

/// A 64-bit number that may begin at any multiple of 4 bytes, so that a row with other small numbers has no gap.
struct Halves: BitwiseCopyable, Sendable {
    private var high: UInt32
    private var low: UInt32

    init(_ value: UInt64) {
        high = UInt32(value >> 32)
        low = UInt32(truncatingIfNeeded: value)
    }

    var value: UInt64 { UInt64(high) << 32 | UInt64(low) }
}

/// A value for each id, such as that of a post.
struct IDTable<Value: BitwiseCopyable & Sendable>: Sendable {
    private struct Row: FlatRow {
        var key: UInt64
        var value: Value
    }

    private var rows = FlatTable<Row>()

    var count: Int { rows.count }
    var isEmpty: Bool { rows.isEmpty }

    subscript(id: UInt64) -> Value? {
        get { rows[id]?.value }
        set { if let newValue { rows.set(Row(key: id, value: newValue)) } else { rows.remove(id) } }
    }

    /// See `FlatTable.seek`.
    mutating func seek(_ id: UInt64) -> Value? { rows.seek(id)?.value }

    mutating func removeValue(forKey id: UInt64) -> Value? { rows.remove(id)?.value }

    /// The entries with the highest ids between the bounds, which are excluded. The highest comes first.
    func newest(_ limit: Int, above: UInt64?, below: UInt64?) -> [(id: UInt64, value: Value)] {
        guard above != .max, below != 0 else { return [] }
        var found: [(id: UInt64, value: Value)] = []
        found.reserveCapacity(min(limit, count))
        rows.forEach(from: above.map { $0 + 1 } ?? 0, to: below.map { $0 - 1 } ?? .max, descending: true) { row in
            guard found.count < limit else { return false }
            found.append((row.key, row.value))
            return true
        }
        return found
    }

    /// The lowest ids above this one.
    func oldest(_ limit: Int, above id: UInt64) -> [UInt64] {
        guard id < .max else { return [] }
        var found: [UInt64] = []
        rows.forEach(from: id + 1, to: .max) { row in
            guard found.count < limit else { return false }
            found.append(row.key)
            return true
        }
        return found
    }

    /// Calls `visit` with all ids and their values, in ascending order.
    func forEach(_ visit: (UInt64, Value) -> Void) { rows.forEach { visit($0.key, $0.value) } }
}
