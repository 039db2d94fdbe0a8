import CZeroMQ
import Synchronization

/// Reports events of a socket's connections. Make it before the socket binds or connects. It belongs to the socket's thread.
public final class SocketMonitor {
    public enum Event: Equatable, Sendable {
        /// The handshake is complete, and messages can flow.
        case ready
        /// TCP is connected, and the handshake follows.
        case connected
        case accepted
        case disconnected
        /// The other side or a `ZAPAuthenticator` has refused the connection, or the other side does not have the expected key.
        case handshakeFailed
        /// Another event of libzmq, with its number.
        case other(UInt16)
    }

    public enum Interest: Sendable {
        case everything
        /// `ready` and `disconnected`.
        case connections
        /// `accepted` and `disconnected`.
        case arrivals
    }

    /// The socket that reports the events, for a poller.
    public let socket: Socket
    private let monitored: Socket
    /// The descriptor of the latest TCP connection that `next` has reported. Nil after that connection has ended.
    private var descriptor: Int32?
    private static let serial = Atomic<Int>(0)

    /// Begins to report events. libzmq's own thread sends them. If it had to wait for room, it would block every connection of the context, so their
    /// number is not limited. Read all events, and call `close` before the socket is closed.
    public init(of monitored: Socket, for interest: Interest = .everything) throws(ZeroMQError) {
        self.monitored = monitored
        let events =
            switch interest {
            case .everything: ZMQ_EVENT_ALL
            case .connections: ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_DISCONNECTED
            case .arrivals: ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED
            }
        let number = Self.serial.add(1, ordering: .relaxed).newValue
        let endpoint = "inproc://starling-monitor-\(number)"
        guard zmq_socket_monitor(monitored.handle, endpoint, events) == 0 else {
            throw .last("watch a socket's connections")
        }
        socket = try Socket(.pair, in: monitored.context)
        try socket.set(.linger(milliseconds: 0), .receiveHighWaterMark(0))
        try socket.connect(to: endpoint)
    }

    /// Ends the reports. Call this before the monitored socket is closed. Otherwise its last events would wait for a reader forever.
    public func close() {
        if let handle = monitored.handle { zmq_socket_monitor(handle, nil, 0) }
        socket.close()
    }

    /// The next event and its endpoint, or nil if there is none. This does not wait.
    public func next() throws(ZeroMQError) -> (event: Event, endpoint: String)? {
        guard let (number, value, endpoint) = try receive() else { return nil }
        switch number {
        case ZMQ_EVENT_CONNECTED: descriptor = value
        case ZMQ_EVENT_DISCONNECTED: descriptor = nil
        default: break
        }
        return (Self.event(number), endpoint)
    }

    /// The next event, and the descriptor of its connection.
    public func nextArrival() throws(ZeroMQError) -> (event: Event, descriptor: Int32)? {
        try receive().map { (Self.event($0.number), $0.value) }
    }

    private func receive() throws(ZeroMQError) -> (number: Int32, value: Int32, endpoint: String)? {
        guard let frames = try socket.receiveFrames(), frames.count == 2, frames[0].count >= 6 else { return nil }
        // libzmq writes both numbers in the machine's byte order.
        let (number, value) = frames[0].withUnsafeBytes {
            ($0.loadUnaligned(as: UInt16.self), $0.loadUnaligned(fromByteOffset: 2, as: Int32.self))
        }
        return (Int32(number), value, String(decoding: frames[1], as: UTF8.self))
    }

    /// The TCP progress of the latest connection.
    public var progress: TCPProgress? { descriptor.flatMap(TCPProgress.init) }

    private static func event(_ number: Int32) -> Event {
        switch number {
        case ZMQ_EVENT_HANDSHAKE_SUCCEEDED: .ready
        case ZMQ_EVENT_CONNECTED: .connected
        case ZMQ_EVENT_ACCEPTED: .accepted
        case ZMQ_EVENT_DISCONNECTED: .disconnected
        case ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL, ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL,
            ZMQ_EVENT_HANDSHAKE_FAILED_AUTH:
            .handshakeFailed
        default: .other(UInt16(truncatingIfNeeded: number))
        }
    }
}

@available(*, unavailable)
extension SocketMonitor: Sendable {}
