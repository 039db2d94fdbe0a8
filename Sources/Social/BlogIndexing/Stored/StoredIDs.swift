/// A set of ids in the index file.
struct StoredIDs<ID: StoredKey> {
    private struct Row: FlatRow {
        var key: UInt64
    }

    private let rows = StoredTable<Row>()

    var count: Int { rows.count }
    var isEmpty: Bool { rows.isEmpty }

    func set(_ id: ID, isPresent: Bool) { if isPresent { rows.set(Row(key: id.bits)) } else { rows.remove(id.bits) } }

    /// The lowest ids, in ascending order.
    func lowest(_ limit: Int) -> [ID] { first(limit, upTo: ID(bits: .max), descending: false) }

    /// The highest ids up to this one, in descending order.
    func highest(_ limit: Int, upTo last: ID = ID(bits: .max)) -> [ID] { first(limit, upTo: last, descending: true) }

    private func first(_ limit: Int, upTo last: ID, descending: Bool) -> [ID] {
        var found: [ID] = []
        rows.forEach(from: 0, to: last.bits, descending: descending) { row in
            if found.count < limit { found.append(ID(bits: row.key)) }
            return found.count < limit
        }
        return found
    }
}
