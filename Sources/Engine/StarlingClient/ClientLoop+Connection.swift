import ByteCoding
import ClientProtocol
import TupleSpace
import ZeroMQ

extension ClientLoop {
    /// Whether a request or a session needs a server.
    var isWanted: Bool { !pending.isEmpty || !sessions.isEmpty }

    // MARK: Connecting and leaving

    /// Connects if necessary, and gives up an attempt that takes too long. Called once per turn of the loop.
    func tendConnection() {
        guard let connection else {
            if isWanted, now >= connectAt { connect() }
            return
        }
        guard !connection.isReady else { return }
        if now >= connection.startedAt + settings.connectTimeout || connection.isLookedUpInVain {
            leave("it did not answer the hello")
        }
    }

    /// Pings a server that has been silent for half of `settings.silence`, and leaves it after all of that time, unless a long frame is on its way.
    /// Looks at all pending requests, so it must not run on every turn.
    func watchSilence() {
        guard let connection, connection.isReady else { return }
        guard pending.values.contains(where: { $0.sentOn == connection.generation }) else {
            // A server forgets clients that send nothing for a minute.
            if now >= idlePingAt { sendPing(connection) }
            // Count the silence only while the client expects an answer.
            return connection.heard(at: now)
        }
        if let pingedAt = connection.pingedAt {
            if connection.isBusy(at: now) {
                connection.heard(at: now)
            } else if now >= pingedAt + settings.silence / 2 {
                leave("it is silent")
            }
        } else if now >= connection.heardAt + settings.silence / 2 {
            ping(connection)
        }
    }

    private func ping(_ connection: Connection) {
        connection.pinged(at: now)
        sendPing(connection)
    }

    private func sendPing(_ connection: Connection) {
        idlePingAt = now + 15_000
        var ping = ClientFrameWriter(reserving: 16)
        ping.makePing(now)
        // If the socket does not take the ping, there will be no answer, and `watchSilence` leaves the server.
        _ = try? connection.socket.send(ping.bytes)
    }

    private func connect() {
        generation += 1
        do throws(ZeroMQError) {
            let made = try Connection(
                to: servers.current, generation: generation, in: context, poller: poller, at: now,
                keys: settings.keys)
            connection = made
            var hello = ClientFrameWriter(reserving: 64)
            hello.make(Hello(cluster: settings.cluster, token: settings.shownToken))
            _ = try made.socket.send(hello.bytes)
        } catch {
            leave("\(error)")
        }
    }

    /// Changes to the next server, which then gets all unanswered requests. The client tries every server once
    /// without a pause, and then more and more slowly.
    func leave(_ reason: String) {
        let wasReady = connection?.isReady ?? false
        disconnect()
        servers.advance()
        failedConnections = wasReady ? 0 : failedConnections + 1
        let rounds = failedConnections / servers.count
        connectAt = rounds == 0 ? now : now + min(500, 25 << UInt64(min(rounds, 5)))
        lastTrouble = reason
    }

    func disconnect() {
        guard let connection else { return }
        self.connection = nil
        connection.close()
        isBlocked = false
        wireCancels.removeAll()
        var lost: [UInt64] = []
        for (id, entry) in pending where entry.sentOn == connection.generation { lost.append(id) }
        for id in lost.sorted() {
            if case .cluster? = pending[id]?.request.body {
                // Another server would know only the current members, and refuse a change that has already been done.
                finish(
                    id,
                    .failure(
                        Failure(
                            .outcomeUnknown, "the connection was lost before the server replied; it may have been done")
                    ))
                continue
            }
            pending[id]?.sentOn = 0
            pending[id]?.mayBeDone = true
            if pending[id]?.troubleSince == nil { pending[id]?.troubleSince = now }
            sendQueue.append(id)
        }
    }

    // MARK: Receiving

    func receive() {
        guard let connection else { return }
        do throws(ZeroMQError) {
            if let item = connection.monitorItem, poller.isReadable(item) {
                // Frames that arrived before the connection ended are still valid, so read them first.
                try drain(connection)
                guard connection === self.connection else { return }
                try readEvents(connection)
            } else if poller.isReadable(connection.socketItem) {
                try drain(connection)
            }
        } catch {
            leave("\(error)")
        }
    }

