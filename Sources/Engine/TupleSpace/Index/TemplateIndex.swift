import ByteCoding

/// An index of watchers and subscribers, which wait for tuples outside of the replicated state. An event examines only those that may match. The
/// index's owner gives each a number, and matches come in ascending order of these numbers.
///
/// An entry is under the literal of its template that has the fewest entries. Without a literal it is under its space and number of fields, and
/// without a template under its space.
public struct TemplateIndex: Sendable {
    /// A fixed type, because a generic one was three times slower: generic code of another module is not specialised.
    public typealias Key = UInt64

    private struct Entry: Sendable {
        var bucket: UInt64
        /// The index within the bucket.
        var place: Int
        var space: UInt64
        var filter: EventFilter
    }

    private var entries: [Key: Entry] = [:]
    private var buckets: [UInt64: [Key]] = [:]
    /// The number of entries for each space. Most events belong to spaces without any.
    private var spaces = KeyTable()

    public init() {}

    public var count: Int { entries.count }
    public var isEmpty: Bool { entries.isEmpty }

    /// Whether there is an entry for the space.
    func knows(space: [UInt8]) -> Bool { space.withUnsafeBytes { spaces[FieldKeys.whole($0)] > 0 } }

    /// Adds a filter, or replaces the one with the same key.
    public mutating func insert(_ key: Key, _ filter: EventFilter) {
        remove(key)
        let space = filter.space.withUnsafeBytes { FieldKeys.whole($0) }
        let bucket = bucket(filter)
        let entry = Entry(bucket: bucket, place: buckets[bucket]?.count ?? 0, space: space, filter: filter)
        entries[key] = entry
        spaces.set(space, spaces[space] + 1)
        buckets[entry.bucket, default: []].append(key)
    }

    private func bucket(_ filter: EventFilter) -> UInt64 {
        filter.space.withUnsafeBytes { space in
            guard let template = filter.template else { return FieldKeys.whole(space) }
            return template.withUnsafeBytes { template in
                var best: (key: UInt64, count: Int)?
                EncodedTemplate.forEachLiteral(template, space: space) { key, _ in
                    let count = buckets[key]?.count ?? 0
                    if best.map({ count < $0.count }) ?? true { best = (key, count) }
                    return count > 0
                }
                return best?.key ?? FieldKeys(space: space, arity: EncodedTuple.arity(template)).shape
            }
        }
    }

    public mutating func remove(_ key: Key) {
        guard let entry = entries.removeValue(forKey: key) else { return }
        let others = spaces[entry.space] - 1
        if others > 0 { spaces.set(entry.space, others) } else { spaces.remove(entry.space) }
        // The order within a bucket does not matter, because matches are sorted.
        if let last = buckets[entry.bucket]?.popLast(), last != key {
            buckets[entry.bucket]?[entry.place] = last
            entries[last]?.place = entry.place
        } else if entry.place == 0 {
            buckets[entry.bucket] = nil
        }
    }

    /// The keys of all entries whose filter matches, in ascending order.
    public func matches(_ event: EventView) -> [Key] {
        candidates(for: event).filter { entries[$0]?.filter.matches(event) == true }
    }

    /// The keys of the entries that an event must be compared with, in ascending order.
    package func candidates(for event: EventView) -> [Key] {
        var keys: [Key] = []
        forEachBucket(for: event) { keys += $0 }
        if keys.count > 1 { keys.sort() }
        return keys
    }

    private func forEachBucket(for event: EventView, _ visit: ([Key]) -> Void) {
        guard !isEmpty else { return }
        let space = FieldKeys.whole(event.space)
        guard spaces[space] > 0 else { return }
        if let keys = buckets[space] { visit(keys) }
        FieldKeys.with(tuple: event.tuple, space: event.space) { fields in
            for field in fields { if let keys = buckets[field] { visit(keys) } }
        }
    }
}
