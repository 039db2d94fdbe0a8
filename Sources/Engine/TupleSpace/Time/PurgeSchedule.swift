import ByteCoding

/// Decides when the cluster forgets its history, so that a removed tuple leaves all disks within a week, however little is written.
///
/// Each period of two days begins with a purge, which drops the events from before the previous purge. Every server then takes a snapshot, and
/// compacts its log up to the previous purge. Servers keep two snapshots, so a tuple is gone after three purges.
package struct PurgeSchedule: Sendable, Equatable {
    /// A cluster that was off for long makes up for this many purges.
    private static let maximumOwed: UInt64 = 3
    /// The lease time between such purges, in which subscribers can catch up.
    private static let pauseMilliseconds: UInt64 = 10_000

    /// The log indices of the last two purges; 0 if there were none.
    package private(set) var last: UInt64 = 0
    package private(set) var previous: UInt64 = 0
    /// The last period that was counted. A clock that wavers at the start of a period must not count it twice.
    private var counted: UInt64 = 0
    private var owed: UInt64 = 0
    private var notBefore: UInt64 = 0

    /// The lease time of the next purge that is owed; nil if there is none.
    var deadline: UInt64? { owed > 0 ? notBefore : nil }

    /// Whether the state still has events that would be gone if the cluster had not been off.
    package var isBehind: Bool { owed > 1 }

    /// How many periods begin between two wall stamps.
    func periods(from old: UInt64, to new: UInt64) -> UInt64 {
        let (first, second) = (old / Limits.purgeMilliseconds, new / Limits.purgeMilliseconds)
        return old > 0 && second > first && second != counted ? second - first : 0
    }

    /// Follows the clocks of a log entry.
    /// - Returns: whether this entry is a purge.
    mutating func advance(from old: UInt64, to new: UInt64, leaseTime: UInt64, at index: UInt64) -> Bool {
        let begun = periods(from: old, to: new)
        if begun > 0 {
            owed = min(owed + begun, Self.maximumOwed)
            counted = new / Limits.purgeMilliseconds
        }
        guard owed > 0, leaseTime >= notBefore else { return false }
        owed -= 1
        notBefore = min(leaseTime, .max - Self.pauseMilliseconds) + Self.pauseMilliseconds
        previous = last
        last = index
        return true
    }

    init() {}

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        last = try reader.readUInt64("purge")
        previous = try reader.readUInt64("purge")
        counted = try reader.readUInt64("period")
        owed = try reader.readUInt64("owed purges")
        notBefore = try reader.readUInt64("time of the next purge")
        guard previous <= last, owed <= Self.maximumOwed else { throw MalformedBytes("purges", at: 0) }
    }

    func encode(into writer: inout ByteWriter) {
        for number in [last, previous, counted, owed, notBefore] { writer.write(number) }
    }
}

extension StateMachine {
    /// Whether an entry with this wall stamp would begin a new period. An idle leader must then propose one.
    package func beginsPurgePeriod(at time: UInt64) -> Bool {
        featureLevel >= FeatureLevels.purges
            && purges.periods(from: wallStamp, to: min(time, Self.highestWallStamp)) > 0
    }

    /// Call this before `wallStamp` becomes `time`.
    mutating func purgeIfDue(at time: UInt64) {
        guard featureLevel >= FeatureLevels.purges,
            purges.advance(from: wallStamp, to: time, leaseTime: leaseTime, at: appliedIndex)
        else { return }
        ring.purge(before: purges.previous)
    }
}
