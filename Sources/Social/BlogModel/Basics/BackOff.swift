import TupleSpace

/// Pauses that double after each failure, so that retries do not add to the load of a busy cluster.
package struct BackOff: Sendable {
    private let first: Duration
    private let longest: Duration
    private var pause: Duration

    /// The longest pause is short by default, so that work continues soon after the cluster has recovered.
    package init(from first: Duration = .milliseconds(100), upTo longest: Duration = .seconds(2)) {
        self.first = first
        self.longest = longest
        pause = first
    }

    /// The pause after another failure. It is up to a quarter shorter, at random, so that work that failed together does not return together.
    package mutating func next() -> Duration {
        defer { pause = min(pause * 2, longest) }
        return pause * Double.random(in: 0.75...1)
    }

    /// Starts again with the first pause.
    package mutating func reset() { pause = first }

    /// Repeats a request while the cluster answers `busy`, which means that nothing was done. Use it to record work that cannot be undone.
    /// - Parameter timeout: counts from the first refusal.
    /// - Throws: any other error at once, and `busy` if the time is over or the task is cancelled.
    package static func whileBusy<Result, Problem: Error>(
        for timeout: Duration = .seconds(60), _ request: () async throws(Problem) -> Result
    ) async throws(Problem) -> Result {
        var end: ContinuousClock.Instant?
        var pauses = BackOff()
        while true {
            do throws(Problem) {
                return try await request()
            } catch {
                let retry = ContinuousClock.now + pauses.next()
                let last = end ?? ContinuousClock.now + timeout
                end = last
                // The sleep throws only if the task is cancelled. The caller then gets the refusal, too.
                guard (error as? Failure)?.code == .busy, retry < last, (try? await Task.sleep(until: retry)) != nil
                else { throw error }
            }
        }
    }
}
