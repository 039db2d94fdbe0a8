import CZeroMQ

/// A libzmq socket. It belongs to one thread. The compiler ensures this, because the type is not `Sendable`. A socket can be made on one thread
/// and sent to another before its first use.
///
/// Messages can be lost: when a connection breaks, those on their way are lost in both directions.
public final class Socket {
    public enum Kind: Int32, Sendable {
        case pair = 0
        case dealer = 5
        case router = 6
    }

    /// The result of sending a message without waiting.
    public enum SendResult: Equatable, Sendable {
        /// libzmq has the message. It may still be lost.
        case sent
        /// The message was not sent, because the high-water mark is reached, or there is no connection for it.
        case wouldBlock
        /// The message was not sent, because a ROUTER with `.routerMandatory(true)` has no connection with this routing id.
        case unroutable
        /// The message was not sent, because it would exceed the `ByteBudget`.
        case overBudget
    }

    public let kind: Kind
    /// The context must live as long as the socket.
    public let context: Context
    /// Nil after the socket was closed.
    @usableFromInline private(set) var handle: UnsafeMutableRawPointer?
    /// Whether the socket had nothing to receive at the last check, and no later call can have processed news of more messages. Its
    /// descriptor then reports the next message.
    @usableFromInline var isDrained = false
    /// The descriptor `ZMQ_FD`, which is readable if libzmq has news for this socket.
    let eventDescriptor: Int32

    public init(_ kind: Kind, in context: Context) throws(ZeroMQError) {
        if kind == .router { RoutingID.beginAnywhere }
        guard let made = zmq_socket(context.pointer, kind.rawValue) else { throw .last("make a \(kind) socket") }
        var descriptor: Int32 = -1
        var size = MemoryLayout<Int32>.size
        guard zmq_getsockopt(made, ZMQ_FD, &descriptor, &size) == 0 else {
            zmq_close(made)
            throw .last("ask a \(kind) socket for its descriptor")
        }
        self.kind = kind
        self.context = context
        handle = made
        eventDescriptor = descriptor
    }

    deinit { close() }

    /// Closes the socket. Unsent messages are dropped, or sent within the linger time. Later calls on the socket fail.
    public func close() {
        if let handle { zmq_close(handle) }
        handle = nil
    }

    // MARK: Addresses

    /// - Parameter endpoint: `tcp://IPV4:PORT` (`*` for every interface, port 0 or `*` for any free one), `inproc://NAME`,
    ///   `ipc://PATH`. Use `bind(to:)` with an `Endpoint` for names and IPv6 addresses.
    public func bind(to endpoint: String) throws(ZeroMQError) {
        isDrained = false
        guard zmq_bind(handle, endpoint) == 0 else { throw .last("bind to \(endpoint)") }
    }

    /// Begins to connect, and connects again whenever the connection breaks. Throws only for a malformed endpoint.
    public func connect(to endpoint: String) throws(ZeroMQError) {
        isDrained = false
        guard zmq_connect(handle, endpoint) == 0 else { throw .last("connect to \(endpoint)") }
    }

    public func disconnect(from endpoint: String) throws(ZeroMQError) {
        isDrained = false
        guard zmq_disconnect(handle, endpoint) == 0 else { throw .last("disconnect from \(endpoint)") }
    }

    /// The last endpoint of `bind` or `connect`. Port 0 is replaced by the chosen port.
    public var lastEndpoint: String {
        get throws(ZeroMQError) {
            var text = [UInt8](repeating: 0, count: 1024)
            var size = text.count
            guard zmq_getsockopt(handle, ZMQ_LAST_ENDPOINT, &text, &size) == 0 else { throw .last("read the endpoint") }
            return String(decoding: text.prefix(max(0, size - 1)), as: UTF8.self)
        }
    }

    /// The operations that are possible now without waiting. This also makes the socket process news of its connections. If a socket is seldom used,
    /// call this now and then, or the news pile up.
    public var readiness: Readiness {
        get throws(ZeroMQError) {
            var events: Int32 = 0
            var size = MemoryLayout<Int32>.size
            while zmq_getsockopt(handle, ZMQ_EVENTS, &events, &size) == -1 {
                guard zmq_errno() == EINTR else { throw .last("ask a socket for its events") }
            }
            let readiness = Readiness(rawValue: Int16(truncatingIfNeeded: events))
            isDrained = !readiness.contains(.readable)
            return readiness
        }
    }

