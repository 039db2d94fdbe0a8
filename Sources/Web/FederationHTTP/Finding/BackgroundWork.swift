import OutgoingHTTP
import Synchronization

/// Fetches at other servers that somebody here caused by looking at something, and that nobody has to wait for. All of them share one limit, so they
/// leave room for the fetches that activities need.
final class BackgroundWork: Sendable {
    /// The same work is begun again only after this time.
    static let pause = Duration.seconds(600)
    /// Work that is being done at the same time. The rest waits, and the servers take turns.
    private static let atOnce = 16
    /// Work that waits or is being done. If there is more, nothing new begins.
    private static let limit = 200
    private static let remembered = 10_000

    private struct State {
        var tasks: [String: Task<Void, Never>] = [:]
        /// When each work may begin again.
        var next: [String: ContinuousClock.Instant] = [:]
    }

    private let turns = HostTurns(perHost: 2, inAll: atOnce)
    private let now: @Sendable () -> ContinuousClock.Instant
    private let state = Mutex(State())

    init(now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }) { self.now = now }

    /// Begins work, unless it was begun within the last ten minutes.
    /// - Parameters:
    ///   - name: the same for the same work.
    ///   - host: the other server.
    ///   - work: returns whether the server answered.
    /// - Returns: the running work, whoever began it; nil if it is done or does not begin.
    @discardableResult
    func begin(
        _ name: String, at host: String, _ work: @escaping @Sendable () async -> Bool
    ) -> Task<Void, Never>? {
        let now = now()
        return state.withLock { state in
            if let task = state.tasks[name] { return task }
            if let next = state.next[name], next > now { return nil }
            if state.next.count >= Self.remembered { state.next = state.next.filter { $0.value > now } }
            guard state.tasks.count < Self.limit, state.next.count < Self.remembered else { return nil }
            state.next[name] = now + Self.pause
            let task = Task {
                _ = await self.turns.run(host) { ((), await work()) }
                self.state.withLock { $0.tasks[name] = nil }
            }
            state.tasks[name] = task
            return task
        }
    }
}
