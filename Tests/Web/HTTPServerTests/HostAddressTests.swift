import NIOCore
import Testing

@testable import HTTPServer

@Suite("Addresses of hosts")
struct HostAddressTests {
    private struct Asked: Error {}

    /// As the system does on a machine whose interfaces have no address of that family.
    private func address(of host: String) throws -> SocketAddress {
        try SocketAddress.of(host, port: 7480) { _, _ in throw Asked() }
    }

    @Test("An address needs no lookup, which would fail on machines whose IPv6 or IPv4 is switched off")
    func literal() throws {
        for host in ["::", "::1", "2001:db8::7", "0.0.0.0", "127.0.0.1", "224.0.0.1"] {
            let found = try address(of: host)
            #expect(found.ipAddress == host && found.port == 7480)
        }
        #expect(throws: Asked.self) { try address(of: "localhost") }
    }
}
