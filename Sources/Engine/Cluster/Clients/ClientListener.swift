import ByteCoding
import ClientProtocol
import Raft
import Replica
import TupleSpace
import ZeroMQ

/// The port for native clients: a ROUTER socket, to which the DEALER sockets of clients connect. The replica thread owns this.
///
/// libzmq does not report when a connection ends. So the listener forgets a client that has been silent for `silenceMilliseconds` (clients ping far
/// more often), or whose replies cannot be delivered. Its reads and subscriptions end. Its commands continue, and their replies stay in its session.
/// The client is told as soon as it reads again, and begins anew with a hello.
///
/// A frame belongs to the client of its connection, whatever its routing id is. With CURVE, the `ZAPAuthenticator` gives the ids. Without it, a
/// client may choose its id, and libzmq does not report another client with the same id. Until that one has sent something, it gets the replies for
/// the first. Ids that nobody chose are hard to guess, and the client library chooses none.
final class ClientListener {
    static let domain = "clients"
    static let silenceMilliseconds: UInt64 = 60_000
    static let queuedMessagesPerConnection: Int32 = 4_096

    struct Counters: Sendable {
        var connections = 0
        var requests: UInt64 = 0
        var malformed: UInt64 = 0
        var droppedReplies: UInt64 = 0
    }

    private let socket: Socket
    private let routingID = Frame()
    private let frame = Frame()
    private var connections = ClientConnections()
    private let replies: ClientReplies
    let requests: ClientRequests
    private var control = ClientFrameWriter()
    private let credentials: ClientCredentials
    private let maximumConnections: Int
    /// The clients of one address leave one in this many places to others.
    private static let slotsForOthers = 10
    /// Connections above the maximum, for operators and for clients that are refused with a reason.
    private static let reserve = 64
    private let monitor: SocketMonitor
    private var sockets: ClientSockets
    private var sweptAt = MonotonicTime.zero
    private var malformed: UInt64 = 0

    let boundAddress: String

    var counters: Counters {
        Counters(
            connections: connections.count, requests: requests.count,
            malformed: malformed + requests.malformed,
            droppedReplies: replies.dropped)
    }

    init(
        bindAddress: String, keys: CurveKeyPair?, operators: [CurvePublicKey], context: Context,
        authenticator: ZAPAuthenticator?, maximumConnections: Int, clock: ClusterClock
    ) throws(ZeroMQError) {
        self.maximumConnections = maximumConnections
        sockets = ClientSockets(limit: maximumConnections + Self.reserve)
        credentials = ClientCredentials(operators: operators, keys: keys, clock: clock)
        guard let endpoint = Endpoint(bindAddress) else {
            throw ZeroMQError("listen at \(bindAddress), which is not HOST:PORT", code: 22)
        }
        socket = try Socket(.router, in: context)
        try socket.set(
            .linger(milliseconds: 200), .sendHighWaterMark(ClientListener.queuedMessagesPerConnection),
            .receiveHighWaterMark(1_000), .maximumMessageSize(Int64(FrameLimits.frameBytes)),
            .backlog(512),
            // A client that chose its id can connect again before anybody has noticed that its old connection broke.
            .routerMandatory(true), .routerHandover(true),
            // There is no heartbeat, because libzmq counts only whole messages, and a long one may take any time.
            .tcpKeepAlive(idleSeconds: 5, intervalSeconds: 5, count: 3),
            .tcpTimeout(milliseconds: 15_000),
            .handshakeTimeout(milliseconds: 5_000))
        if let keys {
            authenticator?.setPolicy(.anyKey, forDomain: ClientListener.domain)
            try socket.set(.curveServer(keys, domain: ClientListener.domain))
        }
        monitor = try SocketMonitor(of: socket, for: .arrivals)
        try socket.bind(to: endpoint)
        boundAddress = String(try socket.lastEndpoint.dropFirst("tcp://".count))
        replies = ClientReplies(socket)
        requests = ClientRequests(credentials, replies)
    }

    func addTo(_ poller: Poller) -> Poller.Item { poller.add(socket) }

    func close() {
        monitor.close()
        socket.close()
    }

    // MARK: - Receiving

    /// - Returns: the number of frames that were taken. If it is `limit`, more may wait.
    func receive(
        into replica: inout Replica, welcome: (Replica) -> Welcome, now: MonotonicTime, limit: Int
    )
        throws(ZeroMQError) -> Int
    {
        var taken = 0
        while taken < limit, try socket.receive(into: routingID) {
            taken += 1
            guard routingID.more, try socket.receive(into: frame) else {
                malformed += 1
                continue
            }
            let isWhole = !frame.more
            if !isWhole { try socket.skipRest(after: frame) }
            let sender = sender(&replica, now)
            guard isWhole else {
                malformed += 1
                try refuse(routingID.bytes, Failure(.malformed, "a message of more than one frame"))
                continue
            }
            try handle(sender, &replica, welcome, now)
        }
        sweep(&replica, now)
        return taken
    }

    /// The sender of the current frame; nil if it has not said hello, whatever its routing id is.
    private func sender(_ replica: inout Replica, _ now: MonotonicTime) -> ClientConnection? {
        if let known = connections.sender(of: frame) {
            known.heardAt = now
            return known
        }
        // An id belongs to one connection at a time. So the client that had it before has gone, and the new one must not get its replies.
        if let gone = connections.holder(of: routingID.bytes) {
            gone.isLost = true
            connections.remove(gone)
            requests.forget(of: gone, &replica)
        }
        return nil
    }

