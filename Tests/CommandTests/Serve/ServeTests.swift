import Foundation
import Testing

/// Each problem that keeps a server from starting has a clear message.
@Suite(.serialized) struct ServeTests {
    @Test("A damaged plan is named with its field") func aDamagedPlanIsNamedWithItsField() async throws {
        let cluster = try await TestCluster(servers: 1)
        let path = try cluster.directory.write(
            #"{"format":"starling-server-plan","version":1}"#, to: "plan/x.plan.json")
        let result = try await Program.run(
            ["serve", "--data", "x", "--name", "x", "--plan", path], in: cluster.directory)
        #expect(result.code == 1)
        #expect(result.errors.contains(path) && result.errors.contains("is missing"), "\(result.errors)")
    }

    @Test("Another server's plan is refused") func anothersPlanIsRefused() async throws {
        let cluster = try await TestCluster(servers: 3)
        let result = try await Program.run(
            ["serve", "--data", "x", "--name", "b", "--plan", "plan/a.plan.json"], in: cluster.directory)
        #expect(result.code == 2)
        #expect(result.errors.contains("is for server a, not for b"), "\(result.errors)")
    }

    @Test("Clients and browsers of other machines are let in only on purpose", arguments: ["--http", "--client"])
    func loopbackOnly(flag: String) async throws {
        let cluster = try await TestCluster(servers: 1)
        for host in ["0.0.0.0", "*", "192.0.2.1", "example.org"] {
            let result = try await Program.run(
                cluster.serveArguments("a") + [flag, "\(host):7000"], in: cluster.directory)
            #expect(result.code == 2)
            #expect(result.errors.contains("can be reached from other machines"), "\(result.errors)")
            #expect(result.errors.contains("add --open"), "\(result.errors)")
        }
    }

    @Test("A port in use is named", arguments: [("peers", 0), ("clients", 20), ("HTTP", 40)])
    func portInUse(door: String, offset: Int) async throws {
        let cluster = try await TestCluster(servers: 1)
        let listener = try Ports.Listener(port: cluster.base + offset)
        let result = try await Program.run(cluster.serveArguments("a"), in: cluster.directory)
        withExtendedLifetime(listener) {}
        #expect(result.code == 1)
        #expect(
            result.errors.contains(
                "cannot listen for \(door) at 127.0.0.1:\(cluster.base + offset): the port is in use"),
            "\(result.errors)")
    }

    @Test(
        "A server may open as many files as the system lets it, and takes no more connections than leave it enough for its own"
    )
    func openFiles() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        try cluster.launch("a", cluster.serveArguments("a") + ["--segment-mebibytes", "1"], limits: "-n 300")
        try await cluster.waitUntilReady("a")
        #expect(cluster.log("a").contains("it accepts 111 connections by HTTP and 37 of native clients"))
        let idle = Ports.IdleConnections(300, port: try cluster.httpPort("a"))
        // Each segment of the log is another file.
        let tuple = #"["\#(String(repeating: "x", count: 100_000))"]"#
        for _ in 0..<15 { #expect(try await cluster.run(["tuple", "write", "jobs", tuple]).code == 0) }
        withExtendedLifetime(idle) {}
        #expect(try await cluster.stop("a") == 0)

        try cluster.launch("a", cluster.serveArguments("a"), limits: "-Sn 200")
        try await cluster.waitUntilReady("a")
        let limits = try String(contentsOfFile: "/proc/\(try #require(cluster.pid("a")))/limits", encoding: .utf8)
        let files = try #require(limits.firstMatch(of: #/Max open files +(\d+) +(\d+)/#))
        #expect(files.1 == files.2 && files.1 != "200")
    }

    @Test("A server ends with whoever started it") func aServerEndsWithWhoeverStartedIt() async throws {
        let cluster = try await TestCluster(servers: 1)
        let result = try await Program.run(cluster.serveArguments("a") + ["--ends-with-input"], in: cluster.directory)
        // Its input ended at once.
        #expect(result.output.contains("server a of cluster"))
    }
}
