/// Limits the bytes on their way from one server, depending on its speed. On a slow line, pieces are small and come one by one. So the log's messages
/// get through, and nobody asks again for data that is on its way.
struct BlobLine: Sendable {
    private static let smallestPiece: UInt64 = 16 << 10
    private static let pieces: UInt64 = 4
    /// In milliseconds. A faster answer allows more bytes on their way, and a slower one allows fewer.
    private static let (soon, late): (UInt64, UInt64) = (500, 1_000)

    /// The maximum bytes on their way. This is never more than 512 KiB.
    private(set) var window = pieces * smallestPiece
    /// The time that recent answers took, in milliseconds.
    private var took: UInt64 = 0

    var pieceBytes: UInt64 { max(Self.smallestPiece, window / Self.pieces) }

    mutating func heard(after milliseconds: UInt64) {
        took = max(milliseconds, took / 2)
        if milliseconds < Self.soon { window = min(2 * window, Self.pieces * BlobMessage.pieceBytes) }
        if milliseconds > Self.late { window = max(window / 2, Self.smallestPiece) }
    }

    mutating func fellSilent() { window = Self.smallestPiece }

    /// How long to wait for an answer, in milliseconds.
    func timeout(atLeast least: UInt64) -> UInt64 { max(least, min(2 * took, 10_000)) }
}
