import ByteCoding

/// How much of a cluster-wide table each caller uses.
struct CallerCounts: Sendable {
    private var counts = KeyTable()

    /// The key under which a caller is counted. All anonymous callers share one key.
    static func key(_ name: UnsafeRawBufferPointer) -> UInt64 {
        var hash = StableHash()
        hash.mix(name)
        return hash.value
    }

    static func key(_ name: [UInt8]) -> UInt64 { name.withUnsafeBytes(key) }

    /// The key under which a caller's memory is counted; 0 for anonymous callers.
    static func owner(_ name: UnsafeRawBufferPointer) -> UInt64 { name.isEmpty ? 0 : key(name) }

    subscript(key: UInt64) -> Int { Int(counts[key]) }

    /// Ascending by key.
    var all: [(key: UInt64, count: UInt64)] {
        var found: [(key: UInt64, count: UInt64)] = []
        counts.forEach { found.append(($0, $1)) }
        return found.sorted { $0.key < $1.key }
    }

    mutating func add(_ amount: Int, to key: UInt64) {
        let count = counts[key] &+ UInt64(amount)
        if count > 0 { counts.set(key, count) }
    }

    mutating func remove(_ amount: Int, from key: UInt64) {
        let count = counts[key]
        if count > UInt64(amount) { counts.set(key, count - UInt64(amount)) } else { counts.remove(key) }
    }
}
