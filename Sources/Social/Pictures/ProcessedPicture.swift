/// The purpose of a picture, and how to process it.
public struct PictureRequest: Equatable, Sendable {
    public enum Use: String, Sendable, CaseIterable {
        case post, avatar, header
        /// The icon of a site. It has the shape of an avatar, and libvips writes its large version as PNG.
        case icon

        var isSquare: Bool { self == .avatar || self == .icon }

        /// The shape of an avatar or header, as in Mastodon: how many times as wide as high it is, and the maximum
        /// width.
        private var shape: (aspect: Int, width: Int) { isSquare ? (1, 400) : (3, 1_500) }

        /// The size of an avatar or header that is cut from one of another size.
        func size(from width: Int, _ height: Int) -> (width: Int, height: Int) {
            let (aspect, maximum) = shape
            let width = max(aspect, min(maximum, width, height * aspect))
            return (width, width / aspect)
        }

        /// Whether an avatar or header already has the shape and size that processing would give it.
        /// - Parameter hasSmall: whether there is a small version, too.
        public func fits(width: Int, height: Int, hasSmall: Bool) -> Bool {
            let isFace = isSquare && width > ProcessedPicture.faceSize
            return width <= shape.width && max(1, width / shape.aspect) == height && (hasSmall || !isFace)
        }
    }

    public var use: Use
    /// The maximum bytes of the large version.
    public var byteLimit: Int
    /// Whether the file's own bytes stay whatever they are. This is for stored pictures that only need a small version.
    public var keepsFile: Bool

    public init(_ use: Use, byteLimit: Int = ProcessedPicture.byteLimit, keepsFile: Bool = false) {
        self.use = use
        self.byteLimit = byteLimit
        self.keepsFile = keepsFile
    }
}

public struct PictureVersion: Equatable, Sendable {
    public var format: PictureFormat
    public var width: Int
    public var height: Int
    public var bytes: [UInt8]

    public init(_ format: PictureFormat, width: Int, height: Int, bytes: [UInt8]) {
        self.format = format
        self.width = width
        self.height = height
        self.bytes = bytes
    }
}

/// The result of processing a picture, without any metadata. With libvips, it is upright, and its colours look right everywhere.
public struct ProcessedPicture: Equatable, Sendable {
    /// The maximum bytes of a file that somebody sends, and of each version.
    public static let byteLimit = 16 << 20
    /// The width and height of an avatar's small version. Lists show it in half this size, so it is sharp on every screen.
    static let faceSize = 96
    /// The maximum bytes of an avatar, unless nothing makes it as small.
    static let avatarByteLimit = 40_000
    /// The maximum pixels of a file that somebody sends.
    public static let pixelLimit = 1 << 27
    /// The maximum pixels of the version that fills a screen, and of the one for lists.
    public static let (fullArea, smallArea) = (3_840 * 2_160, 640 * 360)

    /// The large version. It has no bytes if the request keeps the file's own.
    public var full: PictureVersion
    /// The version for lists, which never moves. Nil if it is not needed, or without libvips.
    public var small: PictureVersion?
    /// A blurred picture to show while the real one loads: https://blurha.sh. Nil without libvips.
    public var blurhash: String?
    public var isAnimated: Bool

    public init(
        full: PictureVersion, small: PictureVersion? = nil, blurhash: String? = nil, isAnimated: Bool = false
    ) {
        self.full = full
        self.small = small
        self.blurhash = blurhash
        self.isAnimated = isAnimated
    }
}
