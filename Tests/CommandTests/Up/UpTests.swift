import Foundation
import Testing
import Waiting

/// `starling up`: real servers, which are killed and paused.
@Suite(.serialized) struct UpTests {
    /// The last server's settings stand last.
    private func file(_ cluster: TestCluster) -> String {
        var text = "logs: logs\ndefaults:\n  snapshot-entries: 1000\nservers:\n"
        for name in cluster.names {
            text += "  - name: \(name)\n    data: var/lib/\(name)\n    plan: plan/\(name).plan.json\n"
        }
        return text
    }

    private func pid(_ cluster: TestCluster, _ name: String) throws -> pid_t {
        let lines = cluster.log("up").split(separator: "\n").filter { $0.contains("server \(name) starts: pid ") }
        let digits = try #require(lines.last?.split(separator: "pid ").last?.prefix { $0.isNumber })
        return try #require(pid_t(digits))
    }

    @Test("Servers that are killed or hang are started again, and all end in order with it") func watches() async throws
    {
        let cluster = try await TestCluster(servers: 3)
        defer { cluster.end() }
        // Whether they hang shows also where pages are behind TLS.
        #expect(try await cluster.run(["cert", "authority", "--out", "ca"]).code == 0)
        #expect(try await cluster.run(["cert", "node", "--authority", "ca", "--plan", "plan/b.plan.json"]).code == 0)
        let secure = "web-certificate: plan/b.cert.pem\n    web-certificate-key: plan/b.key.pem"
        let settings = file(cluster).replacing("plan: plan/b.plan.json", with: "plan: plan/b.plan.json\n    \(secure)")
        _ = try cluster.directory.write(settings, to: "cluster.yaml")
        try cluster.launch("up", ["up", "-c", "cluster.yaml"])
        for name in cluster.names { try await cluster.waitUntil("up", says: "server \(name) serves") }
        #expect(try await cluster.run(["tuple", "write", "jobs", "[1]"]).code == 0)

        let first = try pid(cluster, "a")
        #expect(Glibc.kill(first, SIGKILL) == 0)
        try await cluster.waitUntil(
            "up", says: "server a was killed (signal 9): it is started again in 500 ms, for the 1st time")
        try await cluster.waitUntil("up", says: "server a serves", times: 2)
        #expect(try pid(cluster, "a") != first)

        // Neither answers nor ends: as a process that is stuck.
        let hanging = try pid(cluster, "b")
        #expect(Glibc.kill(hanging, SIGSTOP) == 0)
        try await cluster.waitUntil("up", says: "server b runs, but has not answered for")
        try await cluster.waitUntil("up", says: "server b does not end by itself")
        try await cluster.waitUntil("up", says: "server b serves", times: 2)
        #expect(try await cluster.run(["tuple", "count", "jobs", "[null]"]).output.contains("1"))

        // A removed member stops by itself, and is not restarted. Retry, because the server that is asked may not have
        // heard from all others yet.
        let removal = try await cluster.run(["cluster", "remove", "c"]) { $0.code == 0 }
        #expect(removal.code == 0, "\(removal)")
        try await cluster.waitUntil("up", says: "server c was removed from its cluster: it is not started again")

        #expect(try await cluster.stop("up") == 0)
        for name in ["a", "b"] {
            #expect(cluster.log("up").contains("server \(name) exited with 0"))
            #expect(Glibc.kill(try pid(cluster, name), 0) == -1, "nothing is left running")
        }
        #expect(try String(contentsOfFile: "\(cluster.directory.path)/logs/a.log", encoding: .utf8).contains("page at"))
    }

    @Test("A server with wrong settings keeps no other from running") func oneWrongServer() async throws {
        let cluster = try await TestCluster(servers: 2)
        defer { cluster.end() }
        _ = try cluster.directory.write(file(cluster) + "    log-level: loud\n", to: "cluster.yaml")
        try cluster.launch("up", ["up", "-c", "cluster.yaml"])
        try await cluster.waitUntil("up", says: "server b: ")
        #expect(cluster.log("up").contains("cluster.yaml, line 11: log-level must be one of"))
        try await cluster.waitUntil("up", says: "server b cannot start with its settings")
        #expect(cluster.log("up").contains("server a starts: pid "))
        #expect(try await cluster.stop("up") == 2)
    }

