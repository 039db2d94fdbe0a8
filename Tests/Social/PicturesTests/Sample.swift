import Foundation

/// Files in `Samples`.
enum Sample: String, CaseIterable {
    /// 48 by 32 pixels, to be turned to the right, with the camera's name and a place.
    case photo = "photo.jpg"
    /// The same as a WebP.
    case web = "photo.webp"
    /// 48 by 32 pixels, which come in several scans.
    case progressive = "progressive.jpg"
    /// 64 by 48 pixels.
    case phone = "photo.heic"
    /// 64 by 64 pixels. Its Exif data also describes an item `tmap`, as in the photos of iOS 18.
    case newerPhone = "newer.heic"
    /// 40 by 30 pixels: a red disc with nothing around it.
    case sticker = "sticker.heic"
    /// The same as an AVIF.
    case webSticker = "sticker.avif"
    /// 24 by 16 pixels in the colours of printers.
    case printed = "printed.jpg"
    /// 6,000 by 4,000 pixels, all black.
    case large = "large.png"
    /// 40 by 30 pixels, of which half cannot be seen.
    case transparent = "transparent.png"
    /// Two frames of one pixel.
    case moving = "moving.gif"

    var bytes: [UInt8] {
        get throws {
            let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Samples")
            return Array(try Data(contentsOf: folder.appending(path: rawValue)))
        }
    }
}
