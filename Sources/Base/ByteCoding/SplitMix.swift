/// A random number generator by Steele, Lea, Flood: "Fast splittable pseudorandom number generators" (2014). The same seed gives the same numbers.
public struct SplitMix: RandomNumberGenerator, Sendable {
    private var state: UInt64

    public init(seed: UInt64) { state = seed }

    public mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var z = state
        z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
        z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
        return z ^ (z >> 31)
    }

    /// The distribution is even enough for time-outs. An empty range gives its bound.
    public mutating func next(in range: Range<UInt64>) -> UInt64 {
        range.isEmpty ? range.lowerBound : range.lowerBound + next() % (range.upperBound - range.lowerBound)
    }
}
