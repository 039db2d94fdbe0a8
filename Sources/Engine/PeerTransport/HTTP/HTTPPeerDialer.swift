import StarlingSockets
import StarlingThreads
import ZeroMQ

/// Keeps a lane connected: it looks the peer's name up, tries the addresses, and begins again whenever the connection ends.
actor HTTPPeerDialer: LoopActor {
    /// An address gets this long before the next one is tried, too. So a broken family of addresses delays nothing much (RFC 8305, 5).
    private static let headStart = Duration.milliseconds(250)

    nonisolated let loop: EventLoop
    /// Nil before the start and after the stop.
    private var lane: HTTPPeerLane?
    private var untried: ArraySlice<SocketAddress> = []
    /// The senders that are connecting, or the one that has connected.
    private var senders: [HTTPPeerSender] = []
    private var attempts = 0
    /// The last pause in milliseconds; 0 after a connection was established.
    private var pause: Int32 = 0

    init(on loop: EventLoop) { self.loop = loop }

    func start(for lane: HTTPPeerLane) {
        self.lane = lane
        lookUp()
    }

    func stop() {
        lane = nil
        keepOnly(nil)
    }

    // MARK: For senders

    /// The first sender that connects is the only one that goes on.
    func connected(_ sender: HTTPPeerSender) { keepOnly(sender) }

    func ended(_ sender: HTTPPeerSender) {
        senders.removeAll { $0 === sender }
        if lane?.ended(sender) == true { pause = 0 }
        tryNextAddress()
    }

    // MARK: Connecting

    private func lookUp() {
        guard let endpoint = lane?.route.endpoint else { return }
        if let address = SocketAddress(ip: endpoint.host, port: endpoint.port) { return begin(with: [address]) }
        do throws(ThreadError) {
            // A slow name server must not stop the loop, which carries the messages of all peers.
            try spawnThread(named: "peer-lookup") { [self] in
                let found = try? SocketAddress.resolve(endpoint.host, port: endpoint.port, inAllFamilies: true)
                post { $0.begin(with: found ?? []) }
            }
        } catch {
            begin(with: [])
        }
    }

    private func begin(with addresses: [SocketAddress]) {
        untried = addresses[...]
        tryNextAddress()
    }

    private func tryNextAddress() {
        guard let lane else { return }
        guard let address = untried.popFirst() else {
            guard senders.isEmpty else { return }
            pause = min(max(2 * pause, lane.limits.reconnectMilliseconds), lane.limits.maximumReconnectMilliseconds)
            return post(after: .milliseconds(pause)) { $0.lookUp() }
        }
        let sender = HTTPPeerSender(lane, dialer: self)
        senders.append(sender)
        sender.assumeIsolated { $0.connect(to: address) }
        attempts += 1
        guard !untried.isEmpty else { return }
        post(after: Self.headStart) { [attempts] dialer in
            if dialer.attempts == attempts, !dialer.untried.isEmpty { dialer.tryNextAddress() }
        }
    }

    private func keepOnly(_ kept: HTTPPeerSender?) {
        untried = []
        for sender in senders where sender !== kept { sender.assumeIsolated { $0.close() } }
        senders.removeAll { $0 !== kept }
    }
}
