import Cluster
import Testing

@testable import starling

/// Servers that announce another address than they listen at. packaging/check_nat.py puts them behind routers.
@Suite struct AnnouncedAddressTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    @Test("Setup keeps the two addresses apart, also when it is repeated")
    func setup() {
        let plan = SetupPlan(name: "a", address: "203.0.113.7", listen: "*")
        let values = plan.settings()
        #expect(values[.announce] == "203.0.113.7" && values[.peer] == "*:7440" && values[.client] == "*:7460")
        #expect(SetupPlan(name: "a", settings: values) == plan)
        #expect(SetupPlan(name: "a", address: "10.0.0.1").settings(former: values)[.announce] == nil)
    }

    @Test("Setup refuses the loopback for several machines", arguments: ["127.0.1.1", "localhost"])
    func loopback(host: String) async throws {
        let result = try await Program.run(["setup", "--dry-run", "--machines", "3", "--address", host], in: directory)
        #expect(result.code == 2 && result.errors.contains("--address: \(host) means loopback"), "\(result.errors)")
    }

    @Test("An announced host has the listening ports, unless it names others")
    func ports() throws {
        func announced(_ text: String) throws -> [String]? {
            let settings = try Settings(
                flags: [.announce: text, .http: "*:443"], config: nil, environment: ["HOME": directory.path])
            return try ServerAddresses.announced(settings).map { [$0.peer, $0.client, $0.http] }
        }
        #expect(try announced("a.example") == ["a.example:7440", "a.example:7460", "a.example:443"])
        #expect(try announced("a.example:1:2:3") == ["a.example:1", "a.example:2", "a.example:3"])
        #expect(try announced("2001:db8::1")?.last == "[2001:db8::1]:443")
        for wrong in ["*", "0.0.0.0", "https://a.example", "a b", "a:0", "a;b"] {
            #expect(throws: CLIError.self, "\(wrong)") { try announced(wrong) }
        }
    }

    @Test(
        "A single server moves to the announced host, answers to its service's name, and warns once of an untrusted proxy"
    )
    func single() async throws {
        let base = Ports.base()
        _ = try ClusterPlan(ServerPlacement.parse(list: "a=127.0.0.1:\(base)")).write(to: directory.path)
        let server = try RunningProgram(
            [
                "serve", "--name", "a", "--data", "a", "--plan", "a.plan.json", "--announce", "site-0.localhost",
                "--peer", "127.0.0.1:\(base)", "--client", "127.0.0.1:\(base + 20)", "--http", "127.0.0.1:\(base + 40)",
                "--public-address", "https://starling.example",
            ], in: directory)
        defer { server.kill() }
        try await server.waitUntil(says: "this server is at site-0.localhost now")
        try await server.waitUntil(says: "there are no accounts yet")
        for _ in 0..<200 {
            if Ports.ask("/v1/cluster", port: base + 40).contains("site-0.localhost") { break }
            try await Task.sleep(for: .milliseconds(50))
        }
        #expect(!server.said.contains("trusted-proxies"))
        for (host, status) in [("site", "200"), ("site.blog.svc", "200"), ("site.example", "421"), ("other", "421")] {
            let flags = [
                "-so", "/dev/null", "-w", "%{http_code}", "-H", "Host: \(host)", "-H", "X-Forwarded-For: 192.0.2.1",
            ]
            let reply = try await Program.run(
                at: "/usr/bin/curl", flags + ["--noproxy", "*", "http://127.0.0.1:\(base + 40)/v1/cluster"],
                in: directory)
            #expect(reply.output == status, "\(host)")
        }
        #expect(server.said.ranges(of: "127.0.0.1 forwards requests, but is not a trusted proxy").count == 1)
    }
}
