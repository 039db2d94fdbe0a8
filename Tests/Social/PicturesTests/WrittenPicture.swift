import Pictures
import Zlib

/// Pictures that are written byte by byte, so that no library has to be there.
enum WrittenPicture {
    /// A grey JPEG of 3 by 2 pixels, which are one block with nothing but zeros.
    static func jpeg(_ segments: [UInt8] = []) -> [UInt8] {
        // One symbol, whose code is a single 0.
        let code: [UInt8] = [1] + [UInt8](repeating: 0, count: 16)
        let quantization: [UInt8] = [0xff, 0xdb, 0, 67, 0] + [UInt8](repeating: 1, count: 64)
        let frame: [UInt8] = [0xff, 0xc0, 0, 11, 8, 0, 2, 0, 3, 1, 1, 0x11, 0]
        let codes: [UInt8] = [0xff, 0xc4, 0, 20, 0] + code + [0xff, 0xc4, 0, 20, 0x10] + code
        let scan: [UInt8] = [0xff, 0xda, 0, 8, 1, 1, 0, 0, 63, 0, 0x3f]
        return Array([[0xff, 0xd8], segments, quantization, frame, codes, scan, [0xff, 0xd9]].joined())
    }

    /// A PNG.
    /// - Parameter colour: red, green, blue and opacity of the pixel in a column and a row.
    static func png(
        width: Int, height: Int, _ before: [UInt8] = [], _ after: [UInt8] = [], colour: (Int, Int) -> [UInt8]
    ) -> [UInt8] {
        let header: [UInt8] = [width, height].flatMap { PictureFile.bigEndian(UInt32($0)) } + [8, 6, 0, 0, 0]
        let rows: [UInt8] = (0..<height).flatMap { row in [0] + (0..<width).flatMap { colour($0, row) } }
        return [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a] + PictureFile.pngChunk("IHDR", header) + before
            + PictureFile.pngChunk("IDAT", deflated(rows)) + after + PictureFile.pngChunk("IEND", [])
    }
}
