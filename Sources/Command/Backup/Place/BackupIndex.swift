import Blobs
import ByteCoding
import Microblog

/// The file `NAME.index`, which says what a server's backup contains, so that nobody needs to download it for that.
///
/// It has checksums, because rotation deletes the pictures that no index names, and the log of a history without backups.
struct BackupIndex: Equatable {
    /// The first line is shorter than this.
    static let firstLineBytes = 256

    var parts: Int
    var byteCount: Int
    /// Nil before release 0.6.0.
    var history: SiteHistory?
    var pictures: Set<BlobID>

    private static func checksum(_ text: some StringProtocol) -> String { "c\(crc32c(Array(text.utf8)))" }

    var bytes: [UInt8] {
        let (numbers, list) = ("\(parts) \(byteCount)", pictures.sorted().map { "\n\($0)" }.joined())
        let more = history.map { " \($0) \(Self.checksum("\($0)")) \(Self.checksum(numbers + list))" }
        return Array((numbers + (more ?? "") + list).utf8)
    }

    private static func firstWords(_ bytes: [UInt8]) -> [Substring] {
        String(decoding: bytes.prefix { $0 != 10 }, as: UTF8.self).split(separator: " ")
    }

    /// - Parameter start: at least the first line.
    static func history(in start: [UInt8]) -> SiteHistory? {
        let words = firstWords(start)
        return words.count == 5 && checksum(words[2]) == words[3] ? SiteHistory(String(words[2])) : nil
    }
}

extension BackupIndex {
    /// Nil if it is damaged.
    init?(_ bytes: [UInt8]) {
        let numbers = Self.firstWords(bytes).prefix(2).compactMap { Int($0) }
        guard numbers.count == 2 else { return nil }
        let pictures = bytes.split(separator: 10).dropFirst().compactMap { BlobID(String(decoding: $0, as: UTF8.self)) }
        self.init(parts: numbers[0], byteCount: numbers[1], history: Self.history(in: bytes), pictures: Set(pictures))
        guard self.bytes == bytes else { return nil }
    }
}
