import Dispatch
import StarlingSockets
import Synchronization
import ZeroMQ

/// The port at which other servers connect to this one.
actor HTTPPeerListener: LoopActor {
    /// How often the files of the certificates are checked for changes.
    private static let renewalInterval = Duration.seconds(1)

    nonisolated let loop: EventLoop
    nonisolated let limits: TransportLimits
    nonisolated let inbox: HTTPPeerInbox
    /// Nil for plain HTTP.
    nonisolated let certificates: PeerCertificates?
    nonisolated let log: RepeatFilter
    private nonisolated let admitted = Mutex<Set<CurvePublicKey>>([])
    /// Nil before the start and after the end.
    private var port: TCPListener?
    private var counts: IncomingConnections
    private var receivers: [ObjectIdentifier: (receiver: HTTPPeerReceiver, machine: [UInt8])] = [:]

    init(
        on loop: EventLoop, limits: TransportLimits, inbox: HTTPPeerInbox, certificates: PeerCertificates?,
        log: RepeatFilter
    ) {
        self.loop = loop
        self.limits = limits
        self.inbox = inbox
        self.certificates = certificates
        self.log = log
        counts = IncomingConnections(limits)
    }

    nonisolated func admit(_ keys: Set<CurvePublicKey>) { admitted.withLock { $0 = keys } }

    /// The proof of a connection; nil if the server that made it may not come in now.
    /// - Parameter member: the key that the handshake has proved.
    nonisolated func proof(of member: CurvePublicKey?) -> HTTPPeerInbox.Proof? {
        guard certificates != nil else { return .notNeeded }
        guard let member, admitted.withLock({ $0.contains(member) }) else { return nil }
        return .key(Array(member.z85.utf8))
    }

    /// Closes the port and all its connections. Never call this on the loop.
    nonisolated func closeAndWait() {
        let closed = DispatchSemaphore(value: 0)
        post { $0.close { closed.signal() } }
        closed.wait()
    }

    // MARK: The event loop

    /// - Parameter report: gets a line when accepting begins to fail, and one when it works again. No filter may drop these.
    func start(at socket: ListeningSocket, report: @escaping @Sendable (LogLevel, String) -> Void) {
        let number = socket.address.port
        port = TCPListener(socket, on: loop) { [self] result in
            switch result {
            case .success(let accepted): assumeIsolated { $0.accept(accepted) }
            case .failure(let error): report(.warning, "new connections wait at port \(number): \(error)")
            }
        } onRecovery: {
            report(.info, "port \(number) accepts new connections again")
        }
        renewCertificates()
    }

    func ended(_ receiver: HTTPPeerReceiver) {
        guard let entry = receivers.removeValue(forKey: ObjectIdentifier(receiver)) else { return }
        counts.leave(from: entry.machine)
    }

    private func accept(_ socket: AcceptedSocket) {
        let machine = IncomingConnections.machine(at: socket.peer)
        // Dropping the socket closes it.
        guard port != nil, counts.enter(from: machine) == nil else { return }
        let receiver = HTTPPeerReceiver(self)
        receivers[ObjectIdentifier(receiver)] = (receiver, machine)
        receiver.assumeIsolated { $0.start(socket) }
    }

    private func renewCertificates() {
        guard port != nil, let certificates else { return }
        certificates.renew()
        post(after: Self.renewalInterval) { $0.renewCertificates() }
    }

    private func close(then done: @escaping @Sendable () -> Void) {
        guard let port = port.take() else { return done() }
        for (receiver, _) in exchange(&receivers, with: [:]).values { receiver.assumeIsolated { $0.close() } }
        port.close(then: done)
    }
}
