import StarlingSockets
import Synchronization
import ZeroMQ

/// One lane to a peer: a POST whose body never ends. Frames that are sent while the connection's thread is busy become one chunk.
///
/// The replica's thread sends. Everything else happens on the connections' event loop.
final class HTTPPeerLane: Sendable {
    /// The limits for frames that wait to be written.
    struct Room: Sendable {
        var messages: Int32
        var bytes: Int
    }

    /// Where the lane leads, and who must be there.
    struct Route: Sendable {
        var path: String
        var endpoint: Endpoint
        /// The peer's certificate must name one of these keys.
        var keys: [CurvePublicKey]
        /// Nil for plain HTTP.
        var certificates: PeerCertificates?
    }

    private struct State {
        /// The sender of the established connection, if there is one.
        var sender: HTTPPeerSender?
        var pending: [UInt8] = []
        var pendingMessages = 0
        /// The frames that wait, including those that are being written.
        var messages = 0
        var bytes = 0
        var isPumpCalled = false
        var hasLost = false
        var isClosed = false
    }

    let route: Route
    let limits: TransportLimits
    private let room: Room
    private let dialer: HTTPPeerDialer
    private let log: @Sendable (String) -> Void
    private let onLoss: @Sendable () -> Void
    private let state = Mutex(State())

    /// Begins to connect.
    /// - Parameters:
    ///   - log: receives the reason if either side refuses a connection.
    ///   - onLoss: called when an established connection breaks, after `takeLoss` can tell.
    init(
        _ route: Route, room: Room, limits: TransportLimits, on loop: EventLoop,
        log: @escaping @Sendable (String) -> Void, onLoss: @escaping @Sendable () -> Void
    ) {
        self.route = route
        self.room = room
        self.limits = limits
        self.log = log
        self.onLoss = onLoss
        dialer = HTTPPeerDialer(on: loop)
        dialer.post { $0.start(for: self) }
    }

    // MARK: The replica's thread

    func send(_ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer) -> SendOutcome {
        let count = PeerFrameStream.prefixByteCount + PeerEnvelope.byteCount + payload.count
        let (outcome, sender) = state.withLock { state -> (SendOutcome, HTTPPeerSender?) in
            guard !state.isClosed else { return (.refused(.closed), nil) }
            guard let sender = state.sender else { return (.refused(.notConnected), nil) }
            // A message that is larger than the limit is sent if no other waits.
            guard state.messages < room.messages, state.bytes == 0 || state.bytes + count <= room.bytes else {
                return (.refused(.queueFull), nil)
            }
            Self.append(envelope, payload, to: &state.pending)
            state.pendingMessages += 1
            state.messages += 1
            state.bytes += count
            defer { state.isPumpCalled = true }
            return (.sent, state.isPumpCalled ? nil : sender)
        }
        sender?.post { $0.pump() }
        return outcome
    }

    private static func append(_ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer, to bytes: inout [UInt8]) {
        let headerCount = PeerFrameStream.prefixByteCount + PeerEnvelope.byteCount
        if bytes.isEmpty { bytes.reserveCapacity(headerCount + payload.count) }
        withUnsafeTemporaryAllocation(byteCount: headerCount, alignment: 1) { header in
            header.storeBytes(of: UInt32(PeerEnvelope.byteCount + payload.count).littleEndian, as: UInt32.self)
            let rest = UnsafeMutableRawBufferPointer(rebasing: header[PeerFrameStream.prefixByteCount...])
            envelope.write(to: rest, payloadCount: payload.count)
            bytes.append(contentsOf: UnsafeRawBufferPointer(header))
        }
        bytes.append(contentsOf: payload)
    }

    var isConnected: Bool { state.withLock { $0.sender != nil } }

    /// - Returns: whether the connection broke since the last call, and no other has replaced it.
    func takeLoss() -> Bool {
        state.withLock { state in
            defer { state.hasLost = false }
            return state.hasLost && state.sender == nil
        }
    }

    func close() {
        state.withLock { $0 = State(isClosed: true) }
        dialer.post { $0.stop() }
    }

    // MARK: The event loop

    /// Notes that the peer has let this server in.
    func established(by sender: HTTPPeerSender) {
        state.withLock { state in
            if !state.isClosed { state = State(sender: sender) }
        }
    }

    /// Notes that a connection has ended.
    /// - Returns: whether it was established.
    func ended(_ sender: HTTPPeerSender) -> Bool {
        let wasEstablished = state.withLock { state in
            guard state.sender === sender else { return false }
            // Nobody knows whether the frames on their way have arrived.
            state = State(hasLost: true)
            return true
        }
        if wasEstablished { onLoss() }
        return wasEstablished
    }

    /// Takes all frames that wait, to be written now; nil if there are none.
    func takePending() -> (bytes: [UInt8], messages: Int)? {
        state.withLock { state in
            state.isPumpCalled = false
            guard !state.pending.isEmpty else { return nil }
            return (exchange(&state.pending, with: []), exchange(&state.pendingMessages, with: 0))
        }
    }

    /// Notes that the network has taken some frames.
    func written(_ bytes: Int, messages: Int, by sender: HTTPPeerSender) {
        state.withLock { state in
            guard state.sender === sender else { return }
            state.bytes -= bytes
            state.messages -= messages
        }
    }

    func refused(_ reason: String) {
        guard !state.withLock({ $0.isClosed }) else { return }
        log(reason)
    }
}
