@testable import OutgoingHTTP
import Testing
import WebBasics

@Suite("Addresses of requests")
struct OutgoingURLTests {
    @Test("are parsed into their parts, and printed in normal form")
    func parts() throws {
        let url = try #require(OutgoingURL("HTTPS://Push.Example/a%20b/?c=d&e"))
        #expect(url.isSecure && url.host == "push.example" && url.port == 443 && url.target == "/a%20b/?c=d&e")
        #expect(url.description == "https://push.example/a%20b/?c=d&e" && url.origin == "https://push.example")
        for (text, written) in [
            ("https://a.example", "https://a.example/"), ("https://a.example?b", "https://a.example/?b"),
            ("https://a.example:443/", "https://a.example/"), ("http://a.example:8080/x", "http://a.example:8080/x"),
            ("http://[::1]:9000/b", "http://[::1]:9000/b"), ("http://127.0.0.1/b", "http://127.0.0.1/b"),
        ] {
            #expect(OutgoingURL(text)?.description == written)
        }
    }

    @Test(
        "are refused where two programs could read them differently",
        arguments: [
            "", "push.example", "ftp://a.example/", "https://", "https:///x", "https://u:p@a.example/",
            "https://a.example\\@b.example/", "https://a.example#@b.example/", "https://a.example/#x",
            "https://a.example/ b", "https://a.example/\r\nHost: b", "https://a..example/", "https://a.example./",
            "https://ä.example/", "https://a.example:/", "https://a.example:0/", "https://a.example:99999/",
            "https://a.example:+443/", "https://[::1/", "https://[127.0.0.1]/", "https://[::1]x/",
            "https://a.example/" + String(repeating: "x", count: 2_048),
        ])
    func malformed(text: String) {
        #expect(OutgoingURL(text) == nil)
    }

    @Test("may contain Unicode and spaces, or be relative to a page")
    func references() throws {
        for (text, written) in [
            ("https://bücher.example/東京/%E6?a b#c", "https://xn--bcher-kva.example/%E6%9D%B1%E4%BA%AC/%E6?a%20b"),
            ("https://a.example", "https://a.example/"), ("a.example", nil), ("mailto:ann@a.example", nil), ("", nil),
        ] { #expect(OutgoingURL(written: text)?.description == written, "\(text)") }
        let page = try #require(OutgoingURL("https://a.example/b/c?d"))
        for (reference, written) in [
            ("e é", "https://a.example/b/e%20%C3%A9"), ("../f#g", "https://a.example/f"),
            (" /h ", "https://a.example/h"),
            ("//i.example/j", "https://i.example/j"), ("?k", "https://a.example/b/c?k"),
            ("http://l.example", "http://l.example/"),
            ("/m//n", "https://a.example/m//n"), ("", nil), ("javascript:alert(1)", nil), ("data:,x", nil),
            ("https://u@a.example/", nil),
        ] { #expect(page.address(of: reference)?.description == written, "\(reference)") }
    }

    @Test("Untrusted URLs must name a host, and use https at its default port")
    func strangers() throws {
        func problem(_ text: String) throws -> String? { OutgoingHTTP.problem(with: try #require(OutgoingURL(text))) }
        #expect(try problem("https://push.example/x") == nil)
        for text in ["http://push.example/", "https://push.example:8443/", "http://push.example:443/"] {
            #expect(try problem(text) == "the URL must begin with https:// and have no port", "\(text)")
        }
        for text in [
            "127.0.0.1", "[::1]", "127.1", "2130706433", "0x7f000001", "0177.0.0.1", "0x7f.1", "169.254.169.254",
        ] {
            #expect(try problem("https://\(text)/")?.hasPrefix("the URL must have a host name") == true, "\(text)")
        }
    }

    @Test("URLs of hosts that the operator names go to the given addresses")
    func named() throws {
        let plain = try #require(OutgoingHost("Push.example=http://127.0.0.1:9001"))
        #expect(plain.name == "push.example" && plain.address == IPAddress("127.0.0.1") && plain.port == 9_001)
        #expect(!plain.isSecure)
        let secure = try #require(OutgoingHost("push.example=[fd00::1]"))
        #expect(secure.isSecure && secure.port == 443 && secure.address == IPAddress("fd00::1"))
        for text in [
            "push.example", "push.example=", "=127.0.0.1", "push.example=other.example", "push.example/x=127.0.0.1",
            "push.example:443=127.0.0.1", "127.0.0.1=127.0.0.1", "push.example=127.0.0.1/x", "push.example=127.1",
        ] {
            #expect(OutgoingHost(text) == nil, "\(text)")
        }
    }
}
