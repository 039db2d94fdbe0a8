import Dispatch
import Glibc

/// Calls `handler` on any thread when the signal comes, instead of the default action.
/// - Returns: the source. The handler works as long as the caller keeps it.
func signalSource(_ number: Int32, _ handler: @escaping @Sendable () -> Void) -> any DispatchSourceSignal {
    // The default action would end the process before the source sees the signal.
    signal(number, SIG_IGN)
    let source = DispatchSource.makeSignalSource(signal: number, queue: DispatchQueue(label: "signal"))
    source.setEventHandler { handler() }
    // Another thread registers the source, and a signal is lost until then.
    let registered = DispatchSemaphore(value: 0)
    source.setRegistrationHandler { registered.signal() }
    source.resume()
    registered.wait()
    return source
}
