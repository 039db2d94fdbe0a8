/// A length of time between two `WallTime`s, or of a lease: whole milliseconds, never negative.
///
/// `Duration` is for sleeping and measuring with the monotonic clock. It is signed and has 128 bits, so each
/// conversion to a stored number would need a division, and could trap.
@usableFromInline
package struct TimeSpan: Comparable, Sendable {
    @usableFromInline package let milliseconds: UInt64

    @inlinable package init(milliseconds: UInt64) { self.milliseconds = milliseconds }

    /// Rounds down. A negative duration becomes zero.
    package init(_ duration: Duration) { milliseconds = UInt64(max(0, duration / .milliseconds(1))) }

    @inlinable package static var zero: TimeSpan { TimeSpan(milliseconds: 0) }
    @inlinable package static func milliseconds(_ count: some BinaryInteger) -> TimeSpan {
        TimeSpan(milliseconds: UInt64(count))
    }
    @inlinable package static func seconds(_ count: some BinaryInteger) -> TimeSpan { milliseconds(count) * 1_000 }
    @inlinable package static func minutes(_ count: some BinaryInteger) -> TimeSpan { seconds(count) * 60 }
    @inlinable package static func hours(_ count: some BinaryInteger) -> TimeSpan { minutes(count) * 60 }
    @inlinable package static func days(_ count: some BinaryInteger) -> TimeSpan { hours(count) * 24 }

    @inlinable package var wholeSeconds: UInt64 { milliseconds / 1_000 }
    @inlinable package var wholeMinutes: UInt64 { wholeSeconds / 60 }
    @inlinable package var wholeHours: UInt64 { wholeMinutes / 60 }
    @inlinable package var wholeDays: UInt64 { wholeHours / 24 }

    package var duration: Duration { .milliseconds(milliseconds) }

    @inlinable package static func + (a: TimeSpan, b: TimeSpan) -> TimeSpan {
        TimeSpan(milliseconds: a.milliseconds + b.milliseconds)
    }

    /// Zero if `b` is longer.
    package static func - (a: TimeSpan, b: TimeSpan) -> TimeSpan {
        TimeSpan(milliseconds: a.milliseconds - min(a.milliseconds, b.milliseconds))
    }

    @inlinable package static func * (span: TimeSpan, factor: UInt64) -> TimeSpan {
        TimeSpan(milliseconds: span.milliseconds * factor)
    }

    @inlinable package static func / (span: TimeSpan, divisor: UInt64) -> TimeSpan {
        TimeSpan(milliseconds: span.milliseconds / divisor)
    }

    @inlinable package static func == (a: TimeSpan, b: TimeSpan) -> Bool { a.milliseconds == b.milliseconds }
    @inlinable package static func < (a: TimeSpan, b: TimeSpan) -> Bool { a.milliseconds < b.milliseconds }
}
