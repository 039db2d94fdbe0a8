import Foundation
import Testing
import Waiting

@testable import StarlingSockets

@Suite("A TCP stream")
struct TCPStreamTests {
    /// The kernel's buffers on both sides cannot hold this many bytes.
    private let flood = 24 << 20

    @Test("delivers all queued bytes in order before the end", arguments: [false, true])
    func queue(_ isSecure: Bool) async throws {
        try await withPair(isSecure: isSecure) { client, server in
            let bytes = pattern(flood)
            try await client.use { $0.isReading = false }
            let unsent = try await server.use { stream in
                stream.write([1, 2], bytes, [3])
                stream.write([], [4])
                stream.finish()
                return stream.unsent
            }
            #expect(unsent > 0)
            #expect(await client.received.isEmpty)
            #expect(try await server.use { $0.counts?.isEverything } == false)
            try await client.use { $0.isReading = true }
            try await client.wait(for: "inputEnded")
            let isComplete = areEqual(await client.received, [1, 2] + bytes + [3, 4])
            #expect(isComplete)
            try await server.wait(for: "sent")
            #expect(try await server.use { $0.unsent } == 0)
        }
    }

    @Test("joins the parts of a write, whatever their sizes", arguments: [false, true])
    func parts(_ isSecure: Bool) async throws {
        try await withPair(isSecure: isSecure) { client, server in
            let sizes = [0, 1, 16_383, 16_384, 16_385]
            let writes = sizes.flatMap { a in sizes.flatMap { b in sizes.map { [a, b, $0].map(pattern) } } }
            try await client.use { for parts in writes { $0.write(parts[0], parts[1], parts[2]) } }
            var expected: [UInt8] = []
            for part in writes.joined() { expected += part }
            let isComplete = areEqual(try await server.bytes(expected.count), expected)
            #expect(isComplete)
        }
    }

    @Test("can still write after the peer has closed its half", arguments: [false, true])
    func halfClose(_ isSecure: Bool) async throws {
        try await withPair(isSecure: isSecure) { client, server in
            try await client.use { $0.finish() }
            try await server.wait(for: "inputEnded")
            try await server.use { $0.write([7]) }
            #expect(try await client.bytes(1) == [7])
            #expect(await server.events.count { $0 == "inputEnded" } == 1)
        }
    }

    @Test("shows a hang-up in its counts while it is paused")
    func pausedHangUp() async throws {
        try await withPair { client, server in
            try await server.use { $0.isReading = false }
            #expect(try await server.use { $0.counts?.isEstablished } == true)
            client.close()
            try await eventually("the hang-up") { try await server.use { $0.counts?.isEstablished } == false }
            #expect(await server.events.isEmpty)
        }
    }

    @Test("reports a reset once, and keeps its timer", arguments: [false, true])
    func reset(_ isSecure: Bool) async throws {
        try await withPair(isSecure: isSecure) { client, server in
            try await client.use { $0.close(reset: true) }
            #expect(try await server.failure().code == ECONNRESET)
            try await server.use { stream in
                stream.write([1])
                stream.setTimer(.zero)
            }
            try await server.wait(for: "timerFired")
            #expect(await server.failures.count == 1)
        }
    }

    @Test("resets its connection even while a child process holds a copy of its descriptor")
    func resetWithCopy() async throws {
        try await withPair { client, server in
            let copy = try await server.use { fcntl($0.descriptor, F_DUPFD_CLOEXEC, 0) }
            defer { close(copy) }
            try await server.use { $0.close(reset: true) }
            #expect(try await client.failure().code == ECONNRESET)
        }
    }

