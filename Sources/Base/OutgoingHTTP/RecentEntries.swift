/// A table with a limited number of entries. The entry that was used least recently leaves first.
struct RecentEntries<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private let limit: Int
    private var entries: [Key: (value: Value, use: UInt64)] = [:]
    /// Counts all uses. An entry remembers the number of its last one.
    private var uses: UInt64 = 0

    init(limit: Int) { self.limit = limit }

    /// Returns the entry of a key, which counts as a use.
    mutating func use(_ key: Key) -> Value? {
        guard let value = entries[key]?.value else { return nil }
        set(value, for: key)
        return value
    }

    mutating func set(_ value: Value, for key: Key) {
        uses += 1
        entries[key] = (value, uses)
        if entries.count > limit, let oldest = entries.min(by: { $0.value.use < $1.value.use }) {
            entries[oldest.key] = nil
        }
    }

    mutating func removeAll(where isOld: (Value) -> Bool) { entries = entries.filter { !isOld($0.value.value) } }
}