    private func handle(
        _ sender: ClientConnection?, _ replica: inout Replica, _ welcome: (Replica) -> Welcome,
        _ now: MonotonicTime
    ) throws(ZeroMQError) {
        // This client is about to be told to begin anew.
        if let sender, sender.isLost { return }
        var refusal: Failure?
        frame.withUnsafeBytes { bytes in
            do throws(MalformedBytes) {
                var reader = try ClientFrameReader(bytes)
                switch reader.kind {
                case .hello:
                    // A client that says hello again begins anew.
                    if let sender { requests.forget(of: sender, &replica) }
                    refusal = greet(sender, &reader, welcome(replica), replica.configuration.members, now)
                case .ping, .requests:
                    guard let sender else {
                        // This also tells a forgotten client that it has to begin anew.
                        refusal = Failure(.notAllowed, "the first frame of a connection must be a hello")
                        return
                    }
                    if reader.kind == .ping { return control.makePong(try reader.readPingNumber()) }
                    while let request = try reader.nextRequest() {
                        requests.accept(request, from: sender, in: frame, &replica, now)
                    }
                case .welcome, .responses, .pong, .refused:
                    throw MalformedBytes("a frame that only servers send", at: 0)
                }
            } catch {
                refusal = Failure(.malformed, error.description)
            }
        }
        if let refusal {
            malformed += 1
            return try refuse(routingID.bytes, refusal)
        }
        if !control.bytes.isEmpty { try sendControl(to: routingID.bytes) }
    }

    /// - Parameter known: a client that says hello again. It loses its rights if it is refused.
    private func greet(
        _ known: ClientConnection?, _ reader: inout ClientFrameReader, _ answer: Welcome, _ members: [Member],
        _ now: MonotonicTime
    ) -> Failure? {
        do throws(Failure) {
            let hello = try Hello(from: &reader.reader)
            guard hello.cluster == 0 || hello.cluster == answer.cluster else {
                let mine = ClusterID(answer.cluster)
                throw Failure(
                    .notAllowed, "this server belongs to cluster \(mine), not \(ClusterID(hello.cluster))")
            }
            let credential = credentials.credential(showing: hello.token, in: frame, members)
            let connection = if let known { known } else { try admit(isOperator: credential == .operator, now) }
            connection.credential = credential
            connection.isOperator = credentials.isFromOperator(frame, members)
            control.make(answer)
            return nil
        } catch {
            if let known { connections.remove(known) }
            return error
        }
    }

    /// - Parameter isOperator: operators are admitted even if all places are taken, so that they can find out why.
    private func admit(isOperator: Bool, _ now: MonotonicTime) throws(Failure) -> ClientConnection {
        guard isOperator || connections.count < maximumConnections else {
            throw Failure(.busy, "\(maximumConnections) clients are connected, which is the limit")
        }
        guard let connection = ClientConnection(routingID: routingID.bytes, hello: frame, at: now)
        else {
            throw Failure(
                .unsupported, "the client uses an old version of ZeroMQ's protocol: version 3 is required")
        }
        let held = connections.count(from: connection.network)
        guard isOperator || held < maximumConnections - maximumConnections / Self.slotsForOthers else {
            throw Failure(.busy, "\(held) clients from your address are connected, which is its share of the limit")
        }
        connections.add(connection)
        // The event of the new connection may not have been read yet.
        noteArrivals(now)
        connection.socket = frame.property(.descriptor).flatMap { Int32($0) }.flatMap { sockets.greets($0) }
        return connection
    }

    /// Sends the collected replies. A client that does not read them is forgotten.
    func flush(_ replica: inout Replica) {
        for connection in replies.flush() { drop(connection, &replica) }
    }

    private func refuse(_ routingID: [UInt8], _ failure: Failure) throws(ZeroMQError) {
        control.makeRefusal(failure)
        try sendControl(to: routingID)
    }

    /// Sends a small frame, or drops it if it cannot be sent now.
    private func sendControl(to routingID: [UInt8]) throws(ZeroMQError) {
        defer { control = ClientFrameWriter(reserving: 256) }
        if try socket.send(routingID, more: true) == .sent { _ = try socket.send(control.bytes) }
    }

    // MARK: - Forgetting

    private func sweep(_ replica: inout Replica, _ now: MonotonicTime) {
        guard now.since(sweptAt) > 1_000_000_000 else { return }
        sweptAt = now
        requests.joining.forgetSilent(at: now)
        endSilentSockets(now)
        for connection in connections.all
        where now.since(connection.heardAt) > ClientListener.silenceMilliseconds * 1_000_000 {
            drop(connection, &replica)
        }
        // A removed server's key gives no more rights. Its clients have to say hello again.
        let members = replica.configuration.members
        for connection in connections.all
        where connection.isOperator && !credentials.isFromOperator(connection.hello, members) {
            drop(connection, &replica)
        }
    }

    private func noteArrivals(_ now: MonotonicTime) {
        while let (event, descriptor) = try? monitor.nextArrival() {
            if event == .accepted { sockets.accepted(descriptor, at: now) } else { sockets.ended(descriptor) }
        }
    }

    private func endSilentSockets(_ now: MonotonicTime) {
        noteArrivals(now)
        guard let port = Endpoint(boundAddress)?.port else { return }
        for descriptor in sockets.takeDue(at: now) { endConnection(descriptor, atPort: port) }
    }

    private func drop(_ connection: ClientConnection, _ replica: inout Replica) {
        requests.forget(of: connection, &replica)
        if let socket = connection.socket { sockets.forgets(socket, at: .current) }
        guard connections.remove(connection), connection.isLost else { return }
        // If this does not reach the client either, its next frame is refused, because it has not said hello.
        try? refuse(
            connection.routingID,
            Failure(.busy, "replies were not read in time, so further ones are dropped: connect again"))
    }
}