    @Test("fails if nobody listens, or if it is used before it is connected")
    func connecting() async throws {
        let port = try Port()
        let early = Probe(on: try Loops.client)
        early.post { probe in
            probe.connect(to: port.address)
            _ = try? probe.use { $0.write([1]) }
        }
        #expect(try await early.failure().code == ENOTCONN)
        early.close()

        // A socket that is bound but does not listen keeps other tests away from its port.
        let unused = DeafClient()
        defer { close(unused.descriptor) }
        let any = try #require(SocketAddress(ip: "127.0.0.1", port: 0))
        try #require(any.withSystemAddress { bind(unused.descriptor, $0, $1) } == 0)
        let refused = Probe(on: try Loops.client)
        await refused.connect(to: try #require(SocketAddress.local(of: unused.descriptor)))
        #expect(try await refused.failure().code == ECONNREFUSED)
        refused.close()
    }

    @Test("fails on a write after its end")
    func lateWrite() async throws {
        try await withPair { client, _ in
            try await client.use { stream in
                stream.finish()
                stream.write([1])
            }
            #expect(try await client.failure().code == EPIPE)
            #expect(try await client.use { $0.written } == .max)
        }
    }

    @Test("has one timer, which can be replaced and cancelled")
    func timer() async throws {
        try await withPair { client, server in
            try await client.use { stream in
                stream.setTimer(.zero)
                stream.setTimer(nil)
            }
            let start = ContinuousClock.now
            try await server.use { stream in
                stream.setTimer(.seconds(Int64.max))
                stream.setTimer(.zero)
                stream.setTimer(.milliseconds(30))
            }
            try await server.wait(for: "timerFired")
            #expect(ContinuousClock.now - start >= .milliseconds(30))
            #expect(await server.events == ["timerFired"])
            #expect(await client.events == ["connected"])
        }
    }

    @Test("sends small writes at once, and can probe a silent peer")
    func options() async throws {
        try await withPair { client, server in
            for probe in [client, server] {
                #expect(try await probe.use { option(TCP_NODELAY, at: IPPROTO_TCP, of: $0.descriptor) } == 1)
                #expect(try await probe.use { fcntl($0.descriptor, F_GETFD) } == FD_CLOEXEC)
            }
            let values = try await server.use { stream in
                stream.keepAlive(afterSeconds: 15, every: 5, probes: 3)
                return [option(SO_KEEPALIVE, at: SOL_SOCKET, of: stream.descriptor)]
                    + [TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT].map {
                        option($0, at: IPPROTO_TCP, of: stream.descriptor)
                    }
            }
            #expect(values == [1, 15, 5, 3])
        }
    }

    @Test("works over IPv6", .enabled(if: hasIPv6Loopback, "the loopback has no IPv6 address"))
    func version6() async throws {
        try await withPair(isSecure: true, ip: "::1") { client, server in
            try await client.use { $0.write([6]) }
            #expect(try await server.bytes(1) == [6])
            #expect(try await server.use { $0.localAddress?.ip } == "::1")
        }
    }

    @Test("has no events after its owner has closed it during an event")
    func closeInEvent() async throws {
        let port = try Port()
        let client = try await port.dial()
        defer { client.close() }
        try await client.use { $0.write(pattern(1 << 20)) }
        let server = try await port.accept { stream, _ in
            stream.setTimer(.zero)
            stream.close()
            stream.write([1])
            stream.close()
        }
        _ = try await client.failure()
        #expect(await server.received.count <= 64 << 10)
        #expect(await server.events.isEmpty)
        #expect(await server.failures.isEmpty)
    }

    @Test("frees its descriptor, itself and its owner when it is closed", arguments: [false, true])
    func leaks(_ isSecure: Bool) async throws {
        @Sendable func file(_ descriptor: String) -> String? {
            try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\(descriptor)")
        }
        var sockets: Set<String> = []
        weak var dialing: Probe?
        weak var serving: Probe?
        try await withPair(isSecure: isSecure) { client, server in
            (dialing, serving) = (client, server)
            for probe in [client, server] {
                let socket = try await probe.use { [flood] stream in
                    stream.isReading = false
                    stream.write(pattern(flood))
                    stream.setTimer(.seconds(100))
                    return file("\(stream.descriptor)")
                }
                sockets.insert(try #require(socket))
            }
        }
        try await eventually("the end of the owners") { dialing == nil && serving == nil }
        let open = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").compactMap(file)
        #expect(sockets.isDisjoint(with: open))
    }

    @Test("never ends the process with SIGPIPE")
    func brokenPipe() async {
        await #expect(processExitsWith: .success) {
            try await withPair { client, server in
                signal(SIGPIPE, SIG_DFL)
                client.close()
                try await server.wait(for: "inputEnded")
                try await eventually("a failed write") {
                    try await server.use { $0.write([1]) }
                    return await !server.failures.isEmpty
                }
                #expect(try await server.failure().code == EPIPE)
            }
        }
    }
}
