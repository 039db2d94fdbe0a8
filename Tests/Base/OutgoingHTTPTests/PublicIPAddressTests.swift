@testable import OutgoingHTTP
import Testing
import WebBasics

@Suite("Internet addresses")
struct PublicIPAddressTests {
    /// IANA's registries of special-purpose addresses (2025-10), with what they say of "globally reachable". Both ends of each block are
    /// looked at.
    private static let registries: [(first: String, last: String, isReachable: Bool)] = [
        ("0.0.0.0", "0.255.255.255", false), ("10.0.0.0", "10.255.255.255", false),
        ("100.64.0.0", "100.127.255.255", false), ("127.0.0.0", "127.255.255.255", false),
        ("169.254.0.0", "169.254.255.255", false), ("172.16.0.0", "172.31.255.255", false),
        ("192.0.0.0", "192.0.0.255", false), ("192.0.2.0", "192.0.2.255", false),
        ("192.31.196.0", "192.31.196.255", true), ("192.52.193.0", "192.52.193.255", true),
        ("192.88.99.0", "192.88.99.255", false), ("192.168.0.0", "192.168.255.255", false),
        ("192.175.48.0", "192.175.48.255", true), ("198.18.0.0", "198.19.255.255", false),
        ("198.51.100.0", "198.51.100.255", false), ("203.0.113.0", "203.0.113.255", false),
        ("224.0.0.0", "239.255.255.255", false), ("240.0.0.0", "255.255.255.255", false),
        ("::1", "::1", false), ("::", "::", false), ("100::", "100::ffff:ffff:ffff:ffff", false),
        ("64:ff9b:1::", "64:ff9b:1:ffff:ffff:ffff:ffff:ffff", false),
        ("2001::", "2001:0:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("2001:2::", "2001:2:0:ffff:ffff:ffff:ffff:ffff", false),
        ("2001:db8::", "2001:db8:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("2001:10::", "2001:1f:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("2002::", "2002:ffff:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("2620:4f:8000::", "2620:4f:8000:ffff:ffff:ffff:ffff:ffff", true),
        ("3fff::", "3fff:fff:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("5f00::", "5f00:ffff:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("fc00::", "fdff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("fe80::", "febf:ffff:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("fec0::", "feff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", false),
        ("ff00::", "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", false),
    ]

    @Test("An address in a special-purpose block is public only if IANA's registries say so")
    func special() throws {
        for (first, last, isReachable) in Self.registries {
            for text in [first, last] {
                let address = try #require(IPAddress(text))
                #expect(address.isPublic == isReachable, "\(text)")
                #expect(IPAddress(address.description) == address)
            }
        }
        // Async functions can damage values with a larger alignment (Swift 6.3).
        #expect(MemoryLayout<IPAddress>.alignment == 8)
    }

    @Test("An address outside the special-purpose blocks is public")
    func usual() throws {
        for text in [
            "1.1.1.1", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "126.255.255.255", "128.0.0.0",
            "169.253.255.255", "172.15.255.255", "172.32.0.0", "192.0.1.0", "198.17.255.255", "198.20.0.0",
            "223.255.255.255", "2001:200::", "2001:4860:4860::8888", "2003::", "2a00:1450::1", "2606:4700::1111",
        ] {
            #expect(try #require(IPAddress(text)).isPublic, "\(text)")
        }
    }

    @Test("An IPv4-mapped or NAT64 address is public only if its IPv4 address is")
    func translated() throws {
        for prefix in ["::ffff:", "64:ff9b::"] {
            for (inner, isPublic) in [
                ("8.8.8.8", true), ("127.0.0.1", false), ("169.254.169.254", false), ("10.1.2.3", false),
            ] {
                #expect(try #require(IPAddress(prefix + inner)).isPublic == isPublic, "\(prefix)\(inner)")
            }
        }
    }

    @Test("a name is refused if one of its addresses is not public, and unknown without any")
    func names() throws {
        let (inside, outside) = (try #require(IPAddress("10.0.0.1")), try #require(IPAddress("1.1.1.1")))
        try OutgoingHTTP.requirePublic([outside, outside], of: "a.example")
        for addresses in [[inside], [outside, inside], [inside, outside]] {
            #expect(throws: OutgoingFailure(.refused, "a.example is not on the public Internet")) {
                try OutgoingHTTP.requirePublic(addresses, of: "a.example")
            }
        }
        #expect(throws: OutgoingFailure(.unknownName, "a.example cannot be resolved")) {
            try OutgoingHTTP.requirePublic([], of: "a.example")
        }
    }
}
