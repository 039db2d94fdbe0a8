import BlogModel
@testable import BlogSignIn
import Glibc
import IndexRuntime
import Testing

@Suite("Background threads")
struct BackgroundThreadTests {
    @Test("Passwords get at least a third as much of a busy core as other threads")
    func passwords() async throws {
        let hasher = PasswordHasher(cost: .init(rounds: 4, blockSize: 8, parallelism: 1))
        let usual = getpriority(__priority_which_t(PRIO_PROCESS.rawValue), UInt32(getpid()))
        let niceness = try await hasher.thread.run { getpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0) }
        // Each step of niceness costs a fifth.
        #expect(niceness - usual <= 5)
    }

    @Test("A task that waited for a background thread continues with the default priority")
    func priority() async throws {
        let thread = BackgroundThread(named: "test", limit: 100)
        @Sendable func niceness(of thread: UInt32) -> Int32 {
            getpriority(__priority_which_t(PRIO_PROCESS.rawValue), thread)
        }
        let usual = niceness(of: UInt32(getpid()))
        // Only root may raise a priority.
        #expect([10, max(10, usual)].contains(try await thread.run { niceness(of: 0) }))
        let later = try await withThrowingTaskGroup(of: Int32.self) { group in
            for _ in 0..<50 {
                group.addTask {
                    try await thread.run {}
                    return niceness(of: 0)
                }
            }
            return try await group.reduce(into: Set<Int32>()) { $0.insert($1) }
        }
        #expect(later == [usual])
    }
}
