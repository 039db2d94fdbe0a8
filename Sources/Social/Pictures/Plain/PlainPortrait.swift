/// Makes the pictures of profiles small without libvips: apps load a face for each post, and show it as it comes.
struct PlainPortrait {
    private let use: PictureRequest.Use
    private let byteLimit: Int

    init(_ request: PictureRequest) {
        use = request.use
        byteLimit = use == .avatar ? min(ProcessedPicture.avatarByteLimit, request.byteLimit) : request.byteLimit
    }

    /// - Returns: nil if the picture stays as it is. Only libvips reads WebP.
    func cut(from file: PictureFile) -> ProcessedPicture? {
        let (width, height) = use.size(from: file.width, file.height)
        let scale = min(Double(file.width) / Double(width), Double(file.height) / Double(height))
        guard let whole = Self.raster(file, scale) else { return nil }
        let raster = whole.cut(width: width, height: height)
        let face = ProcessedPicture.faceSize
        return ProcessedPicture(
            full: packed(raster),
            small: use == .avatar && width > face ? packed(raster.cut(width: face, height: face)) : nil)
    }

    private static func raster(_ file: PictureFile, _ scale: Double) -> Raster? {
        switch file.format {
        case .jpeg: try? Raster(jpeg: file.bytes, scale: scale)
        case .png: try? Raster(png: file.bytes)
        case .gif: try? Raster(gif: file.bytes)
        case .webp, .heic, .avif: nil
        }
    }

    /// Encodes a picture, with fewer details or pixels if it has too many bytes.
    private func packed(_ raster: Raster) -> PictureVersion {
        var raster = raster
        while true {
            var bytes = raster.isOpaque ? raster.jpeg(quality: 85) : raster.png
            for quality in [70, 50, 30, 15] where bytes.count > byteLimit && raster.isOpaque {
                bytes = raster.jpeg(quality: quality)
            }
            if bytes.count <= byteLimit || raster.height < 100 {
                return PictureVersion(
                    raster.isOpaque ? .jpeg : .png, width: raster.width, height: raster.height, bytes: bytes)
            }
            // Headers stay three times as wide as high.
            let height = raster.height * 2 / 3
            raster = raster.cut(width: raster.width / raster.height * height, height: height)
        }
    }
}
