internal import CStarlingSockets
import Glibc

/// A TCP connection, with or without TLS, and with `TCP_NODELAY`. Only its owner may use it.
///
/// An open stream retains itself and its owner, so **the owner must call `close`**, even after a failure. A closed stream has no events, and
/// ignores all calls. No method throws: the first failure arrives later, as an event.
public final class TCPStream {
    public enum Event: Sendable {
        /// An outgoing stream is connected.
        case connected
        /// The TLS handshake is complete. A client learns only later whether the server accepts its certificate.
        case secured
        case received([UInt8])
        /// The socket has taken the queued bytes of a write. A write that the socket takes at once causes no event.
        case sent
        /// The peer sends no more. The stream can still write.
        case inputEnded
        /// The stream neither reads nor writes any more. Its timer and its `counts` still work.
        case failed(SocketError)
        case timerFired
    }

    private let loop: EventLoop
    /// Nil once the stream is closed. Until then, the handle retains this object.
    private var handle: OpaquePointer?
    private var deliver: ((Event) -> Void)?
    private var verify: (([[UInt8]]) -> Bool)?
    private var listener: TCPListener?

    /// Begins to read from an accepted connection.
    public convenience init(_ socket: AcceptedSocket, owner: some StreamOwner) {
        self.init(owner: owner)
        let (descriptor, listener) = socket.take()
        self.listener = listener
        starling_stream_adopt(handle, descriptor)
    }

    /// Connects, and then begins to read. Use the timer to limit the wait.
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

    // MARK: - Reading and writing

    /// Starts TLS. A client calls this at `connected`. A server calls it at once, or during the first `received`, whose bytes then begin the handshake.
    /// - Parameter verify: decides whether to trust a peer's DER certificates, of which the first is its own. It must not use any stream.
    ///   A web server never calls it.
    public func startTLS(_ settings: TLSSettings, verify: @escaping ([[UInt8]]) -> Bool = { _ in false }) {
        guard let openHandle else { return }
        self.verify = verify
        withExtendedLifetime(settings) { starling_stream_start_tls(openHandle, settings.handle) }
    }

    /// Writes the parts together, and queues the bytes that the socket does not take. The queue has no limit, so stop while `unsent` is large.
    /// A write before `connected`, before `secured` or after `finish` makes the stream fail.
    public func write(_ head: [UInt8], _ body: [UInt8] = [], _ tail: [UInt8] = []) {
        guard let openHandle else { return }
        head.withCBytes { head in
            body.withCBytes { body in tail.withCBytes { starling_stream_write(openHandle, head, body, $0) } }
        }
    }

    /// The number of queued bytes.
    public var unsent: Int { openHandle.map(starling_stream_unsent) ?? 0 }

    /// Everything that was written so far has arrived once `counts.acknowledged` reaches this number. It includes the bytes of TLS.
    /// After a write to a broken or closed stream it is the maximum, so that a lost response never counts as delivered.
    public var written: UInt64 { openHandle.map(starling_stream_written) ?? .max }

    /// Up to 80 KiB may still arrive after a pause. A paused stream does not notice a hang-up, but `counts` shows it.
    public var isReading = true {
        didSet {
            guard isReading != oldValue, let openHandle else { return }
            starling_stream_set_reading(openHandle, isReading)
        }
    }

    /// Replaces the stream's only timer, or cancels it. The timer fires once, and never early.
    public func setTimer(_ duration: Duration?) {
        guard let openHandle else { return }
        guard let duration else { return starling_stream_stop_timer(openHandle) }
        starling_stream_start_timer(openHandle, duration.timerMilliseconds)
    }

    // MARK: - The end

    /// Ends the output after the queued bytes, with `close_notify` if there is TLS. The stream can still read.
    public func finish() {
        guard let openHandle else { return }
        starling_stream_finish(openHandle)
    }

    /// Closes the socket at once, and drops the queued bytes. To deliver them, call `finish`, and wait until `unsent` is 0.
    /// TLS ends with `close_notify`, unless bytes are dropped.
    /// - Parameter reset: whether the kernel drops its unsent bytes, too, and the peer gets an error.
    public func close(reset: Bool = false) {
        guard let openHandle else { return }
        starling_stream_close(openHandle, reset)
        handle = nil
        listener.take()?.connectionClosed()
        verify = nil
        deliver = nil
        Unmanaged.passUnretained(self).release()
    }

    // MARK: - The socket

    /// Nil if the stream has no socket.
    public var counts: TCPCounts? {
        var counts = starling_stream_counts()
        guard let openHandle, starling_stream_get_counts(openHandle, &counts) else { return nil }
        // The kernel's queues cannot tell whether everything has arrived, because a reset empties them, too.
        return TCPCounts(
            acknowledged: counts.acknowledged, isEverything: counts.acknowledged >= written,
            isEstablished: counts.is_established, isClosed: counts.is_closed)
    }

    public var localAddress: SocketAddress? { SocketAddress.local(of: descriptor) }

    /// Lets the kernel probe a silent peer, and end the connection if no probe gets an answer.
    /// - Parameter interval: the seconds between probes.
    public func keepAlive(afterSeconds idle: CInt, every interval: CInt, probes: CInt) {
        let descriptor = descriptor
        setOption(TCP_KEEPIDLE, at: IPPROTO_TCP, of: descriptor, to: idle)
        setOption(TCP_KEEPINTVL, at: IPPROTO_TCP, of: descriptor, to: interval)
        setOption(TCP_KEEPCNT, at: IPPROTO_TCP, of: descriptor, to: probes)
        setOption(SO_KEEPALIVE, at: SOL_SOCKET, of: descriptor, to: 1)
    }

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
        // The owner may close the stream, which releases this object and the closure.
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
