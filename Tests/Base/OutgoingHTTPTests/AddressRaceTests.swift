import Glibc
import TestReceiver
import Testing
import WebBasics

@testable import OutgoingHTTP

@Suite("A name with several addresses")
struct AddressRaceTests {
    /// Makes a port of 127.0.0.2 as silent as a dead machine: the kernel ignores new connections while a listener's queue is full.
    /// - Returns: the descriptors to close.
    private func silence(port: Int) throws -> [CInt] {
        var address = sockaddr_in()
        (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), UInt16(port).bigEndian)
        address.sin_addr.s_addr = (INADDR_LOOPBACK + 1).bigEndian
        let sockets = (0..<4).map { _ in
            socket(AF_INET, CInt(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
        }
        let isListening = withUnsafeBytes(of: address) { bytes in
            let (pointer, length) = (bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t(bytes.count))
            guard bind(sockets[0], pointer, length) == 0, listen(sockets[0], 0) == 0 else { return false }
            for client in sockets.dropFirst() { _ = connect(client, pointer, length) }
            return true
        }
        try #require(isListening)
        return sockets
    }

    @Test("is reached at a living machine, although a dead one comes first")
    func deadMachine() async throws {
        let receiver = try await Receiver.start()
        let sockets = try silence(port: receiver.port)
        defer { for socket in sockets { close(socket) } }
        let client = OutgoingHTTP.own(["site.example": ["127.0.0.2", "127.0.0.1"]])
        let url = "http://site.example:\(receiver.port)/"
        let route = try await client.route(to: try #require(OutgoingURL(url)))
        try #require(route.destination == .named(["127.0.0.1", "127.0.0.2"].compactMap { IPAddress($0) }))
        try await client.ask("POST", url, body: "x")
        #expect(receiver.requests.count == 1)
    }
}
