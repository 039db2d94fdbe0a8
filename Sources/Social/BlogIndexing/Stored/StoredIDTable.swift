import TupleSpace

/// A value of a fixed size for each id, such as that of a post, in the index file.
struct StoredIDTable<ID: StoredKey, Value: BitwiseCopyable & Sendable> {
    private struct Row: FlatRow {
        var key: UInt64
        var value: Value
    }

    private let rows = StoredTable<Row>()

    var count: Int { rows.count }
    var isEmpty: Bool { rows.isEmpty }
    /// For a `StoredGroup`.
    var part: any StoredPart { rows }

    subscript(id: ID) -> Value? {
        get { rows[id.bits]?.value }
        nonmutating set {
            if let newValue { rows.set(Row(key: id.bits, value: newValue)) } else { rows.remove(id.bits) }
        }
    }

    func removeValue(forKey id: ID) -> Value? { rows.remove(id.bits)?.value }

    /// The entries with the highest ids between the bounds, which are excluded. The highest comes first.
    func newest(_ limit: Int, above: ID?, below: ID?) -> [(id: ID, value: Value)] {
        let (above, below) = (above?.bits, below?.bits)
        guard above != .max, below != 0 else { return [] }
        var found: [(id: ID, value: Value)] = []
        found.reserveCapacity(min(limit, count))
        rows.forEach(from: above.map { $0 + 1 } ?? 0, to: below.map { $0 - 1 } ?? .max, descending: true) { row in
            guard found.count < limit else { return false }
            found.append((ID(bits: row.key), row.value))
            return true
        }
        return found
    }

    /// The lowest ids above this one.
    func oldest(_ limit: Int, above id: ID) -> [ID] {
        guard id.bits < .max else { return [] }
        var found: [ID] = []
        rows.forEach(from: id.bits + 1, to: .max) { row in
            guard found.count < limit else { return false }
            found.append(ID(bits: row.key))
            return true
        }
        return found
    }

    /// Calls `visit` with all ids and their values, in ascending order. This reads the whole table from the file.
    func forEach(_ visit: (ID, Value) -> Void) { rows.forEach { visit(ID(bits: $0.key), $0.value) } }
}

extension StoredIDTable where Value == Int {
    /// Adds to a count. A count of 0 has no row.
    /// - Returns: the new count.
    @discardableResult
    func add(_ step: Int, to id: ID) -> Int {
        let count = (self[id] ?? 0) + step
        self[id] = count == 0 ? nil : count
        return count
    }
}

/// The same table for rows that each start makes again. It stays in memory, because `IndexStore` does not look into classes.
final class UnsavedTable<Value: BitwiseCopyable & Sendable> {
    private let rows = StoredIDTable<TupleID, Value>()

    subscript(id: TupleID) -> Value? {
        get { rows[id] }
        set { rows[id] = newValue }
    }
}
