import ByteCoding

extension [UInt8] {
    /// The bytes as a network might deliver them. The seed decides where they are cut, and whether into single bytes or long pieces.
    func pieces(seed: UInt8) -> [[UInt8]] {
        var random = SplitMix(seed: UInt64(seed))
        let longest = 1 << Int(seed % 8)
        var (rest, pieces) = (self[...], [[UInt8]]())
        while !rest.isEmpty {
            let piece = rest.prefix(Int.random(in: 1...longest, using: &random))
            pieces.append(Array(piece))
            rest = rest.dropFirst(piece.count)
        }
        return pieces
    }
}
