import Dispatch
import Glibc

/// Takes a snapshot on SIGUSR1, for example before a backup of the data directory.
final class SnapshotSignal: Sendable {
    // Safe: after the initialiser, `source` is only cancelled, and any thread may do that.
    nonisolated(unsafe) private let source: any DispatchSourceSignal

    init(_ take: @escaping @Sendable () -> Void) {
        source = signalSource(SIGUSR1, take)
    }

    func cancel() { source.cancel() }
}