    private func readEvents(_ connection: Connection) throws(ZeroMQError) {
        while let news = try connection.monitor.next() {
            switch news.event {
            case .disconnected: return leave("it closed the connection")
            case .handshakeFailed:
                let reason = "it does not have the expected key, or refused the client's key"
                leave(reason)
                // Count two refusals of each server, because a server may have died at this moment.
                return countRefusal(Failure(.noLeader, "no server can be used: \(reason)"), of: 2 * servers.count)
            case .other(closedEvent): return leave("it cannot be reached")
            case .ready, .connected, .accepted, .other: continue
            }
        }
    }

    /// Reads the frames that have arrived, but only a limited number, so that the rest of the turn is not delayed.
    private func drain(_ connection: Connection) throws(ZeroMQError) {
        for _ in 0..<256 {
            guard try connection.socket.receive(into: connection.received) else { return }
            connection.heard(at: now)
            let isGood = connection.received.withUnsafeBytes { handle($0) }
            try connection.socket.skipRest(after: connection.received)
            guard isGood else { return leave("it violated the protocol") }
            guard connection === self.connection else { return }
            if leaveAfterFrame == connection.generation { return leave("it finds no leader, or is too busy") }
        }
    }

    /// - Returns: false if the frame violates the protocol.
    private func handle(_ bytes: UnsafeRawBufferPointer) -> Bool {
        do throws(MalformedBytes) {
            var frame = try ClientFrameReader(bytes)
            switch frame.kind {
            case .responses:
                while let response = try frame.nextResponse() { handle(response) }
            case .pong: _ = try frame.readPingNumber()
            case .welcome: return welcome(&frame.reader)
            case .refused: refused(try frame.readRefusal())
            case .hello, .requests, .ping: return false
            }
            return true
        } catch {
            return false
        }
    }

    private func welcome(_ reader: inout ByteReader) -> Bool {
        guard let connection, let welcome = try? Welcome(from: &reader) else { return false }
        if settings.cluster != 0, welcome.cluster != settings.cluster {
            refused(Failure(.notAllowed, "the server belongs to another cluster"))
            return true
        }
        connection.isReady = true
        failedConnections = 0
        finalRefusals = 0
        idlePingAt = now + 15_000
        servers.learn(welcome.servers, encrypted: connection.server.publicKey != nil)
        if settings.prefersLeader { goToLeader(welcome) }
        return true
    }

    /// Changes to the leader, but not to the same one again within five seconds: followers may name a leader that has just died.
    private func goToLeader(_ welcome: Welcome) {
        guard welcome.leader != 0, welcome.leader != welcome.server,
            soughtLeader.id != welcome.leader || now >= soughtLeader.at + 5_000,
            let leader = welcome.servers.first(where: { $0.id == welcome.leader }), servers.go(to: leader.clientAddress)
        else { return }
        soughtLeader = (welcome.leader, now)
        disconnect()
        connectAt = now
    }

    /// Handles a `refused` frame. Either the server has refused the hello, or a new process at the same address does not know this connection.
    private func refused(_ failure: Failure) {
        let wasReady = connection?.isReady ?? false
        leave("it refused: \(failure)")
        guard !wasReady else { return }
        guard failure.code == .unsupported || failure.code == .notAllowed else { return }
        countRefusal(failure, of: servers.count)
    }

    /// Fails all requests and sessions once every server has refused the client, because further attempts would fail, too.
    private func countRefusal(_ failure: Failure, of enough: Int) {
        finalRefusals += 1
        guard finalRefusals >= enough else { return }
        finalRefusals = 0
        for id in pending.keys.sorted() { finish(id, .failure(failure)) }
        for state in sessions.values.sorted(by: { $0.id < $1.id }) { drop(state, failure) }
    }
}

/// ZMQ_EVENT_CLOSED: an attempt to connect has failed. libzmq then closes the connection, because it must not reconnect by itself.
private let closedEvent: UInt16 = 0x0080
