import Glibc
import Synchronization

/// A new connection on its way to the loop that will serve it. Dropping it closes the connection, unless a `TCPStream` has taken it.
public final class AcceptedSocket: Sendable {
    public let peer: SocketAddress?
    private let descriptor: CInt
    private let listener: TCPListener
    private let isTaken = Atomic(false)

    init(_ descriptor: CInt, peer: SocketAddress?, listener: TCPListener) {
        self.descriptor = descriptor
        self.peer = peer
        self.listener = listener
    }

    deinit {
        guard !isTaken.load(ordering: .relaxed) else { return }
        close(descriptor)
        listener.connectionClosed()
    }

    /// The caller must close the descriptor, and then tell the listener.
    func take() -> (descriptor: CInt, listener: TCPListener) {
        let wasTaken = isTaken.exchange(true, ordering: .relaxed)
        precondition(!wasTaken, "only one stream may take an accepted socket")
        return (descriptor, listener)
    }
}
