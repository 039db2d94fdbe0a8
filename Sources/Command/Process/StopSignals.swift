import Dispatch
import Glibc

/// Handles SIGINT, SIGTERM and SIGHUP. The first signal asks for an orderly end, the second ends the process at once.
final class StopSignals: Sendable {
    /// Yields the first signal. If there are several readers, only one gets it.
    let requests: AsyncStream<Int32>
    private let continuation: AsyncStream<Int32>.Continuation
    // Safe: the sources are only kept alive, and nothing uses them after the initialiser.
    nonisolated(unsafe) private let sources: [any DispatchSourceSignal]

    /// - Parameters:
    ///   - hangsUp: whether to handle SIGHUP. Otherwise the caller handles it.
    ///   - yieldsAll: whether later signals are requests, too, and do not end the process.
    init(hangsUp: Bool = true, yieldsAll: Bool = false) {
        let (stream, continuation) = AsyncStream<Int32>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let count = Counter()
        requests = stream
        self.continuation = continuation
        sources = ([SIGINT, SIGTERM] + (hangsUp ? [SIGHUP] : [])).map { number in
            signalSource(number) {
                if count.next() > 1, !yieldsAll { _exit(128 + number) }
                continuation.yield(number)
            }
        }
    }

    /// Asks for an orderly end, as a signal would.
    func request() { continuation.yield(SIGTERM) }
}

extension StopSignals {
    /// Cancels the body when a signal comes.
    func stopping(_ body: @escaping @Sendable () async throws -> Void) async throws {
        let requests = requests
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await body() }
            group.addTask { for await _ in requests { return } }
            _ = try await group.next()
            group.cancelAll()
        }
    }
}
