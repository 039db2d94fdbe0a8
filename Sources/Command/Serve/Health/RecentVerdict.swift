import ClusterStatus

/// Lets callers share one inquiry. Anybody may ask `/stopz`, and a flood of requests must not reach the other servers.
actor RecentVerdict {
    private static let lifetime = Duration.milliseconds(200)
    private var inquiry: Task<StopVerdict, Never>?
    /// Nil while the inquiry runs.
    private var expiry: ContinuousClock.Instant?

    func value(_ ask: @escaping @Sendable () async -> StopVerdict) async -> StopVerdict {
        if let inquiry, expiry.map({ ContinuousClock.now < $0 }) ?? true { return await inquiry.value }
        let new = Task { await ask() }
        inquiry = new
        expiry = nil
        let verdict = await new.value
        expiry = ContinuousClock.now + Self.lifetime
        return verdict
    }
}
