import Blobs
import Synchronization

/// Remembers that a service has just failed, so that not every request has to wait until it finds out the same.
final class CircuitBreaker: Sendable {
    /// After a failure, one request may try again after this time. The others fail at once.
    static let pause = Duration.seconds(5)

    private let failure = Mutex<(problem: BlobFailure, triedAt: ContinuousClock.Instant)?>(nil)

    /// Call this before a request.
    /// - Throws: the last failure if the request should not be sent.
    func enter(at now: ContinuousClock.Instant = .now) throws(BlobFailure) {
        let problem = failure.withLock { failure -> BlobFailure? in
            guard let known = failure, now - known.triedAt < Self.pause else {
                failure?.triedAt = now
                return nil
            }
            return known.problem
        }
        if let problem { throw problem }
    }

    func succeeded() { failure.withLock { $0 = nil } }

    func failed(_ problem: BlobFailure, at now: ContinuousClock.Instant = .now) {
        failure.withLock { $0 = (problem, now) }
    }
}
