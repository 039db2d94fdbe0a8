import Foundation
import Synchronization

/// Runs work that blocks (on a disk, a process, a peer) on its own thread. Swift's cooperative threads are few, and Dispatch's global queues add a
/// thread for a blocked one only after a second or two.
public func blocking<Success: Sendable, Problem: Error>(
    _ body: @escaping @Sendable () throws(Problem) -> Success
) async throws(Problem) -> Success {
    // The thread ends a moment after it has answered. Release the body and the result before that, because they may hold a file.
    let work = Mutex<(@Sendable () throws(Problem) -> Success)?>(body)
    let result: Result<Success, Problem> = await withCheckedContinuation { continuation in
        Thread.detachNewThread {
            var result = work.withLock { $0.take() }.map { Result(catching: $0) }
            // This thread alone takes the result, and only once.
            continuation.resume(returning: result.take()!)
        }
    }
    return try result.get()
}
