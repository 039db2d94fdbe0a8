import Glibc

/// What readers and writers of JPEG files share.
enum JPEGOrder {
    /// The place of each number in its block: from the corner on, in a zigzag.
    static let places: [Int] = (0..<15).flatMap { sum in
        let rows = max(0, sum - 7)...min(7, sum)
        return (sum % 2 == 0 ? rows.reversed() : Array(rows)).map { row in 8 * row + sum - row }
    }

    /// How much each wave adds to each of `size` samples in a row, at `8 * sample + wave` (ITU T.81, A.3.3).
    static func waves(_ size: Int) -> [Float] {
        (0..<64).map { place in
            let (sample, wave) = (place / 8, place % 8)
            let height = cos(Double((2 * sample + 1) * wave) * .pi / Double(2 * size)) / 2
            return Float(wave == 0 ? 0.125.squareRoot() : height)
        }
    }
}
