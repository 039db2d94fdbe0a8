import Blobs
import Foundation
import Gateways
import HTTPServer
import Microblog
import Synchronization
import Testing
import TupleSpace

@testable import TestGateway

extension OneBackup {
    struct Restores {
        var names: [String] = []
        var goals: [RestoreGoal] = []
        var isRestarted = false
    }

    var restoredNames: [String] { restores.withLock { $0.names } }
    var isRestarted: Bool { restores.withLock { $0.isRestarted } }

    func restore(_ name: String, to goal: RestoreGoal) async throws {
        restores.withLock { ($0.names, $0.goals) = ($0.names + [name], $0.goals + [goal]) }
    }
    func histories() async throws -> [HistoryEnd] {
        [HistoryEnd(backup: Self.name, time: WallTime(seconds: 1_798_200_000), history: SiteHistory(of: "c1"))]
    }
    func restart() { restores.withLock { $0.isRestarted = true } }
}

@Suite("The page for a restore")
struct RestorePageTests {
    @Test("The first page of a new server restores a backup, for whoever has the secret")
    func restore() async throws {
        let backups = OneBackup()
        try await withServer(configured: { $0.microblog.backups = backups }) { client in
            #expect(
                try await client.get("/setup?secret=the%20secret").body.contains("/setup/restore?secret=the%20secret"))
            #expect(try await !client.get("/setup/restore").body.contains(OneBackup.name))
            #expect(try await !client.get("/setup/restore?secret=a%20guess").body.contains(OneBackup.name))
            #expect(try await client.get("/setup/restore?secret=the%20secret").body.contains(OneBackup.name))
            let guess = try await client.form("/setup/restore", [("secret", "a guess"), ("backup", OneBackup.name)])
            #expect(guess.status == 403 && backups.restoredNames.isEmpty)
            let form = [("secret", "the secret"), ("backup", OneBackup.name)]
            #expect(try await client.form("/setup/restore", form).headers["location"] == "/setup/restore")
            let waiting = try await client.get("/setup/restore")
            #expect(waiting.body.contains("This page will continue by itself.") && waiting.headers["refresh"] != nil)
            try await eventually("the server starts again") { backups.isRestarted }
            #expect(backups.restoredNames == [OneBackup.name])
        }
    }

    @Test("Nobody can restore a backup over a site that has accounts")
    func accounts() async throws {
        let backups = OneBackup()
        try await withServer(configured: { $0.microblog.backups = backups }) { client in
            try await TestBrowser(client, "alice").setUp()
            let form = [("secret", "the secret"), ("backup", OneBackup.name)]
            #expect(try await client.form("/setup/restore", form).status == 409)
            #expect(try await client.get("/setup/restore").headers["location"] == "/login")
            #expect(backups.restoredNames.isEmpty)
        }
    }

    @Test(
        "The restore page offers the end of the log first, and goes back to a minute or a backup",
        arguments: [
            ("latest/", "", RestoreGoal.latest), ("", "", .backup),
            ("latest/", "2026-12-25T10:00", .time(WallTime(seconds: 1_798_192_800))),
        ])
    func goals(prefix: String, until: String, goal: RestoreGoal) async throws {
        let backups = OneBackup()
        try await withServer(configured: { $0.microblog.backups = backups }) { client in
            let page = try await client.get("/setup/restore?secret=the%20secret").body
            let first = try #require(page.firstMatch(of: #/<option value="([^"]+)"[^>]*>([^<]+)/#))
            #expect(first.1 == "latest/\(OneBackup.name)" && first.2 == "Until 2026-12-25 12:00 UTC (everything)")
            let form = [("secret", "the secret"), ("backup", prefix + OneBackup.name)]
            let refused = try await client.form("/setup/restore", form + [("until", "2026-02-31 10:00")])
            #expect(refused.body.contains("Write the time like this"))
            for outside in ["2026-12-25T02:59", "2026-12-25T12:01"] {
                let page = try await client.form("/setup/restore", form + [("until", outside)]).body
                #expect(page.contains("Choose a time between 2026-12-25 03:00 UTC and 2026-12-25 12:00 UTC."))
            }
            #expect(try await client.form("/setup/restore", form + [("until", until)]).status == 303)
            try await eventually("the restore has begun") { backups.restores.withLock { $0.goals == [goal] } }
            #expect(backups.restoredNames == [OneBackup.name])
        }
    }
}
