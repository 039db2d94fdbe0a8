/// Rows in the order of their keys, which the index file keeps. Memory has only the chunks that were used lately, and those that are not saved yet.
///
/// It is a tree with three levels: the table links to branches, and each branch to chunks of rows. The file has each branch and chunk as one
/// blob. A table outside of an `IndexStore` keeps everything in memory.
///
/// Reading changes the cache, so a table must be used only under the index's lock. That is why it is not `Sendable`.
final class StoredTable<Row: FlatRow> {
    typealias Key = Row.Key

    /// Leads to a branch or a chunk. Neither is ever empty.
    struct Link: BitwiseCopyable, Sendable {
        /// The key of the last row below the link.
        var last: Key
        /// The number of the blob in the file.
        var id: Int64
        /// The save that has written the blob, or that will. A blob with another number is left over from a write that the disk has lost.
        var save: UInt32
        /// The number of rows or links in the blob.
        var count: UInt32
    }

    // Swift would check each access to these properties at run time, which takes as long as a search.
    final class Chunk {
        @exclusivity(unchecked) var rows: ContiguousArray<Row>
        @exclusivity(unchecked) var isUsed = true

        init(_ rows: ContiguousArray<Row>) { self.rows = rows }
    }

    final class Branch {
        @exclusivity(unchecked) var links: ContiguousArray<Link>
        /// One for each link; nil for those that are only in the file.
        @exclusivity(unchecked) var chunks: ContiguousArray<Chunk?>
        @exclusivity(unchecked) var isUsed = true

        init(_ links: ContiguousArray<Link>, _ chunks: ContiguousArray<Chunk?>) {
            self.links = links
            self.chunks = chunks
        }
    }

    typealias Place = (branch: Int, chunk: Int)

    static var chunkRows: Int { ChunkCache.blobBytes / MemoryLayout<Row>.stride }
    static var branchLinks: Int { ChunkCache.blobBytes / MemoryLayout<Link>.stride }

    @exclusivity(unchecked) var links: ContiguousArray<Link> = []
    /// One for each link; nil for those that are only in the file.
    @exclusivity(unchecked) var branches: ContiguousArray<Branch?> = []
    @exclusivity(unchecked) var count = 0
    /// The chunk that was read last. The next row is usually near.
    @exclusivity(unchecked) var recent: Chunk?
    @exclusivity(unchecked) var cache: ChunkCache?
    /// The branch at which `sweep` continues.
    var sweepsNext = 0
    /// The number of searches and visited rows. Tests measure the index's work by it.
    @exclusivity(unchecked) private(set) var steps = 0

    var isEmpty: Bool { count == 0 }

    // MARK: - Finding

    /// The place of the first chunk that has this key or a higher one; nil if there is none.
    func place(of key: Key) -> Place? {
        // New tuples, which are not in the table yet, are looked up most often.
        guard let last = links.last?.last, !(last < key) else { return nil }
        cache?.trim()
        let top = links.withUnsafeBufferPointer { links in firstIndex(among: links.count) { links[$0].last < key } }
        let chunk = branch(top).links.withUnsafeBufferPointer { links in
            firstIndex(among: links.count) { links[$0].last < key }
        }
        return (top, chunk)
    }

    /// The place of the last chunk; nil if the table is empty.
    var lastPlace: Place? {
        cache?.trim()
        return links.last.map { (links.count - 1, Int($0.count) - 1) }
    }

    func branch(_ index: Int) -> Branch {
        let branch = branches[index] ?? load(branch: index)
        branch.isUsed = true
        return branch
    }

    func chunk(at place: Place) -> Chunk {
        let chunk = branch(place.branch).chunks[place.chunk] ?? load(chunkAt: place)
        chunk.isUsed = true
        recent = chunk
        return chunk
    }

    /// The rows of the first chunk that has this key or a higher one; nil if there is none.
    @inline(__always)
    private func rows(reaching key: Key) -> ContiguousArray<Row>? {
        steps &+= 1
        if let rows = recent?.rows, !(key < rows[0].key), !(rows[rows.count - 1].key < key) { return rows }
        return place(of: key).map { chunk(at: $0).rows }
    }

