import Foundation
import Testing
import Waiting

/// Backups that a server makes and restores by itself, without any command.
@Suite(.serialized) struct ServerBackupTests {
    private static let password = "four candles under a piano"

    /// Sends a request to the pages as one browser, which keeps its cookies.
    private func browse(_ cluster: TestCluster, _ path: String, _ fields: [String] = []) async throws -> String {
        let form = fields.flatMap { ["--data-urlencode", $0] }
        let result = try await Program.run(
            at: "/usr/bin/curl",
            ["-s", "--noproxy", "*", "-b", "cookies", "-c", "cookies"] + form + [
                "http://\(cluster.httpAddress("a"))\(path)"
            ],
            in: cluster.directory)
        return result.output
    }

    private func feedIDs(_ cluster: TestCluster) async throws -> [String] {
        try await browse(cluster, "/@ann.atom").matches(of: #/<id>([^<]+)/#).map { String($0.1) }
    }

    @Test(
        "A server with a folder for backups makes one, and the first page of a new server restores it",
        .timeLimit(.minutes(5)))
    func backupAndRestore() async throws {
        try await withCluster(servers: 1) { cluster in
            let made = try await cluster.run(
                ["admin", "user", "create", "ann", "--role", "admin"], input: Self.password + "\n")
            try #require(made.code == 0, "\(made.errors)")
            let other = try await cluster.run(["admin", "user", "create", "bob"], input: Self.password + "\n")
            try #require(other.code == 0, "\(other.errors)")
            try #require(try await cluster.run(["admin", "access", "open"]).code == 0)
            _ = try await browse(cluster, "/login", ["name=ann", "password=\(Self.password)"])
            let token = try #require(
                try await browse(cluster, "/account").firstMatch(of: #/name="token" value="([^"]+)"/#)?.1)
            _ = try await browse(cluster, "/posts", ["message=three years ago", "token=\(token)"])
            let ids = try await feedIDs(cluster)
            #expect(ids.count == 2)
            let key = try await cluster.run(["admin", "token", "create", "--user", "ann"])
            let digest = try String(#require(key.errors.firstMatch(of: #/[0-9a-f]{64}/#)?.0))
            #expect(try await cluster.stop("a") == 0)

            try cluster.start("a", ["--backups", "safe"])
            try await cluster.waitUntil("a", says: "is complete, with 0 new pictures")
            // After the backup, somebody is suspended.
            let suspended = try await cluster.run(["admin", "user", "disable", "bob"])
            #expect(suspended.code == 0, "\(suspended.errors)")
            // The server notes that beside the backup a moment later.
            let folder = "\(cluster.directory.path)/safe"
            try await eventually("the suspension is copied") {
                ((try? FileManager.default.contentsOfDirectory(atPath: folder + "/copied-log")) ?? []).contains {
                    name in
                    let bytes = FileManager.default.contents(atPath: "\(folder)/copied-log/\(name)")
                    return name.hasSuffix(".log") && bytes?.range(of: Data("suspended".utf8)) != nil
                }
            }
            // A token is no tuple, and a stop copies the last entries.
            #expect(try await cluster.run(["admin", "token", "revoke", digest]).code == 0)
            #expect(try await cluster.stop("a") == 0)
            let backup = try #require(
                try FileManager.default.contentsOfDirectory(atPath: folder).first { $0.hasSuffix(".snapshot") })

            let plan = try await Program.run(
                ["cluster", "plan", "--servers", "a=127.0.0.1:\(cluster.base)", "--out", "new"], in: cluster.directory)
            try #require(plan.code == 0, "\(plan.errors)")
            let new = ["serve", "--data", "new-data", "--name", "a", "--plan", "new/a.plan.json", "--backups", "safe"]
            try cluster.launch("a", new, environment: ["STARLING_SETUP_SECRET": "the secret"])
            try await cluster.waitUntilReady("a")
            #expect(try await browse(cluster, "/setup/restore?secret=the%20secret").contains(backup))
            _ = try await browse(cluster, "/setup/restore", ["secret=the secret", "backup=\(backup)"])
            try await cluster.waitUntil("a", says: "the restored backup is in")
            try await cluster.waitUntilReady("a")
            #expect(try await browse(cluster, "/account").contains("name=\"token\""), "ann is signed in")
            #expect(try await feedIDs(cluster) == ids)
            let page = try await browse(cluster, "/admin/backups")
            #expect(page.contains("on the same disk as everything else"))
            #expect(page.contains("What the restore undid") && page.contains("bob was suspended"), "\(page)")
            #expect(page.contains("A token of ann was revoked") && page.contains("The restore knows the site until"))
            #expect(
                try !FileManager.default.contentsOfDirectory(atPath: folder).contains { $0.hasPrefix("latest-state") })
            #expect(!FileManager.default.fileExists(atPath: "\(cluster.directory.path)/new-data/restored-accepted"))
        }
    }

    @Test("Going back to before an earlier restore keeps a suspension from after it", .timeLimit(.minutes(5)))
    func acrossRestore() async throws {
        try await withCluster(servers: 1, ["--backups", "safe"]) { cluster in
            func restore(_ source: String, to data: String, histories: Int) async throws {
                try await eventually("the log of each history is copied") {
                    let names = try? FileManager.default.contentsOfDirectory(
                        atPath: cluster.directory.path + "/safe/copied-log")
                    return Set((names ?? []).filter { $0.hasSuffix(".log") }.map { $0.split(separator: "-")[2] }).count
                        == histories
                }
                try #require(try await cluster.stop("a") == 0)
                let restored = try await Program.run(
                    ["operator", "snapshot", "restore", source, "--data", data, "--plan", "plan/a.plan.json"],
                    in: cluster.directory)
                try #require(restored.code == 0, "\(restored)")
                try await cluster.startAll(["--backups", "safe", "--data", data])
                try await eventually("the site opens by itself") {
                    try await browse(cluster, "/api/v1/timelines/public").hasPrefix("[")
                }
            }
            for (name, role) in [("ann", "admin"), ("bob", "user")] {
                let made = try await cluster.run(
                    ["admin", "user", "create", name, "--role", role], input: Self.password + "\n")
                try #require(made.code == 0, "\(made.errors)")
            }
            let folder = cluster.directory.path + "/safe"
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            try #require(try await cluster.run(["operator", "snapshot", "save", "--out", "safe/first"]).code == 0)
            try await restore("safe", to: "second", histories: 1)
            #expect(try await !cluster.run(["admin", "user", "list"]).output.contains("suspended"))
            try #require(try await cluster.run(["admin", "user", "disable", "bob"]).code == 0)
            try #require(try await cluster.run(["operator", "snapshot", "save", "--out", "safe/second"]).code == 0)
            try await restore("safe/first", to: "third", histories: 2)
            #expect(try await cluster.run(["admin", "user", "list"]).output.contains("suspended"))
        }
    }
}
