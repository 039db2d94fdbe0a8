/// A row of a `StoredTable`.
protocol FlatRow: BitwiseCopyable, Sendable {
    associatedtype Key: FlatKey
    var key: Key { get }
}

typealias FlatKey = Comparable & BitwiseCopyable & Sendable

/// The first index for which `isBelow` is false; `count` if there is none.
///
/// Each step tests three places, and counts the results. A binary search would be compiled to branches, which the processor guesses wrong half of
/// the time. And the three places are read at once, which helps if they are not in the caches.
@inline(__always)
func firstIndex(among count: Int, _ isBelow: (Int) -> Bool) -> Int {
    @inline(__always)
    func one(ifBelow slot: Int) -> Int { isBelow(slot) ? 1 : 0 }
    // No place is above `count`, so nothing overflows.
    var (low, rest) = (0, count)
    while rest >= 4 {
        let (quarter, before) = (rest >> 2, low &- 1)
        let below =
            one(ifBelow: before &+ quarter) &+ one(ifBelow: before &+ 2 &* quarter)
            &+ one(ifBelow: before &+ 3 &* quarter)
        low &+= below &* quarter
        rest &-= 3 &* quarter
    }
    var index = low
    while rest > 0 {
        rest &-= 1
        index &+= one(ifBelow: low &+ rest)
    }
    return index
}

/// A 64-bit number that may begin at any multiple of 4 bytes, so that a row with other small numbers has no gap.
struct Halves: BitwiseCopyable, Sendable {
    private var high: UInt32
    private var low: UInt32

    init(_ value: UInt64) {
        high = UInt32(value >> 32)
        low = UInt32(truncatingIfNeeded: value)
    }

    var value: UInt64 { UInt64(high) << 32 | UInt64(low) }
}
