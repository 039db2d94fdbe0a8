import Testing

@testable import HTTPServer

@Suite("The value of a Host header")
struct AuthorityTests {
    @Test(
        "has a host in lower case, and may have a port",
        arguments: [
            ("Blog.Example", "blog.example", nil, true), ("blog.example.:8443", "blog.example", 8443, true),
            ("node1", "node1", nil, true), ("a.localhost", "a.localhost", nil, false),
            ("192.0.2.1:80", "192.0.2.1", 80, false), ("[2001:DB8::A]:443", "2001:db8::a", 443, false),
        ] as [(String, String, Int?, Bool)])
    func accepted(_ text: String, host: String, port: Int?, isDomain: Bool) throws {
        let authority = try #require(Authority(text))
        #expect(authority.host == host && authority.port == port && authority.isDomain == isDomain)
    }

    @Test(
        "is refused if no browser would send it",
        arguments: [
            "", ".", ":80", "a:", "a:b", "a:65536", "a:1:2", "a b", "a/b", "ada@a", "[", "[]", "[::1", "[::1]x80",
            "::1",
            "[a:b]", "[192.0.2.1]", "\u{212a}.example", String(repeating: "a", count: 254),
        ])
    func refused(_ text: String) { #expect(Authority(text) == nil) }
}
