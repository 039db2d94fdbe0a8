import Synchronization

/// Notices when a request and its answer stand still.
final class RequestProgress: Sendable {
    enum State: Equatable {
        /// No limit is reached before this time.
        case moves(until: ContinuousClock.Instant)
        case isSilent
        case isLate
    }

    /// Swift keeps the memory of a cancelled sleep until its time is up, about 1 KB for each finished request.
    static let longestSleep = Duration.seconds(1)

    /// How long a pause may be.
    private let silence: Duration
    /// The time at which the answer must be complete.
    private let end: ContinuousClock.Instant
    private let last: Mutex<ContinuousClock.Instant>

    init(silence: Duration, inAll: Duration, from now: ContinuousClock.Instant = .now) {
        self.silence = silence
        end = now + inAll
        last = Mutex(now)
    }

    /// Call this when bytes have moved in either direction.
    func note(at now: ContinuousClock.Instant = .now) { last.withLock { $0 = now } }

    func state(at now: ContinuousClock.Instant) -> State {
        let limit = last.withLock { $0 } + silence
        guard min(limit, end) <= now else { return .moves(until: min(limit, end)) }
        return limit < end ? .isSilent : .isLate
    }

    /// Returns when a limit is reached.
    /// - Returns: whether the reason is silence.
    func isSilentAtEnd() async throws -> Bool {
        while true {
            switch state(at: .now) {
            case .moves(let limit):
                // Progress only moves the limit later, so nothing needs to wake this task early.
                try await Task.sleep(until: min(limit, .now + Self.longestSleep), clock: .continuous)
            case .isSilent: return true
            case .isLate: return false
            }
        }
    }
}
