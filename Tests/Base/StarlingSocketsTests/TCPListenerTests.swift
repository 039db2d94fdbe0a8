import Glibc
import Testing
import Waiting

@testable import StarlingSockets

@Suite("A listener")
struct TCPListenerTests {
    @Test("leaves connections beyond its limit in the queue until others are closed or dropped")
    func limit() async throws {
        let port = try Port(limit: 2)
        var clients: [Probe] = []
        for _ in 0..<5 { clients.append(try await port.dial()) }
        defer { for client in clients { client.close() } }
        let first = try await port.accept()
        try await eventually("the second connection") { port.waitingCount == 1 }
        try await Task.sleep(for: .milliseconds(50))
        #expect(port.waitingCount == 1)
        first.close()
        try await eventually("the third connection") { port.waitingCount == 2 }
        _ = try await port.next()
        try await clients[1].wait(for: "inputEnded")
        try await eventually("the fourth connection") { port.waitingCount == 2 }
    }

    @Test("frees its port when it is closed, and leaves its connections open")
    func closing() async throws {
        // No other test listens at this address, so none can take the port in between.
        let port = try Port(ip: "127.0.0.77")
        let (client, server) = (try await port.dial(), try await port.accept())
        defer { for probe in [client, server] { probe.close() } }
        #expect(throws: SocketError(code: EADDRINUSE)) { try ListeningSocket(at: port.address) }
        await port.close()
        await port.close()
        try await eventually("a free port") { (try? Port(ip: "127.0.0.77", port: port.address.port)) != nil }
        try await client.use { $0.write([1]) }
        #expect(try await server.bytes(1) == [1])
    }

    @Test("names the peer of a connection")
    func peer() async throws {
        let port = try Port()
        let client = try await port.dial()
        defer { client.close() }
        #expect(try await port.next().peer == client.use { $0.localAddress })
    }

    @Test("accepts IPv4 at an IPv6 socket", .enabled(if: hasIPv6Loopback, "the loopback has no IPv6 address"))
    func dualStack() async throws {
        let port = try Port(ip: "::ffff:127.0.0.1")
        let client = DeafClient()
        defer { client.reset() }
        try client.connect(to: try #require(SocketAddress(ip: "127.0.0.1", port: port.address.port)))
        #expect(try await port.next().peer?.ip == "::ffff:127.0.0.1")
    }

    @Test("inherits only a socket that listens")
    func inherited() throws {
        let socket = try ListeningSocket(at: try #require(SocketAddress(ip: "127.0.0.1", port: 0)))
        let other = DeafClient()
        defer { for descriptor in [socket.descriptor, other.descriptor] { close(descriptor) } }
        #expect(ListeningSocket(inherited: socket.descriptor)?.address == socket.address)
        #expect(ListeningSocket(inherited: other.descriptor) == nil)
        #expect(ListeningSocket(inherited: -1) == nil)
    }

    @Test("waits without spinning while no descriptor is free, and reports each shortage and its end once")
    func noDescriptors() async {
        await #expect(processExitsWith: .success) {
            let port = try Port()
            let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
            var usual = rlimit()
            getrlimit(resource, &usual)
            var none = rlimit(rlim_cur: 0, rlim_max: usual.rlim_max)
            for shortage in 1...2 {
                let client = DeafClient()
                setrlimit(resource, &none)
                try client.connect(to: port.address)
                // `Task.sleep` would crash here, because Dispatch opens a descriptor for its first timer.
                let deadline = ContinuousClock.now + .seconds(60)
                while port.errors.count < shortage, ContinuousClock.now < deadline { usleep(10_000) }
                let start = clock()
                usleep(500_000)
                let microseconds = clock() - start
                let recoveries = port.recoveries
                setrlimit(resource, &usual)
                #expect(microseconds < 8_000)
                #expect(recoveries == shortage - 1)
                _ = try await port.next()
                try await eventually("the recovery") { port.recoveries == shortage }
                #expect(port.errors.map(\.code) == Array(repeating: EMFILE, count: shortage))
            }
        }
    }
}
