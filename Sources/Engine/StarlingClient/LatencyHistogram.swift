/// Counts durations. Every percentile is precise to one part in a thousand. The memory (250 KiB) is allocated once.
///
/// Values below 2,048 have a bucket each. Above that, every power of two is divided into 1,024 equal buckets.
public struct LatencyHistogram: Sendable {
    private static let linear: UInt64 = 2_048
    /// The longest duration in nanoseconds, which is 18 minutes. Longer ones count as this.
    private static let largest: UInt64 = 1 << 40 - 1
    private var counts = [UInt64](repeating: 0, count: 31 * 1_024 + 1_024)
    public private(set) var total: UInt64 = 0

    public init() {}

    public mutating func record(_ nanoseconds: UInt64) {
        counts[Self.bucket(of: nanoseconds)] += 1
        total += 1
    }

    /// The smallest value that `fraction` (0 to 1) of all values do not exceed, precise to one part in a thousand. Returns 0 if there are no values.
    public func value(at fraction: Double) -> UInt64 {
        guard total > 0 else { return 0 }
        let wanted = max(1, UInt64((fraction * Double(total)).rounded(.up)))
        var seen: UInt64 = 0
        for (bucket, count) in counts.enumerated() {
            seen += count
            if seen >= wanted { return Self.highest(in: bucket) }
        }
        return Self.largest
    }

    static func bucket(of value: UInt64) -> Int {
        let value = min(value, largest)
        guard value >= linear else { return Int(value) }
        let shift = 63 - value.leadingZeroBitCount - 10
        return shift * 1_024 + Int(value >> UInt64(shift))
    }

    static func highest(in bucket: Int) -> UInt64 {
        guard bucket >= Int(linear) else { return UInt64(bucket) }
        let shift = UInt64(bucket / 1_024 - 1)
        let mantissa = UInt64(bucket % 1_024 + 1_024)
        return (mantissa + 1) << shift - 1
    }
}
