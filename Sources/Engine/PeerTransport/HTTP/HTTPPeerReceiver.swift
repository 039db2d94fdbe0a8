import StarlingSockets
import ZeroMQ

/// A connection that another server made. If that server may come in, it sends frames until the connection ends.
actor HTTPPeerReceiver: StreamOwner {
    private enum Phase {
        case awaitingRequest
        case receiving(HTTPPeerInbox.Connection)
        /// The response is complete. Closing with unread input would reset the connection, and the response could be lost.
        case draining
    }

    nonisolated let loop: EventLoop
    /// The listener runs on the same loop.
    private let listener: HTTPPeerListener
    private let parser = HTTPParser(.requests)
    private var frames: PeerFrameStream
    private var stream: TCPStream?
    private var phase = Phase.awaitingRequest
    /// The key that the peer's certificate names; nil without encryption.
    private var member: CurvePublicKey?
    private var lastHeard = ContinuousClock.now

    init(_ listener: HTTPPeerListener) {
        self.listener = listener
        loop = listener.loop
        frames = PeerFrameStream(limit: PeerEnvelope.byteCount + listener.limits.maximumMessageBytes)
    }

    func start(_ socket: AcceptedSocket) {
        let stream = TCPStream(socket, owner: self)
        self.stream = stream
        stream.setTimer(.milliseconds(listener.limits.heartbeatMilliseconds))
        let address = socket.peer?.ip ?? "an unknown address"
        listener.certificates?.startServer(
            on: stream, onVerified: { [self] in member = $0 },
            onRefusal: { [log = listener.log] in log("refused a peer's connection from \(address): \($0)") })
    }

    /// Closes the connection without telling the listener.
    func close() { stream.take()?.close() }

    private func end() {
        close()
        listener.assumeIsolated { $0.ended(self) }
    }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .received(let bytes): read(bytes)
        case .timerFired: beat()
        case .inputEnded, .failed: end()
        case .connected, .secured, .sent: break
        }
    }

    private func beat() {
        guard let stream else { return }
        let limits = listener.limits
        let silence = ContinuousClock.now - lastHeard
        if case .receiving = phase {
            // While this server does not read, it cannot hear the peer.
            guard !stream.isReading || silence < .milliseconds(limits.heartbeatTimeoutMilliseconds) else {
                return end()
            }
            if stream.unsent == 0 { stream.write(chunk: [0]) }
        } else {
            guard silence < .milliseconds(limits.handshakeTimeoutMilliseconds) else { return end() }
        }
        stream.setTimer(.milliseconds(limits.heartbeatMilliseconds))
    }

    // MARK: Reading

    private var wantsInput: Bool {
        if case .draining = phase { false } else { stream != nil }
    }

    private func read(_ bytes: [UInt8]) {
        guard wantsInput else { return }
        parser.append(bytes)
        do throws(HTTPParser.Problem) {
            while wantsInput, let event = try parser.next() {
                lastHeard = .now
                switch event {
                case .head(let head): admit(head)
                case .body(let bytes): receive(bytes)
                case .end: finish(with: HTTPPeerWire.lastChunk)
                }
            }
        } catch {
            guard case .awaitingRequest = phase else { return end() }
            refuse("400 Bad Request", "this port is for Starling's other servers, which send HTTP/1.1")
        }
    }

    private func admit(_ head: HTTPHead) {
        guard HTTPPeerPath.all.contains(head.target) else {
            return refuse(
                "404 Not Found", "this port is for Starling's other servers; there is nothing at \(head.target)")
        }
        guard head.method == "POST" else {
            return refuse("405 Method Not Allowed", "frames must be sent with POST, not \(head.method)")
        }
        guard let proof = listener.proof(of: member) else {
            return refuse("403 Forbidden", "the certificate is valid, but its key belongs to no member of this cluster")
        }
        phase = .receiving(HTTPPeerInbox.Connection(proof) { [weak self] in self?.post { $0.readOn() } })
        stream?.write(HTTPPeerWire.admission)
    }

    private func receive(_ bytes: [UInt8]) {
        guard case .receiving(let connection) = phase else { return }
        frames.append(bytes)
        do throws(PeerFrameStream.TooLarge) {
            while let frame = try frames.next() { listener.inbox.post(frame, from: connection) }
            if listener.inbox.isFull(for: connection) { stream?.isReading = false }
        } catch {
            // The response has begun already, so the connection can only end. The replica's thread counts and logs this.
            listener.inbox.post(nil, from: connection)
            end()
        }
    }

    private func readOn() {
        guard case .receiving(let connection) = phase, let stream, !stream.isReading else { return }
        lastHeard = .now
        stream.isReading = !listener.inbox.isFull(for: connection)
    }

    // MARK: The last response

    private func refuse(_ status: String, _ reason: String) {
        finish(with: HTTPPeerWire.refusal(status, because: reason))
    }

    private func finish(with bytes: [UInt8]) {
        phase = .draining
        stream?.write(bytes)
        stream?.finish()
        stream?.isReading = true
    }
}
