import HTTPMessages
import Testing
import WebBasics

@testable import HTTPServer

@Suite("Where requests come from")
struct RequestOriginTests {
    private func address(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    private func request(_ host: String?, _ fields: HTTPFields = [:]) -> HTTPRequest {
        HTTPRequest(method: .get, authority: host, path: "/", headerFields: fields)
    }

    @Test("an address is the same however it is written, and one home has one network")
    func addresses() throws {
        #expect(try address("::ffff:192.0.2.7") == address("192.0.2.7"))
        #expect(try address("192.0.2.7").network == "192.0.2.7")
        #expect(try address("2001:db8:1:2:3:4:5:6").network == "2001:db8:1:2::/64")
        #expect(try address("2001:db8::1").description == "2001:db8::1")
        for text in ["127.0.0.1", "127.9.9.9", "::1"] { #expect(try address(text).isLoopback) }
        for text in ["128.0.0.1", "::2", "::"] { #expect(try !address(text).isLoopback) }
        for text in ["", "localhost", "1.2.3", "1.2.3.4.5", "::1%lo", "[::1]"] { #expect(IPAddress(text) == nil) }
        // Async functions can damage values with a larger alignment (Swift 6.3).
        #expect(MemoryLayout<IPAddress>.alignment == 8)
    }

    @Test("a CIDR range contains the addresses with its prefix, and malformed ranges are refused")
    func ranges() throws {
        for (text, inside, outside) in [
            ("10.0.0.0/8", "10.255.0.1", "11.0.0.1"), ("192.0.2.7", "192.0.2.7", "192.0.2.8"),
            ("0.0.0.0/0", "8.8.8.8", "2001:db8::1"), ("2001:db8::/32", "2001:db8:ffff::1", "2001:db9::1"),
            ("::1", "::1", "127.0.0.1"),
        ] {
            let range = try #require(AddressRange(text))
            #expect(try range.contains(address(inside)) && !range.contains(address(outside)), "\(text)")
        }
        for text in ["10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/", "a/8", "::/129"] { #expect(AddressRange(text) == nil) }
    }

    @Test("a public address is a scheme, a name and perhaps a port")
    func publicAddresses() {
        for (text, shown) in [
            ("https://Starling.Example/", "https://starling.example"), ("https://a.example:443", "https://a.example"),
            ("http://a.example:8080", "http://a.example:8080"), ("http://[::1]:80", "http://[::1]"),
        ] { #expect(PublicAddress(text)?.description == shown) }
        for text in [
            "starling.example", "https://", "https://a/b", "https://u@a", "https://a b", "ftp://a", "https://é",
        ] {
            #expect(PublicAddress(text) == nil, "\(text)")
        }
    }

    @Test("HSTS is sent only with TLS and for a domain name, not for localhost or IP addresses")
    func demandsTLS() {
        for (host, demands) in [
            ("starling.example:7480", true), ("localhost:7480", false), ("a.localhost", false), ("192.0.2.7", false),
            ("[2001:db8::1]:443", false), ("", false),
        ] {
            #expect(
                OriginResolver(hasCertificate: true).origin(request(host), from: nil).demandsTLS == demands, "\(host)")
            #expect(!OriginResolver().origin(request(host), from: nil).demandsTLS)
        }
    }

    @Test("only trusted proxies may name the client, and addresses that the client added itself are ignored")
    func proxies() throws {
        let proxies = try TrustedProxies("127.0.0.1, ::1,10.0.0.0/8")
        func client(_ fields: HTTPFields, from peer: String = "127.0.0.1") throws -> String? {
            proxies.origin(fields, from: try address(peer)).client?.description
        }
        #expect(try client([.forwardedFor: "192.0.2.1"]) == "192.0.2.1")
        #expect(try client([.forwardedFor: "192.0.2.1"], from: "198.51.100.9") == "198.51.100.9")
        // The part that the client wrote itself is on the left.
        #expect(try client([.forwardedFor: "203.0.113.5, 192.0.2.1, 10.0.0.2"]) == "192.0.2.1")
        #expect(try client([.forwardedFor: "203.0.113.5, unknown, 10.0.0.2"]) == "10.0.0.2")
        #expect(try client([.forwardedFor: "[2001:db8::7]:4711"]) == "2001:db8::7")
        #expect(try client([.forwardedFor: "192.0.2.1:80"]) == "192.0.2.1")
        #expect(try client([:]) == "127.0.0.1")
        #expect(try client([.forwarded: "for=192.0.2.43, For=\"[2001:db8::8]:1\";proto=https"]) == "2001:db8::8")
        // A client that leaves a quote open changes nothing of what our proxy wrote.
        #expect(try client([.forwarded: "for=\"203.0.113.5, for=192.0.2.1"]) == "192.0.2.1")
        // The proxy wrote one of them, and nobody knows which.
        #expect(try client([.forwardedFor: "192.0.2.1", .forwarded: "for=203.0.113.5"]) == "127.0.0.1")
        #expect(throws: TrustedProxies.Unreadable(text: "proxy.example")) {
            try TrustedProxies("10.0.0.0/8 proxy.example")
        }
    }

    @Test("the base URL is the public address if there is one, and otherwise the request's host")
    func origins() throws {
        let proxy = try address("127.0.0.1")
        let secure: HTTPFields = [.forwardedProtocol: "https"]
        var originResolver = OriginResolver(proxies: try TrustedProxies("127.0.0.1"))
        var origin = originResolver.origin(request("a.example:7480"), from: proxy)
        #expect(origin.baseURL == "http://a.example:7480" && !origin.isSecure)
        origin = originResolver.origin(request("a.example", secure), from: proxy)
        #expect(origin.baseURL == "https://a.example" && origin.isSecure)
        // The header counts for nothing if anybody else sends it.
        origin = originResolver.origin(request("a.example", secure), from: try address("192.0.2.1"))
        #expect(origin.baseURL == "http://a.example" && !origin.isSecure)

        originResolver = OriginResolver(publicAddress: PublicAddress("https://starling.example"))
        origin = originResolver.origin(request("starling.example"), from: proxy)
        #expect(origin.baseURL == "https://starling.example" && origin.isSecure)
        // Past the proxy a cookie for https would be lost.
        origin = originResolver.origin(request("127.0.0.1:7480"), from: proxy)
        #expect(origin.baseURL == "https://starling.example" && origin.host == "starling.example" && !origin.isSecure)
    }
}
