import Dispatch

/// A signal that asks a running server for something, such as SIGUSR1 for a snapshot.
final class ServerSignal: Sendable {
    // Safe: after the initialiser, `source` is only cancelled, and any thread may do that.
    nonisolated(unsafe) private let source: any DispatchSourceSignal

    init(_ signal: Int32, _ act: @escaping @Sendable () -> Void) {
        source = signalSource(signal, act)
    }

    func cancel() { source.cancel() }
}
