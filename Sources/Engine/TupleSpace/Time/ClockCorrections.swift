/// How far the time in ids is ahead of the cluster's time, and from which ids on.
///
/// Ids contain the time, and always ascend. If a wrong clock has moved them into the future, later ids cannot go back. So all servers remember how
/// far the following ids are ahead, and subtract this wherever they show or compare times.
public struct ClockCorrections: Equatable, Sendable {
    /// A correction that applies to all ids from `start` until the next entry.
    struct Entry: Equatable, Sendable {
        /// The upper 48 bits of the first id.
        var start: UInt64
        /// Milliseconds that ids are ahead of the cluster's time.
        var ahead: UInt64
    }

    /// In ascending order of their starts.
    private(set) var entries: [Entry] = []

    public init() {}

    /// Creates the corrections from a `list`. Leaves out entries that cannot follow the earlier ones.
    public init(_ list: [(firstID: TupleID, aheadMilliseconds: UInt64)]) {
        for (first, ahead) in list {
            _ = restore(Entry(start: first.milliseconds, ahead: ahead), lastID: .max)
        }
    }

    /// The first id of each correction, and how far ids are ahead from there until the next correction.
    public var list: [(firstID: TupleID, aheadMilliseconds: UInt64)] {
        entries.map { (TupleID($0.start << 16), $0.ahead) }
    }

    /// How far new ids are ahead, in milliseconds.
    public var ahead: UInt64 { entries.last?.ahead ?? 0 }

    /// The upper 48 bits of the ids of new tuples. They are never below the start of the newest entry, even if the time goes back a little.
    func idTime(at time: UInt64) -> UInt64 {
        guard let newest = entries.last else { return time }
        return min(max(time + newest.ahead, newest.start), StateMachine.highestWallStamp)
    }

    /// When a tuple with this id was written, in milliseconds since 1970.
    public func time(of id: TupleID) -> UInt64 {
        let time = id.milliseconds
        // Nearly always there are no entries, or the newest one applies.
        guard let entry = entries.last(where: { $0.start <= time }) else { return time }
        return time - entry.ahead
    }

    /// The lowest id of tuples that were written at this time or later. Ids from the time of a wrong clock may be among them.
    public func firstID(at time: UInt64) -> TupleID {
        var end = UInt64.max >> 16
        for entry in entries.reversed() {
            let (start, overflow) = time.addingReportingOverflow(entry.ahead)
            if overflow || start >= entry.start { return TupleID(min(start, end) << 16) }
            end = entry.start - 1
        }
        return TupleID(min(time, end) << 16)
    }

    // MARK: - In the state machine

    /// How far the last id must be ahead before a correction is made. Correct clocks differ by less.
    static let leastMilliseconds: UInt64 = 1_000
    /// The more corrections there are, the larger the next one must be. This alone bounds their number below `Limits.clockCorrections`.
    private static let entriesPerDoubling = 64

    /// Adapts the corrections before new tuples are written at `time`.
    mutating func follow(_ time: UInt64, after lastID: UInt64) {
        let last = lastID >> 16
        let least = Self.leastMilliseconds << UInt64(entries.count / Self.entriesPerDoubling)
        if ahead > 0, time > last {
            // No tuple was written for so long that the time has passed the last id.
            add(Entry(start: last + 1, ahead: 0), after: last)
        } else if last > time + ahead, last - time - ahead > least, last < StateMachine.highestWallStamp {
            add(Entry(start: last + 1, ahead: last + 1 - time), after: last)
        }
    }

    private mutating func add(_ entry: Entry, after last: UInt64) {
        // If no id has been created since the newest entry, that entry is not needed.
        if let newest = entries.last, newest.start > last { entries.removeLast() }
        if entry.ahead != ahead { entries.append(entry) }
    }

    /// Restores an entry from a snapshot.
    /// - Returns: false if the entry cannot follow the others.
    mutating func restore(_ entry: Entry, lastID: UInt64) -> Bool {
        guard entry.start > entries.last?.start ?? 0, entry.start <= lastID >> 16 + 1, entry.ahead <= entry.start,
            entry.ahead != ahead, entries.count < Limits.clockCorrections
        else { return false }
        entries.append(entry)
        return true
    }
}
