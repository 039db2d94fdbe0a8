import ByteCoding

/// An index of the visible tuples by each field, and by the number of fields.
struct TupleIndex: Sendable {
    private var fields = PostingIndex()
    /// Keyed by (space, number of fields). The hash maps different pairs to different keys, so the counts are exact.
    private var shapes = PostingIndex()

    private static func shape(_ space: UInt16, _ arity: Int) -> UInt64 {
        var hash = StableHash()
        hash.mix(UInt64(space) << 8 | UInt64(truncatingIfNeeded: arity))
        return hash.value
    }

    /// - Parameter keys: of the tuple's fields and its shape, by `FieldKeys.with`.
    mutating func insert(_ id: UInt64, space: UInt16, keys: UnsafeBufferPointer<UInt64>) {
        for i in 0..<keys.count - 1 { fields.insert(keys[i], id) }
        shapes.insert(Self.shape(space, keys.count - 1), id)
    }

    /// Inserts many tuples. The keys of their fields are gathered: call `add` in the end.
    mutating func insert(_ batch: UnindexedTuples, gathering postings: inout GatheredPostings) {
        var start = 0
        var byShape: [PostingGroups.Entry] = []
        byShape.reserveCapacity(batch.count)
        for tuple in batch.tuples {
            // The last key is that of the shape.
            for place in start..<tuple.end - 1 { postings.add(batch.keys[place], tuple.id, for: &fields) }
            byShape.append(.init(key: Self.shape(tuple.space, tuple.end - start - 1), id: tuple.id))
            start = tuple.end
        }
        var groups = PostingGroups()
        byShape.withUnsafeMutableBufferPointer { groups.move($0, to: &shapes) }
    }

    mutating func add(_ postings: inout GatheredPostings) { postings.move(to: &fields) }

    mutating func remove(_ id: UInt64, space: UInt16, named name: [UInt8], tuple: UnsafeRawBufferPointer) {
        name.withUnsafeBytes { name in
            FieldKeys.with(tuple: tuple, space: name) { keys in
                for i in 0..<keys.count - 1 { fields.remove(keys[i], id) }
                shapes.remove(Self.shape(space, keys.count - 1), id)
            }
        }
    }

    func count(space: UInt16, arity: Int) -> Int { shapes.count(Self.shape(space, arity)) }

    /// The ids that may match: those under the literal with the fewest ids (the first such literal), or those of the shape if there is no literal.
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
    var tuples: ContiguousArray<(id: UInt64, space: UInt16, end: Int)> = []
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
