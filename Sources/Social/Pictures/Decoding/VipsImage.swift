import CVips

/// An image of libvips, which computes most of it when it is written.
final class VipsImage {
    private let image: OpaquePointer

    /// Whether libvips is installed. It is loaded when this is first asked.
    static let isPresent = starling_vips_start() == 1

    /// The formats that can be read. The sandbox does not allow to look for more decoders later.
    static let formats = PictureFormat.allCases.filter { format in
        guard isPresent else { return false }
        return switch format {
        case .heic: starling_vips_reads(Int32(starling_codec_hevc)) == 1
        case .avif: starling_vips_reads(Int32(starling_codec_av1)) == 1
        default: true
        }
    }

    /// The errors of libvips so far, for people who look for a reason.
    static var errors: String { String(cString: starling_vips_errors()) }

    private init(_ image: OpaquePointer?) throws(PictureError) {
        guard let image else { throw .unreadable }
        self.image = image
    }

    deinit { starling_vips_free(image) }

    /// Reads the size of the image, and no pixels.
    /// - Parameter bytes: must stay valid as long as this object exists.
    convenience init(_ bytes: UnsafeRawBufferPointer) throws(PictureError) {
        try self.init(starling_vips_open(bytes.baseAddress, bytes.count))
    }

    /// The faults that make a file unreadable, by their names in libvips.
    enum Fault: String {
        case none
        /// The file ends too early.
        case truncated
    }

    /// Makes a smaller image, upright and in sRGB. It is never enlarged.
    /// - Parameter fills: whether the image fills the given size, and is cropped. Otherwise it fits into that size.
    /// - Throws: `damaged`
    func thumbnail(
        _ bytes: UnsafeRawBufferPointer, width: Int, height: Int, fills: Bool = false, failingOn fault: Fault
    ) throws(PictureError) -> VipsImage {
        guard
            let made = starling_vips_thumbnail(
                bytes.baseAddress, bytes.count, Int32(width), Int32(height), fills ? 1 : 0,
                starling_vips_has_profile(image), "fail_on=\(fault.rawValue)")
        else { throw .damaged }
        defer { starling_vips_free(made) }
        guard let computed = starling_vips_compute(made) else { throw .damaged }
        return try VipsImage(computed)
    }

    func shrunk(width: Int, height: Int) throws(PictureError) -> VipsImage {
        let made = try VipsImage(starling_vips_shrink(image, Int32(width), Int32(height)))
        return try VipsImage(starling_vips_compute(made.image))
    }

    var width: Int { Int(starling_vips_width(image)) }
    /// The height of all frames together, which are below each other.
    var height: Int { Int(starling_vips_height(image)) }
    var frames: Int { Int(starling_vips_frames(image)) }
    /// The orientation as in Exif. 1 is upright, and from 5 on the image lies on its side.
    var orientation: Int { Int(starling_vips_orientation(image)) }

    /// Whether no pixel is transparent, not even a little.
    var isOpaque: Bool { starling_vips_is_opaque(image) == 1 }

    /// - Parameter format: the ending of a file's name, with options in brackets.
    func encoded(_ format: String) throws(PictureError) -> [UInt8] {
        var count = 0
        return try Self.taken(starling_vips_encode(image, format, &count), count)
    }

    /// The pixels row by row, with a byte for each band: one band for grey, three for colours, and one more if parts are transparent.
    func pixels() throws(PictureError) -> (bytes: [UInt8], bands: Int) {
        var count = 0
        return (try Self.taken(starling_vips_pixels(image, &count), count), Int(starling_vips_bands(image)))
    }

    private static func taken(_ bytes: UnsafeMutableRawPointer?, _ count: Int) throws(PictureError) -> [UInt8] {
        guard let bytes else { throw .unreadable }
        defer { starling_vips_free_bytes(bytes) }
        return Array(UnsafeRawBufferPointer(start: bytes, count: count))
    }
}
