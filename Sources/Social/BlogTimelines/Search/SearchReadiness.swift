import Synchronization
import Timeouts

/// Whether searches may use the search file, and the searches that wait for it.
final class SearchReadiness: Sendable {
    enum Stage {
        /// The file is being opened, or built because it is missing or the site was restored.
        case preparing
        /// The file is being built in place of another release's.
        case upgrading
        case ready
        /// The file could not be used, and is not ready again yet. Nobody waits for it, because the disk may stay full.
        case failed
    }

    /// How long a search waits. Proxies usually give up after a minute.
    private static let patience = Duration.seconds(30)

    private let state = Mutex((stage: Stage.preparing, waiting: 0))

    var stage: Stage {
        get { state.withLock { $0.stage } }
        set { state.withLock { $0.stage = newValue } }
    }

    /// Whether a search or a rolling upgrade waits for the file.
    var isAwaited: Bool { state.withLock { $0.waiting > 0 || $0.stage == .upgrading } }

    private var isComing: Bool { state.withLock { $0.stage == .preparing || $0.stage == .upgrading } }

    /// Returns when the file is ready or has failed, or after `patience`.
    func wait() async {
        guard isComing else { return }
        state.withLock { $0.waiting += 1 }
        defer { state.withLock { $0.waiting -= 1 } }
        let deadline = ContinuousClock.now + Self.patience
        // Searches wait only after a start, so polling costs little.
        while isComing, ContinuousClock.now < deadline, await Task.pause(for: .milliseconds(50)) {}
    }
}
