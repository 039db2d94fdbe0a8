import Synchronization

/// Lets a few operations run at once, while the others wait.
///
/// Each key, such as a client's address, has its own queue, and the keys take turns. So a key with many operations delays another key by only
/// one of them. With a single key, operations run in the order of their arrival. A permit passes directly to the next waiter, so nobody
/// overtakes the queues.
public final class FairSemaphore: Sendable {
    private struct Waiter {
        let ticket: UInt64
        let continuation: CheckedContinuation<Void, any Error>
    }

    private struct State {
        var lastTicket: UInt64 = 0
        /// The tickets that hold a permit.
        var running: Set<UInt64> = []
        /// No queue is empty.
        var queues: [String: [Waiter]] = [:]
        /// The keys of `queues`. The first gets the next permit.
        var order: [String] = []
        var waiting = 0

        mutating func removeWaiter(at index: Int, of key: String) -> Waiter? {
            guard let waiter = queues[key]?.remove(at: index) else { return nil }
            waiting -= 1
            if queues[key]?.isEmpty == true {
                queues[key] = nil
                order.removeAll { $0 == key }
            }
            return waiter
        }
    }

    /// How many operations may wait, and the error for further ones.
    public struct QueueLimit: Sendable {
        let total: Int
        let perKey: Int
        let error: any Error

        public init(_ total: Int, perKey: Int = .max, error: any Error) {
            self.total = total
            self.perKey = perKey
            self.error = error
        }
    }

    public struct Permit: Sendable {
        fileprivate let semaphore: FairSemaphore
        fileprivate let ticket: UInt64
        fileprivate let timer: Task<Void, any Error>?

        public func release() {
            timer?.cancel()
            semaphore.release(ticket)
        }
    }

    private let permits: Int
    private let queueLimit: QueueLimit?
    private let longestHold: Duration?
    private let state = Mutex(State())

    /// - Parameters:
    ///   - queueLimit: nil only if something else limits the number of callers.
    ///   - longestHold: an operation that takes longer goes on without its permit.
    public init(permits: Int, queueLimit: QueueLimit?, longestHold: Duration? = nil) {
        self.permits = permits
        self.queueLimit = queueLimit
        self.longestHold = longestHold
    }

    public var running: Int { state.withLock { $0.running.count } }
    public var waiting: Int { state.withLock { $0.waiting } }

    /// - Throws: the error of the queue's limit, `CancellationError` if the task is cancelled before its turn, or the body's error.
    public func run<Result>(for key: String = "", _ body: () async throws -> Result) async throws -> Result {
        let permit = try await permit(for: key)
        defer { permit.release() }
        return try await body()
    }

    /// Waits for a turn, for work that is not one closure. The caller must release the permit.
    /// - Throws: the error of the queue's limit, or `CancellationError`.
    public func permit(for key: String = "") async throws -> Permit {
        let ticket = try await acquire(for: key)
        let timer = longestHold.map { duration in
            Task {
                // The operation loses its permit after this time.
                try await Task.sleep(for: duration)
                release(ticket)
            }
        }
        return Permit(semaphore: self, ticket: ticket, timer: timer)
    }

    private func acquire(for key: String) async throws -> UInt64 {
        let ticket = state.withLock { state in
            state.lastTicket += 1
            return state.lastTicket
        }
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                if let outcome = admit(Waiter(ticket: ticket, continuation: continuation), for: key) {
                    continuation.resume(with: outcome)
                }
            }
        } onCancel: {
            let waiter = state.withLock { state in
                state.queues[key]?.firstIndex { $0.ticket == ticket }.flatMap { state.removeWaiter(at: $0, of: key) }
            }
            waiter?.continuation.resume(throwing: CancellationError())
        }
        return ticket
    }

    /// - Returns: nil if the waiter is queued.
    private func admit(_ waiter: Waiter, for key: String) -> Result<Void, any Error>? {
        state.withLock { state in
            // This check is under the lock, so a later cancellation finds the waiter in its queue.
            guard !Task.isCancelled else { return .failure(CancellationError()) }
            if state.running.count < permits {
                state.running.insert(waiter.ticket)
                return .success(())
            }
            let queued = state.queues[key]?.count ?? 0
            if let limit = queueLimit, state.waiting >= limit.total || queued >= limit.perKey {
                return .failure(limit.error)
            }
            if queued == 0 { state.order.append(key) }
            state.queues[key, default: []].append(waiter)
            state.waiting += 1
            return nil
        }
    }

    /// Does nothing if the ticket has no permit any more.
    private func release(_ ticket: UInt64) {
        let next = state.withLock { state -> Waiter? in
            guard state.running.remove(ticket) != nil, let key = state.order.first else { return nil }
            state.order.append(state.order.removeFirst())
            guard let next = state.removeWaiter(at: 0, of: key) else { return nil }
            state.running.insert(next.ticket)
            return next
        }
        next?.continuation.resume()
    }
}
