import Pictures
import Zlib

/// Puts rows of pixels into a PNG file (ISO/IEC 15948).
enum PNGFile {
    /// - Parameters:
    ///   - rows: each row begins with the number of its filter.
    ///   - bits: the size of an index into the palette, or without a palette that of each red, green and blue value.
    static func bytes(rows: [UInt8], width: Int, height: Int, bits: UInt8, palette: [[UInt8]] = []) -> [UInt8] {
        let size = PictureFile.bigEndian(UInt32(width)) + PictureFile.bigEndian(UInt32(height))
        var file: [UInt8] = [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]
        file += PictureFile.pngChunk("IHDR", size + [bits, palette.isEmpty ? 2 : 3, 0, 0, 0])
        if !palette.isEmpty { file += PictureFile.pngChunk("PLTE", palette.flatMap { $0 }) }
        return file + PictureFile.pngChunk("IDAT", deflated(rows)) + PictureFile.pngChunk("IEND", [])
    }
}
