/// Writes pictures of 16 colours as PNG files (ISO/IEC 15948). The files are small, because most rows resemble the rows above them.
enum PalettePNG {
    /// - Parameter pixels: indexes into the palette, row by row. The width must be even.
    /// - Parameter palette: colours, each as red, green and blue.
    static func file(_ pixels: [UInt8], width: Int, _ palette: [[UInt8]]) -> [UInt8] {
        let height = pixels.count / width
        var rows: [UInt8] = []
        var above = [UInt8](repeating: 0, count: width / 2)
        for row in 0..<height {
            let start = row * width
            let packed = (0..<width / 2).map { pixels[start + 2 * $0] << 4 | pixels[start + 2 * $0 + 1] }
            // Filter 2 stores the difference from the row above.
            rows += [2] + zip(packed, above).map { $0 &- $1 }
            above = packed
        }
        return PNGFile.bytes(rows: rows, width: width, height: height, bits: 4, palette: palette)
    }
}
