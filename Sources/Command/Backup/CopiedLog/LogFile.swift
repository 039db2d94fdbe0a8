import Blobs
import Microblog
import Raft

/// A file of the copied log. Its name says what it holds, so a listing is enough to plan a copy or a replay.
struct LogFile: Hashable, Sendable {
    enum Content: Hashable, Sendable {
        /// A `LogPiece`.
        case entries(first: LogIndex, time: WallTime)
        /// A picture, video or document to which one of the entries up to `last` refers.
        case media(BlobID)
    }

    let history: SiteHistory
    let last: LogIndex
    let content: Content
    let byteCount: Int
    /// Whether it has the path that buckets had before release 0.6.0.
    var hasFormerPath = false

    init(_ history: SiteHistory, last: LogIndex, _ content: Content, byteCount: Int) {
        (self.history, self.last, self.content, self.byteCount) = (history, last, content, byteCount)
    }

    /// Nil for any other file.
    init?(name: String) {
        let parts = name.split { $0 == "-" || $0 == "." }
        guard parts.count >= 7, let history = SiteHistory(parts[..<3].joined(separator: "-")),
            let last = UInt64(parts[3]),
            let byteCount = UInt32(parts[parts.count - 2])
        else { return nil }
        let content: Content
        if let id = BlobID(String(parts[4])) {
            content = .media(id)
        } else if let first = UInt64(parts[4]), let time = WallTime(digits: parts[5]), last < 1 << 62, first <= last + 1
        {
            content = .entries(first: LogIndex(first), time: time)
        } else {
            return nil
        }
        self.init(history, last: LogIndex(last), content, byteCount: Int(byteCount))
        guard self.name == name else { return nil }
    }

    var name: String {
        let start = Self.beginning(of: history, last: last)
        return switch content {
        case .entries(let first, let time): "\(start)-\(first.rawValue)-\(time)-\(byteCount).log"
        case .media(let id): "\(start)-\(id)-\(byteCount).media"
        }
    }

    /// The names of one history are sorted by their last index.
    static func beginning(of history: SiteHistory, last: LogIndex) -> String {
        let digits = String(last.rawValue)
        return "\(history)-\(String(repeating: "0", count: 20 - digits.count))\(digits)"
    }

    /// The first index of a piece, and until when the site had no later entry.
    var piece: (first: LogIndex, time: WallTime)? {
        if case .entries(let first, let time) = content { (first, time) } else { nil }
    }

    var hasEntries: Bool { piece.map { $0.first <= last } ?? false }
    var media: BlobID? { if case .media(let id) = content { id } else { nil } }
}
