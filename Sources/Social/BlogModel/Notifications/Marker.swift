import TupleSpace

/// How far a user has read a timeline, on any device: `(timeline, last read id, version)`. The tuple's id tells when.
package struct Marker: Equatable, Sendable {
    package enum Timeline: String, Sendable, CaseIterable {
        case home, notifications
    }

    package var tuple: TupleID
    package var timeline: Timeline
    package var lastRead: TupleID
    /// The same as in the tuple. Servers of earlier releases store the number that an app sent: see `NotificationNumbers`.
    package let written: TupleID
    /// Counts from 1 with each change.
    package var version: Int

    package init?(_ record: PersonalRecord, _ tuple: TupleID) {
        guard record.kind == .marker, record.isWellFormed, let last = record[.lastRead].tupleID,
            let timeline = record[.timeline].text.flatMap(Timeline.init), let version = record[.version].int
        else { return nil }
        self.tuple = tuple
        self.timeline = timeline
        written = last
        self.version = version
        // Nobody has read a notification that is newer than the marker.
        lastRead =
            timeline == .notifications
            ? min(NotificationNumbers.lastID(inSecond: last.rawValue).tuple, max(last, tuple)) : last
    }

    package static func record(of name: AccountName, _ timeline: Timeline, _ last: TupleID, version: Int)
        -> PersonalRecord
    {
        PersonalRecord.marker(
            by: name, timeline: .string(timeline.rawValue), lastRead: .id(last), version: .int(Int64(version)))
    }
}
