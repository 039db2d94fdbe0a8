import Foundation
import Testing

@Suite(.timeLimit(.minutes(5))) struct SharedFolderTests {
    @Test("Commands list two sites of one folder with their last posts and stop, even if both had the same plan")
    func twoSites() async throws {
        try await withCluster(servers: 1) { cluster in
            try FileManager.default.createDirectory(
                atPath: cluster.directory.path + "/old backups", withIntermediateDirectories: true)
            for (site, admin) in [("Choir", "ann"), ("Rowers", "bob")] {
                if site != "Choir" { try await cluster.startAll(["--data", site]) }
                for command in [
                    ["tuple", "write", "blog", #"["\#(admin)", "news", "\#(site) meets"]"#],
                    ["admin", "user", "create", admin, "--role", "admin"], ["admin", "site", "--name", site],
                    ["operator", "snapshot", "save", "--out", "old backups/\(admin)"],
                ] {
                    let result = try await cluster.run(
                        command, input: command.contains("create") ? AppUser.password : "")
                    try #require(result.code == 0, "\(result)")
                }
                try #require(try await cluster.stop("a") == 0)
            }
            for (verb, options) in [("inspect", []), ("restore", ["--data", "new", "--plan", "plan/a.plan.json"])] {
                let words = ["operator", "snapshot", verb]
                let refused = try await Program.run(words + ["old backups"] + options, in: cluster.directory)
                #expect(refused.code == 2 && !FileManager.default.fileExists(atPath: cluster.directory.path + "/new"))
                let offered = ["starling"] + words + ["'old backups/ann'", "--until", "latest"] + options
                for text in ["several sites", "by bob", "Rowers meets", "Choir meets", offered.joined(separator: " ")] {
                    #expect(refused.errors.contains(text), "\(text): \(refused)")
                }
                let chosen = try await Program.run(
                    words + ["old backups/ann", "--until", "latest"] + options, in: cluster.directory)
                #expect(chosen.code == 0 && (chosen.output + chosen.errors).contains("Choir meets"), "\(chosen)")
            }
        }
    }
}
