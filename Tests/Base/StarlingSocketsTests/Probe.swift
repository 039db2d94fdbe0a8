import Glibc
import Synchronization
import Testing
import Waiting

@testable import StarlingSockets

enum Loops {
    private static let both = Result { (try EventLoop(name: "test-server"), try EventLoop(name: "test-client")) }

    static var server: EventLoop { get throws { try both.get().0 } }
    static var client: EventLoop { get throws { try both.get().1 } }
}

/// Owns a stream, and records its events.
actor Probe: StreamOwner {
    typealias Reaction = @Sendable (TCPStream, TCPStream.Event) -> Void

    nonisolated let loop: EventLoop
    private var stream: TCPStream?
    private let react: Reaction
    private(set) var received: [UInt8] = []
    private(set) var failures: [SocketError] = []
    /// The names of all other events.
    private(set) var events: [String] = []

    init(on loop: EventLoop, react: @escaping Reaction = { _, _ in }) {
        self.loop = loop
        self.react = react
    }

    func adopt(_ socket: AcceptedSocket) { stream = TCPStream(socket, owner: self) }
    func connect(to address: SocketAddress) { stream = TCPStream(to: address, owner: self) }

    @discardableResult
    func use<Value: Sendable>(_ body: @Sendable (TCPStream) -> Value) throws -> Value { body(try #require(stream)) }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .received(let bytes): received += bytes
        case .failed(let error): failures.append(error)
        default: events.append("\(event)")
        }
        if let stream { react(stream, event) }
    }

    nonisolated func wait(for event: String) async throws {
        try await eventually("the event \(event)") { await events.contains(event) }
    }

    nonisolated func failure() async throws -> SocketError {
        try await eventually("a failure") { await failures.first }
    }

    nonisolated func bytes(_ count: Int) async throws -> [UInt8] {
        try await eventually("\(count) bytes") { await received.count >= count }
        return await received
    }

    nonisolated func close() { post { $0.stream?.close() } }
}

/// A listener that keeps the connections that it accepts until a test takes them.
final class Port: Sendable {
    private final class Results: Sendable {
        let all = Mutex<(sockets: [AcceptedSocket], errors: [SocketError])>(([], []))
        let recoveries = Atomic(0)
    }

    let address: SocketAddress
    let listener: TCPListener
    private let results = Results()

    init(ip: String = "127.0.0.1", port: UInt16 = 0, limit: Int = .max) throws {
        let wanted = try #require(SocketAddress(ip: ip, port: port))
        let socket = try ListeningSocket(at: wanted, forcesDualStack: true)
        address = socket.address
        listener = TCPListener(socket, on: try Loops.server, limit: limit, recoveryTime: .milliseconds(300)) {
            [results] result in
            results.all.withLock {
                switch result {
                case .success(let socket): $0.sockets.append(socket)
                case .failure(let error): $0.errors.append(error)
                }
            }
        } onRecovery: { [results] in
            results.recoveries.add(1, ordering: .relaxed)
        }
    }

    deinit { listener.close() }

    var waitingCount: Int { results.all.withLock { $0.sockets.count } }
    var errors: [SocketError] { results.all.withLock { $0.errors } }
    var recoveries: Int { results.recoveries.load(ordering: .relaxed) }

    func next() async throws -> AcceptedSocket {
        try await eventually("a connection") {
            results.all.withLock { $0.sockets.isEmpty ? nil : $0.sockets.removeFirst() }
        }
    }

    func accept(react: @escaping Probe.Reaction = { _, _ in }) async throws -> Probe {
        let probe = Probe(on: try Loops.server, react: react)
        await probe.adopt(try await next())
        return probe
    }

    func dial() async throws -> Probe {
        let probe = Probe(on: try Loops.client)
        await probe.connect(to: address)
        try await probe.wait(for: "connected")
        return probe
    }

    func close() async { await withCheckedContinuation { done in listener.close { done.resume() } } }
}

/// Both ends of a connection, which are closed after the test.
func withPair(
    isSecure: Bool = false, ip: String = "127.0.0.1", _ test: (_ client: Probe, _ server: Probe) async throws -> Void
) async throws {
    let port = try Port(ip: ip)
    let (client, server) = (try await port.dial(), try await port.accept())
    defer { for probe in [client, server] { probe.close() } }
    await port.close()
    if isSecure {
        let identity = try Identity()
        let (serving, dialing) = (try identity.settings(.peerServer), try identity.settings(.peerClient))
        try await server.use { $0.startTLS(serving) { _ in true } }
        try await client.use { $0.startTLS(dialing) { _ in true } }
        for probe in [client, server] { try await probe.wait(for: "secured") }
    }
    try await test(client, server)
}

/// A client that never reads, and whose kernel accepts only a few kilobytes.
struct DeafClient {
    let descriptor = socket(AF_INET, CInt(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)

    func connect(to address: SocketAddress) throws {
        setOption(SO_RCVBUF, at: SOL_SOCKET, of: descriptor, to: 2_048)
        try #require(address.withSystemAddress { Glibc.connect(descriptor, $0, $1) } == 0)
    }

    /// A process that another test is starting may hold a copy of the descriptor. So `close` alone would not always end the connection at once.
    func reset() {
        var nowhere = sockaddr()
        _ = Glibc.connect(descriptor, &nowhere, socklen_t(MemoryLayout<sockaddr>.size))
        close(descriptor)
    }
}

func option(_ name: CInt, at level: some BinaryInteger, of descriptor: CInt) -> CInt {
    var (value, length) = (CInt(-1), socklen_t(MemoryLayout<CInt>.size))
    getsockopt(descriptor, CInt(level), name, &value, &length)
    return value
}

/// Bytes in which a lost, repeated or misplaced part shows.
func pattern(_ count: Int) -> [UInt8] {
    let period = (0..<251).map { UInt8($0) }
    var bytes = period
    while bytes.count < count { bytes += bytes }
    bytes.removeLast(bytes.count - count)
    return bytes
}

/// Compares long arrays quickly, and keeps them out of a failure's message.
func areEqual(_ left: [UInt8], _ right: [UInt8]) -> Bool {
    left.count == right.count && memcmp(left, right, left.count) == 0
}

/// Asks the kernel directly, so that a fault in our sockets cannot make their tests skip.
let hasIPv6Loopback: Bool = {
    var address = sockaddr_in6()
    (address.sin6_family, address.sin6_addr) = (sa_family_t(AF_INET6), in6addr_loopback)
    let descriptor = socket(AF_INET6, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(descriptor) }
    return withUnsafeBytes(of: address) {
        bind(descriptor, $0.assumingMemoryBound(to: sockaddr.self).baseAddress, socklen_t($0.count)) == 0
    }
}()
