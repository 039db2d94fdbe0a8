import ByteCoding
import ClientProtocol
import TupleSpace
import ZeroMQ

/// One of the connections of a `LoadDriver`. If it is lost, the driver connects to the next server.
struct LoadConnection {
    /// The index of the server in the plan.
    var server: Int
    var connection: Connection?
    var frame = ClientFrameWriter(reserving: 1 << 16)
    /// Whether the frame contains requests that the socket has not taken yet.
    var isBlocked = false
    var connectAt: UInt64 = 0
    var welcomed = false

    func close(_ poller: Poller) { connection?.close() }
}

extension LoadDriver {
    func connectAll() throws(LoadFailure) {
        for index in 0..<plan.connections {
            var made = LoadConnection(server: index % plan.servers.count)
            made.frame.beginRequests()
            connections.append(made)
            connect(index, at: MachineClock.monotonicNanoseconds)
        }
        let until = MachineClock.monotonicNanoseconds + 10_000_000_000
        while !connections.allSatisfy(\.welcomed) {
            do throws(ZeroMQError) {
                try poller.wait(milliseconds: 20)
            } catch {
                throw LoadFailure(description: "\(error)")
            }
            receive()
            if let fatal { throw fatal }
            let now = MachineClock.monotonicNanoseconds
            maintainConnections(at: now)
            guard now < until else { throw LoadFailure(description: "not every connection was accepted within 10 s") }
        }
    }

    private func connect(_ index: Int, at now: UInt64) {
        let server = plan.servers[connections[index].server]
        do throws(ZeroMQError) {
            // Do not poll the monitor. This halves the number of polled sockets, but a lost connection may be noticed a little later.
            let made = try Connection(
                to: server, generation: 1, in: context, poller: poller, at: now / 1_000_000,
                pollsMonitor: false)
            var hello = ClientFrameWriter(reserving: 64)
            hello.make(Hello(cluster: plan.cluster, token: plan.token))
            _ = try made.socket.send(hello.bytes)
            connections[index].connection = made
        } catch {
            fatal = LoadFailure(description: "\(error)")
        }
    }

    /// Closes a connection. The driver soon connects to the next server, and sends the unanswered requests again.
    private func lose(_ index: Int, at now: UInt64) {
        connections[index].connection?.close()
        connections[index].connection = nil
        connections[index].welcomed = false
        connections[index].isBlocked = false
        connections[index].frame.beginRequests()
        connections[index].server = (connections[index].server + 1) % plan.servers.count
        connections[index].connectAt = now + 20_000_000
        for session in sessions.indices
        where sessions[session].connection == index && sessions[session].isOutstanding
            && sessions[session].resendAt == 0
        {
            again(session, at: now, pause: 0)
        }
    }

    private func again(_ session: Int, at now: UInt64, pause: UInt64) {
        errors += 1
        sessions[session].refusals += 1
        sessions[session].resendAt = now + pause
        resends.append(session)
    }

    /// Replaces connections that are silent or lost, and sends requests again.
    func maintainConnections(at now: UInt64) {
        if now >= eventsReadAt {
            eventsReadAt = now + 20_000_000
            readEvents(at: now)
        }
        for index in connections.indices {
            if let connection = connections[index].connection {
                let limit: UInt64 = connections[index].welcomed ? 5_000 : 2_000
                if now / 1_000_000 > connection.heardAt + limit, !connections[index].welcomed || isWaiting(on: index) {
                    lose(index, at: now)
                }
            } else if now >= connections[index].connectAt {
                connect(index, at: now)
            }
        }
        guard !resends.isEmpty else { return }
        let due = resends.filter { sessions[$0].resendAt <= now && connections[sessions[$0].connection].welcomed }
        guard !due.isEmpty else { return }
        resends.removeAll { due.contains($0) }
        for session in due {
            sessions[session].resendAt = 0
            append(session)
        }
    }

    private func isWaiting(on index: Int) -> Bool {
        sessions.contains { $0.connection == index && $0.isOutstanding && $0.resendAt == 0 }
    }

    // MARK: Sending

    /// Appends the session's request to its connection's frame.
    func append(_ index: Int) {
        let session = sessions[index]
        guard connections[session.connection].welcomed, !connections[session.connection].isBlocked else {
            sessions[index].resendAt = 1
            resends.append(index)
            return
        }
        let id = UInt64(index) << 8 | session.sequence & 0xFF
        payloads[index].withUnsafeBytes { payload in
            if isQuery {
                connections[session.connection].frame.appendRequest(id: id, kind: .query, payload: payload)
            } else {
                connections[session.connection].frame.appendCommand(
                    id: id, session: session.id, sequence: session.sequence, acknowledgedBelow: session.sequence,
                    acknowledged: [], operation: payload)
            }
        }
    }

