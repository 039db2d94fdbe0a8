import BlogModel
import TupleSpace

/// Items by the time at which they are due.
package final class Agenda: IndexTable {
    /// The keys of `items` in order, as milliseconds.
    @exclusivity(unchecked) private var times = IDList()
    @exclusivity(unchecked) private var items: [WallTime: Set<TupleID>] = [:]

    func add(_ item: TupleID, at time: WallTime) {
        if items[time] == nil { times.insert(time.milliseconds) }
        items[time, default: []].insert(item)
    }

    func remove(_ item: TupleID, at time: WallTime) {
        items[time]?.remove(item)
        guard items[time]?.isEmpty ?? false else { return }
        items[time] = nil
        times.remove(time.milliseconds)
    }

    /// The items that are due by now, earliest first.
    package func due(at now: WallTime, limit: Int = 1_000) -> [(item: TupleID, time: WallTime)] {
        var due: [(item: TupleID, time: WallTime)] = []
        times.forEach(below: now.milliseconds + 1, newestFirst: false) { milliseconds in
            let time = WallTime(milliseconds: milliseconds)
            for item in items[time] ?? [] { due.append((item, time)) }
            return due.count < limit
        }
        return due
    }
}
