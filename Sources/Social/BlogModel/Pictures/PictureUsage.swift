/// The number and size of a user's stored pictures. It includes unused pictures, which are deleted within an hour.
package struct PictureUsage: Equatable, Sendable {
    package var count = 0
    package var bytes = 0

    package init(count: Int = 0, bytes: Int = 0) {
        self.count = count
        self.bytes = bytes
    }

    /// The number of megabytes, rounded up.
    package static func megabytes(_ bytes: Int) -> Int { (bytes + (1 << 20) - 1) >> 20 }

    package static func += (usage: inout Self, record: PictureRecord) {
        usage.count += 1
        usage.bytes += record.byteCount
    }

    package static func -= (usage: inout Self, record: PictureRecord) {
        usage.count -= 1
        usage.bytes -= record.byteCount
    }
}

extension AccountName {
    package var isPerson: Bool {
        ![PreviewCard.owner, PictureRecord.emojiOwner, SitePicture.owner].contains(self)
    }
}