    func flush() {
        for index in connections.indices where !connections[index].frame.isEmpty {
            guard let connection = connections[index].connection else { continue }
            do throws(ZeroMQError) {
                connections[index].isBlocked = try connection.socket.send(connections[index].frame.bytes) != .sent
                if !connections[index].isBlocked { connections[index].frame.beginRequests() }
            } catch {
                lose(index, at: MachineClock.monotonicNanoseconds)
            }
        }
    }

    // MARK: Receiving

    func receive() {
        for index in connections.indices {
            guard let connection = connections[index].connection else { continue }
            do throws(ZeroMQError) {
                if poller.isReadable(connection.socketItem) { try receive(index, connection) }
            } catch {
                lose(index, at: MachineClock.monotonicNanoseconds)
            }
        }
    }

    private func readEvents(at now: UInt64) {
        for index in connections.indices {
            guard let connection = connections[index].connection else { continue }
            let gone = (try? isGone(connection)) ?? true
            if gone { lose(index, at: now) }
        }
    }

    private func isGone(_ connection: Connection) throws(ZeroMQError) -> Bool {
        var isGone = false
        while let news = try connection.monitor.next() {
            switch news.event {
            case .disconnected, .handshakeFailed, .other(0x0080): isGone = true
            case .ready, .connected, .accepted, .other: continue
            }
        }
        return isGone
    }

    /// Reads one frame. The poller reports further ones: the driver has to poll again anyway, because it answers each response with a new request.
    private func receive(_ index: Int, _ connection: Connection) throws(ZeroMQError) {
        guard try connection.socket.receive(into: connection.received) else { return }
        let now = MachineClock.monotonicNanoseconds
        connection.heard(at: now / 1_000_000)
        connection.received.withUnsafeBytes { handle($0, index, at: now) }
        try connection.socket.skipRest(after: connection.received)
    }

    private func handle(_ bytes: UnsafeRawBufferPointer, _ index: Int, at now: UInt64) {
        do throws(MalformedBytes) {
            var frame = try ClientFrameReader(bytes)
            switch frame.kind {
            case .responses:
                while let response = try frame.nextResponse() { handle(response, at: now) }
            case .welcome: connections[index].welcomed = true
            case .refused:
                let failure = try frame.readRefusal()
                if failure.code != .busy, !connections[index].welcomed {
                    fatal = LoadFailure(description: "\(failure)", refusal: failure)
                }
                lose(index, at: now)
            case .pong, .hello, .requests, .ping: break
            }
        } catch {
            fatal = LoadFailure(description: "a server violated the protocol: \(error)")
        }
    }

    private func handle(_ response: ClientResponse, at now: UInt64) {
        let index = Int(truncatingIfNeeded: response.id >> 8)
        guard response.kind == .reply, index < sessions.count, sessions[index].isOutstanding,
            sessions[index].sequence & 0xFF == response.id & 0xFF, sessions[index].resendAt == 0
        else { return }
        if let failure = ReplyPeek.failure(in: response.payload) {
            switch failure.code {
            case .busy, .noLeader, .outcomeUnknown:
                let pause: UInt64 = 5_000_000 << min(sessions[index].refusals, 6)
                return again(index, at: now, pause: pause)
            case .sessionExpired where phase == .end: break
            default:
                fatal = LoadFailure(description: "\(failure)", refusal: failure)
                return
            }
        } else if phase == .measure, plan.operation == .take || plan.operation == .read || plan.isWorker(index),
            !ReplyPeek.isFound(response.payload)
        {
            fatal = LoadFailure(
                description: "a \(plan.operation.rawValue) did not find a tuple that was written before")
            return
        }
        sessions[index].isOutstanding = false
        outstanding -= 1
        completed += 1
        lastCompletion = now
        if phase == .measure, plan.operation != .queue || plan.isWorker(index) {
            let latency = now - sessions[index].startedAt
            histogram.record(latency)
            if plan.keepsSamples { samples.append(LoadSample(nanoseconds: now, latencyNanoseconds: latency)) }
        }
        begin(index, at: now)
    }
}
