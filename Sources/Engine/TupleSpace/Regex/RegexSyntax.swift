/// A regular expression as a tree. Nodes name their children and their sets by index.
struct RegexSyntax {
    enum Assertion: UInt8 { case start, end, boundary, noBoundary }

    enum Node {
        case empty
        case character(set: Int)
        case assertion(Assertion)
        case sequence(Int, Int)
        case choice(Int, Int)
        /// `most` is nil if there is no limit.
        case repeated(Int, least: Int, most: Int?)
    }

    /// A set of Unicode scalars.
    struct ScalarSet {
        /// A bit for each scalar of ASCII.
        var ascii: UInt128 = 0
        /// The indices in `wideRanges` of the other scalars.
        var wide = 0..<0
        /// Whether the set has the scalars beyond ASCII that are *not* in these ranges.
        var invertsWide = false

        static var digits: UInt128 { bits(0x30...0x39) }
        static var word: UInt128 { digits | bits(0x41...0x5A) | bits(0x5F...0x5F) | bits(0x61...0x7A) }
        /// Tab, line feed, form feed, carriage return and space.
        static var blank: UInt128 { bits(0x09...0x0A) | bits(0x0C...0x0D) | bits(0x20...0x20) }

        @inline(__always)
        static func bits(_ range: ClosedRange<UInt32>) -> UInt128 {
            guard range.lowerBound < 128 else { return 0 }
            return UInt128.max &<< UInt128(range.lowerBound)
                & (UInt128.max &>> UInt128(127 - min(127, range.upperBound)))
        }
    }

    var nodes: [Node] = []
    var sets: [ScalarSet] = []
    var wideRanges: [ClosedRange<UInt32>] = []
    var root = 0
    /// Whether the expression has `\b` or `\B`.
    var looksAtWords = false

    @inline(__always)
    func set(_ index: Int, contains scalar: UInt32) -> Bool {
        let set = sets[index]
        if scalar < 128 { return set.ascii &>> UInt128(scalar) & 1 == 1 }
        return set.wide.contains { wideRanges[$0].contains(scalar) } != set.invertsWide
    }

    /// Whether every match of a node begins with `start`, or ends with `end`.
    func isAnchored(_ node: Int, at edge: Assertion) -> Bool {
        switch nodes[node] {
        case .assertion(let assertion): assertion == edge
        case .sequence(let first, let last): isAnchored(edge == .start ? first : last, at: edge)
        case .choice(let one, let other): isAnchored(one, at: edge) && isAnchored(other, at: edge)
        case .empty, .character, .repeated: false
        }
    }
}
