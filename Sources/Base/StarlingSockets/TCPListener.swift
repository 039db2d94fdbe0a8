internal import CStarlingSockets
import Glibc
import Synchronization

/// Accepts connections until it is closed. Any thread may use it.
public final class TCPListener: Sendable {
    public typealias Receiver = @Sendable (Result<AcceptedSocket, SocketError>) -> Void

    private let socket: ListeningSocket
    private let loop: EventLoop
    private let limit: Int
    private let openConnections = Atomic(0)
    /// Only the loop's thread uses the handle. While there is one, it retains this object.
    nonisolated(unsafe) private var handle: OpaquePointer?
    /// Nil once the listener is closed. After `init`, only the loop's thread uses it.
    nonisolated(unsafe) private var receiver: Receiver?

    /// - Parameters:
    ///   - limit: the maximum number of open connections, at least 1. Further ones wait in the kernel's queue.
    ///   - receiver: runs on the loop. After a failure, such as a lack of descriptors, the listener tries again every 100 milliseconds.
    public init(_ socket: ListeningSocket, on loop: EventLoop, limit: Int = .max, receiver: @escaping Receiver) {
        precondition(limit > 0, "a listener must admit at least one connection")
        self.socket = socket
        self.loop = loop
        self.limit = limit
        self.receiver = receiver
        loop.execute { self.start() }
    }

    /// Closes the port. Accepted connections stay open.
    /// - Parameter done: runs on the loop when the port is free. The receiver is not called after that.
    public func close(then done: @escaping @Sendable () -> Void = {}) {
        loop.execute { [self] in
            if let handle = handle.take() {
                starling_listener_close(handle)
                Unmanaged.passUnretained(self).release()
            }
            if receiver.take() != nil { Glibc.close(socket.descriptor) }
            done()
        }
    }

    /// Any thread may call this.
    func connectionClosed() {
        guard openConnections.subtract(1, ordering: .relaxed).oldValue == limit else { return }
        loop.execute { [self] in
            guard let handle, openConnections.load(ordering: .relaxed) < limit else { return }
            starling_listener_resume(handle)
        }
    }

    private func start() {
        let callbacks = starling_listener_callbacks(
            accepted: { Unmanaged<TCPListener>.object(at: $0).accept($1, from: SocketAddress($2)) },
            failed: { Unmanaged<TCPListener>.object(at: $0).receiver?(.failure(SocketError(code: $1))) })
        let context = Unmanaged.passRetained(self)
        var error: CInt = 0
        handle = starling_listener_new(loop.handle, socket.descriptor, callbacks, context.toOpaque(), &error)
        guard handle == nil else { return }
        receiver?(.failure(SocketError(code: error)))
        context.release()
    }

    /// Returns whether there is room for another connection.
    private func accept(_ descriptor: CInt, from peer: SocketAddress?) -> Bool {
        let count = openConnections.add(1, ordering: .relaxed).newValue
        let accepted = AcceptedSocket(descriptor, peer: peer, listener: self)
        receiver?(.success(accepted))
        return count < limit
    }
}
