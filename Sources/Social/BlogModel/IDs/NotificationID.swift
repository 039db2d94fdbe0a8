import TupleSpace

/// A notification's id, which is the same on all servers.
///
/// Notifications are derived from tuples, and each takes the id of the tuple that caused it: a favourite, a post, an
/// edit. Only the end of a poll has no tuple, and gets a synthetic id. So these ids sort by time among those of tuples.
/// Apps see shorter numbers instead: see `NotificationNumbers`.
package struct NotificationID: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The notification's place in the order of tuples, which pages and markers use. Except at the end of a poll, this
    /// tuple is its cause.
    package let tuple: TupleID

    @inlinable package init(_ tuple: TupleID) { self.tuple = tuple }

    /// - Parameter pollEnd: the lowest id of the millisecond in which the poll of `post` ends.
    package init(pollEnd: TupleID, post: TupleID) {
        tuple = TupleID(syntheticAt: pollEnd, discriminator: post.milliseconds ^ post.rawValue)
    }

    @inlinable package init(rawValue: UInt64) { tuple = TupleID(rawValue) }
    @inlinable package var rawValue: UInt64 { tuple.rawValue }

    @inlinable package static var zero: Self { Self(.zero) }
    @inlinable package static var max: Self { Self(.max) }
    @inlinable package var next: Self { Self(tuple.next) }
    @inlinable package var previous: Self { Self(tuple.previous) }

    @inlinable package static func == (one: Self, other: Self) -> Bool { one.tuple == other.tuple }
    @inlinable package static func < (one: Self, other: Self) -> Bool { one.tuple < other.tuple }
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }
    package var description: String { tuple.description }
}
