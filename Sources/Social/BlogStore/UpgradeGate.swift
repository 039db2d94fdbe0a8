import BlogModel
import Synchronization
import Timeouts

/// Tells which features all servers of the cluster support. Nothing else in the microblog reads the feature level.
///
/// The gate is closed while a server older than the previous release is a member. This server then replicates tuples, builds its index and
/// makes backups. But it serves no page or app (`BlogView.state`), starts no other background work (`Microblog.run`), and admin commands
/// refuse. So it writes nothing that the old servers would misread, and the admin can still go back. The level never falls, so an open gate
/// stays open.
package final class UpgradeGate: Sendable {
    private let level: @Sendable () -> UInt32?
    private let patience: Duration
    private let hasOpened = Latch()
    /// When a request first found the gate closed.
    private let closedSince = Mutex<ContinuousClock.Instant?>(nil)

    /// No event tells that the level has risen.
    private static let interval = Duration.milliseconds(50)

    /// - Parameters:
    ///   - level: returns the cluster's feature level; nil while it is unknown.
    ///   - patience: see `opensSoon`.
    package init(level: @escaping @Sendable () -> UInt32?, patience: Duration) {
        self.level = level
        self.patience = patience
    }

    /// False also while the level is unknown.
    package func offers(_ feature: Feature) -> Bool { level() ?? 0 >= feature.level }

    package var isOpen: Bool {
        if !hasOpened.value, offers(.previousRelease) { hasOpened.set() }
        return hasOpened.value
    }

    /// - Returns: false if the task was cancelled first.
    package func waitUntilOpen() async -> Bool {
        while !isOpen {
            guard await Task.pause(for: Self.interval) else { return false }
        }
        return true
    }

    /// The level rises a moment after a cluster's first start, or after an upgrade of all servers at once. So the first requests wait for it.
    /// Once one has waited in vain, later ones do not wait.
    package func opensSoon() async -> Bool {
        if isOpen { return true }
        let began = closedSince.withLock { since in
            since = since ?? .now
            return since ?? .now
        }
        while !isOpen, began.duration(to: .now) < patience, await Task.pause(for: Self.interval) {}
        return isOpen
    }
}
