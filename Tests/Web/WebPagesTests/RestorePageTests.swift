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
        var offers = RestoreOffers([OneBackup.offer("Choir")], choice: OneBackup.offer("Choir"))
        /// Whether the reading of the offers goes on.
        var isSlow = false
        var readings = 0
    }

    static func offer(_ site: String, cluster: String = "c1", backup: String = name) -> RestoreOffer {
        var (offer, summary) = (
            RestoreOffer(history: SiteHistory(of: cluster), backups: [backup], time: WallTime(seconds: 1_798_200_000)),
            SiteSummary()
        )
        (summary.name, summary.address) = (site, "https://\(cluster).example")
        summary.lastPost = .init(time: WallTime(seconds: 1_798_196_400), author: "ada", text: "<b>\(site) meets")
        offer.site = summary
        return offer
    }

    var restoredNames: [String] { restores.withLock { $0.names } }
    var isRestarted: Bool { restores.withLock { $0.isRestarted } }

    func restore(_ name: String, to goal: RestoreGoal) async throws {
        restores.withLock { ($0.names, $0.goals) = ($0.names + [name], $0.goals + [goal]) }
    }
    func offers() async throws -> RestoreOffers {
        restores.withLock { $0.readings += 1 }
        // This polls, so that a test can end the wait by a change of the state.
        while restores.withLock({ $0.isSlow }) { try await Task.sleep(for: .milliseconds(10)) }
        return restores.withLock { $0.offers }
    }
    func restart() { restores.withLock { $0.isRestarted = true } }
}

@Suite("The page for a restore")
struct RestorePageTests {
    private static let path = "/setup/restore?secret=the%20secret"

    private static func checked(in page: String) -> [String] {
        page.matches(of: #/<input type="radio"[^>]* value="([^"]+)"[^>]* checked/#).map { String($0.1) }
    }

    @Test("Of several sites, the page names each with its last post, chooses none, and refuses a form without a choice")
    func severalSites() async throws {
        let backups = OneBackup()
        let all = [OneBackup.offer("Rowers", cluster: "c2", backup: "other.snapshot"), OneBackup.offer("Choir")]
        backups.restores.withLock { $0.offers = RestoreOffers(all, choice: nil) }
        try await withServer(configured: { $0.microblog.backups = backups }) { client in
            let page = try await client.get(Self.path).body
            for text in [
                "several sites", "Rowers (https://c2.example)", "Choir (https://c1.example)", "&lt;b&gt;Rowers meets",
                "Last post on 2026-12-25 11:00 UTC by ada",
            ] { #expect(page.contains(text), "\(text)") }
            #expect(Self.checked(in: page).isEmpty)
            let form = [("secret", "the secret"), ("until", "")]
            let refused = try await client.form("/setup/restore", form)
            #expect(refused.status == 422 && refused.body.contains("Choose what to restore."))
            let choice = ("backup", "latest/\(OneBackup.name)")
            let wrongTime = try await client.form("/setup/restore", [form[0], choice, ("until", "noon")])
            #expect(Self.checked(in: wrongTime.body) == [choice.1] && backups.restoredNames.isEmpty)
            #expect(try await client.form("/setup/restore", form + [choice]).status == 303)
            try await eventually("the restore has begun") { backups.restoredNames == [OneBackup.name] }
            #expect(backups.restores.withLock { $0.readings } == 1)
        }
    }

    @Test("If the offers take long, the page waits for that one reading")
    func slowOffers() async throws {
        let backups = OneBackup()
        backups.restores.withLock { $0.isSlow = true }
        try await withServer(configured: { $0.microblog.backups = backups }) { client in
            let waiting = try await client.get(Self.path)
            #expect(waiting.body.contains("The backups are being read"))
            #expect(waiting.headers["refresh"] == "1; url=\(Self.path)")
            backups.restores.withLock { $0.isSlow = false }
            #expect(try await client.get(Self.path).body.contains("Choir"))
            #expect(backups.restores.withLock { $0.readings } == 1)
        }
    }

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
            #expect(Self.checked(in: page) == ["latest/\(OneBackup.name)"])
            #expect(page.contains("Until 2026-12-25 12:00 UTC (everything)"))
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
