/// Reads the numbers of a scan, block by block (ITU T.81, annexes F and G). A scan has those from `first` to `last` of each block.
struct JPEGScan {
    /// The codes of a component.
    struct Codes {
        var first: JPEGBits.Code
        var others: JPEGBits.Code
        /// The first number of the block before. The next one is told by the difference.
        var former = 0
    }

    var bits: JPEGBits
    var first = 0
    var last = 63
    /// Whether earlier scans have sent the higher bits.
    var isRefined = false
    /// The lowest bit that this scan sends.
    var lowest = 0
    /// The number of following blocks without new numbers.
    private var emptyBlocks = 0

    init(bits: JPEGBits) { self.bits = bits }

    mutating func restart() throws(PictureError) {
        try bits.restart()
        emptyBlocks = 0
    }

    /// - place: the first number of the block.
    mutating func read(_ numbers: inout [Int16], _ place: Int, _ codes: inout Codes) throws(PictureError) {
        if first == 0 {
            if isRefined {
                if try bits.number(bits: 1) == 1 { numbers[place] |= 1 << lowest }
            } else {
                codes.former &+= try signed(try bits.symbol(codes.first) & 15)
                numbers[place] = Int16(truncatingIfNeeded: codes.former << lowest)
            }
        }
        guard last > 0 else { return }
        let range = (place + max(1, first))...(place + last)
        if isRefined {
            try refine(&numbers, range, codes.others)
        } else if emptyBlocks > 0 {
            emptyBlocks -= 1
        } else {
            try begin(&numbers, range, codes.others)
        }
    }

    /// Reads a number whose first bit tells its sign.
    private mutating func signed(_ size: Int) throws(PictureError) -> Int {
        let number = try bits.number(bits: size)
        return size == 0 || number >> (size - 1) == 1 ? number : number - 1 << size + 1
    }

    private mutating func begin(
        _ numbers: inout [Int16], _ range: ClosedRange<Int>, _ code: JPEGBits.Code
    ) throws(PictureError) {
        var place = range.lowerBound
        while place <= range.upperBound {
            let symbol = try bits.symbol(code)
            let (zeros, size) = (symbol >> 4, symbol & 15)
            if size == 0, zeros < 15 {
                emptyBlocks = try 1 << zeros - 1 + bits.number(bits: zeros)
                return
            }
            place += zeros
            if size > 0 {
                guard place <= range.upperBound else { throw .damaged }
                numbers[place] = Int16(truncatingIfNeeded: try signed(size) << lowest)
            }
            place += 1
        }
    }

    /// Reads one more bit of each number that is not 0, and new numbers between them.
    private mutating func refine(
        _ numbers: inout [Int16], _ range: ClosedRange<Int>, _ code: JPEGBits.Code
    ) throws(PictureError) {
        var place = range.lowerBound
        while emptyBlocks == 0, place <= range.upperBound {
            let symbol = try bits.symbol(code)
            var (zeros, size) = (symbol >> 4, symbol & 15)
            if size == 0, zeros < 15 {
                emptyBlocks = try 1 << zeros + bits.number(bits: zeros)
                break
            }
            let isPositive = size > 0 ? try bits.number(bits: 1) == 1 : true
            while place <= range.upperBound, numbers[place] != 0 || zeros > 0 {
                if numbers[place] != 0 { try refine(&numbers[place]) } else { zeros -= 1 }
                place += 1
            }
            if size > 0 {
                guard place <= range.upperBound else { throw .damaged }
                numbers[place] = isPositive ? 1 << lowest : -1 << lowest
            }
            place += 1
        }
        guard emptyBlocks > 0 else { return }
        while place <= range.upperBound {
            if numbers[place] != 0 { try refine(&numbers[place]) }
            place += 1
        }
        emptyBlocks -= 1
    }

    private mutating func refine(_ number: inout Int16) throws(PictureError) {
        let bit: Int16 = 1 << lowest
        guard try bits.number(bits: 1) == 1, number.magnitude & bit.magnitude == 0 else { return }
        number &+= number > 0 ? bit : -bit
    }
}
