import Foundation
import TestPlan
import Testing
import Waiting

@Suite("Servers behind a proxy", .serialized)
struct ProxyTests {
    private static let name = "starling.example"
    private static let password = "a horse on the battery"

    @Test(
        "three servers under one name serve sign-ins, links, uploads and live events, and log the client's address",
        .thorough, .timeLimit(.minutes(4)), arguments: TestProxy.allCases)
    func recipe(_ proxy: TestProxy) async throws {
        let port = Ports.base()
        let cluster = try await TestCluster(servers: 3)
        defer { cluster.end() }
        let page = "https://\(Self.name):\(port)"
        let settings = ["--public-address", page, "--trusted-proxies", "127.0.0.1"]
        try await cluster.startAll(settings)
        let running = try await proxy.start(as: Self.name, port, cluster)
        defer { running.kill() }
        func curl(_ arguments: String...) async throws -> String {
            let common = [
                "-ksS", "--max-time", "20", "--resolve", "\(Self.name):\(port):127.0.0.1", "-b", "jar", "-c", "jar",
            ]
            let result = try await Program.run(at: "/usr/bin/curl", common + arguments, in: cluster.directory)
            return result.output + result.errors
        }
        /// Until it answers so; a proxy or a cluster may need a moment.
        func wait(_ path: String, _ part: String) async throws {
            try await eventually("\(path) has \(part)", within: .seconds(20)) {
                try await curl("\(page)\(path)").contains(part)
            }
        }
        try await wait("/livez", "ok\n")

        let made = try await cluster.run(["admin", "user", "create", "alice", "--role", "admin"], input: Self.password)
        #expect(made.code == 0, "\(made.errors)")
        let signedIn = try await curl(
            "-i", "--data-urlencode", "name=alice", "--data-urlencode", "password=\(Self.password)", "-H",
            "Origin: \(page)", "\(page)/login")
        #expect(signedIn.contains("__Host-starling=") && signedIn.contains("Secure"), "\(signedIn)")
        let account = try await curl("\(page)/account")
        let token = try #require(account.firstMatch(of: #/name="token" value="([^"]+)"/#)?.1, "\(account)")
        #expect(try await curl("\(page)/users/alice/atom").contains("<link href=\"\(page)/"))

        // As large as the servers take it. The unoptimised server needs three seconds of processor time for that.
        let data = try cluster.directory.write(
            "{\"posts\":[]" + String(repeating: " ", count: 16_700_000) + "}", to: "data.json")
        let brought = try await curl(
            "--max-time", "50", "-F", "token=\(token)", "-F", "file=@\(data)", "\(page)/account/data")
        #expect(brought.contains("0 new posts were imported."), "\(brought.suffix(2_000))")

        // An event comes while the stream is open: a proxy that kept it back would have nothing when the time is up.
        let count = try await curl(
            "-i", "-H", "Content-Type: application/json", "-d", #"{"template":[null,null,null]}"#,
            "\(page)/v1/spaces/blog/count")
        let position = try #require(count.firstMatch(of: #/(?i)starling-position: ([\d.]+)/#)?.1, "\(count)")
        let posted = try await curl(
            "-i", "-d", "token=\(token)", "-d", "topic=tea", "-d", "message=hello", "-d", "key=0123456789",
            "\(page)/posts")
        #expect(posted.contains(" 303"), "\(posted)")
        let events = try await curl("-N", "--max-time", "3", "\(page)/v1/spaces/blog/events?from=\(position)")
        #expect(events.contains("hello"), "\(events)")

        // The server logs the address of the proxy's client.
        _ = try await curl("--interface", "127.0.0.2", "-d", "name=alice", "-d", "password=guess", "\(page)/login")
        let logs = cluster.names.map(cluster.log).joined()
        #expect(logs.contains("(from 127.0.0.2,") && logs.contains("who alice)"), "\(logs)")

        // A machine that is off ends no connection, and neither does a program that is stopped. The proxy has to end the stream.
        func open(_ path: String) throws -> RunningProgram {
            try RunningProgram(
                at: "/usr/bin/curl", ["-ksSN", "--resolve", "\(Self.name):\(port):127.0.0.1", "\(page)\(path)"],
                in: cluster.directory)
        }
        let stream = try open("/live?list=everyone")
        try await stream.waitUntil(says: "data: ")
        let silent = try #require(
            try cluster.names.first {
                Ports.ask("/metrics", port: try cluster.httpPort($0)).contains(#/\nstarling_http_streams [1-9]/#)
            })
        cluster.send(SIGSTOP, to: silent)
        let request = try open("/readyz")
        _ = try await stream.end(within: 60)
        // Caddy looks by itself which servers answer. nginx learns it from a request, and repeats this at another server.
        if proxy == .nginx { try await request.waitUntil(says: "ok\n") }
        cluster.send(SIGCONT, to: silent)
        try await cluster.waitUntilReady(silent)

        for name in cluster.names {
            cluster.kill(name)
            try await wait("/account", "name=\"display_name\"")
            try cluster.start(name, settings)
            try await cluster.waitUntilReady(name)
            // The proxy looks at its servers every second or two, and shows nobody what it found.
            try await Task.sleep(for: .seconds(3))
        }
        // Caddy looks by itself which ones are there.
        for name in cluster.names where proxy == .nginx {
            cluster.kill(name)
            do {
                // A machine that is off does not even refuse.
                let port = try cluster.httpPort(name)
                let silence = (try Ports.Listener(port: port), Ports.IdleConnections(20, port: port))
                let reply = try await curl("--max-time", "1.8", "\(page)/livez")
                let log = try String(contentsOfFile: "\(cluster.directory.path)/nginx.log", encoding: .utf8)
                #expect(reply == "ok\n", "without \(name); nginx said: \(log.suffix(2_000))")
                withExtendedLifetime(silence) {}
            }
            try cluster.start(name, settings)
            try await cluster.waitUntilReady(name)
            // nginx avoids a server for up to two seconds after a failure. Without this pause, it could avoid all three.
            try await Task.sleep(for: .seconds(3))
        }
    }
}
