import Synchronization

/// Lets the blob store, which has its own thread, delete unused files for a short time after each permit.
///
/// A reference that is newer than the permit belongs to a file that was added minutes ago, and the store keeps such files for hours.
package final class BlobDeletionWindow: Sendable {
    package static let renewal = Duration.seconds(60)

    private let end = Mutex<ContinuousClock.Instant?>(nil)

    package init() {}

    package var isOpen: Bool { end.withLock { $0.map { .now < $0 } ?? false } }

    package func open(_ permit: JobPermit) { end.withLock { $0 = permit.instant + Self.renewal * 2 } }
}
