import StarlingSockets

/// A client on a real socket, with or without TLS. It trusts any certificate.
actor SocketClient: StreamOwner {
    struct Ended: Error {}

    private static let shared = Result { try EventLoop(name: "socket clients") }

    nonisolated let loop: EventLoop
    private let tls: TLSSettings?
    private var stream: TCPStream?
    private var isReady = false
    private var isEnded = false
    private var received: [UInt8] = []
    private var waiter: CheckedContinuation<Void, Never>?
    /// The server's certificate in DER.
    private(set) var certificate: [UInt8]?

    init(port: Int, tls: TLSSettings?) async throws {
        loop = try Self.shared.get()
        self.tls = tls
        try await connect(to: port)
    }

    private func connect(to port: Int) async throws {
        guard let address = SocketAddress(ip: "127.0.0.1", port: UInt16(port)) else { throw Ended() }
        stream = TCPStream(to: address, owner: self)
        while !isReady { try await nextEvent() }
    }

    func send(_ bytes: some Sequence<UInt8>) { stream?.write(Array(bytes)) }

    func close(reset: Bool = false) { stream.take()?.close(reset: reset) }

    func read(_ count: Int) async throws -> [UInt8] {
        while received.count < count { try await nextEvent() }
        defer { received.removeFirst(count) }
        return Array(received.prefix(count))
    }

    /// The text up to and including the mark.
    @discardableResult
    func read(through mark: String) async throws -> String {
        while true {
            if let range = received.firstRange(of: Array(mark.utf8)) {
                return String(decoding: try await read(range.upperBound), as: UTF8.self)
            }
            try await nextEvent()
        }
    }

    /// Drops all input until the server ends the connection, and then closes it.
    func readToEnd() async {
        while (try? await nextEvent()) != nil { received = [] }
        close()
    }

    private func nextEvent() async throws {
        guard !isEnded else { throw Ended() }
        await withCheckedContinuation { waiter = $0 }
    }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .connected: if let tls { startTLS(tls) } else { isReady = true }
        case .secured: isReady = true
        case .received(let bytes): received += bytes
        case .inputEnded, .failed: isEnded = true
        case .sent, .timerFired: break
        }
        waiter.take()?.resume()
    }

    private func startTLS(_ settings: TLSSettings) {
        stream?.startTLS(settings) { [unowned self] chain in
            certificate = chain.first
            return true
        }
    }
}
