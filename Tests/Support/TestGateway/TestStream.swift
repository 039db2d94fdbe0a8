import StarlingSockets

/// A TCP connection to a port of this machine. It reads everything at once, whether or not the test asks for it.
actor TestStream: StreamOwner {
    struct Closed: Error {}

    private static let shared = Result { try EventLoop(name: "test clients") }

    nonisolated let loop: EventLoop
    /// The received bytes, until the server ends the connection or its half of it.
    nonisolated let parts: AsyncStream<[UInt8]>
    private let source: AsyncStream<[UInt8]>.Continuation
    private var stream: TCPStream?
    private var isConnected = false
    private var failure: (any Error)?
    /// These wait until the stream is connected and has sent everything.
    private var waiters: [CheckedContinuation<Void, any Error>] = []

    init(port: Int) async throws {
        loop = try Self.shared.get()
        (parts, source) = AsyncStream.makeStream()
        try await connect(to: port)
    }

    private func connect(to port: Int) async throws {
        guard let address = SocketAddress(ip: "127.0.0.1", port: UInt16(port)) else { throw Closed() }
        stream = TCPStream(to: address, owner: self)
        try await settle()
    }

    func send(_ bytes: [UInt8]) async throws {
        stream?.write(bytes)
        try await settle()
    }

    /// As `shutdown(SHUT_WR)`: the other side sees an end, but could still send.
    func closeSending() async throws {
        stream?.finish()
        try await settle()
    }

    func close() { end(Closed()) }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .connected: isConnected = true
        case .received(let bytes): source.yield(bytes)
        case .inputEnded: source.finish()
        case .failed(let error): end(error)
        case .sent, .secured, .timerFired: break
        }
        wakeWaiters()
    }

    private func end(_ error: any Error) {
        failure = failure ?? error
        stream.take()?.close()
        source.finish()
        wakeWaiters()
    }

    private func settle() async throws {
        try await withCheckedThrowingContinuation { waiter in
            waiters.append(waiter)
            wakeWaiters()
        }
    }

    private func wakeWaiters() {
        guard failure != nil || isConnected && stream?.unsent == 0 else { return }
        for waiter in waiters { waiter.resume(with: failure.map { .failure($0) } ?? .success(())) }
        waiters = []
    }
}
