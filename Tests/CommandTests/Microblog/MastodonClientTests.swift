import Foundation
import Repository
import TestPlan
import Testing
import Waiting

/// Programs that people have, against real servers: they sign in by the pages' own forms and an authorization code.
@Suite("Clients of the Mastodon API")
struct MastodonClientTests {
    private static let scripts = Repository.url("Tests/CommandTests/Microblog").path
    private static let setupSecret = "once-upon-a-time-there-was"

    /// Runs a script with the secret for the first account and the address of the first server.
    /// - Parameter killsServer: whether the script kills a server. Only then may it repeat requests.
    private func converse(
        _ environment: String, _ script: String, servers: Int, killsServer: Bool = false,
        serving settings: [String] = [], hasOwnZones: Bool = false, _ more: (TestCluster) -> [String]
    ) async throws {
        let cluster = try await TestCluster(servers: servers)
        defer { cluster.end() }
        for name in cluster.names {
            let zones: [String: String] = hasOwnZones ? ["TZDIR": "\(cluster.directory.path)/zones-\(name)"] : [:]
            try cluster.launch(name, cluster.serveArguments(name) + settings, environment: zones)
        }
        for name in cluster.names { try await cluster.waitUntilReady(name) }
        try await cluster.waitUntil("a", says: "secret=")
        let secret = try #require(cluster.log("a").firstMatch(of: #/secret=([\w-]+)/#)?.1)
        let addresses = ["http://\(cluster.httpAddress("a"))"]
        var variables = ["PYTHONPATH": PythonEnvironment.supportFolder]
        if killsServer { variables["SERVERS_DIE"] = "1" }
        let result = try await Program.run(
            at: PythonEnvironment.program(of: environment),
            ["\(Self.scripts)/\(script)", String(secret)] + addresses + more(cluster), in: cluster.directory,
            environment: variables, within: 600)
        noteRetries(in: result.errors)
        #expect(result.code == 0 && result.output.contains("all is well"), "\(result.output)\n\(result.errors)")
    }

    @Test(
        "Mastodon.py completes its scenario, and continues at another server when the first is killed")
    func mastodonPy() async throws { try await runMastodonPy(of: "clients") }

    @Test("An old version of Mastodon.py completes the same scenario", .thorough)
    func oldMastodonPy() async throws { try await runMastodonPy(of: "old-clients") }

    private func runMastodonPy(of environment: String) async throws {
        try await converse(environment, "mastodon_py.py", servers: 3, killsServer: true) { cluster in
            ["http://\(cluster.httpAddress("b"))", String(cluster.pid("a") ?? 0)]
        }
    }

    @Test("Mastodon.py uses the features in an app's menus, and a phone gets push notifications")
    func functions() async throws {
        let phone = Ports.base()
        try await converse("clients", "mastodon_functions.py", servers: 3, serving: Self.pushing(to: phone)) { _ in
            ["\(phone)"]
        }
    }

    @Test("events work in forms and apps, and icalendar reads their files, also when the clocks change")
    func events() async throws { try await converse("clients", "events.py", servers: 1) { _ in ["0"] } }

    @Test("events and schedules keep their local times when one server gets new rules for their zone")
    func timeZones() async throws {
        try await converse("clients", "time_zones.py", servers: 3, hasOwnZones: true) { _ in [] }
    }

    @Test("Mastodon.py takes part in a club's first week, with a group and an event")
    func club() async throws { try await converse("clients", "mastodon_club.py", servers: 1) { _ in [] } }

    @Test("a WebSocket client at one server receives what is posted at another")
    func webSockets() async throws {
        try await converse("clients", "streams.py", servers: 3) { ["http://\($0.httpAddress("b"))"] }
    }

    @Test("The toot client completes its scenario", .thorough)
    func toot() async throws {
        let path = try PythonEnvironment.program("toot", of: "clients")
        try await converse("clients", "toot_cli.py", servers: 1) { _ in [path] }
    }

    @Test("Debian's old version of toot completes the same scenario", .thorough)
    func oldToot() async throws {
        try await converse("clients", "toot_cli.py", servers: 1) { _ in ["/usr/bin/toot"] }
    }

    @Test(
        "Users of nginx with TLS keep working while each server is killed in turn", .thorough,
        .timeLimit(.minutes(4)), arguments: ["mastodon_functions.py", "toot_cli.py"])
    func killedBehindProxy(_ script: String) async throws {
        let (port, phone) = (Ports.base(), Ports.base())
        let cluster = try await TestCluster(servers: 3)
        defer { cluster.end() }
        let page = "https://localhost:\(port)"
        let settings =
            ["--public-address", page, "--trusted-proxies", "127.0.0.1"]
            + Self.pushing(to: phone)
        func start(_ name: String) throws {
            try cluster.launch(
                name, cluster.serveArguments(name) + settings, environment: ["STARLING_SETUP_SECRET": Self.setupSecret])
        }
        for name in cluster.names { try start(name) }
        for name in cluster.names { try await cluster.waitUntilReady(name) }
        let proxy = try await TestProxy.nginx.start(as: "localhost", port, cluster)
        defer { proxy.kill() }

        let certificate = "\(cluster.directory.path)/web.cert.pem"
        let last = script == "toot_cli.py" ? try PythonEnvironment.program("toot", of: "clients") : "\(phone)"
        let people = try RunningProgram(
            at: try PythonEnvironment.program(of: "clients"),
            ["\(Self.scripts)/\(script)", Self.setupSecret, page, last],
            in: cluster.directory,
            environment: [
                "REQUESTS_CA_BUNDLE": certificate, "WEBSOCKET_CLIENT_CA_BUNDLE": certificate, "SERVERS_DIE": "1",
                "PYTHONPATH": PythonEnvironment.supportFolder,
            ])
        defer { people.kill() }
        while people.isRunning {
            for name in cluster.names where people.isRunning {
                cluster.kill(name)
                // People go on with two, and then with all three.
                try await Task.sleep(for: .seconds(2))
                try start(name)
                try await cluster.waitUntilReady(name)
                try await Task.sleep(for: .seconds(2))
            }
        }
        #expect(try await people.end() == 0 && people.said.contains("all is well"), "\(people.said)")
        noteRetries(in: people.said)
    }

    /// Reports the requests that a script has repeated: see `support.py`.
    private func noteRetries(in errors: String, line: Int = #line) {
        let repeated = errors.matches(of: #/\[repeated\] (.*)/#)
        guard let first = repeated.first else { return }
        Retries.note("\(repeated.count) requests, such as: \(first.1)", line: line)
    }

    /// The servers take this port for the push service that the scripts name.
    private static func pushing(to port: Int) -> [String] {
        ["--outgoing-host", "push.example=http://127.0.0.1:\(port)"]
    }
}
