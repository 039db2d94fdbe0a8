import Glibc
import Testing

@testable import StarlingSockets

@Suite("Addresses and datagrams")
struct SocketAddressTests {
    @Test(
        "An IP address keeps its bytes and its port in the system's form",
        arguments: ["192.0.2.1", "::", "2001:db8::1", "fe80::1%lo"])
    func literal(_ text: String) throws {
        let address = try #require(SocketAddress(ip: text, port: 258))
        #expect(address.ip == text.prefix { $0 != "%" })
        #expect(address.port == 258)
        #expect(address.withSystemAddress { pointer, _ in SocketAddress(pointer) } == address)
        #expect(try SocketAddress.resolve(text, port: 258) == [address])
    }

    @Test(
        "Other texts are no IP addresses",
        arguments: ["", "localhost", "127.1", "1", "[::1]", "1.2.3.4:5", "1.2.3.4\0x", "::1\0"])
    func invalid(_ text: String) { #expect(SocketAddress(ip: text, port: 1) == nil) }

    @Test("A name is looked up, unless it has a zero byte")
    func names() throws {
        #expect(
            try SocketAddress.resolve("localhost", port: 1, inAllFamilies: true).map(\.description).contains(
                "127.0.0.1:1"))
        #expect(throws: SocketError.self) { try SocketAddress.resolve("localhost\0.example", port: 1) }
    }

    @Test("A datagram arrives whole, and one that is too long is refused")
    func datagrams() throws {
        let receiver = socket(AF_INET, CInt(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        defer { close(receiver) }
        let any = try #require(SocketAddress(ip: "127.0.0.1", port: 0))
        try #require(any.withSystemAddress { bind(receiver, $0, $1) } == 0)
        let address = try #require(SocketAddress.local(of: receiver))
        let sender = try DatagramSocket()
        try sender.send(pattern(65_507), to: address)
        var waiting = pollfd(fd: receiver, events: Int16(POLLIN), revents: 0)
        try #require(poll(&waiting, 1, 60_000) == 1)
        var buffer = [UInt8](repeating: 0, count: 70_000)
        #expect(recv(receiver, &buffer, 70_000, 0) == 65_507)
        #expect(throws: SocketError(code: EMSGSIZE)) { try sender.send(pattern(65_508), to: address) }
    }
}
