import Synchronization

/// Decides whose CURVE keys may connect to the sockets of a context (ZeroMQ RFC 27). It has its own thread, so that a
/// handshake never waits for the owner of a socket.
///
/// Each server socket names a domain. Each domain has a policy, which can be replaced at any time and applies to all later handshakes. **Existing
/// connections stay open**, so the receiver must compare each message's `userID` with the keys that are allowed now. A domain without a policy admits
/// nobody. A client whose key is not allowed yet tries again after its `handshakeTimeout`. libzmq's default is 30 s, so set a lower one.
///
/// The authenticator also gives each connection a random routing id, whatever the client asks for. Otherwise, a client could use the id of another
/// one, cut it off, and receive its messages.
public final class ZAPAuthenticator: Sendable {
    public enum Policy: Sendable, Equatable {
        /// The owners of these keys.
        case allow(Set<CurvePublicKey>)
        /// Everybody with a CURVE key. Connections are encrypted, and a client can be recognized when it returns, but other means must identify it.
        case anyKey
    }

    private struct State {
        var policies: [String: Policy] = [:]
        var refusals = 0
        var isStopping = false
    }

    private final class Shared: Sendable {
        let state = Mutex(State())
        let ended = Mutex(false)
    }

    private let shared = Shared()
    private let waker: Waker
    /// Keeps libzmq's context alive while the thread may use it.
    private let context: Context

    /// Starts the thread. Make the authenticator before any CURVE server socket of the context binds: without one, libzmq would admit everybody.
    /// - Parameter context: must have only one I/O thread.
    /// - Throws: an error whose `isAddressInUse` is true if the context already has an authenticator.
    public init(context: Context) throws(ZeroMQError) {
        self.context = context
        waker = try Waker()
        let socket = try Socket(.router, in: context)
        try socket.set(
            .linger(milliseconds: 0), .sendHighWaterMark(1000), .receiveHighWaterMark(1000), .maximumMessageSize(4096))
        try socket.bind(to: "inproc://zeromq.zap.01")
        let fence = try IOThreadFence(in: context)
        let (shared, waker) = (shared, waker)
        try startThread(named: "zap") { Self.serve(socket, fence, shared, waker) }
    }

    deinit { stop() }

    /// Ends the thread, but does not wait for its end. Close the CURVE server sockets before: without an authenticator, libzmq admits everybody, and
    /// believes what they say about themselves.
    public func stop() {
        shared.state.withLock { $0.isStopping = true }
        waker.wake()
    }

    /// Replaces the policy of a domain. Nil admits nobody.
    public func setPolicy(_ policy: Policy?, forDomain domain: String) {
        shared.state.withLock { $0.policies[domain] = policy }
    }

    public func policy(forDomain domain: String) -> Policy? { shared.state.withLock { $0.policies[domain] } }

    /// The number of refused handshakes.
    public var refusals: Int { shared.state.withLock { $0.refusals } }

    // MARK: The thread

    private static func serve(_ socket: Socket, _ fence: IOThreadFence, _ shared: Shared, _ waker: Waker) {
        defer {
            fence.close()
            socket.close()
        }
        let poller = Poller()
        let item = poller.add(socket)
        _ = poller.add(fileDescriptor: waker.fileDescriptor)
        do {
            while true {
                try poller.wait(milliseconds: -1)
                waker.drain()
                if shared.state.withLock({ $0.isStopping }) { return }
                guard poller.isReadable(item) else { continue }
                var requests: [[[UInt8]]] = []
                while let request = try socket.receiveFrames() { requests.append(request) }
                // libzmq's thread looks for the answer right after its question, and only then reads the routing id that the client asks for. This id
                // would replace the one in an early answer. After the fence, libzmq has read the client's id, and the answer replaces it.
                try fence.pass()
                for request in requests {
                    // The first two frames identify the handshake.
                    let answer = answer(to: Array(request.dropFirst(2)), shared)
                    _ = try socket.send(frames: request.prefix(2) + answer)
                }
            }
        } catch {
            // The context was shut down, so there will be no more handshakes. After any other error, libzmq would admit everybody.
            guard error.isTermination else { fatalError("authentication has stopped working: \(error)") }
        }
    }

    /// Request: version, id, domain, address, routing id, mechanism, credentials. Answer: version, id, status, text, user
    /// id, metadata.
    private static func answer(to request: [[UInt8]], _ shared: Shared) -> [[UInt8]] {
        let version = Array("1.0".utf8)
        func refuse(_ status: String, _ text: String) -> [[UInt8]] {
            shared.state.withLock { $0.refusals += 1 }
            return [version, request.count > 1 ? request[1] : [], Array(status.utf8), Array(text.utf8), [], []]
        }
        guard request.count >= 6, request[0] == version else { return refuse("500", "Unknown ZAP version") }
        guard request.count == 7, request[5] == Array("CURVE".utf8), let key = CurvePublicKey(bytes: request[6]) else {
            return refuse("400", "CURVE only")
        }
        let domain = String(decoding: request[2], as: UTF8.self)
        let isAllowed =
            switch shared.state.withLock({ $0.policies[domain] }) {
            case .allow(let keys): keys.contains(key)
            case .anyKey: true
            case nil: false
            }
        // The status 300 means "temporary": the client gets no answer, and tries again after its handshake timeout. After the status 400, libzmq's
        // client would give up forever. A member that connects a moment before its key is known here would then stay away.
        guard isAllowed else { return refuse("300", "Key not allowed") }
        return [
            version, request[1], Array("200".utf8), Array("OK".utf8), Array(key.z85.utf8),
            property("Identity", RoutingID.random()),
        ]
    }

    /// A property in the format of ZMTP: the name after its length in one byte, and the value after its length in four bytes, the highest first.
    private static func property(_ name: String, _ value: [UInt8]) -> [UInt8] {
        [UInt8(name.utf8.count)] + Array(name.utf8) + [0, 0, 0, UInt8(value.count)] + value
    }
}
