/// A point in time: milliseconds since the start of 1970, in UTC.
///
/// Subtraction saturates, because clocks go back and members can store any time: nothing is earlier than `epoch`, and
/// no span is negative. Addition traps on overflow. A time from a tuple is below 2⁶³, so any real span can be added to
/// it; none can be added to `distantFuture`.
@usableFromInline
package struct WallTime: Hashable, Comparable, BitwiseCopyable, Sendable {
    @usableFromInline package let milliseconds: UInt64

    @inlinable package init(milliseconds: UInt64) { self.milliseconds = milliseconds }
    package init(seconds: UInt64) { self = .epoch + .seconds(seconds) }

    /// The midnight with which a day begins.
    package init(dayNumber: UInt64) { self = .epoch + .days(dayNumber) }

    /// The earliest time. Records store it for “never” and “unknown”.
    @inlinable package static var epoch: WallTime { WallTime(milliseconds: 0) }
    @inlinable package static var distantFuture: WallTime { WallTime(milliseconds: .max) }

    /// Whole seconds since 1970.
    @inlinable package var seconds: UInt64 { since(.epoch).wholeSeconds }
    /// Whole days since 1970.
    @inlinable package var dayNumber: UInt64 { since(.epoch).wholeDays }

    /// The time that has passed since `earlier`; zero if that is in fact later.
    @inlinable package func since(_ earlier: WallTime) -> TimeSpan {
        TimeSpan(milliseconds: milliseconds - min(milliseconds, earlier.milliseconds))
    }

    /// The time between the two, whichever is earlier.
    package func distance(to other: WallTime) -> TimeSpan { max(since(other), other.since(self)) }

    @inlinable package static func + (time: WallTime, span: TimeSpan) -> WallTime {
        WallTime(milliseconds: time.milliseconds + span.milliseconds)
    }

    @inlinable package static func - (time: WallTime, span: TimeSpan) -> WallTime {
        WallTime(milliseconds: time.milliseconds - min(time.milliseconds, span.milliseconds))
    }

    @inlinable package static func == (a: WallTime, b: WallTime) -> Bool { a.milliseconds == b.milliseconds }
    @inlinable package static func < (a: WallTime, b: WallTime) -> Bool { a.milliseconds < b.milliseconds }
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(milliseconds) }
}

/// The milliseconds in decimal digits. Tickets and files contain this form, so it must not change.
extension WallTime: CustomStringConvertible {
    @usableFromInline package var description: String { String(milliseconds) }

    package init?(digits: some StringProtocol) {
        guard let milliseconds = UInt64(digits) else { return nil }
        self.init(milliseconds: milliseconds)
    }
}
