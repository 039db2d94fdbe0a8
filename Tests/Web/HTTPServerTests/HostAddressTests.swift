import StarlingSockets
import Testing

@testable import HTTPServer

@Suite("Addresses of hosts")
struct HostAddressTests {
    @Test("An address needs no lookup, which would fail on machines whose IPv6 or IPv4 is switched off")
    func literal() throws {
        for host in ["::", "::1", "2001:db8::7", "0.0.0.0", "127.0.0.1", "224.0.0.1"] {
            let found = try SocketAddress.of(host, port: 7480)
            #expect(found.ip == host && found.port == 7480)
        }
        #expect(try ["127.0.0.1", "::1"].contains(SocketAddress.of("localhost", port: 7480).ip))
    }
}
