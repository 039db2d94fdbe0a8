import OutgoingHTTP
import Pictures

/// One version of a remote file. Pieces of different versions must never be joined.
struct MediaFile: Hashable, Sendable {
    static let pieceBytes = 1 << 20

    var url: String
    var type: String
    var length: Int
    /// The origin's `ETag` or `Last-Modified`; empty if it sends neither.
    var validator: String

    var isPicture: Bool { type.hasPrefix("image/") }
    var isVideo: Bool { type.hasPrefix("video/") }
    var pieces: Range<Int> { 0..<(length + Self.pieceBytes - 1) / Self.pieceBytes }
    /// The form in the cache.
    var record: String { "\(type) \(length) \(validator)" }

    func name(ofPiece number: Int) -> String { MediaCache.name("\(number) \(record)\n\(url)") }

    init?(_ url: String, record: [UInt8]) {
        let parts = String(decoding: record, as: UTF8.self).split(
            separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, let length = Int(parts[1]), length > 0 else { return nil }
        self.url = url
        type = String(parts[0])
        self.length = length
        validator = String(parts[2])
    }

    /// Describes the file in a reply, which must have all of it, or exactly the piece with this number.
    /// - Parameter type: nil for the first piece, whose bytes decide.
    init?(_ url: String, _ reply: OutgoingReply, piece: Int, type: String?) {
        guard let type = type ?? Self.type(of: reply.body) else { return nil }
        self.url = url
        self.type = type
        length = reply.body.count
        validator = String((reply.header("ETag") ?? reply.header("Last-Modified") ?? "").unicodeScalars.prefix(200))
        guard reply.status != 200 else { return }
        let numbers = (reply.header("Content-Range") ?? "").split { !$0.isNumber }.compactMap { Int($0) }
        guard reply.status == 206, numbers.count == 3, numbers[0] == piece * Self.pieceBytes, numbers[2] < 1 << 40,
            reply.body.count == min(Self.pieceBytes, numbers[2] - numbers[0])
        else { return nil }
        length = numbers[2]
    }

    /// Nil for other kinds of files. They may contain scripts, as SVG does.
    private static func type(of bytes: [UInt8]) -> String? {
        func has(_ text: String, at offset: Int = 0) -> Bool { bytes.dropFirst(offset).starts(with: text.utf8) }
        if let format = PictureFile.format(beginning: bytes) { return format.rawValue }
        if has("ftyp", at: 4) {
            return has("avi", at: 8) ? "image/avif" : has("M4A", at: 8) ? "audio/mp4" : "video/mp4"
        }
        if bytes.starts(with: [0x1A, 0x45, 0xDF, 0xA3]) { return "video/webm" }
        if has("RIFF"), has("WAVE", at: 8) { return "audio/wav" }
        if has("ID3") || bytes.count > 1 && bytes[0] == 0xFF && bytes[1] >= 0xE0 { return "audio/mpeg" }
        return has("OggS") ? "audio/ogg" : has("fLaC") ? "audio/flac" : nil
    }
}
