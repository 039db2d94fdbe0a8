/// The formats of pictures that are accepted.
public enum PictureFormat: String, Sendable, CaseIterable {
    case jpeg = "image/jpeg"
    case png = "image/png"
    case gif = "image/gif"
    case webp = "image/webp"
    case heic = "image/heic"
    case avif = "image/avif"

    /// The name that people know.
    public var name: String { self == .webp ? "WebP" : rawValue.dropFirst("image/".count).uppercased() }

    /// Whether all browsers and apps show the format. Pictures in other formats, which come from phones, are converted.
    public var isShown: Bool { self != .heic && self != .avif }

    /// The media types of files in this format. Phones use both types for the same photos.
    public var types: [String] { self == .heic ? [rawValue, "image/heif"] : [rawValue] }
}

extension [PictureFormat] {
    /// The names, for people.
    public var names: String { map(\.name).joined(separator: ", ") }
}
