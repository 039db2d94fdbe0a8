import Foundation
import HexCoding

/// Draws a poster from a blurhash (https://blurha.sh), for sensitive pictures and for videos of which no frame can be taken.
package enum BlurredPoster {
    private static let digits = Array(
        "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz#$%*+,-.:;=?@[]^_{|}~".utf8)
    private static let width = 32
    private static let height = 20

    package static func path(_ hash: String?) -> String { "/posters/\(name(hash)).png" }

    /// The hash in hexadecimal, because apps treat some of its signs in different ways.
    static func name(_ hash: String?) -> String { Hex.encode(Array((hash ?? "0").utf8)) }

    /// - Parameter name: the last part of a `path`. The picture is grey if it has no valid hash.
    package static func png(named name: String) -> [UInt8] {
        let hex = name.prefix(400).compactMap(\.hexDigitValue)
        let (waves, columns) = waves(
            stride(from: 1, to: hex.count, by: 2).compactMap {
                digits.firstIndex(of: UInt8(hex[$0 - 1] * 16 + hex[$0]))
            })
        var rows: [UInt8] = []
        for y in 0..<height {
            rows.append(0)
            for x in 0..<width {
                var light = SIMD3<Double>()
                for (offset, wave) in waves.enumerated() {
                    light += wave * basis(offset % columns, x, of: width) * basis(offset / columns, y, of: height)
                }
                rows += [light.x, light.y, light.z].map { UInt8(pow(min(max($0, 0), 1), 1 / 2.2) * 255) }
            }
        }
        return PNGFile.bytes(rows: rows, width: width, height: height, bits: 8)
    }

    private static func basis(_ frequency: Int, _ offset: Int, of side: Int) -> Double {
        cos(.pi * Double(frequency * offset) / Double(side))
    }

    /// The amplitudes of the cosine waves in linear light, row by row.
    private static func waves(_ hash: [Int]) -> (waves: [SIMD3<Double>], columns: Int) {
        guard let sizes = hash.first, hash.count == 4 + 2 * (sizes % 9 + 1) * (sizes / 9 + 1) else {
            return ([SIMD3(repeating: 0.05)], 1)
        }
        let mean = hash[2..<6].reduce(0) { $0 * 83 + $1 }
        var waves = [SIMD3<Double>([16, 8, 0].map { (shift: Int) in pow(Double(mean >> shift & 255) / 255, 2.2) })]
        let scale = Double(hash[1] + 1) / 166
        for offset in stride(from: 6, to: hash.count, by: 2) {
            let number = hash[offset] * 83 + hash[offset + 1]
            let steps: [Int] = [number / 361, number / 19 % 19, number % 19]
            waves.append(SIMD3(steps.map { Double(($0 - 9) * abs($0 - 9)) / 81 * scale }))
        }
        return (waves, sizes % 9 + 1)
    }
}
