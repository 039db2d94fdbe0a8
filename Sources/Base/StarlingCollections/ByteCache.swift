/// A cache whose entries stay within a number of bytes. When it is full, it drops the half that was not used for the longest time.
public struct ByteCache<Key: Hashable, Value> {
    public typealias Entries = [Key: (value: Value, bytes: Int)]

    @usableFromInline var recent: Entries = [:]
    @usableFromInline var earlier: Entries = [:]
    @usableFromInline var recentBytes = 0
    @usableFromInline let limit: Int

    /// - Parameter limit: in bytes.
    @inlinable public init(limit: Int) { self.limit = limit }

    /// The number of entries, and their bytes. This looks at each entry.
    public var size: (count: Int, bytes: Int) {
        (recent.count + earlier.count, earlier.values.reduce(recentBytes) { $0 + $1.bytes })
    }

    /// Looks up a key, which counts as a use.
    @inlinable public mutating func value(for key: Key) -> Value? {
        if let entry = recent[key] { return entry.value }
        guard let entry = earlier.removeValue(forKey: key) else { return nil }
        _ = insert(entry, for: key)
        return entry.value
    }

    /// Replaces the key's entry. An entry that needs more than half of the limit is not kept.
    /// - Parameter bytes: the memory to which the key and the value refer, such as their strings. The cache adds the size of its own slot.
    /// - Returns: the dropped entries. There may be thousands, so a caller who holds a lock can free them after releasing it.
    @inlinable @discardableResult
    public mutating func set(_ value: Value, for key: Key, bytes: Int) -> Entries {
        recentBytes -= recent.removeValue(forKey: key)?.bytes ?? 0
        earlier[key] = nil
        let bytes = bytes + 2 * MemoryLayout<Entries.Element>.stride
        return bytes <= limit / 2 ? insert((value, bytes), for: key) : [:]
    }

    @inlinable public mutating func removeAll() { self = ByteCache(limit: limit) }

    @inlinable mutating func insert(_ entry: Entries.Value, for key: Key) -> Entries {
        var dropped: Entries = [:]
        if recentBytes + entry.bytes > limit / 2 { (dropped, earlier, recent, recentBytes) = (earlier, recent, [:], 0) }
        recent[key] = entry
        recentBytes += entry.bytes
        return dropped
    }
}

extension ByteCache: Sendable where Key: Sendable, Value: Sendable {}
