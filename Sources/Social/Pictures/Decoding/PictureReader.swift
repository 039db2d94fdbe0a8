/// Reads a picture from a stranger, and makes the versions that are stored. Call this only where a crash harms nothing else: see `PictureProcessor`.
enum PictureReader {
    /// - Parameter withVips: if false, the picture stays as it is, except for its metadata.
    static func read(
        _ bytes: [UInt8], _ request: PictureRequest, withVips: Bool
    ) throws(PictureError) -> ProcessedPicture {
        if withVips { return try PictureWork.run(bytes, request) }
        let image = try PictureFile(bytes, byteLimit: request.byteLimit)
        return ProcessedPicture(
            full: PictureVersion(
                image.format, width: image.width, height: image.height, bytes: request.keepsFile ? [] : image.bytes))
    }

    static func formats(withVips: Bool) -> [PictureFormat] {
        withVips ? VipsImage.formats : PictureFormat.allCases.filter(\.isShown)
    }
}
