import TupleSpace

/// An ascending set of tuples' ids, in memory.
package struct SortedIDs: Sendable {
    private var ids = IDList()

    var count: Int { ids.count }
    var isEmpty: Bool { ids.isEmpty }
    var newest: TupleID? { ids.newest.map { TupleID($0) } }

    mutating func insert(_ id: TupleID) { ids.insert(id.rawValue) }
    mutating func remove(_ id: TupleID) { ids.remove(id.rawValue) }

    /// Calls `visit` with the ids strictly between the bounds, until it returns false.
    package func forEach(above: TupleID? = nil, below: TupleID? = nil, newestFirst: Bool, _ visit: (TupleID) -> Bool) {
        ids.forEach(above: above?.rawValue, below: below?.rawValue, newestFirst: newestFirst) { visit(TupleID($0)) }
    }
}
