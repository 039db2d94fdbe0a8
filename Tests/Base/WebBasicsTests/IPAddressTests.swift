import Glibc
import Testing
import WebBasics

@Suite("IP addresses")
struct IPAddressTests {
    @Test("are equal as text and as bytes, and IPv4 also in its IPv6 form")
    func bytes() throws {
        let four = try #require(IPAddress("::ffff:192.0.2.7"))
        #expect(four.isVersion4 && four.bytes == [192, 0, 2, 7] && four.description == "192.0.2.7")
        #expect(IPAddress(bytes: [192, 0, 2, 7]) == four)
        #expect(IPAddress(bytes: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 192, 0, 2, 7]) == four)
        let six = try #require(IPAddress("2001:DB8:0::1"))
        #expect(!six.isVersion4 && six.bytes == [0x20, 1, 0x0d, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1])
        #expect(IPAddress(bytes: six.bytes) == six && six.description == "2001:db8::1")
        #expect(IPAddress(bytes: []) == nil && IPAddress(bytes: [1, 2, 3, 4, 5]) == nil)
    }

    @Test(
        "are not read from text that programs understand differently",
        arguments: ["127.1", "0x7f000001", "2130706433", "0177.0.0.1", " 127.0.0.1", "127.0.0.1\0.example", "::1\0x"])
    func ambiguous(_ text: String) {
        #expect(IPAddress(text) == nil && AddressRange(text) == nil)
    }

    @Test("are read from socket addresses of both families, and of no other")
    func sockets() {
        func read<Address>(_ address: Address) -> IPAddress? {
            withUnsafePointer(to: address) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { IPAddress(socketAddress: $0) }
            }
        }
        var four = sockaddr_in()
        four.sin_family = sa_family_t(AF_INET)
        four.sin_addr.s_addr = UInt32(0xc000_0207).bigEndian
        #expect(read(four)?.description == "192.0.2.7")
        var six = sockaddr_in6()
        six.sin6_family = sa_family_t(AF_INET6)
        six.sin6_addr = in6addr_loopback
        #expect(read(six)?.description == "::1")
        four.sin_family = sa_family_t(AF_UNIX)
        #expect(read(four) == nil)
    }
}
