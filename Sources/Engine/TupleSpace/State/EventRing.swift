import ByteCoding

/// The last events, encoded and in order, in chunks that are dropped as a whole. A captured ring shares the chunks. Only the newest ever changes.
struct EventRing: Sendable {
    struct Chunk: Sendable {
        var first: Position
        var last: Position
        var count = 0
        /// The first `used` bytes hold the events, each as a u32 length and its encoding. The rest is uninitialized and never read. The array has its
        /// full size from the start, so that appending an event never reallocates it.
        fileprivate var memory: [UInt8]
        fileprivate(set) var used = 0

        fileprivate init(first: Position, last: Position, capacity: Int) {
            self.first = first
            self.last = last
            memory = [UInt8](unsafeUninitializedCapacity: capacity) { $1 = capacity }
        }

        var bytes: ArraySlice<UInt8> { memory[..<used] }
        fileprivate var room: Int { memory.count - used }
    }

    static let chunkBytes = 64 << 10

    private(set) var chunks: ContiguousArray<Chunk> = []
    private(set) var count = 0
    private(set) var byteCount = 0
    /// The last event that was dropped. Readers can resume after it, but not earlier.
    private(set) var firstResumable = Position(index: 0, ordinal: 0)
    /// The position of the newest event, even if it has been dropped.
    private(set) var last = Position(index: 0, ordinal: 0)
    private var news = SpacesWithNews()

    init() {}

    init(firstResumable: Position, last: Position) {
        self.firstResumable = firstResumable
        self.last = last
    }

    mutating func takeNews() -> SpacesWithNews {
        defer { news = SpacesWithNews() }
        return news
    }

    /// Drops the oldest chunks while the ring exceeds its limits. Call this before a batch, so that the batch's own events are always in the ring.
    mutating func trim() {
        drop { count, bytes, _ in count > Limits.eventRingEvents || bytes > Limits.eventRingBytes }
    }

    /// Drops the events before a log index. Later events begin a new chunk, so that the next purge can drop all present ones.
    mutating func purge(before index: UInt64) {
        drop { _, _, last in last.index < index }
        guard let newest = chunks.indices.last else { return }
        chunks[newest].memory = Array(chunks[newest].bytes)
    }

    /// - Parameter mustDrop: gets the size of the ring, and the last position of its oldest chunk.
    private mutating func drop(while mustDrop: (_ count: Int, _ bytes: Int, _ last: Position) -> Bool) {
        var dropped = 0
        while dropped < chunks.count, mustDrop(count, byteCount, chunks[dropped].last) {
            count -= chunks[dropped].count
            byteCount -= chunks[dropped].used
            firstResumable = chunks[dropped].last
            dropped += 1
        }
        if dropped > 0 { chunks.removeFirst(dropped) }
    }

    mutating func append(
        _ position: Position, _ kind: Event.Kind, id: UInt64, space: UnsafeRawBufferPointer,
        caller: UnsafeRawBufferPointer, tuple: UnsafeRawBufferPointer
    ) {
        news.note(space)
        let bound = Self.headBytes + space.count + caller.count + tuple.count
        if chunks.last.map({ $0.room < bound }) ?? true {
            chunks.append(Chunk(first: position, last: position, capacity: max(Self.chunkBytes, bound)))
        }
        let newest = chunks.count - 1
        let start = chunks[newest].used
        let end = chunks[newest].memory.withUnsafeMutableBytes { memory in
            var cursor = MemoryCursor(memory, at: start + 4)
            cursor.write(position.index)
            cursor.write(position.ordinal)
            cursor.write(kind.rawValue)
            cursor.write(id)
            cursor.writePrefixed(space)
            cursor.writePrefixed(caller)
            cursor.write(tuple)
            memory.storeBytes(
                of: UInt32(truncatingIfNeeded: cursor.offset - start - 4).littleEndian, toByteOffset: start,
                as: UInt32.self)
            return cursor.offset
        }
        chunks[newest].used = end
        chunks[newest].last = position
        chunks[newest].count += 1
        byteCount += end - start
        count += 1
        last = position
    }

    /// The maximum size of an event without its names and tuple: length, position, kind, id, and the lengths of two names.
    private static let headBytes = 4 + 12 + 1 + 8 + 2 * 5

