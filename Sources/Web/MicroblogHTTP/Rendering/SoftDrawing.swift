import Glibc

/// Speckles and a letter on a plain ground, with soft edges. Each pixel is an index into the palette: 0 to 7 say how much a speckle covers the pixel,
/// 8 to 15 how much the letter does.
struct SoftDrawing {
    private static let steps = 7.0
    /// Pixels per unit.
    private static let scale = 6.0

    let width: Int
    private(set) var pixels: [UInt8]

    /// The width and the height are in units.
    init(width: Int, height: Int) {
        self.width = width * Int(Self.scale)
        pixels = Array(repeating: 0, count: self.width * height * Int(Self.scale))
    }

    mutating func add(_ speckle: (x: Int, y: Int, radius: Int)) {
        let radius = Double(speckle.radius) / 10
        cover(Double(speckle.x), Double(speckle.y), reach: radius, { hypot($0, $1) - radius }) { $0 = max($0, $1) }
    }

    /// Removes speckles to make room for the letter.
    mutating func clear(x: Double, y: Double, radius: Double) {
        cover(x, y, reach: radius, { hypot($0, $1) - radius }) { $0 = min($0, UInt8(Self.steps) - $1) }
    }

    /// Draws a stroke of the letter whose middle is at `x`, `y`.
    mutating func add(_ stroke: LetterStroke, x: Double, y: Double) {
        cover(x, y, reach: LetterStroke.reach, stroke.distance) { pixel, covered in
            if covered > 0 { pixel = max(pixel, 8 + covered) }
        }
    }

    /// - Parameter reach: the greatest distance from the middle at which a pixel can be covered.
    /// - Parameter distance: returns the distance from a point to the edge of the shape, negative within the shape. The point is relative to the middle.
    private mutating func cover(
        _ x: Double, _ y: Double, reach: Double, _ distance: (Double, Double) -> Double,
        _ change: (inout UInt8, UInt8) -> Void
    ) {
        let height = pixels.count / width
        func range(_ middle: Double, _ limit: Int) -> Range<Int> {
            max(0, Int((middle - reach) * Self.scale) - 1)..<min(limit, Int((middle + reach) * Self.scale) + 2)
        }
        for row in range(y, height) {
            for column in range(x, width) {
                let place = ((Double(column) + 0.5) / Self.scale - x, (Double(row) + 0.5) / Self.scale - y)
                let covered = min(max(0.5 - distance(place.0, place.1) * Self.scale, 0), 1)
                change(&pixels[row * width + column], UInt8((covered * Self.steps).rounded()))
            }
        }
    }

    /// 16 colours, each of red, green and blue from 0 to 255.
    func palette(ground: [Double], speckles: [Double], letter: [Double]) -> [[UInt8]] {
        [speckles, letter].flatMap { colour in
            (0..<8).map { step in
                zip(ground, colour).map { UInt8(($0 + ($1 - $0) * Double(step) / Self.steps).rounded()) }
            }
        }
    }
}
