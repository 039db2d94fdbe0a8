import ClientProtocol
import Raft
import Replica

/// Requests that wait for a snapshot with everything that was applied when they arrived. This is a pure value.
struct SnapshotExports {
    /// Requests wait longer only while a snapshot is on its way.
    static let answerTimeoutMilliseconds: UInt64 = 300_000
    /// The pause after a snapshot that could not be written, because the disk may be full for a while.
    static let retryMilliseconds: UInt64 = 5_000

    private struct Waiting {
        var token: RequestToken
        var request: SnapshotPieceRequest
        var index: LogIndex
        var deadline: MonotonicTime
    }

    private var waiting: [Waiting] = []
    /// Somebody wants a snapshot with everything up to this index, and no bytes of it.
    private var wished: (index: LogIndex, deadline: MonotonicTime)?
    private var notBefore = MonotonicTime.zero

    var isIdle: Bool { waiting.isEmpty && wished == nil }

    mutating func wish(_ index: LogIndex, at now: MonotonicTime) {
        wished = (max(wished?.index ?? .zero, index), now.advanced(byMilliseconds: Self.answerTimeoutMilliseconds))
    }

    mutating func wait(
        _ token: RequestToken, _ request: SnapshotPieceRequest, for index: LogIndex, at now: MonotonicTime
    ) {
        let deadline = now.advanced(byMilliseconds: SnapshotExports.answerTimeoutMilliseconds)
        waiting.append(Waiting(token: token, request: request, index: index, deadline: deadline))
    }

    /// Removes and returns the requests that the newest snapshot can answer.
    mutating func ready(_ newest: LogIndex) -> [(RequestToken, SnapshotPieceRequest)] {
        if let index = wished?.index, newest >= index { wished = nil }
        defer { waiting.removeAll { newest >= $0.index } }
        return waiting.filter { newest >= $0.index }.map { ($0.token, $0.request) }
    }

    /// Removes and returns the requests that have waited too long. Do not call this while a snapshot is on its way.
    mutating func late(_ now: MonotonicTime) -> [RequestToken] {
        if let deadline = wished?.deadline, deadline <= now { wished = nil }
        defer { waiting.removeAll { $0.deadline <= now } }
        return waiting.filter { $0.deadline <= now }.map(\.token)
    }

    /// Notes that a snapshot could not be written.
    mutating func failed(at now: MonotonicTime) {
        notBefore = now.advanced(byMilliseconds: SnapshotExports.retryMilliseconds)
    }

    /// Whether to begin a snapshot now.
    func wantsNewer(than newest: LogIndex, at now: MonotonicTime) -> Bool {
        guard now >= notBefore else { return false }
        return waiting.contains { $0.index > newest } || wished.map { $0.index > newest } ?? false
    }
}
