import Glibc
import HTTPMessages
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Silent clients")
struct KeepAliveTests {
    @Test("the kernel asks clients that are silent for 15 seconds whether they are there")
    func keepAlive() async throws {
        try await withServer { client in
            let connection = try await client.connect()
            try await connection.send(RawClient.head("GET", "/livez", headers: [:], body: nil))
            _ = await connection.read(until: "ok\n")
            let options =
                [(SOL_SOCKET, SO_KEEPALIVE)]
                + [TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT].map { (CInt(IPPROTO_TCP), $0) }
            let found = Self.sockets(at: client.port).map { socket in options.map { Self.option($0, $1, of: socket) } }
            #expect(found.contains([1, 15, 5, 3]), "\(found)")
            try await connection.close()
        }
    }

    @Test("the kernel does not ask during an upload, and asks again after it")
    func upload() async throws {
        try await withListener { request, _ in
            _ = try await request.body.collect(upTo: 2) { _ in }
            return .text("ok\n")
        } _: { client in
            let connection = try await client.connect()
            for (part, count) in [("", 1), ("POST / HTTP/1.1\r\nContent-Length: 2\r\n\r\na", 0), ("b", 1)] {
                if !part.isEmpty { try await connection.send(part) }
                try await eventually("\(count) sockets have keepalive") {
                    Self.sockets(at: client.port).count { Self.option(SOL_SOCKET, SO_KEEPALIVE, of: $0) == 1 } == count
                }
            }
            try await connection.close()
        }
    }

    /// The descriptors of this process whose own port is the given one.
    private static func sockets(at port: Int) -> [CInt] {
        (0..<getdtablesize()).prefix(20_000).filter { descriptor in
            var (address, length) = (sockaddr(), socklen_t(MemoryLayout<sockaddr>.size))
            guard getsockname(descriptor, &address, &length) == 0, address.sa_family == AF_INET else { return false }
            return Int(UInt8(bitPattern: address.sa_data.0)) << 8 | Int(UInt8(bitPattern: address.sa_data.1)) == port
        }
    }

    private static func option(_ level: CInt, _ name: CInt, of socket: CInt) -> CInt {
        var (value, length) = (CInt(-1), socklen_t(MemoryLayout<CInt>.size))
        getsockopt(socket, level, name, &value, &length)
        return value
    }
}
