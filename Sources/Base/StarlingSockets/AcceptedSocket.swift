import Glibc
import Synchronization

/// A connection that has no `TCPStream` yet, so it can still move to any loop. If no stream takes it, `deinit` closes it.
public final class AcceptedSocket: Sendable {
    private static let taken: CInt = -1

    public let peer: SocketAddress?
    private let descriptor: Atomic<CInt>
    private let listener: TCPListener

    init(_ descriptor: CInt, peer: SocketAddress?, listener: TCPListener) {
        self.descriptor = Atomic(descriptor)
        self.peer = peer
        self.listener = listener
    }

    deinit {
        let abandoned = descriptor.load(ordering: .relaxed)
        if abandoned != Self.taken {
            close(abandoned)
            listener.connectionClosed()
        }
    }

    /// Transfers the connection to a stream. It counts toward the listener's limit until the stream closes the descriptor and calls
    /// `connectionClosed`.
    func take() -> (descriptor: CInt, listener: TCPListener) {
        let connection = descriptor.exchange(Self.taken, ordering: .relaxed)
        precondition(connection != Self.taken, "only one stream may take an accepted socket")
        return (connection, listener)
    }
}
