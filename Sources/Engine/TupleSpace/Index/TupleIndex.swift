import ByteCoding

/// An index of the visible tuples by each field, and by the number of fields.
///
/// The tuples that the `DiskRule` includes are *movable*, and have lists of their own. So the lists of the resident tuples are the same on every
/// server, even where hashes collide.
struct TupleIndex: Sendable {
    /// The postings of restored tuples, on their way into the index.
    struct Gathered: Sendable {
        fileprivate var resident = GatheredPostings()
        fileprivate var movable = GatheredPostings()
    }

    private var fields = PostingIndex()
    /// By `FileKeys`, so that a list here continues the list in the tuple file.
    private var movable = PostingIndex()
    /// Keyed by (space, number of fields, whether movable). Different triples have different keys, so the counts are exact.
    private var shapes = PostingIndex()

    /// Spreads the bits of a number. Different numbers stay different.
    private static func spread(_ number: UInt64) -> UInt64 {
        var hash = StableHash()
        hash.mix(number)
        return hash.value
    }

    private static func shape(_ space: UInt16, _ arity: Int, isMovable: Bool = false) -> UInt64 {
        spread((isMovable ? 1 << 32 : 0) | UInt64(space) << 8 | UInt64(truncatingIfNeeded: arity))
    }

    /// - Parameter keys: of the tuple's fields and its shape, by `FieldKeys.with`.
    @inline(__always)
    mutating func insert(
        _ id: UInt64, _ tuple: UnsafeRawBufferPointer, keys: UnsafeBufferPointer<UInt64>, in space: UInt16,
        of spaces: borrowing SpaceTable
    ) {
        guard !spaces.rules[Int(space)].includes(tuple) else {
            return insert(id, movable: tuple, in: space, named: spaces.names[Int(space)])
        }
        for i in 0..<keys.count - 1 { fields.insert(keys[i], id) }
        shapes.insert(Self.shape(space, keys.count - 1), id)
    }

    mutating func insert(_ id: UInt64, movable tuple: UnsafeRawBufferPointer, in space: UInt16, named name: [UInt8]) {
        name.withUnsafeBytes { name in FileKeys.forEach(of: tuple, in: name) { movable.insert(Self.spread($0), id) } }
        shapes.insert(Self.shape(space, EncodedTuple.arity(tuple), isMovable: true), id)
    }

    /// Inserts many tuples. The keys of their fields are gathered: call `add` in the end.
    mutating func insert(_ batch: UnindexedTuples, gathering postings: inout Gathered) {
        var start = 0
        var byShape: [PostingGroups.Entry] = []
        byShape.reserveCapacity(batch.count)
        for tuple in batch.tuples {
            if tuple.isMovable {
                for place in start..<tuple.end {
                    postings.movable.add(Self.spread(batch.keys[place]), tuple.id, for: &movable)
                }
            } else {
                // The last key is that of the shape.
                for place in start..<tuple.end - 1 { postings.resident.add(batch.keys[place], tuple.id, for: &fields) }
            }
            let shape = Self.shape(tuple.space, tuple.end - start - 1, isMovable: tuple.isMovable)
            byShape.append(.init(key: shape, id: tuple.id))
            start = tuple.end
        }
        var groups = PostingGroups()
        byShape.withUnsafeMutableBufferPointer { groups.move($0, to: &shapes) }
    }

    mutating func add(_ postings: inout Gathered) {
        postings.resident.move(to: &fields)
        postings.movable.move(to: &movable)
    }

    @inline(__always)
    mutating func remove(
        _ id: UInt64, _ tuple: UnsafeRawBufferPointer, in space: UInt16, of spaces: borrowing SpaceTable
    ) {
        let isMovable = spaces.rules[Int(space)].includes(tuple)
        spaces.names[Int(space)].withUnsafeBytes { name in
            guard !isMovable else {
                return FileKeys.forEach(of: tuple, in: name) { movable.remove(Self.spread($0), id) }
            }
            FieldKeys.with(tuple: tuple, space: name) { keys in
                for i in 0..<keys.count - 1 { fields.remove(keys[i], id) }
            }
        }
        shapes.remove(Self.shape(space, EncodedTuple.arity(tuple), isMovable: isMovable), id)
    }

    func count(space: UInt16, arity: Int) -> Int {
        shapes.count(Self.shape(space, arity)) + shapes.count(Self.shape(space, arity, isMovable: true))
    }

    /// - Parameter key: one of the `FileKeys`.
    func movable(under key: UInt64) -> PostingIndex.Posting { movable[Self.spread(key)] }

    /// Like `candidates`, for the tuples of both kinds together. Only searches below `FeatureLevels.disk` go by this.
    func shortestLists(
        _ template: UnsafeRawBufferPointer, space: UnsafeRawBufferPointer, _ number: UInt16
    ) -> (resident: PostingIndex.Posting, movableKey: UInt64) {
        var scan = ByteScan(template)
        let arity = Int(truncatingIfNeeded: scan.varint())
        let keys = FieldKeys(space: space, arity: arity)
        var (best, fewest) = ((shapes[Self.shape(number, arity)], keys.shape), Int.max)
        for position in 0..<arity where fewest > 1 && EncodedTemplate.skipUnlessLiteral(&scan) {
            var again = scan
            let (resident, key) = (
                fields[keys.literal(&scan, at: position)], FileKeys.key(&again, keys, at: position).key
            )
            let count = resident.count + movable.count(Self.spread(key))
            if count < fewest { (best, fewest) = ((resident, key), count) }
        }
        return best
    }

    /// The resident tuples that may match: those under the literal with the fewest ids (the first such literal), or those of the shape if there is no
    /// literal.
    func candidates(
        _ template: UnsafeRawBufferPointer, space: UnsafeRawBufferPointer, _ number: UInt16
    ) -> PostingIndex.Posting {
        var best: (key: UInt64, count: Int)?
        EncodedTemplate.forEachLiteral(template, space: space) { key, _ in
            let count = fields.count(key)
            if best.map({ count < $0.count }) ?? true { best = (key, count) }
            // With at most one candidate, looking at other literals is useless.
            return count > 1
        }
        guard let best else { return shapes[Self.shape(number, EncodedTuple.arity(template))] }
        return best.count == 0 ? .none : fields[best.key]
    }
}

/// Restored tuples that still have to be indexed, with their keys.
public struct UnindexedTuples: Sendable {
    var tuples: ContiguousArray<(id: UInt64, space: UInt16, isMovable: Bool, end: Int)> = []
    var keys: ContiguousArray<UInt64> = []

    var count: Int { tuples.count }

    init() {}

    /// Creates an empty batch with room for a little more than another one has.
    init(like other: Self) {
        tuples.reserveCapacity(other.tuples.count + other.tuples.count / 8)
        keys.reserveCapacity(other.keys.count + other.keys.count / 8)
    }

    /// Keeps the memory.
    mutating func removeAll() {
        tuples.removeAll(keepingCapacity: true)
        keys.removeAll(keepingCapacity: true)
    }
}
