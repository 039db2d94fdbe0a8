/// The monotonic time of one machine, in nanoseconds from an arbitrary origin. Never compare it between machines.
///
/// This module reads no clock. Pure code is given the time as this value: from `MachineClock` in a real server, and from
/// a virtual clock in the simulator.
public struct MonotonicTime: Hashable, Comparable, Sendable {
    public let nanoseconds: UInt64

    @inlinable public init(nanoseconds: UInt64) { self.nanoseconds = nanoseconds }
    @inlinable public static func == (a: Self, b: Self) -> Bool { a.nanoseconds == b.nanoseconds }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.nanoseconds < b.nanoseconds }
    @inlinable public func advanced(byMilliseconds ms: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: nanoseconds &+ ms &* 1_000_000)
    }
    /// The nanoseconds since `earlier`; 0 if `earlier` is later.
    @inlinable public func since(_ earlier: MonotonicTime) -> UInt64 {
        nanoseconds > earlier.nanoseconds ? nanoseconds - earlier.nanoseconds : 0
    }
    @inlinable public static var zero: MonotonicTime { MonotonicTime(nanoseconds: 0) }
}
