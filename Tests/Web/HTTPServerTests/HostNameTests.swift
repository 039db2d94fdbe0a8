import HTTPMessages
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Names by which we are called")
struct HostNameTests {
    private func isTaken(
        _ names: HostNames, _ host: String?, _ method: HTTPRequest.Method = .get, _ fields: HTTPFields = [:]
    ) async -> Bool {
        // As browsers say it with every request.
        var fields = fields
        fields[.acceptEncoding] = "gzip, deflate"
        return await isTaken(
            names, HTTPRequest(method: method, authority: host, path: "/", headerFields: fields))
    }

    private func isTaken(_ names: HostNames, _ request: HTTPRequest) async -> Bool {
        do {
            try await names.check(request)
            return true
        } catch {
            #expect(error.status == .misdirectedRequest && error.message.contains("--public-address"))
            return false
        }
    }

    @Test("a loopback port accepts only loopback names, which DNS rebinding cannot use")
    func loopback() async {
        for names in [HostNames(host: "127.0.0.1"), HostNames(host: "::1")] {
            for host in [
                nil, "localhost:7480", "LOCALHOST", "127.0.0.1:7480", "[::1]:7480", "127.1.2.3", "a.localhost",
            ] {
                #expect(await isTaken(names, host), "\(host ?? "none")")
            }
            for host in [
                "evil.example", "evil.example:7480", "127.0.0.1.evil.example", "raspberry.local", "a b", "x@y",
            ] {
                #expect(await !isTaken(names, host), "\(host)")
                #expect(await !isTaken(names, host, .post), "\(host)")
            }
        }
    }

    @Test("a client that is not a browser may use any host name")
    func programs() async {
        let names = HostNames(host: "127.0.0.1")
        for method in [HTTPRequest.Method.get, .post] {
            let request = HTTPRequest(method: method, authority: "x", path: "/v1/spaces")
            #expect(await isTaken(names, request))
        }
    }

    @Test("an open port also accepts local network names and those of its plan, and any name from programs")
    func open() async {
        let names = HostNames(host: "0.0.0.0", servers: { ["a.starling.example:7480", "10.0.0.2:7480"] })
        for host in ["raspberry.local:7480", "raspberry", "nas.lan", "192.168.1.7:7480", "A.Starling.Example"] {
            #expect(await isTaken(names, host), "\(host)")
        }
        #expect(await !isTaken(names, "evil.example"))
        // Pages send their origin when they change something.
        #expect(await isTaken(names, "queue.example", .post))
        #expect(await !isTaken(names, "queue.example", .post, [.origin: "http://queue.example"]))
        // Browsers send this header only over TLS, so there is a proxy.
        #expect(await isTaken(names, "queue.example", .get, [.secFetchSite: "none"]))
    }

    @Test("a site with accounts and no public address accepts any host name")
    func accounts() async {
        let names = HostNames(host: "127.0.0.1", hasAccounts: { true })
        #expect(await isTaken(names, "social.example"))
    }

    @Test("a site with a public address accepts that name, those of the plan, IP addresses and localhost")
    func publicAddress() async {
        let names = HostNames(
            publicAddress: PublicAddress("https://starling.example"), host: "0.0.0.0",
            servers: { ["b.starling.example:7480"] }, hasAccounts: { true })
        for host in ["starling.example", "starling.example:7480", "b.starling.example", "10.0.0.1", "localhost"] {
            #expect(await isTaken(names, host), "\(host)")
        }
        for host in ["evil.example", "raspberry.local"] { #expect(await !isTaken(names, host), "\(host)") }
    }

    @Test("a former public address redirects pages to the current one, and still serves the API")
    func formerAddress() async throws {
        let old = try #require(PublicAddress("https://old.example"))
        let new = try #require(PublicAddress("https://new.example"))
        let names = HostNames(
            publicAddress: new, hasCertificate: true, host: "0.0.0.0", knownAddresses: { [old, new] },
            formerAddresses: { [old] })
        var routes = Routes()
        routes.on(.get, "/@:name") { _ in .text("") }
        routes.on(.get, "/api/v1/x", .app) { _ in .text("") }
        func place(_ host: String, _ path: String, _ method: HTTPRequest.Method = .get) async -> String? {
            let request = HTTPRequest(method: method, authority: host, path: path)
            return await names.redirection(of: request, routes)?.headers[.location]
        }
        #expect(await place("Old.example", "/@ann?a=%20b") == "https://new.example/@ann?a=%20b")
        #expect(await place("old.example", "/gone", .head) == "https://new.example/gone")
        for (host, path, method) in [
            ("old.example", "/api/v1/x", .get), ("old.example", "/api/v1/y", .get), ("old.example", "/@ann", .post),
            ("new.example", "/@ann", .get), ("10.0.0.1", "/@ann", .get), ("other.example", "/@ann", .get),
        ] as [(String, String, HTTPRequest.Method)] {
            #expect(await place(host, path, method) == nil, "\(method) \(host)\(path)")
        }
        // A proxy that calls us by the former name.
        for (host, isLed) in [("new.example", false), ("old.example, proxy.example", true)] {
            let request = HTTPRequest(
                method: .get, authority: "old.example", path: "/",
                headerFields: [HTTPField.Name("X-Forwarded-Host")!: host])
            #expect((await names.redirection(of: request, routes) != nil) == isLed, "\(host)")
        }
        let open = HostNames(publicAddress: new, host: "0.0.0.0", knownAddresses: { [old, new] })
        #expect(await isTaken(open, "old.example"))
        #expect(await !isTaken(open, "evil.example"))
    }

    @Test("an unknown host name gets 421 with an explanation, but the liveness check still responds")
    func answers() async throws {
        try await withServer { client in
            let foreign = [
                "Host": "evil.example:\(client.port)", "Origin": "http://evil.example:\(client.port)",
                "Accept-Encoding": "gzip, deflate",
            ]
            let page = try await client.get("/", headers: foreign)
            #expect(page.status == 421 && page.body.contains("evil.example") && !page.body.contains("<"), "\(page)")
            let write = try await client.json("/v1/spaces/s/tuples", #"{"tuple":[1]}"#, headers: foreign)
            #expect(write.status == 421 && write.body.contains(#""code":"unknown-host""#), "\(write)")
            #expect(try await client.get("/livez", headers: foreign).status == 200)
        }
    }
}
