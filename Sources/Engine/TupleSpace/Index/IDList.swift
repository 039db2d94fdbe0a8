/// An ascending set of tuple ids, for indexes in other modules. Adding at the end and removing at the beginning is cheap at any size.
package struct IDList: Sendable {
    private var ids = OrderedChunks<UInt64>()

    package init() {}

    package var count: Int { ids.count }
    package var isEmpty: Bool { ids.isEmpty }
    package var newest: UInt64? { ids.last }

    package func contains(_ id: UInt64) -> Bool {
        var isPresent = false
        ids.forEach(above: id > .min ? id - 1 : nil) { next in
            isPresent = next == id
            return false
        }
        return isPresent
    }

    var ascending: [UInt64] {
        var all: [UInt64] = []
        ids.forEach(above: nil, below: nil) { id in
            all.append(id)
            return true
        }
        return all
    }

    package mutating func insert(_ id: UInt64) { ids.insert(id) }

    @discardableResult
    package mutating func remove(_ id: UInt64) -> Bool { ids.remove(id) }

    /// Calls `visit` with the ids strictly between the bounds, until it returns false.
    package func forEach(
        above lower: UInt64? = nil, below upper: UInt64? = nil, newestFirst: Bool, _ visit: (UInt64) -> Bool
    ) {
        ids.forEach(above: lower, below: upper, descending: newestFirst, visit)
    }
}
