import Glibc
import Testing
import ZeroMQ

@Suite("Addresses")
struct EndpointTests {
    @Test("HOST:PORT is understood, and nothing else")
    func parsing() {
        #expect(Endpoint("localhost:7440") == Endpoint(host: "localhost", port: 7440))
        #expect(Endpoint("10.0.0.1:0")?.tcp == "tcp://10.0.0.1:0")
        for wrong in [
            "", ":1", "a", "a:", "a:b", "a:65536", "a:-1", "a:+1", "a b:1", "a:1:2", "tcp://a:1", "é:1", "::1:1",
            "[::1]", "[]:1",
            "[a]:1", "[10.0.0.1]:1", "[::1%]:1", "[::1%a b]:1", "[::1:1", "::1]:1", "[::1\0]:1", "[::1]x:1",
        ] {
            #expect(Endpoint(wrong) == nil, "\(wrong)")
        }
    }

    @Test(
        "An IPv6 address stands in brackets where its port follows", arguments: ["::1", "2001:DB8::7", "fe80::1%eth0"])
    func version6(host: String) throws {
        let endpoint = try #require(Endpoint("[\(host)]:7440"))
        #expect(endpoint.host == host && endpoint.port == 7440 && endpoint.isVersion6)
        #expect(endpoint == Endpoint(host: host, port: 7440) && endpoint == Endpoint(host: "[\(host)]", port: 7440))
        #expect(endpoint.description == "[\(host)]:7440" && endpoint.tcp == "tcp://[\(host)]:7440")
    }

    @Test(
        "An invalid address gets a message that shows the right form",
        arguments: [
            ("http://db1:7460/", "remove the text before the host"), ("a:1;b:1", "by commas"),
            ("db1", "the port is missing"), ("[::1]", "the port is missing"),
            ("7460", "the host is missing"), (":7460", "the host is missing"),
            ("::1:7460", "in brackets, as in [::1]:7460"),
            ("2001:db8:1:2:3:4:5:6:7460", "in brackets"), ("db1:0", "from 1 to 65535"),
            ("db1:70000", "from 1 to 65535"),
            ("a b:1", "as in 127.0.0.1:7460"),
        ])
    func sentences(text: String, part: String) {
        let error = #expect(throws: Endpoint.Invalid.self) { try Endpoint(reading: text) }
        let sentence = error?.description ?? ""
        #expect(sentence.hasPrefix("\"\(text)\" is not HOST:PORT, as in ") && sentence.contains(part), "\(sentence)")
    }

    @Test("Different spellings of one host have the same normal form")
    func spellings() {
        func same(_ texts: String...) -> Bool { Set(texts.map { Endpoint($0)?.normal }).count == 1 }
        #expect(same("localhost:1", "LocalHost:1", "localhost.:1", "127.0.0.1:1", "[::1]:1", "[0:0::1]:1"))
        #expect(same("DB1.example:1", "db1.example.:1"))
        #expect(same("[2001:DB8:0::7]:1", "[2001:db8::7]:1") && same("[::ffff:10.0.0.1]:1", "10.0.0.1:1"))
        #expect(!same("db1:1", "db2:1") && !same("db1:1", "db1:2") && !same("127.0.0.1:1", "127.0.0.2:1"))
    }

    @Test("Loopback addresses, wildcard addresses and host names are told apart")
    func places() {
        let hosts = [
            "127.0.0.1", "127.1.2.3", "::1", "LocalHost", "*", "0.0.0.0", "0::0", "10.0.0.1", "fe80::1", "db1",
            "db1.example",
        ]
        func those(_ property: (Endpoint) -> Bool) -> [String] {
            hosts.filter { property(Endpoint(host: $0, port: 1)) }
        }
        let (own, everywhere, names) = (those(\.isLoopback), those(\.isWildcard), those(\.isName))
        #expect(own == ["127.0.0.1", "127.1.2.3", "::1", "LocalHost"])
        #expect(everywhere == ["*", "0.0.0.0", "0::0"])
        #expect(names == ["db1", "db1.example"])
    }

    @Test("A host name is looked up for listening")
    func lookup() throws {
        #expect(try Endpoint(host: "localhost", port: 5).resolved() == Endpoint("127.0.0.1:5"))
        #expect(try Endpoint(host: "*", port: 5).resolved().isWildcard)
        #expect(throws: ZeroMQError.self) { try Endpoint(host: "no-such-host.invalid", port: 5).resolved() }
    }

    @Test(
        "Sockets reach each other by the addresses at which they listen",
        arguments: ["127.0.0.1", "localhost", "*"])
    func sockets(host: String) throws {
        try connectSockets(listeningAt: host)
    }

    @Test(
        "Sockets reach each other by IPv6", .enabled(if: hasVersion6, "the loopback has no IPv6 address"),
        arguments: ["::1", "::"])
    func socketsByVersion6(host: String) throws {
        try connectSockets(listeningAt: host)
    }

    private func connectSockets(listeningAt host: String) throws {
        let context = try Context()
        let router = try Socket(.router, in: context)
        try router.bind(to: Endpoint(host: host, port: 0))
        let bound = try #require(Endpoint(String(try router.lastEndpoint.dropFirst("tcp://".count))))
        let callers =
            host == "::1"
            ? ["::1"] : bound.isVersion6 ? ["::1", "127.0.0.1", "localhost"] : ["127.0.0.1", "localhost"]
        for caller in callers {
            let endpoint = Endpoint(host: caller, port: bound.port)
            let dealer = try Socket(.dealer, in: context)
            try dealer.connect(to: endpoint, by: endpoint.family)
            #expect(try dealer.send(Array(caller.utf8)) == .sent)
            try router.set(.receiveTimeout(milliseconds: 60_000))
            #expect(try router.receiveFrames(wait: true)?.last == Array(caller.utf8), "\(caller) to \(host)")
        }
    }

    /// Asks the kernel directly, so that a fault in our sockets cannot make their tests skip.
    private static let hasVersion6: Bool = {
        var address = sockaddr_in6()
        (address.sin6_family, address.sin6_addr) = (sa_family_t(AF_INET6), in6addr_loopback)
        let descriptor = socket(AF_INET6, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }
        return withUnsafeBytes(of: address) {
            bind(descriptor, $0.assumingMemoryBound(to: sockaddr.self).baseAddress, socklen_t($0.count)) == 0
        }
    }()
}
