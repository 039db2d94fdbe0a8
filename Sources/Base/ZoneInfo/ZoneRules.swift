/// The offsets of a time zone from UTC. All times are seconds since 1970, and a *local* time is counted as if it were UTC.
package struct ZoneRules: Sendable {
    /// As the tz database spells it.
    package let name: String
    /// Nil if the rules come from no file, and so never change.
    package let edition: ZoneEdition?
    let table: OffsetTable

    /// No zone changes its offset twice within twice this time.
    private static let day: Int = 86_400

    package static func fixed(_ name: String, offset: Int) -> ZoneRules {
        ZoneRules(name: name, edition: nil, table: OffsetTable(first: offset))
    }

    package func offset(at time: Int) -> Int { table.offset(at: time) }

    /// The offsets before and after a change of the clocks near a local time. They are equal if there is none.
    package func offsets(around local: Int) -> (before: Int, after: Int) {
        (offset(at: local - Self.day), offset(at: local + Self.day))
    }

    /// The moments at which clocks show a local time, earliest first: none if they skip it, and two if they repeat it.
    package func moments(showing local: Int) -> [Int] {
        let (before, after) = offsets(around: local)
        return (before == after ? [before] : [before, after]).map { local - $0 }.filter { $0 + offset(at: $0) == local }
    }

    /// The first moment at which clocks show a local time. If they skip it, the end of the gap.
    package func moment(reaching local: Int) -> Int {
        if let shown = moments(showing: local).first { return shown }
        var (low, high) = (local - Self.day, local + Self.day)
        while high - low > 1 {
            let middle = low + (high - low) / 2
            if middle + offset(at: middle) < local { low = middle } else { high = middle }
        }
        return high
    }
}
