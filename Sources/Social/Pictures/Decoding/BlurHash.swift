import Glibc

/// Describes a picture in some thirty letters. From these, clients make a blurred picture while the real one loads:
/// https://github.com/woltapp/blurhash, Algorithm.md.
public enum BlurHash {
    private static let letters = Array(
        "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz#$%*+,-.:;=?@[]^_{|}~")
    /// The number of waves across and down.
    private static let components = (x: 4, y: 3)

    static func isOne(_ text: Substring) -> Bool { (6...64).contains(text.count) && text.allSatisfy(letters.contains) }

    /// - Parameter pixels: red, green and blue of each pixel, row by row.
    static func encode(_ pixels: [UInt8], width: Int, height: Int) -> String {
        let light = (0..<256).map { linear(Double($0) / 255) }
        let factors = (0..<components.y).flatMap { y in
            (0..<components.x).map { x in factor(x, y, pixels, width, height, light) }
        }
        let (first, others) = (factors[0], factors.dropFirst())
        let largest = others.joined().map(abs).max() ?? 0
        let quantised = max(0, min(82, Int(largest * 166 - 0.5)))
        let scale = Double(quantised + 1) / 166
        var hash = digits(components.x - 1 + (components.y - 1) * 9, 1) + digits(quantised, 1)
        hash += digits(first.reduce(0) { $0 << 8 | Int((gamma($1) * 255).rounded()) }, 4)
        for factor in others {
            hash += digits(
                factor.reduce(0) { sum, part in
                    let root = pow(abs(part / scale), 0.5) * (part < 0 ? -1 : 1)
                    return sum * 19 + max(0, min(18, Int((root * 9 + 9.5).rounded(.down))))
                }, 2)
        }
        return hash
    }

    /// The strength of one wave in each colour.
    private static func factor(
        _ x: Int, _ y: Int, _ pixels: [UInt8], _ width: Int, _ height: Int, _ light: [Double]
    ) -> [Double] {
        let across = (0..<width).map { cos(Double.pi * Double(x * $0) / Double(width)) }
        let down = (0..<height).map { cos(Double.pi * Double(y * $0) / Double(height)) }
        var sums = [0.0, 0.0, 0.0]
        for row in 0..<height {
            for column in 0..<width {
                let (offset, weight) = ((row * width + column) * 3, across[column] * down[row])
                for colour in 0..<3 { sums[colour] += weight * light[Int(pixels[offset + colour])] }
            }
        }
        return sums.map { $0 * (x == 0 && y == 0 ? 1 : 2) / Double(width * height) }
    }

    private static func digits(_ number: Int, _ count: Int) -> String {
        var (rest, text) = (number, "")
        for _ in 0..<count {
            text = String(letters[rest % 83]) + text
            rest /= 83
        }
        return text
    }

    private static func linear(_ value: Double) -> Double {
        value <= 0.04045 ? value / 12.92 : pow((value + 0.055) / 1.055, 2.4)
    }

    private static func gamma(_ value: Double) -> Double {
        let value = max(0, min(1, value))
        return value <= 0.0031308 ? value * 12.92 : 1.055 * pow(value, 1 / 2.4) - 0.055
    }
}
