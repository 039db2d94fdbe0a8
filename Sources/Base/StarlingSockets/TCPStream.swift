internal import CStarlingSockets
import Glibc

/// A non-blocking TCP connection that can switch to TLS. It is confined to its `StreamOwner`, and always sets `TCP_NODELAY`.
///
/// **Every stream needs a call of `close`**, including a failed one. Otherwise the stream and its owner both leak. After `close`, methods
/// do nothing and events stop. Methods do not throw. The owner gets the first error afterwards, as the event `failed`.
public final class TCPStream {
    public enum Event: Sendable {
        /// The server accepted the connection that `init(to:owner:)` began.
        case connected
        /// This side has finished the TLS handshake. At a client, the server may still reject the client's certificate afterwards.
        case secured
        case received([UInt8])
        /// A write that had to wait in the queue is now in the kernel. Only such writes are reported.
        case sent
        /// The peer has closed its direction of the connection. Output remains possible. libuv also reports a reset in this way if it
        /// arrives together with data, so this event does not prove that the input is complete.
        case inputEnded
        /// An error has stopped both input and output. The owner can still use the timer and `counts`.
        case failed(SocketError)
        case timerFired
    }

    private let loop: EventLoop
    /// Nil once the stream is closed. Until then, the handle retains this object.
    private var handle: OpaquePointer?
    private var deliver: ((Event) -> Void)?
    private var verify: (([[UInt8]]) -> Bool)?
    private var listener: TCPListener?

    /// Creates the server's side of a connection. Input is on from the start.
    public convenience init(_ socket: AcceptedSocket, owner: some StreamOwner) {
        self.init(owner: owner)
        let (descriptor, listener) = socket.take()
        self.listener = listener
        starling_stream_adopt(handle, descriptor)
    }

    /// Creates the client's side of a connection. Input is on from `connected`. For a connection timeout, call `setTimer`.
    public convenience init(to address: SocketAddress, owner: some StreamOwner) {
        self.init(owner: owner)
        address.withSystemAddress { address, _ in starling_stream_connect(handle, address) }
    }

    private init(owner: some StreamOwner) {
        loop = owner.loop
        loop.checkIsolated()
        deliver = { event in owner.assumeIsolated { $0.handle(event) } }
        handle = starling_stream_new(loop.handle, Self.callbacks, Unmanaged.passRetained(self).toOpaque())
    }

    // MARK: - Input, output and the timer

    /// Begins the TLS handshake. On an outgoing stream, call this when handling `connected`. On an accepted stream, call it right after
    /// `init`, or when handling the first `received`. In that case, TLS reads the bytes of that event as its first input.
    /// - Parameter verify: gets the peer's chain as DER, leaf first, and returns true to trust it. Calling a stream from it is forbidden.
    ///   A web server never calls it.
    public func startTLS(_ settings: TLSSettings, verify: @escaping ([[UInt8]]) -> Bool = { _ in false }) {
        guard let openHandle else { return }
        self.verify = verify
        withExtendedLifetime(settings) { starling_stream_start_tls(openHandle, settings.handle) }
    }

    /// Sends the three arrays as one write. Bytes that do not fit the kernel's buffer go into an unbounded queue, so check `unsent` first.
    /// Writing is an error, reported as `failed`, while the stream is connecting or in its handshake, and once `finish` was called.
    public func write(_ head: [UInt8], _ body: [UInt8] = [], _ tail: [UInt8] = []) {
        guard let openHandle else { return }
        head.withCBytes { head in
            body.withCBytes { body in tail.withCBytes { starling_stream_write(openHandle, head, body, $0) } }
        }
    }

    /// How many written bytes are still waiting for room in the kernel's buffer.
    public var unsent: Int { openHandle.map(starling_stream_unsent) ?? 0 }

    /// The total size of the output, including the overhead of TLS. Compare it with `counts.acknowledged` to confirm delivery.
    /// It is `UInt64.max` if the stream is closed or has dropped a write. No acknowledgement reaches that, so lost output is never confirmed.
    public var written: UInt64 { openHandle.map(starling_stream_written) ?? .max }

    /// Set this to false to pause input. The owner must be ready for another 80 KiB. During the pause, only `counts` reveals that the
    /// peer has disconnected.
    public var isReading = true {
        didSet {
            guard isReading != oldValue, let openHandle else { return }
            starling_stream_set_reading(openHandle, isReading)
        }
    }

