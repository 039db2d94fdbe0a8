import ClientProtocol
import ZeroMQ

/// A connection to one server by a DEALER socket. libzmq must not reconnect by itself: each connection has a new socket, so that frames of an old
/// connection cannot be taken for new ones.
final class Connection {
    let server: ServerEndpoint
    let generation: UInt64
    let socket: Socket
    let monitor: SocketMonitor
    let received = Frame()
    /// The address family in which the host name is looked up.
    private let family: AddressFamily
    let socketItem: Poller.Item
    /// Nil if the loop asks the monitor now and then instead of polling it.
    let monitorItem: Poller.Item?
    let startedAt: UInt64
    /// Whether the server has sent its `welcome`, so that requests can be sent.
    var isReady = false
    private(set) var heardAt: UInt64
    /// The time of the last ping if the server has been silent since, or nil.
    private(set) var pingedAt: UInt64?
    /// The last time at which a long frame made progress.
    private(set) var busyAt: UInt64 = 0
    private var progress: TCPProgress?
    private let poller: Poller

    init(
        to server: ServerEndpoint, generation: UInt64, in context: Context, poller: Poller, at now: UInt64,
        keys: CurveKeyPair? = nil, pollsMonitor: Bool = true
    ) throws(ZeroMQError) {
        self.server = server
        self.generation = generation
        self.poller = poller
        family = server.address.family
        socket = try Self.makeSocket(to: server, keys, in: context)
        monitor = try SocketMonitor(of: socket)
        startedAt = now
        heardAt = now
        socketItem = poller.add(socket)
        monitorItem = pollsMonitor ? poller.add(monitor.socket) : nil
        do throws(ZeroMQError) {
            try socket.connect(to: server.address, by: family)
        } catch {
            close()
            throw error
        }
    }

    /// Whether the lookup has shown that the host has only addresses of the other family.
    var isLookedUpInVain: Bool { server.address.family != family }

    static func makeSocket(
        to server: ServerEndpoint, _ keys: CurveKeyPair?, in context: Context
    ) throws(ZeroMQError) -> Socket {
        let socket = try Socket(.dealer, in: context)
        try socket.set(
            .linger(milliseconds: 0), .sendHighWaterMark(1_000), .receiveHighWaterMark(10_000),
            .maximumMessageSize(Int64(FrameLimits.frameBytes)),
            .reconnectInterval(milliseconds: -1, maximumMilliseconds: 0),
            .tcpKeepAlive(idleSeconds: 10, intervalSeconds: 5, count: 3))
        if let key = server.publicKey {
            // Most connections get their own key pair, because the token identifies the client.
            let own = if let keys { keys } else { try CurveKeyPair.generate() }
            try socket.set(.curveClient(own, server: key))
        }
        return socket
    }

    func heard(at now: UInt64) {
        heardAt = now
        pingedAt = nil
    }

    func pinged(at now: UInt64) {
        pingedAt = now
        progress = monitor.progress
    }

    /// Whether the connection works although the ping has no answer yet. The ping or its answer may wait behind a long frame.
    ///
    /// The kernel of a hanging process still acknowledges bytes until its buffer is full. So acknowledged bytes count only if more bytes wait here.
    func isBusy(at now: UInt64) -> Bool {
        guard let before = progress, let progress = monitor.progress else { return false }
        let receives = progress.received >= before.received + 1_000
        let sends = progress.acknowledged > before.acknowledged && progress.unacknowledged > 4 << 10
        if receives || sends { busyAt = now }
        return receives || sends
    }

    func close() {
        poller.remove(socketItem)
        if let monitorItem { poller.remove(monitorItem) }
        monitor.close()
        socket.close()
    }
}
