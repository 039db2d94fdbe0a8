import StarlingSockets

/// The sender's side of a lane's connection. It asks to be let in, and then writes the lane's frames.
actor HTTPPeerSender: StreamOwner {
    private enum Phase {
        case connecting
        case asking
        case established
        case refused(status: Int, reason: [UInt8])
    }

    /// The log gets at most this many bytes of the reason for a refusal.
    private static let reasonBytes = 1_000

    nonisolated let loop: EventLoop
    private let lane: HTTPPeerLane
    /// The dialer runs on the same loop.
    private let dialer: HTTPPeerDialer
    private let parser = HTTPParser(.responses)
    private var stream: TCPStream?
    private var phase = Phase.connecting
    private var lastHeard = ContinuousClock.now
    private var hasWritten = false
    private var hasRefusedCertificate = false
    /// The frames that the socket has not taken completely.
    private var inQueue: (bytes: Int, messages: Int)?

    init(_ lane: HTTPPeerLane, dialer: HTTPPeerDialer) {
        self.lane = lane
        self.dialer = dialer
        loop = dialer.loop
    }

    func connect(to address: SocketAddress) {
        stream = TCPStream(to: address, owner: self)
        stream?.setTimer(.milliseconds(lane.limits.connectTimeoutMilliseconds))
    }

    /// Closes the connection without telling the dialer.
    func close() { stream.take()?.close() }

    private func end() {
        close()
        dialer.assumeIsolated { $0.ended(self) }
    }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .connected: begin()
        case .secured: ask()
        case .received(let bytes): read(bytes)
        case .sent: pump()
        case .timerFired: beat()
        case .inputEnded: end()
        case .failed(let error):
            // A peer that is down is not worth a warning, and a refused certificate has a better one already.
            if case .asking = phase, !hasRefusedCertificate { lane.refused("the handshake failed: \(error)") }
            end()
        }
    }

    // MARK: Asking to be let in

    private func begin() {
        guard let stream else { return }
        dialer.assumeIsolated { $0.connected(self) }
        phase = .asking
        lastHeard = .now
        stream.setTimer(.milliseconds(lane.limits.heartbeatMilliseconds))
        guard let certificates = lane.route.certificates else { return ask() }
        certificates.startClient(on: stream, expecting: lane.route.keys) { [self] reason in
            hasRefusedCertificate = true
            lane.refused(reason)
        }
    }

    private func ask() { stream?.write(HTTPPeerWire.request(for: lane.route)) }

    private func read(_ bytes: [UInt8]) {
        parser.append(bytes)
        do throws(HTTPParser.Problem) {
            while stream != nil, let event = try parser.next() { take(event) }
        } catch {
            if case .asking = phase { lane.refused("its response is not HTTP") }
            end()
        }
    }

    private func take(_ event: HTTPParser.Event) {
        switch (event, phase) {
        case (.head(let head), _):
            lastHeard = .now
            guard head.status == 200 else { return phase = .refused(status: head.status, reason: []) }
            phase = .established
            lane.established(by: self)
        case (.body(let bytes), .refused(let status, let reason)):
            phase = .refused(status: status, reason: reason + bytes.prefix(Self.reasonBytes - reason.count))
        case (.body, _): lastHeard = .now
        case (.end, .refused(let status, let reason)):
            let line = reason.prefix { $0 != UInt8(ascii: "\n") }
            lane.refused("\(status) \(String(decoding: line, as: UTF8.self))")
            end()
        case (.end, _): end()
        }
    }

    private func beat() {
        let limits = lane.limits
        let silence = ContinuousClock.now - lastHeard
        switch phase {
        case .connecting: return end()
        case .asking, .refused: guard silence < .milliseconds(limits.handshakeTimeoutMilliseconds) else { return end() }
        case .established:
            guard silence < .milliseconds(limits.heartbeatTimeoutMilliseconds) else { return end() }
            if !hasWritten, stream?.unsent == 0 {
                stream?.write(chunk: [UInt8](repeating: 0, count: PeerFrameStream.prefixByteCount))
            }
            hasWritten = false
        }
        stream?.setTimer(.milliseconds(limits.heartbeatMilliseconds))
    }

    // MARK: Writing

    /// Writes the frames that wait. While the network takes no more, the lane keeps them, within its limits.
    func pump() {
        guard case .established = phase, let stream, stream.unsent == 0 else { return }
        if let inQueue = inQueue.take() { lane.written(inQueue.bytes, messages: inQueue.messages, by: self) }
        guard let (bytes, messages) = lane.takePending() else { return }
        stream.write(chunk: bytes)
        hasWritten = true
        guard stream.unsent == 0 else { return inQueue = (bytes.count, messages) }
        lane.written(bytes.count, messages: messages, by: self)
    }
}
