import HTTPMessages
import Testing

@testable import HTTPServer

@Suite("The rules for connections of browsers")
struct BrowserRuleTests {
    private static let script = ["Sec-Fetch-Site": "same-origin", "Sec-Fetch-Dest": "empty"]
    private static let worker = script.merging(["Starling-Worker": "ready"]) { $1 }
    private static let chromium = ["User-Agent": "Mozilla/5.0 Chrome/156.0", "Sec-Fetch-Site": "same-origin"]

    /// Returns the headers of the response.
    @discardableResult private func ask(
        _ path: String, _ headers: [String: String], on connection: SimulatedConnection, taking time: Duration = .zero
    ) throws -> [String: String] {
        connection.output = ""
        connection.send("GET \(path) HTTP/1.1\r\n" + headers.map { "\($0): \($1)\r\n" }.joined() + "\r\n")
        connection.wait(time)
        #expect(connection.isOpen, "a slow answer is not idle time")
        connection.respond()
        return try connection.reply().headers
    }

    private func staysOpen(_ path: String, _ headers: [String: String], isProxy: Bool = false) throws -> Bool {
        let connection = SimulatedConnection(isProxy: isProxy)
        try ask(path, headers, on: connection, taking: .seconds(100))
        connection.wait(.seconds(2))
        return connection.isOpen
    }

    @Test("a connection has the usual idle time once the browser has named our service worker, whatever it loads next")
    func withWorker() throws {
        let connection = SimulatedConnection()
        #expect(try ask("/", Self.worker, on: connection)["keep-alive"] == nil)
        // Chromium asks for the worker's own file as if it had no JavaScript.
        for destination in ["image", "serviceworker", "empty"] {
            connection.wait(.seconds(70))
            try #require(connection.isOpen)
            let headers = try ask("/", Self.chromium.merging(["Sec-Fetch-Dest": destination]) { $1 }, on: connection)
            #expect(headers["keep-alive"] == nil && headers["connection"] == nil)
        }
        connection.wait(.seconds(76))
        #expect(!connection.isOpen)
    }

    @Test("a page that loads without the service worker makes its connection brief again")
    func workerIsGone() throws {
        let connection = SimulatedConnection()
        try ask("/", Self.worker, on: connection)
        try ask("/", ["Sec-Fetch-Site": "same-origin", "Sec-Fetch-Dest": "document"], on: connection)
        try ask("/livez", Self.script, on: connection)
        connection.wait(.seconds(2))
        #expect(!connection.isOpen)
    }

    @Test("without the service worker, a page's idle connection ends after two seconds")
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
        #expect(try staysOpen("/", Self.script, isProxy: true))
    }

    @Test("the latest request decides whose connection it is")
    func latestRequest() throws {
        let connection = SimulatedConnection()
        #expect(try ask("/", Self.script, on: connection)["keep-alive"] == "timeout=1")
        try ask("/v1/cluster", [:], on: connection)
        connection.wait(.seconds(60))
        #expect(connection.isOpen)
    }

    @Test("a page's connection stays while its response is on the way")
    func slowLine() throws {
        let connection = SimulatedConnection()
        connection.acknowledges = false
        try ask("/", Self.script, on: connection)
        connection.wait(.seconds(10))
        #expect(connection.isOpen)
        connection.acknowledges = true
        connection.wait(.seconds(2))
        #expect(!connection.isOpen)
    }

    @Test("Chromium keeps no idle connection where no script could rescue the next click")
    func withoutScript() throws {
        func isLast(_ headers: [String: String]) throws -> Bool {
            try ask("/", Self.chromium.merging(headers) { old, _ in old }, on: SimulatedConnection())["connection"]
                == "close"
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
}
