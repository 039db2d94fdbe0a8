import ByteCoding

/// Blackman and Vigna's xoshiro256**, seeded by SplitMix64. The same seed gives the same numbers in every process.
///
/// Each part of a simulation has its own stream (`fork`). So if one kind of fault is disabled, everything else changes as little as possible.
package struct SeededRandom: Sendable {
    private var a: UInt64
    private var b: UInt64
    private var c: UInt64
    private var d: UInt64

    package init(seed: UInt64) {
        var split = SplitMix(seed: seed)
        a = split.next()
        b = split.next()
        c = split.next()
        d = split.next()
    }

    package mutating func next() -> UInt64 {
        let product = b &* 5
        let result = ((product << 7) | (product >> 57)) &* 9
        let shifted = b << 17
        c ^= a
        d ^= b
        b ^= c
        a ^= d
        c ^= shifted
        d = (d << 45) | (d >> 19)
        return result
    }

    /// Makes an independent stream. This takes one number from the current one.
    package mutating func fork() -> SeededRandom { SeededRandom(seed: next()) }

    /// A number in 0 ..< bound, or 0 if the bound is 0.
    package mutating func below(_ bound: UInt64) -> UInt64 {
        bound == 0 ? 0 : next().multipliedFullWidth(by: bound).high
    }

    package mutating func below(_ bound: Int) -> Int { Int(below(UInt64(max(0, bound)))) }

    package mutating func within(_ range: ClosedRange<UInt64>) -> UInt64 {
        range.lowerBound + below(range.upperBound - range.lowerBound + 1)
    }

    package mutating func within(_ range: ClosedRange<Int>) -> Int {
        range.lowerBound + below(range.upperBound - range.lowerBound + 1)
    }

    /// True with this probability.
    package mutating func chance(perMillion: Int) -> Bool {
        perMillion > 0 && below(1_000_000) < perMillion
    }

    package mutating func chance(percent: Int) -> Bool { chance(perMillion: percent * 10_000) }

    /// A random element, or nil for an empty array.
    package mutating func pick<Element>(_ elements: [Element]) -> Element? {
        elements.isEmpty ? nil : elements[below(elements.count)]
    }

    /// A number that is usually near the lower end and sometimes far above it, like latencies.
    package mutating func skewed(_ range: ClosedRange<UInt64>) -> UInt64 {
        let width = range.upperBound - range.lowerBound
        return range.lowerBound + below(below(width + 1) + 1)
    }
}
