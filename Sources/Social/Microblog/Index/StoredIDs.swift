/// A set of ids in the index file.
struct StoredIDs {
    private struct Row: FlatRow {
        var key: UInt64
    }

    private let rows = StoredTable<Row>()

    var count: Int { rows.count }
    var isEmpty: Bool { rows.isEmpty }

    func set(_ id: UInt64, isPresent: Bool) { if isPresent { rows.set(Row(key: id)) } else { rows.remove(id) } }

    /// The lowest ids, in ascending order.
    func lowest(_ limit: Int) -> [UInt64] { first(limit, upTo: .max, descending: false) }

    /// The highest ids up to this one, in descending order.
    func highest(_ limit: Int, upTo last: UInt64 = .max) -> [UInt64] { first(limit, upTo: last, descending: true) }

    private func first(_ limit: Int, upTo last: UInt64, descending: Bool) -> [UInt64] {
        var found: [UInt64] = []
        rows.forEach(from: 0, to: last, descending: descending) { row in
            if found.count < limit { found.append(row.key) }
            return found.count < limit
        }
        return found
    }
}