    /// The number of rows whose keys are lower than this one, or also equal to it.
    @inline(__always)
    static func count(in rows: ContiguousArray<Row>, below key: Key, orEqual: Bool = false) -> Int {
        rows.withUnsafeBufferPointer { rows in
            let lower = firstIndex(among: rows.count) { rows[$0].key < key }
            return orEqual && lower < rows.count && rows[lower].key == key ? lower + 1 : lower
        }
    }

    subscript(key: Key) -> Row? {
        guard let rows = rows(reaching: key) else { return nil }
        let row = rows[Self.count(in: rows, below: key)]
        return row.key == key ? row : nil
    }

    /// The number of rows between two keys, which are included. It reads only the chunks at both ends.
    func count(from lower: Key, to upper: Key) -> Int {
        guard !(upper < lower), let rows = rows(reaching: lower) else { return 0 }
        var total = -Self.count(in: rows, below: lower)
        guard rows[rows.count - 1].key < upper else { return total + Self.count(in: rows, below: upper, orEqual: true) }
        guard let start = place(of: lower), let end = place(of: upper) ?? lastPlace else { return 0 }
        for index in start.branch...end.branch {
            let links = branch(index).links
            let range = (index == start.branch ? start.chunk : 0)..<(index == end.branch ? end.chunk : links.count)
            for link in links[range] { total += Int(link.count) }
        }
        return total + Self.count(in: chunk(at: end).rows, below: upper, orEqual: true)
    }

    /// Calls `visit` with the rows between two keys, which are included, until it returns false. If `visit` changes the table, it may or may not
    /// get the changed rows.
    func forEach(from lower: Key, to upper: Key, descending: Bool = false, _ visit: (Row) -> Bool) {
        if descending { return forEachDescending(from: lower, to: upper, visit) }
        guard var rows = rows(reaching: lower) else { return }
        var start = Self.count(in: rows, below: lower)
        while true {
            for index in start..<rows.count {
                steps &+= 1
                guard !(upper < rows[index].key), visit(rows[index]) else { return }
            }
            let last = rows[rows.count - 1].key
            guard last < upper, let next = self.rows(after: last) else { return }
            (rows, start) = (next, Self.count(in: next, below: last, orEqual: true))
        }
    }

    private func forEachDescending(from lower: Key, to upper: Key, _ visit: (Row) -> Bool) {
        guard var rows = rows(reaching: upper) ?? lastPlace.map({ chunk(at: $0).rows }) else { return }
        var end = Self.count(in: rows, below: upper, orEqual: true)
        while true {
            for index in (0..<end).reversed() {
                steps &+= 1
                guard !(rows[index].key < lower), visit(rows[index]) else { return }
            }
            let first = rows[0].key
            guard lower < first, let next = self.rows(before: first) else { return }
            (rows, end) = (next, Self.count(in: next, below: first))
        }
    }

    /// The rows of the first chunk that has a higher key.
    private func rows(after key: Key) -> ContiguousArray<Row>? {
        guard var place = place(of: key) else { return nil }
        let links = branch(place.branch).links
        if links[place.chunk].last == key {
            place = place.chunk + 1 < links.count ? (place.branch, place.chunk + 1) : (place.branch + 1, 0)
        }
        return place.branch < self.links.count ? chunk(at: place).rows : nil
    }

    /// The rows of the last chunk that has a lower key.
    private func rows(before key: Key) -> ContiguousArray<Row>? {
        guard let place = place(of: key) ?? lastPlace else { return nil }
        if case let rows = chunk(at: place).rows, rows[0].key < key { return rows }
        if place.chunk > 0 { return chunk(at: (place.branch, place.chunk - 1)).rows }
        return place.branch > 0 ? chunk(at: (place.branch - 1, Int(links[place.branch - 1].count) - 1)).rows : nil
    }

    /// Calls `visit` with all rows, in ascending order. This reads the whole table from the file.
    func forEach(_ visit: (Row) -> Void) {
        guard let last = links.last?.last else { return }
        forEach(from: chunk(at: (0, 0)).rows[0].key, to: last) { row in
            visit(row)
            return true
        }
    }
}
