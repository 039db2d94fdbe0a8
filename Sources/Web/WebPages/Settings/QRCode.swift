import CQREncode

/// A QR code as the path of an SVG picture, in which each module is one unit wide.
struct QRCode: Encodable, Sendable {
    /// Scanners need this many light modules around the code.
    private static let margin = 4

    let size: Int
    let path: String

    /// Returns nil if the text is too long for a QR code.
    init?(_ text: String) {
        guard let code = QRcode_encodeString8bit(text, 0, QR_ECLEVEL_M) else { return nil }
        defer { QRcode_free(code) }
        let width = Int(code.pointee.width)
        size = width + 2 * Self.margin
        // The lowest bit of each byte says whether its module is dark.
        let dark = (0..<width * width).filter { code.pointee.data[$0] & 1 == 1 }
        path = dark.map { "M\($0 % width + Self.margin) \($0 / width + Self.margin)h1v1h-1z" }.joined()
    }
}
