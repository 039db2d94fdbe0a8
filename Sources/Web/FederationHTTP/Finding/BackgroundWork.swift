import OutgoingHTTP
import Synchronization

/// Fetches from other instances that a local user caused by looking at something, and that nobody has to wait for. All
/// of them share one limit, so that they do not crowd out the fetches for incoming activities.
final class BackgroundWork: Sendable {
    /// The same work is begun again only after this time.
    static let pause = Duration.seconds(600)
    /// The maximum number of tasks that run at the same time. The rest wait, and the instances take turns.
    private static let atOnce = 16
    /// The maximum number of tasks that wait or run. Beyond it, nothing new begins.
    private static let limit = 200
    private static let remembered = 10_000

    private struct State {
        var tasks: [String: Task<Void, Never>] = [:]
        /// When each work may begin again, by the hash of its name, which may be a long address.
        var next: [Int: ContinuousClock.Instant] = [:]
    }

    private let turns = HostTurns(perHost: 2, inAll: atOnce)
    private let now: @Sendable () -> ContinuousClock.Instant
    private let state = Mutex(State())

    init(now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }) { self.now = now }

    var isFull: Bool {
        state.withLock { state in
            let now = now()
            return state.tasks.count >= Self.limit
                || state.next.count >= Self.remembered && state.next.values.allSatisfy { $0 > now }
        }
    }

    /// Begins work, unless it was begun a short time ago.
    /// - Parameters:
    ///   - name: the same for the same work.
    ///   - host: the other instance.
    ///   - pause: the time before the same work may begin again.
    ///   - work: returns whether the instance responded.
    /// - Returns: the running work, whoever began it; nil if it is done or does not begin.
    @discardableResult
    func begin(
        _ name: String, at host: String, pause: Duration = pause, _ work: @escaping @Sendable () async -> Bool
    ) -> Task<Void, Never>? {
        let now = now()
        return state.withLock { state in
            if let task = state.tasks[name] { return task }
            if let next = state.next[name.hashValue], next > now { return nil }
            if state.next.count >= Self.remembered { state.next = state.next.filter { $0.value > now } }
            guard state.tasks.count < Self.limit, state.next.count < Self.remembered else { return nil }
            state.next[name.hashValue] = now + pause
            let task = Task {
                _ = await self.turns.run(host) { ((), await work()) }
                self.state.withLock { $0.tasks[name] = nil }
            }
            state.tasks[name] = task
            return task
        }
    }
}
