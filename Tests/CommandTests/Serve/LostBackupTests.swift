import Foundation
import Testing
import Waiting

/// Real servers whose last backup disappears.
@Suite(.timeLimit(.minutes(5))) struct LostBackupTests {
    private func makeAccount(_ cluster: TestCluster) async throws {
        let made = try await cluster.run(
            ["admin", "user", "create", "ann", "--role", "admin"], input: AppUser.password)
        try #require(made.code == 0, "\(made.errors)")
    }

    private func backups(in folder: String, _ cluster: TestCluster) -> [String] {
        let names = try? FileManager.default.contentsOfDirectory(atPath: "\(cluster.directory.path)/\(folder)")
        return (names ?? []).filter { $0.hasSuffix(".snapshot") }
    }

    private func remove(_ path: String, _ cluster: TestCluster) throws {
        try FileManager.default.removeItem(atPath: "\(cluster.directory.path)/\(path)")
    }

    /// Waits until a server's metric says that there is a backup, or that there is none.
    private func waitForMetric(isSet: Bool, at name: String = "a", _ cluster: TestCluster) async throws {
        try await eventually("the metric of \(name) shows \(isSet ? "a" : "no") backup") {
            let metrics = Ports.ask("/metrics", port: try cluster.httpPort(name))
            let value = metrics.firstMatch(of: #/\nstarling_last_backup_timestamp_seconds (\S+)/#)?.1
            return value.flatMap { Double($0) }.map { $0 > 0 } == isSet
        }
    }

    /// The first backups are due as soon as there is an account.
    private func startWithBackup(_ cluster: TestCluster, folders: [String: String]) async throws {
        for name in cluster.names { try cluster.start(name, ["--backups", folders[name] ?? ""]) }
        for name in cluster.names { try await cluster.waitUntilReady(name) }
        try await makeAccount(cluster)
        try await cluster.waitUntil("a", says: "has succeeded")
        try await waitForMetric(isSet: true, cluster)
    }

    @Test("A server replaces a backup whose folder was emptied, and one in a folder that it no longer uses")
    func folder() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        try await startWithBackup(cluster, folders: ["a": "safe"])
        try remove("safe", cluster)
        try await cluster.waitUntil("a", says: "is gone")
        try await eventually("there is a new backup") { backups(in: "safe", cluster).count == 1 }
        try await waitForMetric(isSet: true, cluster)
        #expect(try await cluster.stop("a") == 0)
        try cluster.start("a", ["--backups", "other"])
        try await cluster.waitUntil("a", says: "the backup other/")
        #expect(backups(in: "other", cluster).count == 1)
    }

    @Test("A backup that has moved with its folder is not gone")
    func movedFolder() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        try await startWithBackup(cluster, folders: ["a": "safe"])
        let name = try #require(backups(in: "safe", cluster).first)
        #expect(try await cluster.stop("a") == 0)
        let path = cluster.directory.path
        try FileManager.default.moveItem(atPath: "\(path)/safe", toPath: "\(path)/moved")
        try cluster.start("a", ["--backups", "moved"])
        try await cluster.waitUntilReady("a")
        #expect(try await cluster.run(["admin", "policy", "set", "settings", "{}"]).code == 0)
        try await eventually("the record names the new folder") {
            try await cluster.run(["tuple", "read", "settings", #"["backup place","a",null]"#]).output.contains("moved")
        }
        #expect(!cluster.log("a").contains("is gone") && backups(in: "moved", cluster) == [name])
    }

    @Test("A backup that was saved by hand counts until it is deleted, and not at all in a restored site without it")
    func byHand() async throws {
        try await withCluster(servers: 1) { cluster in
            try await makeAccount(cluster)
            for name in ["first", "second"] {
                try #require(try await cluster.run(["operator", "snapshot", "save", "--out", name]).code == 0)
            }
            try await waitForMetric(isSet: true, cluster)
            let path = cluster.directory.path
            try FileManager.default.moveItem(atPath: "\(path)/second", toPath: "\(path)/moved")
            try await waitForMetric(isSet: false, cluster)
            #expect(try await cluster.stop("a") == 0)
            #expect(backups(in: "data-a/backups", cluster).isEmpty)

            // The second backup has the record of the first one.
            try remove("first", cluster)
            let plan = ["cluster", "plan", "--servers", "a=127.0.0.1:\(cluster.base)", "--out", "new"]
            let restore = ["operator", "snapshot", "restore", "moved", "--data", "new-a", "--plan", "new/a.plan.json"]
            #expect(try await Program.run(plan, in: cluster.directory).code == 0)
            let restored = try await Program.run(restore, in: cluster.directory)
            #expect(restored.code == 0 && !restored.output.contains("Federation"), "\(restored)")
            try cluster.start("a", ["--data", "new-a", "--plan", "new/a.plan.json"])
            try await cluster.waitUntilReady("a")
            try await waitForMetric(isSet: false, cluster)
        }
    }
}
