/// Makes the stored versions of a picture by libvips. Call this only where a crash harms nothing else: see `PictureProcessor`.
struct PictureWork {
    private let file: UnsafeRawBufferPointer
    private let request: PictureRequest
    private let fault: VipsImage.Fault
    private let header: VipsImage
    private let format: PictureFormat
    /// The size of the upright picture.
    private let width: Int
    private let height: Int
    private let isAnimated: Bool

    static func run(_ bytes: [UInt8], _ request: PictureRequest) throws(PictureError) -> ProcessedPicture {
        let converted = PictureFile.convertedFormat(beginning: bytes)
        guard let format = converted ?? PictureFile.format(beginning: bytes) else {
            throw PictureFile.refusal(beginning: bytes)
        }
        guard VipsImage.formats.contains(format) else { throw .unsupported(format) }
        // A picture that is already stored has to stay, even if it is damaged.
        if request.keepsFile {
            guard format.isShown else { throw .unreadable }
            return try run(bytes, format, request, failingOn: .none)
        }
        if converted != nil { return try convert(bytes, format, request) }
        // libvips does not notice all missing pixels, so check the file first.
        let file = try PictureFile(bytes, pixelLimit: ProcessedPicture.pixelLimit).bytes
        var made = try run(file, format, request, failingOn: .truncated)
        if made.full.bytes.isEmpty { made.full.bytes = file }
        return made
    }

    /// Reads a HEIC or AVIF. If libheif refuses a complete file, it gets a simplified one.
    private static func convert(_ bytes: [UInt8], _ format: PictureFormat, _ request: PictureRequest)
        throws(PictureError) -> ProcessedPicture
    {
        do { return try run(bytes, format, request, failingOn: .truncated) } catch {
            guard error == .damaged, let container = HEIFContainer(bytes) else { throw error }
            do { return try run(container.simplified, format, request, failingOn: .truncated) } catch {
                throw error == .damaged ? .unknownLayout(format) : error
            }
        }
    }

    private static func run(
        _ bytes: [UInt8], _ format: PictureFormat, _ request: PictureRequest, failingOn fault: VipsImage.Fault
    ) throws(PictureError) -> ProcessedPicture {
        let result = bytes.withUnsafeBytes { file in
            Result { () throws(PictureError) in try PictureWork(file, format, request, fault).result() }
        }
        return try result.get()
    }

    private init(
        _ file: UnsafeRawBufferPointer, _ format: PictureFormat, _ request: PictureRequest, _ fault: VipsImage.Fault
    ) throws(PictureError) {
        self.file = file
        self.format = format
        self.request = request
        self.fault = fault
        do throws(PictureError) {
            header = try VipsImage(file)
        } catch {
            // libvips reads nothing of a WebP or HEIC that was cut short.
            throw .damaged
        }
        let isOnItsSide = header.orientation >= 5
        width = isOnItsSide ? header.height : header.width
        height = isOnItsSide ? header.width : header.height
        isAnimated = format == .png ? Self.isAnimatedPNG(file) : format.isShown && header.frames > 1
        guard width * height <= ProcessedPicture.pixelLimit else {
            throw .tooManyPixels(limit: ProcessedPicture.pixelLimit, width: width, height: height)
        }
    }

    private func result() throws(PictureError) -> ProcessedPicture {
        if request.use != .post { return try profilePicture() }
        let (image, version) = try request.keepsFile || isAnimated ? (nil, nil) : full()
        if isAnimated, !request.keepsFile { try checkAnimation() }
        let (smallWidth, smallHeight) = size(within: ProcessedPicture.smallArea)
        let small =
            if let image {
                try image.shrunk(width: smallWidth, height: smallHeight)
            } else {
                try thumbnail(width: smallWidth, height: smallHeight)
            }
        // Lists show a still picture of an animation, so that nobody has to watch or load what moves.
        let needsSmall = width * height > ProcessedPicture.smallArea || isAnimated
        // A version without bytes means that the file stays as it is.
        let own = PictureVersion(format, width: width, height: height, bytes: [])
        return ProcessedPicture(
            full: version ?? own,
            small: try needsSmall ? preview(small, of: version?.bytes.count ?? file.count) : nil,
            blurhash: try blurhash(of: small), isAnimated: isAnimated)
    }

    private func thumbnail(width: Int, height: Int, fills: Bool = false) throws(PictureError) -> VipsImage {
        try header.thumbnail(file, width: width, height: height, fills: fills, failingOn: fault)
    }

    /// - Returns: no image if none was made, and no version if the file can stay as it is.
    private func full() throws(PictureError) -> (VipsImage?, PictureVersion?) {
        let isInOrder = header.orientation <= 1 && width * height <= ProcessedPicture.fullArea
        let mayStay = isInOrder && format.isShown && file.count <= request.byteLimit
        // Writing a lossless file anew would gain nothing.
        if mayStay, format != .jpeg { return (nil, nil) }
        var area = ProcessedPicture.fullArea
        while area > 10_000 {
            let (width, height) = size(within: area)
            let image = try thumbnail(width: width, height: height)
            var version = try format.isShown ? encode(image, as: format) : packed(image)
            // Photos that somebody saved without losses are large.
            if version.bytes.count > request.byteLimit, format == .png {
                version = try packed(image)
            }
            if version.bytes.count <= request.byteLimit {
                // Each new version loses a little quality, so it has to save more than a tenth.
                return (image, mayStay && version.bytes.count >= file.count * 9 / 10 ? nil : version)
            }
            area /= 2
        }
        throw .refused("This picture cannot be made small enough: it may have \(request.byteLimit) bytes.")
    }

