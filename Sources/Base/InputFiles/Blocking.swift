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

/// Waits for work that may never end, for example on a network disk that hangs. The work itself goes on, also if the caller is cancelled.
/// - Returns: nil if there is no result in time.
public func result<Value: Sendable>(
    within limit: Duration, of work: @escaping @Sendable () async throws -> Value
) async throws -> Value? {
    let first: Result<Value, any Error>? = await withCheckedContinuation { continuation in
        let waiting = Mutex<CheckedContinuation<Result<Value, any Error>?, Never>?>(continuation)
        let end = { @Sendable (result: Result<Value, any Error>?) in
            waiting.withLock { $0.take() }?.resume(returning: result)
        }
        // These tasks are in no group, because a group would wait for the work to end.
        let timer = Task {
            try? await Task.sleep(for: limit)
            end(nil)
        }
        Task {
            do { end(.success(try await work())) } catch { end(.failure(error)) }
            timer.cancel()
        }
    }
    return try first?.get()
}
