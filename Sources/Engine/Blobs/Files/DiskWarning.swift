/// Tells an operator once that a disk is nearly full, and once that it no longer is.
struct DiskWarning: Sendable {
    /// The bytes of free room below which the disk counts as nearly full.
    static let least: UInt64 = 1 << 30
    private var isLow = false

    /// - Parameter room: the number of bytes that can still be added.
    /// - Returns: nil if there is nothing new.
    mutating func sentence(room: UInt64) -> String? {
        // The end of the warning needs a little more room, so that it does not come and go.
        guard isLow ? room > Self.least / 4 * 5 : room < Self.least else { return nil }
        isLow.toggle()
        return isLow
            ? "the disk is nearly full: there is room for \(room >> 20) MiB of pictures. `starling admin usage` shows who stores most"
            : "the disk has room again: \(room >> 20) MiB for pictures"
    }
}