    // MARK: Receiving

    /// Receives a frame into an object, and frees the object's earlier contents.
    /// - Parameter wait: whether to wait for a frame, at most for the receive timeout.
    /// - Returns: false if there is no frame.
    @inlinable
    public func receive(into frame: Frame, wait: Bool = false) throws(ZeroMQError) -> Bool {
        while zmq_msg_recv(frame.pointer, handle, wait ? 0 : ZMQ_DONTWAIT) == -1 {
            let code = zmq_errno()
            if code == EINTR { continue }
            // After other errors, the descriptor may never report anything again.
            isDrained = code == EAGAIN
            guard isDrained else { throw ZeroMQError("receive", code: code) }
            return false
        }
        isDrained = false
        return true
    }

    /// Receives a whole message, and copies each frame. This is convenient, but not fast.
    public func receiveFrames(wait: Bool = false) throws(ZeroMQError) -> [[UInt8]]? {
        let frame = Frame()
        guard try receive(into: frame, wait: wait) else { return nil }
        var frames = [frame.bytes]
        while frame.more, try receive(into: frame) { frames.append(frame.bytes) }
        return frames
    }

    /// Drops the rest of the message to which `frame` belongs. The next receive then begins a new message.
    public func skipRest(after frame: Frame) throws(ZeroMQError) {
        while frame.more, try receive(into: frame) {}
    }

    // MARK: Sending

    /// Copies the bytes into a frame and sends it without waiting.
    /// - Parameter more: whether the message continues in another frame. If libzmq has taken the first frame, it takes the others, too. If the
    ///   connection breaks in between, libzmq drops all of them, and returns `wouldBlock` or no error. The message is lost then.
    public func send(_ bytes: UnsafeRawBufferPointer, more: Bool = false) throws(ZeroMQError) -> SendResult {
        try send(bytes.baseAddress, bytes.count, more: more)
    }

    public func send(_ bytes: [UInt8], more: Bool = false) throws(ZeroMQError) -> SendResult {
        try send(bytes, bytes.count, more: more)
    }

    private func send(_ base: UnsafeRawPointer?, _ count: Int, more: Bool) throws(ZeroMQError) -> SendResult {
        isDrained = false
        let flags = more ? ZMQ_DONTWAIT | ZMQ_SNDMORE : ZMQ_DONTWAIT
        while zmq_send(handle, base, count, flags) == -1 {
            let code = zmq_errno()
            if code == EINTR { continue }
            return try refusal(code)
        }
        return .sent
    }

    /// Sends a message of several frames. Either all of them are sent or none.
    public func send(frames: [[UInt8]]) throws(ZeroMQError) -> SendResult {
        for (position, frame) in frames.enumerated() {
            let result = try send(frame, more: position + 1 < frames.count)
            guard result == .sent else { return result }
        }
        return .sent
    }

    /// Sends a frame whose bytes are written in place. Its size counts in the budget until libzmq releases it, either on its way to the
    /// kernel, or because its connection is gone.
    /// - Parameter fill: must write all `count` bytes.
    public func send(
        count: Int, within budget: ByteBudget, fill: (UnsafeMutableRawBufferPointer) -> Void
    ) throws(ZeroMQError) -> SendResult {
        guard budget.reserve(count) else { return .overBudget }
        var frame = zmq_msg_t()
        guard budget.makeFrame(count, &frame, fill) else { throw .last("make a frame of \(count) bytes") }
        isDrained = false
        while zmq_msg_send(&frame, handle, ZMQ_DONTWAIT) == -1 {
            let code = zmq_errno()
            if code == EINTR { continue }
            zmq_msg_close(&frame)  // This returns the reserved bytes to the budget.
            return try refusal(code)
        }
        return .sent
    }

    private func refusal(_ code: Int32) throws(ZeroMQError) -> SendResult {
        switch code {
        case EAGAIN: return .wouldBlock
        case EHOSTUNREACH: return .unroutable
        default: throw ZeroMQError("send", code: code)
        }
    }
}

@available(*, unavailable)
extension Socket: Sendable {}
