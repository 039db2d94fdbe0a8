import ClientProtocol
import Raft
import Replica
import Testing

@testable import Cluster

@Suite("Requests that wait for a snapshot")
struct SnapshotExportsTests {
    @Test("A request made while a snapshot is in progress is served by the next one") func wishes() {
        var exports = SnapshotExports()
        #expect(exports.isIdle && !exports.wantsNewer(than: .zero, at: .zero))
        exports.wish(LogIndex(10), at: .zero)
        // The snapshot in progress lacks the last entries.
        #expect(exports.ready(LogIndex(8)).isEmpty && exports.wantsNewer(than: LogIndex(8), at: .zero))
        exports.wish(LogIndex(9), at: .zero)
        #expect(exports.wantsNewer(than: LogIndex(9), at: .zero), "the later wish counts")
        #expect(exports.ready(LogIndex(10)).isEmpty && exports.isIdle)
    }

    @Test("After a snapshot could not be written, the next attempt is delayed, and the attempts end") func failing() {
        var exports = SnapshotExports()
        exports.wish(LogIndex(3), at: .zero)
        let now = MonotonicTime(nanoseconds: 1_000_000_000)
        exports.failed(at: now)
        #expect(!exports.wantsNewer(than: .zero, at: now) && !exports.isIdle)
        #expect(exports.wantsNewer(than: .zero, at: now.advanced(byMilliseconds: SnapshotExports.retryMilliseconds)))
        _ = exports.late(now.advanced(byMilliseconds: SnapshotExports.answerTimeoutMilliseconds))
        #expect(exports.isIdle)
    }

    @Test("Each request is served by the first snapshot that reaches its index, or times out")
    func waiting() {
        var exports = SnapshotExports()
        exports.wait(RequestToken(1), SnapshotPieceRequest(), for: LogIndex(5), at: .zero)
        exports.wait(
            RequestToken(2), SnapshotPieceRequest(), for: LogIndex(7), at: MonotonicTime(nanoseconds: 1_000_000_000))
        #expect(exports.ready(LogIndex(6)).map(\.0) == [RequestToken(1)])
        #expect(exports.ready(LogIndex(6)).isEmpty)
        let timeout = MonotonicTime(nanoseconds: SnapshotExports.answerTimeoutMilliseconds * 1_000_000)
        #expect(exports.late(timeout).isEmpty)
        #expect(exports.late(timeout.advanced(byMilliseconds: 1_000)) == [RequestToken(2)])
        #expect(exports.isIdle)
    }
}
