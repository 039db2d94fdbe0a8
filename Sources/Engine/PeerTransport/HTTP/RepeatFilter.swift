import Synchronization

/// Keeps repeated events from filling a log: each sentence is logged at most once a minute.
final class RepeatFilter: Sendable {
    /// The number of different sentences to remember. If there are more, the oldest are logged again sooner.
    private static let limit = 64

    private let log: @Sendable (String) -> Void
    private let logged = Mutex<[(sentence: String, at: ContinuousClock.Instant)]>([])

    init(_ log: @escaping @Sendable (String) -> Void) { self.log = log }

    func callAsFunction(_ sentence: String, now: ContinuousClock.Instant = .now) {
        let isDue = logged.withLock { logged in
            logged.removeAll { now - $0.at >= .seconds(60) }
            guard !logged.contains(where: { $0.sentence == sentence }) else { return false }
            if logged.count == Self.limit { logged.removeFirst() }
            logged.append((sentence, now))
            return true
        }
        if isDue { log(sentence) }
    }
}
