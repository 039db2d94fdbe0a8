import ByteCoding

/// These choices do not use the standard library's, whose results may change with the compiler.
extension SplitMix {
    mutating func number(_ range: ClosedRange<Int>) -> Int {
        range.lowerBound + Int(next() % UInt64(range.upperBound - range.lowerBound + 1))
    }

    mutating func chance(oneIn count: Int) -> Bool { next() % UInt64(count) == 0 }

    mutating func pick<Element>(_ choices: [Element]) -> Element { choices[number(0...choices.count - 1)] }
}
