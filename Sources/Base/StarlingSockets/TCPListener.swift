internal import CStarlingSockets
import Glibc
import Synchronization

/// Hands the connections of a `ListeningSocket` to a receiver. It is safe on all threads, and stays alive until `close`.
public final class TCPListener: Sendable {
    public typealias Receiver = @Sendable (Result<AcceptedSocket, SocketError>) -> Void

    private enum State {
        /// The port is open, but the loop does not watch it: either not yet, or because that failed.
        case unwatched
        /// The callbacks do not retain the listener, so this case does.
        case watched(OpaquePointer, Receiver, retaining: TCPListener)
        case closed
    }

    private let descriptor: CInt
    private let recoveryTime: Duration
    private let onRecovery: @Sendable () -> Void
    private let loop: EventLoop
    /// The limit minus the open connections. Accepting pauses at 0.
    private let vacancies: Atomic<Int>
    /// The loop's thread alone reads and changes the state, so it needs no lock.
    nonisolated(unsafe) private var state = State.unwatched
    /// When accepting last failed; nil if it has recovered since. The loop's thread alone uses this, too.
    nonisolated(unsafe) private var failedAt: ContinuousClock.Instant?

    /// - Parameters:
    ///   - limit: how many connections may be open together. It must be positive. At the limit, new clients stay in the socket's backlog.
    ///   - recoveryTime: how long accepting must work before it counts as recovered. A process that is short of descriptors has a free one
    ///     whenever a connection ends.
    ///   - receiver: the loop calls it with each connection. If accepting fails, for example for lack of descriptors, the listener tries
    ///     again every 100 milliseconds. The receiver gets only the first error.
    ///   - onRecovery: the loop calls it when accepting has recovered. The next error is then reported again.
    public init(
        _ socket: ListeningSocket, on loop: EventLoop, limit: Int = .max, recoveryTime: Duration = .seconds(5),
        receiver: @escaping Receiver, onRecovery: @escaping @Sendable () -> Void = {}
    ) {
        precondition(limit > 0, "a listener must admit at least one connection")
        descriptor = socket.descriptor
        vacancies = Atomic(limit)
        self.loop = loop
        self.recoveryTime = recoveryTime
        self.onRecovery = onRecovery
        loop.execute { self.watch(for: receiver) }
    }

    /// Closes the port. Accepted connections stay open.
    /// - Parameter done: the loop calls it after closing the socket, and after the receiver's last call.
    public func close(then done: @escaping @Sendable () -> Void = {}) {
        loop.execute {
            self.shutDown()
            done()
        }
    }

    /// Frees the place of one connection. Connections end on their own loops, so this is safe on all threads.
    func connectionClosed() {
        let wasFull = vacancies.add(1, ordering: .relaxed).oldValue == 0
        if wasFull { loop.execute { self.resumeUnlessFull() } }
    }

    // MARK: - On the loop

    private func watch(for receiver: @escaping Receiver) {
        let callbacks = starling_listener_callbacks(
            accepted: { Unmanaged<TCPListener>.object(at: $0).admit($1, from: SocketAddress($2)) },
            failed: { Unmanaged<TCPListener>.object(at: $0).noteFailure(SocketError(code: $1)) })
        let context = Unmanaged.passUnretained(self).toOpaque()
        var code: CInt = 0
        if let watcher = starling_listener_new(loop.handle, descriptor, callbacks, context, &code) {
            state = .watched(watcher, receiver, retaining: self)
        } else {
            receiver(.failure(SocketError(code: code)))
        }
    }

    /// Returns false if this connection took the last vacancy, which pauses accepting.
    private func admit(_ connection: CInt, from peer: SocketAddress?) -> Bool {
        let remaining = vacancies.subtract(1, ordering: .relaxed).newValue
        deliver(.success(AcceptedSocket(connection, peer: peer, listener: self)))
        return remaining > 0
    }

    private func deliver(_ result: Result<AcceptedSocket, SocketError>) {
        if case .watched(_, let receiver, _) = state { receiver(result) }
    }

    private func noteFailure(_ error: SocketError) {
        guard exchange(&failedAt, with: .now) == nil else { return }
        deliver(.failure(error))
        awaitRecovery()
    }

    private func awaitRecovery() {
        guard case .watched = state, let failedAt else { return }
        let remaining = failedAt + recoveryTime - .now
        guard remaining <= .zero else { return loop.execute(after: remaining) { self.awaitRecovery() } }
        self.failedAt = nil
        onRecovery()
    }

    /// A new connection may have taken the vacancy while this call was queued.
    private func resumeUnlessFull() {
        guard case .watched(let watcher, _, _) = state, vacancies.load(ordering: .relaxed) > 0 else { return }
        starling_listener_resume(watcher)
    }

    private func shutDown() {
        switch exchange(&state, with: .closed) {
        case .closed: return
        case .watched(let watcher, _, _): starling_listener_close(watcher)
        case .unwatched: break
        }
        Glibc.close(descriptor)
    }
}