    /// Checks an animation. It must stay as it is, because making it smaller could make it stand still.
    private func checkAnimation() throws(PictureError) {
        guard file.count <= request.byteLimit else {
            throw .refused("An animation has at most \(request.byteLimit) bytes; this one has \(file.count).")
        }
        guard width * height <= ProcessedPicture.fullArea else {
            throw .refused(
                "An animation has at most \(ProcessedPicture.fullArea) pixels; this one has \(width) by \(height).")
        }
    }

    /// The version for lists. It is nil if it would not be lighter than the picture itself. Only an animation always gets one.
    private func preview(_ image: VipsImage, of byteCount: Int) throws(PictureError) -> PictureVersion? {
        let usual = try packed(image)
        if usual.bytes.count < byteCount { return usual }
        // PNG is better for drawings, and nothing is smaller than the first frame of a tiny animation.
        let drawing = try encode(image, as: .png)
        if drawing.bytes.count < byteCount { return drawing }
        if isAnimated, format == .gif, let frame = try? PictureFile.cleanedGIF(.init(Array(file)), isStill: true) {
            return PictureVersion(.gif, width: width, height: height, bytes: frame)
        }
        return isAnimated ? drawing : nil
    }

    /// An avatar or header, cropped to the shape in which it is shown. It never moves.
    private func profilePicture() throws(PictureError) -> ProcessedPicture {
        let (width, height) = request.use.size(from: self.width, self.height)
        let image = try thumbnail(width: width, height: height, fills: true)
        // The home screen of iOS may reject a WebP.
        var version = try request.use == .icon ? encode(image, as: .png) : packed(image)
        // Apps load an avatar for each post.
        for quality in [70, 50, 30, 15]
        where request.use == .avatar && version.bytes.count > ProcessedPicture.avatarByteLimit {
            version = try packed(image, quality: quality)
        }
        let face = ProcessedPicture.faceSize
        let needsSmall = request.use.isSquare && width > face
        return ProcessedPicture(
            full: version, small: needsSmall ? try packed(try image.shrunk(width: face, height: face)) : nil,
            blurhash: try blurhash(of: image))
    }

    /// The picture's size with the same proportions, and with at most `area` pixels.
    private func size(within area: Int) -> (width: Int, height: Int) {
        let scale = min(1, (Double(area) / Double(width * height)).squareRoot())
        return (max(1, Int(Double(width) * scale)), max(1, Int(Double(height) * scale)))
    }

    /// Encodes an image in the format that makes it small. Transparent parts stay transparent.
    private func packed(_ image: VipsImage, quality: Int = 85) throws(PictureError) -> PictureVersion {
        if image.isOpaque { return try encode(image, as: .jpeg, quality: quality) }
        let drawing = try encode(image, as: .png)
        // libvips may have been built without WebP.
        let photo = try? encode(image, as: .webp, quality: quality)
        return photo.map { $0.bytes.count < drawing.bytes.count ? $0 : drawing } ?? drawing
    }

    /// Encodes an image without profiles, places and other metadata.
    private func encode(
        _ image: VipsImage, as format: PictureFormat, quality: Int = 85
    ) throws(PictureError) -> PictureVersion {
        let ending =
            switch format {
            case .jpeg, .heic, .avif: ".jpg[Q=\(quality),strip,optimize_coding,background=255]"
            case .png: ".png[strip]"
            case .gif: ".gif[strip]"
            case .webp: ".webp[Q=\(quality),strip,effort=2]"
            }
        var bytes = try image.encoded(ending)
        // Some versions of libvips write metadata into a WebP although they are told to leave it out.
        if format == .webp { bytes = (try? PictureFile(bytes).bytes) ?? bytes }
        return PictureVersion(format, width: image.width, height: image.height, bytes: bytes)
    }

    private func blurhash(of image: VipsImage) throws(PictureError) -> String {
        let tiny = try image.shrunk(width: 32, height: 32)
        let (pixels, bands) = try tiny.pixels()
        var colours: [UInt8] = []
        for offset in stride(from: 0, to: pixels.count, by: bands) {
            let alpha = bands % 2 == 0 ? Int(pixels[offset + bands - 1]) : 255
            for colour in 0..<3 {
                let value = Int(pixels[offset + (bands < 3 ? 0 : colour)])
                colours.append(UInt8((value * alpha + 255 * (255 - alpha)) / 255))
            }
        }
        return BlurHash.encode(colours, width: tiny.width, height: tiny.height)
    }

    /// Whether a PNG is animated. libvips sees its first frame only: https://wiki.mozilla.org/APNG_Specification.
    private static func isAnimatedPNG(_ file: UnsafeRawBufferPointer) -> Bool {
        var offset = 8
        while offset + 8 <= file.count {
            let length = file[offset..<(offset + 4)].reduce(0) { $0 << 8 | Int($1) }
            switch String(decoding: file[(offset + 4)..<(offset + 8)], as: UTF8.self) {
            case "acTL": return true
            case "IDAT": return false
            default: offset += length + 12
            }
        }
        return false
    }
}
