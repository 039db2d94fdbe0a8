/// A stored schedule and its next run, for the calendar of a server. Times are ms since 1970. Any program may have written them.
package struct ScheduleState: Sendable {
    package struct Tick: Sendable {
        var id: TupleID
        package var due: UInt64
        package var written: UInt64
    }

    /// Records which local time a tick stands for. It is outdated once that tick has run.
    package struct Mark: Equatable, Sendable {
        package var due: UInt64
        /// Counted as if it were UTC.
        package var local: UInt64
        /// The edition of the zone's rules.
        package var edition: String

        package init(due: UInt64, local: UInt64, edition: String) {
            (self.due, self.local, self.edition) = (due, local, edition)
        }
    }

    package var queue: String
    package var id: TupleID
    package var name: String
    package var cron: String
    package var zone: String
    /// The earliest first. There should be one.
    package var ticks: [Tick] = []
    package var mark: Mark?

    /// A repair is done only if this is still the same.
    var digest: String {
        let parts: [String] = [cron, zone, mark?.edition ?? "", "\(mark?.due ?? 0)"] + ticks.map(\.id.description)
        return String(CallerCounts.key(Array(parts.joined(separator: "\n").utf8)))
    }

    /// The request that leaves this schedule with exactly one tick.
    /// - Parameter mark: nil keeps the present one.
    package func repair(due: UInt64, mark: Mark?) -> JobRequest {
        let arguments: JobFields = [
            "id": .decimal(id), "seen": .string(digest), "due": .int(Int64(clamping: due)),
            "local": mark.map { .int(Int64(clamping: $0.local)) }, "edition": mark.map { .string($0.edition) },
        ]
        return JobRequest(.repair, queue: queue, arguments)
    }
}
