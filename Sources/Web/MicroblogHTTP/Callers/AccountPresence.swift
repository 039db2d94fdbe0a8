import Microblog
import Synchronization

/// Whether there are accounts. Thousands of requests ask this, so while there are none, the cluster is asked only once a second.
package final class AccountPresence: Sendable {
    private let microblog: Microblog
    private let noneUntil = Mutex<ContinuousClock.Instant?>(nil)

    package init(_ microblog: Microblog) { self.microblog = microblog }

    package func hasAny() async -> Bool {
        if microblog.accounts.isKnownToHaveAccounts { return true }
        let now = ContinuousClock.now
        guard noneUntil.withLock({ $0.map { now >= $0 } ?? true }) else { return false }
        // A starting server cannot read its tuples yet, and must not remember that as an empty site.
        guard let exist = try? await microblog.accounts.hasAccounts() else { return false }
        if exist { return true }
        noneUntil.withLock { $0 = now + .seconds(1) }
        return false
    }
}
