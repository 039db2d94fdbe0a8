/// The pixels of a picture: red, green, blue and opacity, with a byte for each. Servers without libvips make the pictures of profiles from these.
struct Raster {
    var width: Int
    var height: Int
    var pixels: [UInt8]
    /// How to turn the picture upright, as Exif says it.
    var orientation: UInt8 = 1
    /// The ICC profile for the colours; empty if they are the usual ones.
    var profile: [UInt8] = []

    var isOpaque: Bool { stride(from: 3, to: pixels.count, by: 4).allSatisfy { pixels[$0] == 255 } }

    /// The middle of the upright picture in another size. Each new pixel is the average of those at its place.
    func cut(width: Int, height: Int) -> Raster {
        let isTurned = orientation >= 5
        let (across, down) = isTurned ? (height, width) : (width, height)
        let scale = min(Double(self.width) / Double(across), Double(self.height) / Double(down))
        let columns = Self.shares(of: self.width, in: across, scale)
        let rows = Self.shares(of: self.height, in: down, scale)
        var new = Raster(width: width, height: height, pixels: [UInt8](repeating: 0, count: width * height * 4))
        new.profile = profile
        for (row, tall) in rows.enumerated() {
            for (column, wide) in columns.enumerated() {
                let colour = average(tall, wide)
                let x = [2, 3, 7, 8].contains(orientation) ? across - 1 - column : column
                let y = [3, 4, 6, 7].contains(orientation) ? down - 1 - row : row
                let place = 4 * (isTurned ? x * width + y : y * width + x)
                for part in 0..<4 { new.pixels[place + part] = colour[part] }
            }
        }
        return new
    }

    /// The pixels in a row or column that a new pixel covers, and how much of each.
    private typealias Share = (first: Int, weights: [Float])

    private static func shares(of length: Int, in count: Int, _ scale: Double) -> [Share] {
        let start = (Double(length) - Double(count) * scale) / 2
        return (0..<count).map { number in
            let (from, to) = (start + Double(number) * scale, start + Double(number + 1) * scale)
            let first = max(0, min(length - 1, Int(from)))
            let last = max(first, min(length, Int(to.rounded(.up))) - 1)
            let weights = (first...last).map { Float(min(to, Double($0 + 1)) - max(from, Double($0))) }
            return (first, weights.map { max(0.001, $0) })
        }
    }

    private func average(_ rows: Share, _ columns: Share) -> SIMD4<UInt8> {
        // What cannot be seen has no colour, so colours count by their opacity.
        var (colours, opacity, weights) = (SIMD4<Float>.zero, Float.zero, Float.zero)
        pixels.withUnsafeBufferPointer { pixels in
            for (row, tall) in rows.weights.enumerated() {
                var place = 4 * ((rows.first + row) * width + columns.first)
                for wide in columns.weights {
                    let colour = SIMD4<UInt8>(pixels[place], pixels[place + 1], pixels[place + 2], 0)
                    let weight = tall * wide
                    let visible = weight * Float(pixels[place + 3])
                    colours += SIMD4<Float>(colour) * visible
                    opacity += visible
                    weights += weight
                    place += 4
                }
            }
        }
        guard opacity > 0 else { return .zero }
        colours /= opacity
        colours.w = opacity / weights
        return SIMD4<UInt8>(colours, rounding: .toNearestOrAwayFromZero)
    }
}
