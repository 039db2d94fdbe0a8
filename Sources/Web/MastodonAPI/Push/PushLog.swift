import ServerLogging
import Synchronization

/// Logs problems that concern every notification, at most once a minute.
final class PushLog: Sendable {
    let logger: Logger
    private let lastWarning = Mutex<ContinuousClock.Instant?>(nil)

    init(_ logger: Logger) { self.logger = logger }

    func warn(_ problem: String) {
        let isNew = lastWarning.withLock { last in
            guard last.map({ .now - $0 > .seconds(60) }) ?? true else { return false }
            last = .now
            return true
        }
        if isNew { logger.warning("\(problem)") }
    }

    func warn(of error: any Error) {
        // A server that stops cancels all deliveries.
        guard !Task.isCancelled else { return }
        warn("push notifications are delayed, or may be sent twice: \(error)")
    }

    /// Asks the cluster, and logs its failure.
    /// - Returns: nil after a failure.
    @discardableResult
    func trying<Answer>(_ ask: () async throws -> Answer) async -> Answer? {
        do { return try await ask() } catch {
            warn(of: error)
            return nil
        }
    }
}
