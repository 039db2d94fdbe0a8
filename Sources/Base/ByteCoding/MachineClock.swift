#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#else
import Darwin
#endif

/// This machine's clocks. The replicated state never depends on them, and times for people come from `ClusterClock`.
public enum MachineClock {
    /// The wall clock, in milliseconds since 1970. It may be wrong, and it can be set back.
    public static var wallMilliseconds: UInt64 { nanoseconds(CLOCK_REALTIME) / 1_000_000 }

    /// The monotonic clock, in nanoseconds since an unknown time. It cannot be set.
    public static var monotonicNanoseconds: UInt64 { nanoseconds(CLOCK_MONOTONIC) }

    private static func nanoseconds(_ clock: clockid_t) -> UInt64 {
        var time = timespec()
        guard clock_gettime(clock, &time) == 0 else { return 0 }
        return UInt64(max(0, time.tv_sec)) * 1_000_000_000 + UInt64(max(0, time.tv_nsec))
    }
}
