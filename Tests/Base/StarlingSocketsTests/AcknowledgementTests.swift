import Glibc
import Testing
import Waiting

@testable import StarlingSockets

/// A take is final once its reply counts as acknowledged. If that were wrong, the tuple would be lost.
@Suite("The count of acknowledged bytes")
struct AcknowledgementTests {
    enum Moment: CaseIterable { case beforeWrite, duringWrite, afterWrite, afterFinish }

    private static func seemsDelivered(_ stream: TCPStream) -> Bool {
        stream.counts.map { $0.isEverything || $0.acknowledged >= stream.written } ?? false
    }

    @Test("reaches exactly the number of written bytes, at both ends", arguments: [false, true])
    func delivered(_ isSecure: Bool) async throws {
        try await withPair(isSecure: isSecure) { client, server in
            for (writer, reader) in [(client, server), (server, client)] {
                try await writer.use { $0.write(pattern(50_000)) }
                _ = try await reader.bytes(50_000)
                try await eventually("the acknowledgement") { try await writer.use { $0.counts?.isEverything } == true }
                let (acknowledged, written) = try await writer.use { ($0.counts?.acknowledged, $0.written) }
                #expect(acknowledged == written)
                #expect(isSecure ? written > 50_000 : written == 50_000)
            }
        }
    }

    @Test("is exactly the number of bytes in the peer's buffer, although the kernel counts a SYN")
    func partly() async throws {
        try await withPair { client, server in
            let bytes = pattern(8 << 20)
            for probe in [client, server] { try await probe.use { $0.isReading = false } }
            for (writer, reader) in [(client, server), (server, client)] {
                try await writer.use { $0.write(bytes) }
                try await eventually("equal counts") {
                    let arrived = try await reader.use { stream in
                        var count: CInt = 0
                        _ = ioctl(stream.descriptor, UInt(FIONREAD), &count)
                        return UInt64(count)
                    }
                    return try await writer.use { arrived > 0 && $0.counts?.acknowledged == arrived }
                }
            }
        }
    }

    @Test("is 0 on a new outgoing connection")
    func outgoing() async throws {
        try await withPair { client, _ in
            let (before, after) = try await client.use { stream in
                let before = stream.counts?.acknowledged
                stream.close()
                return (before, stream.written)
            }
            #expect(before == 0)
            #expect(after == .max)
        }
    }

    @Test("never covers a reply whose connection was reset", arguments: Moment.allCases, [false, true])
    func reset(_ moment: Moment, _ isReading: Bool) async throws {
        let port = try Port()
        // The client's kernel cannot take a long reply. Once the connection is reset, it takes no reply at all.
        let reply = pattern(moment == .beforeWrite ? 1 : 50_000)
        for _ in 0..<10 {
            let clients = (0..<25).map { _ in DeafClient() }
            for client in clients { try client.connect(to: port.address) }
            var servers: [Probe] = []
            for _ in clients { servers.append(try await port.accept()) }
            defer { for server in servers { server.close() } }
            for (client, server) in zip(clients, servers) {
                try await server.use { $0.isReading = isReading }
                if moment == .beforeWrite { client.reset() }
                server.post { _ = try? $0.use { $0.write(reply) } }
                if moment == .afterFinish { try await server.use { $0.finish() } }
                if moment == .afterWrite { #expect(try await !server.use(Self.seemsDelivered)) }
                if moment != .beforeWrite { client.reset() }
            }
            for server in servers {
                try await eventually("the reset") { try await server.use { $0.counts?.isEstablished } == false }
                #expect(try await !server.use(Self.seemsDelivered))
            }
        }
    }

    @Test("never covers a reply to a client that has closed its socket")
    func closed() async throws {
        try await withPair { client, server in
            client.close()
            try await server.wait(for: "inputEnded")
            try await server.use { $0.write([1]) }
            try await Task.sleep(for: .milliseconds(50))
            #expect(try await !server.use(Self.seemsDelivered))
        }
    }
}
