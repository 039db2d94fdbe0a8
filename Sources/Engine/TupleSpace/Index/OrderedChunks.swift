/// An ordered set in chunks of at most 512 items. A small set is one array. Any change of a big set takes about a microsecond. Removing the lowest
/// item, as queues do, only moves a head index.
struct OrderedChunks<Element: Comparable & BitwiseCopyable & Sendable>: Sendable {
    private struct Chunk: Sendable {
        var items: ContiguousArray<Element>
        /// Items before this index are removed.
        var head = 0
        /// The highest item, so that a search over chunks touches no chunk's memory.
        var last: Element

        var count: Int { items.count - head }

        /// The index of the first item at or above `element`.
        func lowerBound(_ element: Element) -> Int {
            items.withUnsafeBufferPointer { items in
                var (low, high) = (head, items.count)
                while low < high {
                    let middle = (low + high) / 2
                    if items[middle] < element { low = middle + 1 } else { high = middle }
                }
                return low
            }
        }
    }

    private static var chunkLimit: Int { 512 }

    /// Ascending. A chunk is empty only if it is the only one, so that it keeps its memory.
    private var chunks: ContiguousArray<Chunk> = []
    private(set) var count = 0

    var isEmpty: Bool { count == 0 }
    var first: Element? { count == 0 ? nil : chunks[0].items[chunks[0].head] }
    var last: Element? { count == 0 ? nil : chunks[chunks.count - 1].last }

    /// The index of the first chunk whose last item is at or above `element`; the number of chunks if there is none.
    private func chunkIndex(_ element: Element) -> Int {
        chunks.withUnsafeBufferPointer { chunks in
            var (low, high) = (0, chunks.count)
            while low < high {
                let middle = (low + high) / 2
                if chunks[middle].last < element { low = middle + 1 } else { high = middle }
            }
            return low
        }
    }

    /// Does nothing if the set has the element.
    mutating func insert(_ element: Element) {
        guard count > 0 else {
            if chunks.isEmpty {
                chunks.append(Chunk(items: [element], last: element))
            } else {
                chunks[0].items.append(element)
                chunks[0].last = element
            }
            count = 1
            return
        }
        let tail = chunks.count - 1
        if chunks[tail].last < element { return append(element, to: tail) }
        let index = chunkIndex(element)
        let position = chunks[index].lowerBound(element)
        guard chunks[index].items[position] != element else { return }
        chunks[index].items.insert(element, at: position)
        count += 1
        if chunks[index].count > Self.chunkLimit { split(index) }
    }

    private mutating func append(_ element: Element, to tail: Int) {
        count += 1
        if chunks[tail].count >= Self.chunkLimit {
            var items = ContiguousArray<Element>()
            items.reserveCapacity(16)
            items.append(element)
            chunks.append(Chunk(items: items, last: element))
            return
        }
        if chunks[tail].head > 0, chunks[tail].items.count == chunks[tail].items.capacity { closeUp(tail) }
        chunks[tail].items.append(element)
        chunks[tail].last = element
    }

    /// Adds elements that ascend strictly, and are above all others.
    mutating func append(contentsOf elements: UnsafeBufferPointer<Element>) {
        guard let first = elements.first else { return }
        insert(first)
        count += elements.count - 1
        var start = 1
        while start < elements.count {
            if chunks[chunks.count - 1].count >= Self.chunkLimit { chunks.append(Chunk(items: [], last: first)) }
            let tail = chunks.count - 1
            let end = min(elements.count, start + Self.chunkLimit - chunks[tail].count)
            chunks[tail].items.reserveCapacity(chunks[tail].items.count + end - start)
            chunks[tail].items.append(contentsOf: UnsafeBufferPointer(rebasing: elements[start..<end]))
            chunks[tail].last = elements[end - 1]
            start = end
        }
    }

    private mutating func closeUp(_ index: Int) {
        chunks[index].items.removeFirst(chunks[index].head)
        chunks[index].head = 0
    }

    private mutating func split(_ index: Int) {
        closeUp(index)
        let middle = chunks[index].items.count / 2
        let upper = ContiguousArray(chunks[index].items[middle...])
        chunks[index].items.removeSubrange(middle...)
        let last = chunks[index].last
        chunks[index].last = chunks[index].items[middle - 1]
        chunks.insert(Chunk(items: upper, last: last), at: index + 1)
    }

    /// - Returns: whether the set had the element.
    @discardableResult
    mutating func remove(_ element: Element) -> Bool {
        guard count > 0 else { return false }
        let index = element <= chunks[0].last ? 0 : chunkIndex(element)
        guard index < chunks.count else { return false }
        let position = chunks[index].lowerBound(element)
        guard position < chunks[index].items.count, chunks[index].items[position] == element else { return false }
        count -= 1
        guard chunks[index].count > 1 else {
            removeChunk(index)
            return true
        }
        if position == chunks[index].head {
            chunks[index].head += 1
        } else {
            chunks[index].items.remove(at: position)
            if position == chunks[index].items.count { chunks[index].last = chunks[index].items[position - 1] }
        }
        shrink(index)
        return true
    }

    /// Frees the memory of a chunk that is three quarters empty. The limit of memory counts only the tuples that exist, so those that were removed
    /// must leave nothing behind. The last chunk keeps some room, because it grows.
    private mutating func shrink(_ index: Int) {
        let capacity = chunks[index].items.capacity
        guard chunks[index].count * 4 <= capacity, capacity > (index == chunks.count - 1 ? 24 : 4) else { return }
        chunks[index].items = Self.copy(chunks[index].items[chunks[index].head...])
        chunks[index].head = 0
    }

    /// An array without spare room. `ContiguousArray.init` may share the storage of the slice.
    private static func copy<Item>(_ slice: ArraySlice<Item>) -> ContiguousArray<Item> {
        slice.withUnsafeBufferPointer { ContiguousArray($0) }
    }

    private mutating func removeChunk(_ index: Int) {
        guard chunks.count == 1 else {
            chunks.remove(at: index)
            if chunks.count * 4 <= chunks.capacity { chunks = Self.copy(chunks[...]) }
            return
        }
        chunks[0].items.removeAll(keepingCapacity: chunks[0].items.capacity <= 64)
        chunks[0].head = 0
    }

    /// Calls `visit` with the elements strictly between two bounds, ascending or descending, until it returns false.
    func forEach(
        above lower: Element? = nil, below upper: Element? = nil, descending: Bool = false, _ visit: (Element) -> Bool
    ) {
        guard count > 0 else { return }
        if descending { return forEachDescending(lower, upper, visit) }
        var index = lower.map(chunkIndex) ?? 0
        var position = index < chunks.count ? lower.map(chunks[index].lowerBound) ?? chunks[index].head : 0
        while index < chunks.count {
            let items = chunks[index].items
            while position < items.count {
                let item = items[position]
                position += 1
                if let lower, item <= lower { continue }
                if let upper, item >= upper { return }
                if !visit(item) { return }
            }
            index += 1
            if index < chunks.count { position = chunks[index].head }
        }
    }

    private func forEachDescending(_ lower: Element?, _ upper: Element?, _ visit: (Element) -> Bool) {
        var index = min(upper.map(chunkIndex) ?? chunks.count - 1, chunks.count - 1)
        while index >= 0 {
            let chunk = chunks[index]
            var position = chunk.items.count - 1
            if let upper, chunk.last >= upper { position = chunk.lowerBound(upper) - 1 }
            while position >= chunk.head {
                let item = chunk.items[position]
                position -= 1
                if let lower, item <= lower { return }
                if !visit(item) { return }
            }
            index -= 1
        }
    }
}
