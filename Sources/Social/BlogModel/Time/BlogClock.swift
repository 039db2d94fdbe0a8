import TupleSpace

/// The cluster's clock, read as `WallTime`. Use it to show or compare times: the machine's own clock may be wrong.
@usableFromInline
package struct BlogClock: Sendable {
    @usableFromInline package let cluster: ClusterClock

    package init(_ cluster: ClusterClock = ClusterClock()) { self.cluster = cluster }

    @inlinable package var now: WallTime { WallTime(milliseconds: cluster.now) }

    /// The time for actions that cannot be undone; nil while this server does not know the clocks of a majority.
    package var certainNow: WallTime? { cluster.certainNow.map(WallTime.init(milliseconds:)) }

    /// A copy of what `time(of:)` needs, for loops that should not take the clock's lock for each id.
    package var corrections: ClockCorrections { cluster.corrections }

    /// When a tuple with this id was written.
    @inlinable package func time(of id: TupleID) -> WallTime { WallTime(milliseconds: cluster.time(of: id)) }

    /// The lowest id of tuples that were written at this time or later.
    @inlinable package func firstID(at time: WallTime) -> TupleID { cluster.firstID(at: time.milliseconds) }
}

extension ClockCorrections {
    /// When a tuple with this id was written.
    package func wallTime(of id: TupleID) -> WallTime { WallTime(milliseconds: time(of: id)) }
}