    /// Calls `visit` with the events after a position, in order, until it returns false.
    /// - Returns: false, without any visit, if events after the position were dropped.
    func forEach(after position: Position, _ visit: (EventView) -> Bool) -> Bool {
        guard position >= firstResumable else { return false }
        var index = chunkIndex(after: position)
        while index < chunks.count {
            let goesOn = chunks[index].bytes.withUnsafeBytes { Self.scan($0, after: position, visit) }
            guard goesOn else { break }
            index += 1
        }
        return true
    }

    private static func scan(
        _ bytes: UnsafeRawBufferPointer, after position: Position, _ visit: (EventView) -> Bool
    ) -> Bool {
        var scan = ByteScan(bytes)
        while scan.remaining > 0 {
            let end = Int(scan.half()) + scan.offset
            var peek = scan
            let index = peek.word()
            if Position(index: index, ordinal: peek.half()) > position {
                let event = EventView(UnsafeRawBufferPointer(rebasing: bytes[scan.offset..<end]))
                guard visit(event) else { return false }
            }
            scan.offset = end
        }
        return true
    }

    /// The first chunk that ends after the position.
    private func chunkIndex(after position: Position) -> Int {
        var (low, high) = (0, chunks.count)
        while low < high {
            let middle = (low + high) / 2
            if chunks[middle].last <= position { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Restores a chunk from a snapshot. Call this with the chunks in order.
    mutating func restore(_ bytes: UnsafeRawBufferPointer) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        var chunk = Chunk(first: firstResumable, last: chunks.last?.last ?? firstResumable, capacity: 0)
        while !reader.isAtEnd {
            let length = Int(try reader.readUInt32("event length"))
            try reader.require(length, "event")
            let start = reader.offset
            let position = try Position(from: &reader)
            guard position > chunk.last, position <= last else { throw MalformedBytes("order of events", at: start) }
            var scan = ByteScan(UnsafeRawBufferPointer(rebasing: bytes[..<(start + length)]), at: reader.offset)
            let kind = Event.Kind(rawValue: scan.byte())
            _ = scan.word()
            _ = scan.text()
            _ = scan.text()
            EncodedTuple.check(&scan)
            guard scan.endedWell, kind != nil else { throw MalformedBytes("event", at: start) }
            if chunk.count == 0 { chunk.first = position }
            chunk.last = position
            chunk.count += 1
            reader.offset = start + length
        }
        guard chunk.count > 0 else { throw MalformedBytes("empty chunk of events", at: 0) }
        chunk.memory = [UInt8](bytes)
        chunk.used = bytes.count
        count += chunk.count
        byteCount += bytes.count
        chunks.append(chunk)
    }
}

/// The spaces that had events since the last check. Clients that wait for events of other spaces need not examine these events.
public struct SpacesWithNews: Sendable {
    private static let limit = 8

    /// The first spaces, at most `limit`. Nearly always there is only one.
    private var names: ContiguousArray<[UInt8]> = []
    private var areMore = false

    fileprivate mutating func note(_ space: UnsafeRawBufferPointer) {
        guard !areMore else { return }
        for name in names where name.withUnsafeBytes({ $0.isSame(as: space) }) { return }
        if names.count < Self.limit { names.append([UInt8](space)) } else { areMore = true }
    }

    /// Whether any template in the index may match one of the events.
    public func concern(_ index: TemplateIndex) -> Bool {
        !index.isEmpty && (areMore || names.contains(where: index.knows(space:)))
    }
}

/// Writes into memory that has enough room.
private struct MemoryCursor {
    private let memory: UnsafeMutableRawBufferPointer
    private(set) var offset: Int

    init(_ memory: UnsafeMutableRawBufferPointer, at offset: Int) {
        self.memory = memory
        self.offset = offset
    }

    @inline(__always)
    mutating func write<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number) {
        memory.storeBytes(of: number.littleEndian, toByteOffset: offset, as: Number.self)
        offset += MemoryLayout<Number>.size
    }

    @inline(__always)
    mutating func write(_ bytes: UnsafeRawBufferPointer) {
        guard bytes.count > 0 else { return }
        UnsafeMutableRawBufferPointer(rebasing: memory[offset...]).copyMemory(from: bytes)
        offset += bytes.count
    }

    /// Writes a varint length, then the bytes.
    @inline(__always)
    mutating func writePrefixed(_ bytes: UnsafeRawBufferPointer) {
        var length = UInt64(bytes.count)
        while length >= 0x80 {
            write(UInt8(truncatingIfNeeded: length) | 0x80)
            length >>= 7
        }
        write(UInt8(length))
        write(bytes)
    }
}
