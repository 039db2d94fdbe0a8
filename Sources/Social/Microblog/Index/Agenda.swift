import TupleSpace

/// Items by the time at which they are due.
struct Agenda: Sendable {
    /// Milliseconds since 1970.
    private var times = IDList()
    private var items: [UInt64: Set<UInt64>] = [:]

    mutating func add(_ item: UInt64, at time: UInt64) {
        if items[time] == nil { times.insert(time) }
        items[time, default: []].insert(item)
    }

    mutating func remove(_ item: UInt64, at time: UInt64) {
        items[time]?.remove(item)
        guard items[time]?.isEmpty ?? false else { return }
        items[time] = nil
        times.remove(time)
    }

    /// The items that are due by now, earliest first.
    func due(at now: UInt64, limit: Int = 1_000) -> [(item: UInt64, time: UInt64)] {
        var due: [(item: UInt64, time: UInt64)] = []
        times.forEach(below: now + 1, newestFirst: false) { time in
            for item in items[time] ?? [] { due.append((item, time)) }
            return due.count < limit
        }
        return due
    }
}