    @Test("Ctrl-C ends it in order, even while it reads its file") func earlyStop() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        let path = "\(cluster.directory.path)/cluster.yaml"
        try #require(mkfifo(path, 0o600) == 0)
        try cluster.launch("up", ["up", "-c", "cluster.yaml"])
        var pipe: Int32 = -1
        try await eventually("it has opened the file") {
            pipe = Glibc.open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC)
            return pipe >= 0
        }
        let text = file(cluster)
        #expect(Glibc.write(pipe, text, text.utf8.count) == text.utf8.count)
        cluster.send(SIGINT, to: "up")
        Glibc.close(pipe)
        #expect(try await cluster.waitForEnd("up") == 0)
        #expect(cluster.log("up").contains("all servers have ended"))
    }

    @Test("A server that still waits for the others exits with 0 when it is stopped") func waiting() async throws {
        let cluster = try await TestCluster(servers: 2)
        defer { cluster.end() }
        try cluster.start("a")
        try await cluster.waitUntil("a", says: "this is the first start")
        #expect(try await cluster.stop("a") == 0)
    }

    @Test("It starts nothing if no server could start with its settings") func wrongSettings() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        _ = try cluster.directory.write(file(cluster) + "    log-level: loud\n", to: "cluster.yaml")
        let result = try await Program.run(["up", "-c", "cluster.yaml"], in: cluster.directory)
        #expect(
            result.code == 2 && result.errors.contains("cluster.yaml, line 8: log-level must be one of"), "\(result)")
        #expect(result.output.isEmpty)
    }

    @Test(
        "An error in the file is reported with its line, and nothing is started",
        arguments: [
            ("servers:\n  - name: a\n    dat: x\n", "line 3: \"dat\" is not a setting of a server"),
            ("servers:\n  - data: x\n", "line 2: each server needs a name"),
            ("servers: 7\n", "line 1: servers is a list"),
            ("logs: l\n", "servers is missing"),
            ("server:\n  - name: a\n", "line 1: \"server\" is not known here; the keys are logs, defaults and servers"),
            ("servers:\n  - {name: a, data: x}\n  - {name: a, data: y}\n", "line 3: server a appears twice"),
            ("servers:\n  - {name: a, data: x}\n  - {name: b, data: ./x}\n", "the same data directory"),
            (
                "defaults: {name: a}\nservers:\n  - {name: a, data: x}\n",
                "line 1: \"name\" is not a setting of all servers"
            ),
            ("servers:\n  - {name: a, data: x, plan: nowhere.json}\n", "nowhere.json is not there"),
            ("servers: [\n", "is not YAML"),
            ("", "servers is missing"),
        ])
    func badFiles(text: String, problem: String) async throws {
        let directory = try TemporaryDirectory()
        _ = try directory.write(text, to: "cluster.yaml")
        let up = try await Program.run(["up", "-c", "cluster.yaml"], in: directory)
        #expect(up.code == 2 && up.errors.contains(problem), "\(up.errors)")
        guard text.hasPrefix("servers:\n  -") else { return }
        let validated = try await Program.run(["config", "validate", "cluster.yaml"], in: directory)
        #expect(validated.code == 2 && validated.errors.contains(problem), "\(validated.errors)")
    }

    @Test("`config validate` names the servers of a valid file, and reports mistakes") func goodFiles() async throws {
        let cluster = try await TestCluster(servers: 1)
        _ = try cluster.directory.write(file(cluster), to: "cluster.yaml")
        _ = try cluster.directory.write("servers: [127.0.0.1:7460]\ncurve: no\n", to: "config.yaml")
        _ = try cluster.directory.write("curve: perhaps\n", to: "bad.yaml")
        let up = try await Program.run(["config", "validate", "cluster.yaml"], in: cluster.directory)
        #expect(up.code == 0 && up.output.contains("good; it starts a"), "\(up.errors)")
        let config = try await Program.run(["config", "validate", "config.yaml"], in: cluster.directory)
        #expect(config.code == 0 && config.output.contains("good"), "\(config.errors)")
        for (setting, problem) in [
            ("open: maybe", "must be yes or no"), ("http: 10.0.0.1:7480", "can be reached from other machines"),
            ("transport: http", "has no certificate"), ("public-address: here", "is not a site address"),
            ("web-certificate: x.pem\n    web-certificate-key: y.pem", "x.pem: cannot be read"),
            ("join: 127.0.0.1:7460", "begins with a plan or joins a cluster"),
        ] {
            _ = try cluster.directory.write(file(cluster) + "    \(setting)\n", to: "wrong.yaml")
            let wrong = try await Program.run(["config", "validate", "wrong.yaml"], in: cluster.directory)
            #expect(
                wrong.code == 2 && wrong.errors.contains("server a: ") && wrong.errors.contains(problem),
                "\(wrong.errors)")
        }
        let bad = try await Program.run(["config", "validate", "bad.yaml"], in: cluster.directory)
        #expect(bad.code == 2 && bad.errors.contains("must be yes or no, not \"perhaps\""), "\(bad.errors)")
    }

    @Test("Reloaded by a service manager it restarts one server after another") func reloads() async throws {
        let cluster = try await TestCluster(servers: 2)
        defer { cluster.end() }
        _ = try cluster.directory.write(file(cluster), to: "cluster.yaml")
        let path = "\(cluster.directory.path)/notify"
        let listener = try NotifyListener(path)
        try cluster.launch("up", ["up", "-c", "cluster.yaml"], environment: ["NOTIFY_SOCKET": path])
        #expect(try await listener.next() == "READY=1\nSTATUS=2 servers serve")
        cluster.send(SIGHUP, to: "up")
        try await cluster.waitUntil("up", says: "server b serves", times: 2)
        let said = cluster.log("up").split(separator: "\n").map(String.init)
        let back = try #require(said.lastIndex { $0.contains("server a serves") })
        let ended = try #require(said.firstIndex { $0.contains("server b exited with 0") })
        #expect(back < ended, "\(said)")
        #expect(try await cluster.stop("up") == 0)
    }

    @Test("A server notifies its service manager when it is ready, while it is healthy, and when it stops")
    func notifies() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        let path = "\(cluster.directory.path)/notify"
        let listener = try NotifyListener(path)
        try cluster.launch(
            "a", cluster.serveArguments("a"), environment: ["NOTIFY_SOCKET": path, "WATCHDOG_USEC": "300000"])
        // Its port stays open while the next program starts.
        #expect(try await listener.next() == "FDSTORE=1\nFDNAME=http")
        #expect(try await listener.next() == "READY=1\nSTATUS=server a runs")
        for _ in 0..<3 { #expect(try await listener.next() == "WATCHDOG=1") }
        cluster.send(SIGTERM, to: "a")
        var last: String?
        while let next = try await listener.next() {
            last = next
            if next == "STOPPING=1" { break }
        }
        #expect(last == "STOPPING=1")
    }
}

/// The socket of a service manager.
final class NotifyListener {
    private let descriptor: Int32

    init(_ path: String) throws {
        descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue), 0)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        let bytes = Array(path.utf8)
        try #require(bytes.count < MemoryLayout.size(ofValue: address.sun_path))
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        let bound = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
            }
        }
        try #require(bound == 0)
    }

    deinit { close(descriptor) }

    func next(within seconds: Double = 60) async throws -> String? {
        let deadline = Date(timeIntervalSinceNow: seconds)
        var buffer = [UInt8](repeating: 0, count: 1_024)
        while Date() < deadline {
            let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
            if count > 0 { return String(decoding: buffer[..<count], as: UTF8.self) }
            try await Task.sleep(for: .milliseconds(10))
        }
        return nil
    }
}
