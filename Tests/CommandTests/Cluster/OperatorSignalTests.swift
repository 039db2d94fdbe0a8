import Foundation
import TestPlan
import Testing
import Waiting

@Suite("Signals for operators")
struct OperatorSignalTests {
    private let admin = ["admin", "user", "create", "ada", "--role", "admin"]
    private let password = "a horse on the battery"

    @Test("while one of three servers hangs, no other may stop")
    func mayStop() async throws {
        try await withCluster(servers: 3) { cluster in
            let port = try cluster.httpPort("a")
            let yes = try await cluster.run(["cluster", "may-stop", "a", "--wait", "60"])
            #expect(yes.output == "a may stop: the cluster goes on without it\n")
            cluster.send(SIGSTOP, to: "c")
            let no = try await cluster.run(["cluster", "may-stop", "a"], at: ["b"])
            #expect(no.code == 1)
            #expect(no.output.contains("c does not answer"))
            #expect(Ports.ask("/stopz", port: port).hasPrefix("HTTP/1.1 503"))
            #expect(try await cluster.run(["cluster", "may-stop", "c", "--wait", "60"], at: ["b"]).code == 0)
            cluster.send(SIGCONT, to: "c")
            try await eventually("a may stop again") { Ports.ask("/stopz", port: port).hasPrefix("HTTP/1.1 200") }
        }
    }

    @Test("a full memory shows in all signals")
    func fullMemory() async throws {
        try await withCluster(servers: 1, ["--memory-mebibytes", "4"]) { cluster in
            let write = "write [\"\(String(repeating: "x", count: 100_000))\"]\n"
            let filled = try await cluster.run(["tuple", "shell", "jobs"], input: String(repeating: write, count: 80))
            #expect(filled.errors.contains("limit-reached"))
            try await expectSignals(cluster, "memory-full", text: "the memory is full", metric: "starling_memory_full")
            #expect(try await cluster.run(["tuple", "take-all", "jobs", "[null]"]).code == 0)
            try await cluster.waitUntil("a", says: "the memory has room again")
        }
    }

    @Test("a site that is closed after a recovery shows in all signals")
    func closedSite() async throws {
        try await withCluster(servers: 1) { cluster in
            _ = try await cluster.run(admin, input: password)
            _ = try await cluster.stop("a")
            let arguments = cluster.serveArguments("a")
            let data = arguments[try #require(arguments.firstIndex(of: "--data")) + 1]
            let plans = "\(cluster.directory.path)/plan"
            try FileManager.default.moveItem(atPath: plans, toPath: plans + "-old")
            let recovered = try await cluster.run([
                "operator", "recover", "--yes", "--data", data, "--plan", plans + "-old/a.plan.json", "--out", plans,
            ])
            try #require(recovered.code == 0, "\(recovered)")
            try await cluster.startAll()
            try await expectSignals(
                cluster, "closed-after-restore", text: "the site is closed after a restore",
                metric: "starling_site_closed")
            let reopened = try await cluster.run(
                ["admin", "reopen"], environment: ["STARLING_OPERATOR_FILE": plans + "/a.plan.json"])
            try #require(reopened.code == 0, "\(reopened)")
            try await cluster.waitUntil("a", says: "the site is open again")
        }
    }

    private func expectSignals(_ cluster: TestCluster, _ name: String, text: String, metric: String) async throws {
        let port = try cluster.httpPort("a")
        try await eventually("the status has \(name)") {
            Ports.ask("/v1/cluster", port: port).contains("[\"\(name)\"]")
        }
        try await cluster.waitUntil("a", says: text)
        let status = try await cluster.run(["cluster", "status"])
        #expect(status.code == 0 && status.output.contains("problem: T" + text.dropFirst()))
        #expect(try await cluster.run(["cluster", "status", "--check"]).code == 1)
        #expect(Ports.ask("/metrics", port: port).contains("\n\(metric) 1\n"))
        #expect(Ports.ask("/health", port: port).contains(name))
        let ready = Ports.ask("/readyz?verbose", port: port)
        #expect(ready.hasPrefix("HTTP/1.1 200"))
        #expect(ready.contains("[!]\(name): \(text)"))
    }
}
