/// An image as somebody sent it. Its format and size are read from its own bytes, whatever its name says. This needs no library.
package struct PictureFile: Equatable, Sendable {
    package static let byteLimit = ProcessedPicture.byteLimit
    /// The largest image that browsers must show if no server makes it smaller.
    package static let pixelLimit = 16_777_216

    package var format: PictureFormat
    /// The size of the upright image, as it is shown.
    package var width: Int
    package var height: Int
    /// The file without the metadata of cameras and programs.
    package var bytes: [UInt8]

    /// - Throws: `damaged` if pixels are missing. In a WebP, only missing bytes are noticed: to find other damage, it has to be decoded.
    package init(
        _ bytes: [UInt8], byteLimit: Int = Self.byteLimit, pixelLimit: Int = Self.pixelLimit
    ) throws(PictureError) {
        guard bytes.count <= byteLimit else { throw .tooManyBytes(limit: byteLimit) }
        guard let format = Self.format(beginning: bytes) else { throw Self.refusal(beginning: bytes) }
        guard let (width, height) = Self.measure(bytes, format), width > 0, height > 0 else { throw .damaged }
        guard width <= pixelLimit, height <= pixelLimit, width * height <= pixelLimit else {
            throw .tooManyPixels(limit: pixelLimit, width: width, height: height)
        }
        var orientation: UInt8 = 1
        self.bytes = try Self.cleaned(Bytes(bytes), format, &orientation)
        (self.format, self.width, self.height) =
            orientation >= 5 ? (format, height, width) : (format, width, height)
    }

    private static func measure(_ bytes: [UInt8], _ format: PictureFormat) -> (Int, Int)? {
        let file = Bytes(bytes)
        switch format {
        case .png:
            guard file.text(12, 4) == "IHDR" else { return nil }
            return file.big(16, 4).flatMap { width in file.big(20, 4).map { (width, $0) } }
        case .gif: return measureGIF(file)
        case .webp: return measureWebP(file)
        case .jpeg: return measureJPEG(file)
        case .heic, .avif: return nil
        }
    }

    /// Removes the metadata in which cameras and programs write where and by whom a picture was made, before anybody else gets the file. Data stays
    /// that is needed to show the picture as it is meant, such as which side is up.
    /// - Parameter orientation: set to the file's orientation. 1 is upright, and from 5 on the picture lies on its
    ///   side.
    /// - Throws: `damaged` if pixels are missing.
    private static func cleaned(
        _ file: Bytes, _ format: PictureFormat, _ orientation: inout UInt8
    ) throws(PictureError) -> [UInt8] {
        switch format {
        case .jpeg: try cleanedJPEG(file, &orientation)
        case .png: try cleanedPNG(file, &orientation)
        case .gif: try cleanedGIF(file)
        case .webp: try cleanedWebP(file, &orientation)
        case .heic, .avif: throw .unsupported(format)
        }
    }

    struct Bytes {
        var bytes: [UInt8]

        init(_ bytes: [UInt8]) { self.bytes = bytes }

        var count: Int { bytes.count }

        func text(_ offset: Int, _ count: Int) -> String? {
            offset + count <= bytes.count ? String(decoding: bytes[offset..<(offset + count)], as: UTF8.self) : nil
        }

        func big(_ offset: Int, _ count: Int) -> Int? {
            guard offset >= 0, offset + count <= bytes.count else { return nil }
            return bytes[offset..<(offset + count)].reduce(0) { $0 << 8 | Int($1) }
        }

        func little(_ offset: Int, _ count: Int) -> Int? {
            guard offset >= 0, offset + count <= bytes.count else { return nil }
            return bytes[offset..<(offset + count)].reversed().reduce(0) { $0 << 8 | Int($1) }
        }
    }
}
