import Raft
import Testing

@testable import Simulation

@Suite("The bounds on a leader's messages")
struct AppendBoundsTests {
    private func request(entries: Range<UInt64> = 0..<0, commit: UInt64 = 1) -> AppendRequest {
        AppendRequest(
            previousIndex: .zero, previousTerm: .zero, commit: LogIndex(commit),
            entries: entries.map { Entry(index: LogIndex($0), term: Term(1), kind: .command, payload: []) },
            readRound: 0, sentAt: 1)
    }

    @Test("An entry may be sent a few times, and again after each loss") func copies() {
        var bounds = AppendBounds(term: Term(1), life: 0)
        for _ in 0..<2 {
            let found = (0..<5).map { _ in bounds.excess(of: request(entries: 1..<3), at: .zero) }
            #expect(found.map { $0 != nil } == [false, false, false, false, true])
            bounds.forgetCopies()
        }
    }

    @Test("Only heartbeats that say nothing new count, and only within a second") func heartbeats() {
        func isExceeded(apart nanoseconds: UInt64, commit: (UInt64) -> UInt64) -> Bool {
            var bounds = AppendBounds(term: Term(1), life: 0)
            return (0..<1_000).contains {
                bounds.excess(of: request(commit: commit($0)), at: MonotonicTime(nanoseconds: $0 * nanoseconds)) != nil
            }
        }
        #expect(isExceeded(apart: 200_000) { _ in 1 })
        #expect(!isExceeded(apart: 200_000) { $0 })
        #expect(!isExceeded(apart: 10_000_000) { _ in 1 })
    }
}
