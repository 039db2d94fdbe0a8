/// Divides Unicode into the ranges that an expression does not tell apart, and numbers them. Each is a column in the table of `RegexAutomaton`.
struct RegexAlphabet {
    /// The column of each scalar of ASCII.
    let asciiColumns: [UInt8]
    private let firstWide: Int
    /// The first scalars of the ranges beyond ASCII, except that of the first range. Ascending.
    private let wideStarts: [UInt32]

    init(_ syntax: RegexSyntax) {
        let word = syntax.looksAtWords ? RegexSyntax.ScalarSet.word : 0
        var starts = syntax.sets.reduce(word ^ word << 1) { $0 | ($1.ascii ^ $1.ascii << 1) } & ~1
        firstWide = starts.nonzeroBitCount + 1
        asciiColumns = Array(unsafeUninitializedCapacity: 128) { columns, count in
            var column: UInt8 = 0
            for scalar in 0..<128 {
                column &+= UInt8(truncatingIfNeeded: starts) & 1
                (columns[scalar], starts) = (column, starts >> 1)
            }
            count = 128
        }
        var wide: [UInt32] = []
        for range in syntax.wideRanges {
            if range.lowerBound > 0x80 { wide.append(range.lowerBound) }
            if range.upperBound < 0x10_FFFF { wide.append(range.upperBound + 1) }
        }
        wideStarts = wide.count > 1 ? wide.sorted() : wide
    }

    var count: Int { firstWide + 1 + wideStarts.count }

    /// The comparisons that `column(ofWide:)` needs at most.
    var comparisons: Int { Int.bitWidth - wideStarts.count.leadingZeroBitCount }

    @inline(__always)
    func column(ofWide scalar: UInt32) -> Int {
        var (low, left) = (0, wideStarts.count)
        while left > 0 {
            // The processor could not predict a branch here.
            let half = left / 2
            low &+= (left &- half) &* (wideStarts[low &+ half] <= scalar ? 1 : 0)
            left = half
        }
        return firstWide &+ low
    }
}
