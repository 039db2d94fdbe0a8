import BlogModel

/// Counts requests of the last minutes, so that nobody makes this server send too many to other instances.
struct RecentRequests: Sendable {
    /// The number of different reasons for requests that are remembered.
    private static let limit = 10_000

    private struct Entry: Sendable {
        /// The times of the requests.
        var times: [WallTime]
        /// When the last of them no longer counts.
        var end: WallTime
    }

    /// By the hash of the reason, which may be a long address.
    private var entries: [Int: Entry] = [:]
    /// Before this time, the table is too full for another reason.
    private var fullUntil: WallTime = .epoch

    /// Notes a request.
    /// - Parameter reason: requests for the same reason are counted together.
    /// - Returns: false if there were too many, so that this one must not be sent.
    mutating func add(_ reason: String, upTo limit: Int, within period: TimeSpan, at now: WallTime) -> Bool {
        if entries.count >= Self.limit {
            guard now >= fullUntil else { return false }
            entries = entries.filter { $0.value.end > now }
            guard entries.count < Self.limit else {
                fullUntil = entries.values.reduce(.distantFuture) { min($0, $1.end) }
                return false
            }
        }
        let recent = (entries[reason.hashValue]?.times ?? []).filter { $0 + period > now }
        guard recent.count < limit else { return false }
        entries[reason.hashValue] = Entry(times: recent + [now], end: now + period)
        return true
    }
}