    /// Schedules one `timerFired` after at least this duration. Each call cancels the previous timer, and nil sets no new one.
    public func setTimer(_ duration: Duration?) {
        guard let openHandle else { return }
        guard let duration else { return starling_stream_stop_timer(openHandle) }
        starling_stream_start_timer(openHandle, duration.timerMilliseconds)
    }

    // MARK: - Closing

    /// Half-closes the connection once the queue is empty. A TLS stream sends `close_notify` first. Input is not affected.
    public func finish() {
        guard let openHandle else { return }
        starling_stream_finish(openHandle)
    }

    /// Releases the socket and the owner immediately. Output counted in `unsent` is lost, so a graceful close begins with `finish`
    /// and lets the queue drain.
    /// TLS ends with `close_notify`, unless bytes are dropped.
    /// - Parameter reset: true aborts the connection with a TCP reset, which also discards the kernel's send buffer. The peer sees an error.
    public func close(reset: Bool = false) {
        guard let openHandle else { return }
        starling_stream_close(openHandle, reset)
        handle = nil
        listener.take()?.connectionClosed()
        verify = nil
        deliver = nil
        Unmanaged.passUnretained(self).release()
    }

    // MARK: - Socket state and options

    /// The current TCP state. It is available only while a socket is open.
    public var counts: TCPCounts? {
        var counts = starling_stream_counts()
        guard let openHandle, starling_stream_get_counts(openHandle, &counts) else { return nil }
        // The kernel's queues cannot tell whether everything has arrived, because a reset empties them, too.
        return TCPCounts(
            acknowledged: counts.acknowledged, isEverything: counts.acknowledged >= written,
            isEstablished: counts.is_established, isClosed: counts.is_closed)
    }

    public var localAddress: SocketAddress? { SocketAddress.local(of: descriptor) }

    /// Turns on TCP keepalive. Probing begins after `idle` seconds without traffic, and `probes` unanswered probes break the connection.
    /// - Parameter interval: the seconds between probes.
    public func keepAlive(afterSeconds idle: CInt, every interval: CInt, probes: CInt) {
        let descriptor = descriptor
        setOption(TCP_KEEPIDLE, at: IPPROTO_TCP, of: descriptor, to: idle)
        setOption(TCP_KEEPINTVL, at: IPPROTO_TCP, of: descriptor, to: interval)
        setOption(TCP_KEEPCNT, at: IPPROTO_TCP, of: descriptor, to: probes)
        setOption(SO_KEEPALIVE, at: SOL_SOCKET, of: descriptor, to: 1)
    }

    /// Turns the probes of `keepAlive` off, or on again with the same times.
    public func setKeepAlive(_ isOn: Bool) { setOption(SO_KEEPALIVE, at: SOL_SOCKET, of: descriptor, to: isOn ? 1 : 0) }

    var descriptor: CInt { openHandle.map(starling_stream_descriptor) ?? -1 }

    private var openHandle: OpaquePointer? {
        loop.checkIsolated()
        return handle
    }

    // MARK: - Callbacks

    private static var callbacks: starling_stream_callbacks {
        starling_stream_callbacks(
            notify: { Unmanaged<TCPStream>.object(at: $0).report(Event($1, bytes: $2)) },
            failed: { context, code, reason in
                let error = SocketError(code: code, reason: reason.map { String(cString: $0) })
                Unmanaged<TCPStream>.object(at: context).reportLater(error)
            },
            verify: { context, chain, count in
                let chain = UnsafeBufferPointer(start: chain, count: count).map { [UInt8]($0) }
                return Unmanaged<TCPStream>.object(at: context).verify?(chain) ?? false
            })
    }

    private func report(_ event: Event) {
        // If the handler calls `close`, the last references to `self` and `deliver` could disappear while both are in use.
        withExtendedLifetime((self, deliver)) { $0.1?(event) }
    }

    /// A failure can occur during a call from the owner, whose code the event must not interrupt.
    private func reportLater(_ error: SocketError) {
        // The closure runs on the current thread.
        nonisolated(unsafe) let stream = self
        loop.execute { stream.report(.failed(error)) }
    }
}

@available(*, unavailable)
extension TCPStream: Sendable {}

extension TCPStream.Event {
    fileprivate init(_ event: starling_stream_event, bytes: starling_bytes) {
        self =
            switch event {
            case STARLING_STREAM_RECEIVED: .received(Array(bytes))
            case STARLING_STREAM_CONNECTED: .connected
            case STARLING_STREAM_SECURED: .secured
            case STARLING_STREAM_SENT: .sent
            case STARLING_STREAM_INPUT_ENDED: .inputEnded
            default: .timerFired
            }
    }
}
