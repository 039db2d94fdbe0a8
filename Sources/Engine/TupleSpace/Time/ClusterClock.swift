import ByteCoding
import Synchronization

/// The cluster's time, as far as this server knows it. Use it to show or compare times, because the machine's own clock may be wrong.
public final class ClusterClock: Sendable {
    /// The last values from the replica.
    private struct Reading: Sendable {
        /// Milliseconds that the cluster's time is ahead of this machine's monotonic clock; nil while it is unknown.
        var ahead: Int64?
        var isCertain = true
        var corrections = ClockCorrections()
    }

    private let reading = Mutex(Reading())
    private let ownClock: @Sendable () -> UInt64

    /// - Parameter now: the clock to use until `set` is called, in milliseconds since 1970. The default is this machine's clock.
    public init(now: @escaping @Sendable () -> UInt64 = { MachineClock.wallMilliseconds }) {
        ownClock = now
    }

    /// Milliseconds since 1970.
    public var now: UInt64 {
        guard let ahead = reading.withLock({ $0.ahead }) else { return ownClock() }
        return UInt64(max(0, ahead + Self.monotonicMilliseconds))
    }

    /// The time for actions that cannot be undone; nil while this server does not know the clocks of a majority.
    public var certainNow: UInt64? { reading.withLock { $0.isCertain } ? now : nil }

    /// How far the times in ids are ahead of the cluster's time.
    public var corrections: ClockCorrections { reading.withLock { $0.corrections } }

    /// When a tuple with this id was written, in milliseconds since 1970.
    public func time(of id: TupleID) -> UInt64 { reading.withLock { $0.corrections.time(of: id) } }

    /// The lowest id of tuples that were written at this time or later.
    public func firstID(at time: UInt64) -> TupleID { reading.withLock { $0.corrections.firstID(at: time) } }

    /// - Parameter ahead: milliseconds that the cluster's time is ahead of this machine's monotonic clock; nil to go by the machine's wall clock.
    package func set(ahead: Int64?, isCertain: Bool = true, _ corrections: ClockCorrections) {
        reading.withLock { $0 = Reading(ahead: ahead, isCertain: isCertain, corrections: corrections) }
    }

    /// - Parameter now: the cluster's time in milliseconds since 1970.
    package func set(now: UInt64, _ corrections: ClockCorrections) {
        set(ahead: Int64(clamping: now) - Self.monotonicMilliseconds, corrections)
    }

    private static var monotonicMilliseconds: Int64 { Int64(MachineClock.monotonicNanoseconds / 1_000_000) }
}
