import ZeroMQ

/// The link to one peer by ZeroMQ. Each lane has a DEALER socket, or two while the peer's key is being changed.
final class ZeroMQPeerLink: PeerLink {
    /// The state of a socket's connection, as reported by its monitor.
    private struct Watch {
        let monitor: SocketMonitor
        /// Nil if nobody waits for the monitor. Then it must be asked.
        var item: Poller.Item?
        var isReady = false
    }

    private struct Lane {
        var sockets: [Socket]
        /// The watches of the main lane, in the order of its sockets. The bulk lane has none.
        var watches: [Watch] = []
        let budget: ByteBudget
        /// The socket that took the last message. While a key is being changed, only one of two sockets can connect.
        var preferred = 0
    }

    let target: PeerTarget
    /// Nil if the target is an IP address.
    private let lookup: PeerLookup?
    /// The IP address to which the sockets connect; nil until the name is resolved.
    private var address: Endpoint?
    private let open: (Endpoint?) throws(ZeroMQError) -> (main: Lane, bulk: Lane)
    private var main: Lane
    private var bulk: Lane
    private let poller: Poller?

    /// - Parameter poller: wakes its thread when there is news of the connection.
    init(
        to target: PeerTarget, security: PeerSecurity, context: Context, limits: TransportLimits, poller: Poller? = nil
    ) throws(ZeroMQError) {
        guard let endpoint = Endpoint(target.address) else {
            throw ZeroMQError("connect to \(target.address), which is not HOST:PORT", code: invalidArgument)
        }
        func lane(
            _ messages: Int32, _ bytes: Int, isWatched: Bool, _ address: Endpoint?
        ) throws(ZeroMQError) -> Lane {
            var lane = Lane(sockets: [], budget: ByteBudget(limit: bytes))
            func add(_ option: SocketOption?) throws(ZeroMQError) {
                let socket = try Self.socket(option, messages, context, limits)
                if isWatched {
                    // Heartbeats need a lane where all messages are short, because libzmq counts only those that have arrived as a whole.
                    try socket.set(
                        .heartbeat(
                            intervalMilliseconds: limits.heartbeatMilliseconds,
                            timeoutMilliseconds: limits.heartbeatTimeoutMilliseconds))
                    // Watch the socket before it connects. Otherwise the first news would be missed.
                    lane.watches.append(Watch(monitor: try SocketMonitor(of: socket, for: .connections)))
                }
                if let address { try socket.connect(to: address, by: address.family) }
                lane.sockets.append(socket)
            }
            switch security {
            case .none: try add(nil)
            case .curve(let keys, _):
                for key in target.keys { try add(.curveClient(keys, server: key)) }
            }
            return lane
        }
        open = { (address) throws(ZeroMQError) in
            var main = try lane(limits.queuedMessagesPerPeer, limits.queuedBytesPerPeer, isWatched: true, address)
            let bulk = try lane(
                limits.bulkQueuedMessagesPerPeer, limits.bulkQueuedBytesPerPeer, isWatched: false, address)
            // Do this last, because the poller would keep the sockets open if a later step failed.
            if let poller {
                for i in main.watches.indices { main.watches[i].item = poller.add(main.watches[i].monitor.socket) }
            }
            return (main, bulk)
        }
        self.target = target
        self.poller = poller
        lookup = endpoint.isName ? PeerLookup(endpoint) : nil
        address = endpoint.isName ? nil : endpoint
        (main, bulk) = try open(address)
    }

    /// Changes to the name's current address while there is no connection.
    private func followName() throws(ZeroMQError) {
        guard let lookup, !isConnected else { return }
        lookup.renew()
        guard let found = lookup.address, found != address else { return }
        let lanes = try open(found)
        close()
        (address, main, bulk) = (found, lanes.main, lanes.bulk)
    }

    private static func socket(
        _ security: SocketOption?, _ messages: Int32, _ context: Context, _ limits: TransportLimits
    ) throws(ZeroMQError) -> Socket {
        let socket = try Socket(.dealer, in: context)
        // With `immediate`, a message to a peer that is away is refused, and not kept for its return. No routing id is set, so that a ROUTER never
        // takes a new connection for an old one.
        try socket.set(
            .linger(milliseconds: 0), .immediate(true), .sendHighWaterMark(messages), .receiveHighWaterMark(1),
            .maximumMessageSize(0x1000),
            .reconnectInterval(
                milliseconds: limits.reconnectMilliseconds, maximumMilliseconds: limits.maximumReconnectMilliseconds),
            .connectTimeout(milliseconds: limits.connectTimeoutMilliseconds),
            .handshakeTimeout(milliseconds: limits.handshakeTimeoutMilliseconds),
            .tcpKeepAlive(idleSeconds: 1, intervalSeconds: 1, count: 3),
            .tcpTimeout(milliseconds: limits.heartbeatTimeoutMilliseconds))
        if let security { try socket.set(security) }
        return socket
    }

    func send(
        _ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer, over lane: PeerLane
    ) -> SendOutcome {
        switch lane {
        case .main: Self.send(envelope, payload, &main)
        case .bulk: Self.send(envelope, payload, &bulk)
        }
    }

    private static func send(
        _ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer, _ lane: inout Lane
    ) -> SendOutcome {
        for step in lane.sockets.indices {
            let index = (lane.preferred + step) % lane.sockets.count
            guard
                let result = try? lane.sockets[index].send(
                    count: PeerEnvelope.byteCount + payload.count, within: lane.budget,
                    fill: { envelope.write(to: $0, followedBy: payload) })
            else { return .refused(.closed) }
            switch result {
            case .sent:
                lane.preferred = index
                return .sent
            case .overBudget: return .refused(.queueFull)
            case .wouldBlock, .unroutable: continue
            }
        }
        // libzmq does not say which of the two it was. It drops the messages that wait when a connection breaks.
        return .refused(lane.budget.used > 0 ? .queueFull : .notConnected)
    }

    var isConnected: Bool { main.watches.contains { $0.isReady } }

    func refresh() throws(TransportFailed) -> Bool {
        do throws(ZeroMQError) {
            try followName()
            var isConnected = false
            for socket in main.sockets { if try socket.readiness.contains(.writable) { isConnected = true } }
            for socket in bulk.sockets { _ = try socket.readiness }
            return isConnected || main.budget.used > 0
        } catch {
            throw TransportFailed(error.description)
        }
    }

    func takeLoss() throws(TransportFailed) -> Bool {
        do throws(ZeroMQError) {
            return try handleEvents() && !isConnected
        } catch {
            throw TransportFailed(error.description)
        }
    }

    /// - Returns: whether a connection broke since the last call.
    private func handleEvents() throws(ZeroMQError) -> Bool {
        var hasLost = false
        for i in main.watches.indices {
            if let poller, let item = main.watches[i].item, !poller.isReadable(item) { continue }
            while let (event, _) = try main.watches[i].monitor.next() {
                switch event {
                case .ready: main.watches[i].isReady = true
                case .disconnected where main.watches[i].isReady:
                    main.watches[i].isReady = false
                    hasLost = true
                case .connected, .accepted, .disconnected, .handshakeFailed, .other: break
                }
            }
        }
        return hasLost
    }

    func close() {
        for watch in main.watches {
            // The poller must forget the socket before it is closed.
            if let item = watch.item { poller?.remove(item) }
            watch.monitor.close()
        }
        for socket in main.sockets + bulk.sockets { socket.close() }
    }
}

/// This is EINVAL, without a C library to import for it.
private let invalidArgument: Int32 = 22
