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

    /// Lets the server `a` make a first backup, which is due at once.
    private func startWithBackup(_ cluster: TestCluster, folders: [String: String]) async throws {
        // A server gets its folder only with a restart. Otherwise `a` could begin a backup before its restart, and leave its claim behind for ten
        // minutes; or another server could make the backup while `a` is down.
        for name in cluster.names { try cluster.start(name) }
        for name in cluster.names { try await cluster.waitUntilReady(name) }
        try await makeAccount(cluster)
        // A server first looks some seconds after its start, and then only after a minute.
        for name in cluster.names {
            _ = try await cluster.stop(name)
            try cluster.start(name, ["--backups", folders[name] ?? ""])
            try await cluster.waitUntilReady(name)
            try await waitForMetric(isSet: true, at: name, cluster)
        }
    }

    @Test("A server replaces a backup whose folder was emptied, and one in a folder that it no longer uses")
    func folder() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        try await startWithBackup(cluster, folders: ["a": "safe"])
        try remove("safe", cluster)
        try await cluster.waitUntil("a", says: "is gone")
        try await waitForMetric(isSet: true, cluster)
        #expect(backups(in: "safe", cluster).count == 1)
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
            try await cluster.run(["tuple", "read", "settings", #"["backup",null]"#]).output.contains("moved/\(name)")
        }
        #expect(!cluster.log("a").contains("is gone"))
    }

    /// The id of the server that looks after the last backup.
    private func backupKeeper(_ cluster: TestCluster) async throws -> String {
        let opened = try await cluster.run(["admin", "policy", "set", "settings", "{}"], at: ["b", "c"])
        try #require(opened.code == 0, "\(opened.errors)")
        let record = try await cluster.run(
            ["tuple", "read", "settings", #"["backup",null]"#, "--json"], at: ["b", "c"])
        return String(
            try #require(record.output.firstMatch(of: #/"member": ?"([^"]+)"/#)?.1, "\(record.output) \(record.errors)")
        )
    }

    @Test("The backup of a removed server is replaced, unless the others share its folder", arguments: [false, true])
    func removedServer(isShared: Bool) async throws {
        let cluster = try await TestCluster(servers: 3)
        defer { cluster.end() }
        let folder = isShared ? "safe-a" : "safe-b"
        try await startWithBackup(cluster, folders: ["a": "safe-a", "b": folder, "c": isShared ? folder : "safe-c"])
        let first = backups(in: "safe-a", cluster)
        let keeperAtFirst = try await backupKeeper(cluster)
        cluster.kill("a")
        let removed = try await cluster.run(["cluster", "remove", "a"], at: ["b", "c"]) { $0.code == 0 }
        try #require(removed.code == 0, "\(removed.errors)")
        if isShared {
            // Another server must find the backup and keep it. Then it must notice its loss.
            try await eventually("another server keeps the backup") { try await backupKeeper(cluster) != keeperAtFirst }
            #expect(!(cluster.log("b") + cluster.log("c")).contains("is gone"))
            for name in first { try remove("safe-a/\(name)", cluster) }
        }
        try await eventually("there is a new backup") { (cluster.log("b") + cluster.log("c")).contains("is complete") }
        try await waitForMetric(isSet: true, at: "c", cluster)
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
