extension Task where Success == Never, Failure == Never {
    /// Sleeps, and returns early if the task is cancelled. That is the only error of a sleep, so nothing is logged.
    /// - Returns: false if the task was cancelled.
    @discardableResult
    package static func pause<Time: Clock>(
        for duration: Duration, clock: Time = ContinuousClock()
    ) async -> Bool where Time.Duration == Duration {
        (try? await clock.sleep(for: duration)) != nil
    }
}
