import ByteCoding

/// A time of the monotonic clock, for the deadlines of connections.
///
/// The compiler does not know the layout of `ContinuousClock.Instant`. A type that contains one is copied and compared through the runtime, and
/// for `HTTPConnectionState` that costs a tenth of a cheap request.
package struct ConnectionTime: Comparable, Sendable {
    private let nanoseconds: Int64

    package static var now: ConnectionTime { ConnectionTime(nanoseconds: Int64(MachineClock.monotonicNanoseconds)) }

    package static func < (left: Self, right: Self) -> Bool { left.nanoseconds < right.nanoseconds }

    package static func + (time: Self, span: Duration) -> Self {
        let (seconds, attoseconds) = span.components
        return Self(nanoseconds: time.nanoseconds + seconds * 1_000_000_000 + attoseconds / 1_000_000_000)
    }

    package static func - (later: Self, earlier: Self) -> Duration {
        .nanoseconds(later.nanoseconds - earlier.nanoseconds)
    }
}
