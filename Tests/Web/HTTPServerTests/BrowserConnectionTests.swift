import HTTPMessages
import NIOCore
import NIOEmbedded
import NIOHTTPTypes
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Connections of browsers", .timeLimit(.minutes(5)))
struct BrowserConnectionTests {
    private static let script = ["Sec-Fetch-Site": "same-origin", "Sec-Fetch-Dest": "empty"]
    private static let chromium = ["User-Agent": "Mozilla/5.0 Chrome/156.0", "Sec-Fetch-Site": "same-origin"]

    private func connect(_ connections: OpenConnections = OpenConnections(limit: 10)) throws -> EmbeddedChannel {
        let channel = EmbeddedChannel()
        channel.remoteAddress = try SocketAddress(ipAddress: "192.0.2.1", port: 1)
        try channel.pipeline.syncOperations.addHandlers([BrowserWatch(connections), ClientWatch(connections)])
        try channel.connect(to: SocketAddress(ipAddress: "192.0.2.1", port: 1)).wait()
        return channel
    }

    private func ask(_ path: String, _ headers: [String: String], on channel: EmbeddedChannel) throws {
        var request = HTTPRequest(method: .get, scheme: "https", authority: "a", path: path)
        for (name, value) in headers { request.headerFields[try #require(HTTPField.Name(name))] = value }
        try channel.writeInbound(HTTPRequestPart.head(request))
        try channel.writeInbound(HTTPRequestPart.end(nil))
    }

    /// Returns the headers that the client gets.
    @discardableResult private func answer(on channel: EmbeddedChannel) throws -> HTTPFields {
        try channel.writeOutbound(HTTPResponsePart.head(HTTPResponse(status: .ok)))
        try channel.writeOutbound(HTTPResponsePart.end(nil))
        guard case .head(let response)? = try channel.readOutbound(as: HTTPResponsePart.self) else { return [:] }
        return response.headerFields
    }

    private func staysOpen(
        _ path: String, _ headers: [String: String], among connections: OpenConnections = OpenConnections(limit: 10)
    ) throws -> Bool {
        let channel = try connect(connections)
        try ask(path, headers, on: channel)
        channel.embeddedEventLoop.advanceTime(by: .seconds(60))
        #expect(channel.isActive, "a slow answer is not idle time")
        try answer(on: channel)
        channel.embeddedEventLoop.advanceTime(by: .seconds(2))
        return channel.isActive
    }

    @Test("a page's idle connection ends after two seconds")
    func pages() throws {
        #expect(try !staysOpen("/livez", Self.script))
        #expect(try !staysOpen("/", ["Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "document"]))
        #expect(try !staysOpen("/media/1", ["User-Agent": "Mozilla/5.0 Firefox/140.0", "Accept-Language": "en"]))
    }

    @Test("programs, apps, other instances and proxies keep their idle connections")
    func others() throws {
        #expect(try staysOpen("/v1/cluster", Self.script))
        #expect(try staysOpen("/api/v1/instance", Self.script))
        #expect(try staysOpen("/", ["User-Agent": "node", "Sec-Fetch-Mode": "cors", "Accept-Language": "*"]))
        #expect(try staysOpen("/users/ada", ["User-Agent": "Mastodon/4.4.0"]))
        #expect(try staysOpen("/media/1", ["Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "image"]))
        #expect(try staysOpen("/", Self.script.merging(["X-Forwarded-For": "192.0.2.9"]) { old, _ in old }))
        let behindProxy = OpenConnections(limit: 10, proxies: try TrustedProxies("192.0.2.1"))
        #expect(try staysOpen("/", Self.script, among: behindProxy))
    }

    @Test("the latest request decides whose connection it is")
    func latestRequest() throws {
        let channel = try connect()
        try ask("/", Self.script, on: channel)
        #expect(try answer(on: channel)[.keepAlive] == "timeout=1")
        try ask("/v1/cluster", [:], on: channel)
        try answer(on: channel)
        channel.embeddedEventLoop.advanceTime(by: .seconds(60))
        #expect(channel.isActive)
    }

    @Test("Chromium keeps no idle connection where no script could rescue the next click")
    func withoutScript() throws {
        func isLast(_ headers: [String: String]) throws -> Bool {
            let channel = try connect()
            try ask("/", Self.chromium.merging(headers) { old, _ in old }, on: channel)
            return try answer(on: channel)[.connection] == "close"
        }
        #expect(try isLast(["Sec-Fetch-Dest": "document", "Sec-CH-UA": "Chromium"]))
        #expect(try isLast(["Sec-Fetch-Dest": "image"]))
        #expect(try !isLast(["Sec-Fetch-Dest": "image", "Sec-CH-UA": "Chromium"]))
        #expect(try !isLast(["Sec-Fetch-Dest": "empty"]))
    }

    @Test("a browser's TLS handshake differs from a program's, and a short one does no harm")
    func hello() {
        let start = [UInt8](repeating: 1, count: 43) + [2, 7, 7, 0, 32]
        #expect(BrowserRequest.isBrowserHello(start + [0x8a, 0x8a]))
        #expect(!BrowserRequest.isBrowserHello(start + [0x13, 0x02]))
        for count in 0...start.count { #expect(!BrowserRequest.isBrowserHello(start.prefix(count))) }
    }

    @Test("a server remembers a request's id until shortly after the response; a full table reports none as missing")
    func arrivals() throws {
        let connections = OpenConnections(limit: 10)
        let channel = try connect(connections)
        try ask("/", Self.script.merging(["X-Request-Id": "one"]) { old, _ in old }, on: channel)
        channel.embeddedEventLoop.advanceTime(by: .seconds(60))
        try answer(on: channel)
        #expect(!connections.arrivals.lacks("one") && connections.arrivals.lacks("two"))
        channel.embeddedEventLoop.advanceTime(by: ArrivedRequests.memory)
        #expect(connections.arrivals.lacks("one"))

        let small = ArrivedRequests(limit: 1)
        #expect(small.add("one") && !small.add("two") && !small.lacks("two"))
    }

    @Test("a page learns whether its request has arrived, but not through a proxy")
    func question() async throws {
        try await withServer { client in
            let waiting = try await client.connect()
            let headers = Self.script.merging(["X-Request-Id": "one"]) { old, _ in old }
            try await waiting.send(RawClient.head("GET", "/live?list=everyone", headers: headers, body: nil))
            _ = try #require(await waiting.read(until: "\r\n\r\n"))
            #expect(try await client.get("/arrived?id=one").body == "maybe")
            #expect(try await client.get("/arrived?id=two").body == "no")
            #expect(try await client.get("/arrived?id=two", headers: ["Via": "1.1 proxy"]).body == "maybe")
            #expect(try await client.get("/arrived").status == 400)
            try await waiting.close()
        }
    }
}
