import NIOCore
import NIOHTTP1
import NIOPosix
import Raft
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

    private struct State {
        /// The channel of the established connection, if there is one.
        var channel: (any Channel)?
        var pending = ByteBuffer()
        var pendingMessages = 0
        /// The frames that wait, including those that are being written.
        var messages = 0
        var bytes = 0
        var isPumpCalled = false
        var hasLost = false
        var isClosed = false
    }

    /// Tells a connection's handler that there is something to write.
    struct Pump: Sendable {}

    let path: String
    let endpoint: Endpoint
    let limits: TransportLimits
    private let room: Room
    private let loop: any EventLoop
    private let makeTLS: (@Sendable () throws -> any ChannelHandler)?
    private let log: @Sendable (String) -> Void
    private let onLoss: @Sendable () -> Void
    private let state = Mutex(State())

    /// - Parameters:
    ///   - makeTLS: makes the TLS handler of each new connection; nil for plain HTTP.
    ///   - log: receives the reason if the peer's server refuses a connection.
    ///   - onLoss: called when an established connection breaks, after `takeLoss` can tell.
    init(
        path: String, to endpoint: Endpoint, room: Room, limits: TransportLimits, on loop: any EventLoop,
        makeTLS: (@Sendable () throws -> any ChannelHandler)?, log: @escaping @Sendable (String) -> Void,
        onLoss: @escaping @Sendable () -> Void
    ) {
        self.path = path
        self.endpoint = endpoint
        self.room = room
        self.limits = limits
        self.loop = loop
        self.makeTLS = makeTLS
        self.log = log
        self.onLoss = onLoss
        loop.execute { self.dial(pause: Int64(self.limits.reconnectMilliseconds)) }
    }

    // MARK: The replica's thread

    func send(_ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer) -> SendOutcome {
        let frame = PeerEnvelope.byteCount + payload.count
        let count = PeerFrameStream.prefixByteCount + frame
        let (outcome, channel) = state.withLock { state -> (SendOutcome, (any Channel)?) in
            guard !state.isClosed else { return (.refused(.closed), nil) }
            guard let channel = state.channel else { return (.refused(.notConnected), nil) }
            // A message that is larger than the limit is sent if no other waits.
            guard state.messages < room.messages, state.bytes == 0 || state.bytes + count <= room.bytes else {
                return (.refused(.queueFull), nil)
            }
            state.pending.writeInteger(UInt32(frame), endianness: .little)
            state.pending.writeWithUnsafeMutableBytes(minimumWritableBytes: frame) { target in
                envelope.write(to: UnsafeMutableRawBufferPointer(rebasing: target[..<frame]), followedBy: payload)
                return frame
            }
            state.pendingMessages += 1
            state.messages += 1
            state.bytes += count
            defer { state.isPumpCalled = true }
            return (.sent, state.isPumpCalled ? nil : channel)
        }
        channel?.triggerUserOutboundEvent(Pump(), promise: nil)
        return outcome
    }

    var isConnected: Bool { state.withLock { $0.channel != nil } }

    /// - Returns: whether the connection broke since the last call, and no other has replaced it.
    func takeLoss() -> Bool {
        state.withLock { state in
            defer { state.hasLost = false }
            return state.hasLost && state.channel == nil
        }
    }

    func close() {
        let channel = state.withLock { state in
            defer { state = State(isClosed: true) }
            return state.channel
        }
        channel?.close(mode: .all, promise: nil)
    }

    // MARK: The event loop

    private var isClosed: Bool { state.withLock { $0.isClosed } }

    private func dial(pause: Int64) {
        guard !isClosed else { return }
        let bootstrap = ClientBootstrap(group: loop)
            .connectTimeout(.milliseconds(Int64(limits.connectTimeoutMilliseconds)))
            .channelOption(.socketOption(.tcp_nodelay), value: 1)
            .channelOption(.writeBufferWaterMark, value: .init(low: 128 << 10, high: 512 << 10))
            .channelInitializer { [self] channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let makeTLS { try pipeline.addHandler(try makeTLS()) }
                    try pipeline.addHTTPClientHandlers()
                    try pipeline.addHandler(HTTPPeerSender(self, isSecure: makeTLS != nil))
                }
            }
        bootstrap.connect(host: endpoint.host, port: Int(endpoint.port)).whenComplete { [self] result in
            switch result {
            case .success(let channel):
                if isClosed { channel.close(promise: nil) }
                channel.closeFuture.whenComplete { [self] _ in dialAgain(channel, pause) }
            case .failure: dialAgain(nil, pause)
            }
        }
    }

    private func dialAgain(_ channel: (any Channel)?, _ pause: Int64) {
        let wasEstablished = state.withLock { state in
            guard let channel, state.channel === channel else { return false }
            // Nobody knows whether the frames on their way have arrived.
            state = State(hasLost: true)
            return true
        }
        guard !isClosed else { return }
        if wasEstablished { onLoss() }
        let pause = wasEstablished ? Int64(limits.reconnectMilliseconds) : pause
        loop.scheduleTask(in: .milliseconds(pause)) { [self] in
            dial(pause: min(2 * pause, Int64(limits.maximumReconnectMilliseconds)))
        }
    }

    /// Notes that the peer has let this server in.
    func established(_ channel: any Channel) {
        let isWanted = state.withLock { state in
            guard !state.isClosed else { return false }
            state = State(channel: channel)
            return true
        }
        if !isWanted { channel.close(promise: nil) }
    }

    /// Takes all frames that wait, to be written now; nil if there are none.
    func takePending() -> (bytes: ByteBuffer, messages: Int)? {
        state.withLock { state in
            state.isPumpCalled = false
            guard state.pending.readableBytes > 0 else { return nil }
            let taken = (state.pending, state.pendingMessages)
            state.pending = ByteBuffer()
            state.pendingMessages = 0
            return taken
        }
    }

    /// Notes that the network has taken some frames.
    func written(_ bytes: Int, messages: Int, on channel: any Channel) {
        state.withLock { state in
            guard state.channel === channel else { return }
            state.bytes -= bytes
            state.messages -= messages
        }
    }

    func refused(_ reason: String) {
        guard !isClosed else { return }
        log(reason)
    }
}
