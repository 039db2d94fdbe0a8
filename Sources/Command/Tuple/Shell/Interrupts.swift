import Dispatch
import Glibc
import Synchronization

/// Passes Ctrl-C to the current listener.
final class Interrupts: Sendable {
    private final class Listener: Sendable {
        let heard = Mutex<(@Sendable () -> Void)?>(nil)
    }

    private let listener = Listener()
    // Safe: the source is only kept alive, and nothing uses it after the initialiser.
    nonisolated(unsafe) private let source: any DispatchSourceSignal

    /// - Parameter otherwise: called if there is no listener.
    init(otherwise: @escaping @Sendable () -> Void) {
        source = signalSource(SIGINT) { [listener] in (listener.heard.withLock { $0 } ?? otherwise)() }
    }

    /// Sets the listener. It is called on any thread. Nil removes it.
    func listen(_ heard: (@Sendable () -> Void)?) { listener.heard.withLock { $0 = heard } }
}
