import Federation

/// An image with its addresses.
package struct ShownPicture: Equatable, Sendable {
    package struct Small: Equatable, Sendable {
        package var address: String
        package var width: Int
        package var height: Int

        package init(address: String, width: Int, height: Int) {
            self.address = address
            self.width = width
            self.height = height
        }
    }

    package var image: AttachedPicture
    package var address: String
    /// The version for lists; nil if the image is small itself.
    package var small: Small?
    /// A blurred preview, to show while the image loads: https://blurha.sh.
    package var blurhash: String?
    package var focus: PictureFocus?
    /// Whether the image is animated. Its small version is not.
    package var isAnimated = false
    package var kind = MediaKind.image
    /// The length of a video or sound.
    package var milliseconds: Int?
    /// The address of a remote file on its own instance.
    package var origin: String?
    /// Whether the addresses work only for a request that names its reader: see `PictureKeys`.
    package var needsReader = false

    package init(
        image: AttachedPicture, address: String, small: Small? = nil, blurhash: String? = nil,
        focus: PictureFocus? = nil, isAnimated: Bool = false, kind: MediaKind = MediaKind.image,
        milliseconds: Int? = nil, origin: String? = nil
    ) {
        self.image = image
        self.address = address
        self.small = small
        self.blurhash = blurhash
        self.focus = focus
        self.isAnimated = isAnimated
        self.kind = kind
        self.milliseconds = milliseconds
        self.origin = origin
    }
}
