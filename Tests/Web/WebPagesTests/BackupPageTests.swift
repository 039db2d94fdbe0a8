import Blobs
import Foundation
import Gateways
import HTTPServer
import Microblog
import Synchronization
import Testing
import TupleSpace

@testable import TestGateway

/// One backup with a picture, in memory.
final class OneBackup: SiteBackups {
    let (serverName, cluster, machine, members) = ("a", "c1", "atlas", ["a": "1"])
    private let made = Mutex<[SavedBackup]>([])
    func setRefusesStrangers(_ refuses: Bool) {}
    func setAwaitsRestore(_ awaits: Bool) {}
    static let name = "starling-2026-12-25-030000.snapshot"
    let restores = Mutex(Restores())
    let (isNamed, isBucket, turn, place) = (false, false, 0, "/data/backups")
    private let picture = Array("a picture".utf8)

    func backups() async throws -> [SavedBackup] {
        [.init(name: Self.name, time: WallTime(milliseconds: 1_798_167_600_000), byteCount: 1_500_000)]
            + made.withLock { $0 }
    }
    func survey(_ history: SiteHistory) async throws -> PlaceSurvey {
        var survey = PlaceSurvey()
        (survey.backups, survey.isOnDataDisk) = (made.withLock { $0 }, true)
        return survey
    }
    func make(_ name: String, in history: SiteHistory, unlessBeyond known: [SavedBackup]?) async throws -> String? {
        made.withLock { $0.append(.init(name: name, time: SavedBackup.time(ofName: name) ?? .epoch, byteCount: 1)) }
        return name
    }
    func tryRestore(of base: String, until backup: String) async throws {}
    func rotate(_ history: SiteHistory, by plan: BackupPlan, inFormer former: String?) async throws -> RotationResult {
        RotationResult()
    }
    func recordedPlan(of history: SiteHistory, inFormer former: String?) async throws -> BackupPlan? { nil }
    func record(_ plan: BackupPlan, of history: SiteHistory) async throws {}
    func copyLog(of history: SiteHistory, beside saved: Backup?, isFinal: Bool) async throws -> LogCopyState {
        .current
    }
    func isGone(_ saved: Backup) async -> Bool { saved.file == "/deleted" }
    func warn(_ sentence: String) {}
    func open(_ name: String) async throws -> any OpenBlob { BytesInMemory(Array("a snapshot".utf8)) }
    func pictures(neededBy name: String) async throws -> Set<BlobID> { [BlobID(of: picture)] }
    func picture(_ id: BlobID) async throws -> [UInt8]? { picture }
}

@Suite("Backups on the page")
struct BackupPageTests {
    @Test("An empty site with backups serves only the setup pages, until there is a first account")
    func awaitsChoice() async throws {
        try await withServer(configured: { $0.microblog.backups = OneBackup() }) { client in
            for path in ["/", "/api/v1/accounts/verify_credentials", "/users/alice", "/v1/spaces", "/nothing/here"] {
                let reply = try await client.get(path)
                #expect(reply.status == 503 && reply.headers["retry-after"] == "60", "\(path)")
            }
            #expect(try await client.request("POST", "/inbox").status == 503)
            #expect(try await client.get("/setup").body.contains("This server has found backups."))
            try await TestBrowser(client, "alice").setUp()
            #expect(try await client.get("/api/v1/accounts/verify_credentials").status == 401)
        }
    }

    @Test("The admins' first page names the records that pages leave out")
    func leftOutRecords() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            #expect(try await !alice.get("/admin").body.contains("Left out"))
            let post = Tuple(["alice", String(repeating: "x", count: 100_000), "hello"].map { Value.string($0) })
            _ = try await store.acting(as: .operator).write(post, to: BlogSpaces.posts, key: nil)
            try await eventually("a page shows it") { try await alice.page("/@alice").posts.count == 1 }
            let warning = try await alice.page("/admin").links.first { $0.address == "/admin/people?q=alice" }
            #expect(warning != nil)
            #expect(try await alice.page("/admin").text.contains("part of a post (@alice)"))
        }
    }

    @Test("An admin makes a backup, plans others, and downloads one with the password")
    func admin() async throws {
        try await withServer(configured: { $0.microblog.backups = OneBackup() }) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (path, token) = ("/admin/backups", ("token", try await alice.token()))
            let page = try await alice.get(path).body
            #expect(
                page.contains("No backup yet") && page.contains("Make the first one.") && page.contains(OneBackup.name)
                    && page.contains("2 MB"), "\(page)")
            #expect(page.contains("on the same disk as everything else"))
            #expect(try await alice.send("\(path)/make", [token]).body.contains("A backup is being made."))
            try await eventually("the page shows it") {
                try await alice.get(path).body.contains("<code>/data/backups/starling-")
            }
            try await eventually("the page shows its trial") {
                try await alice.get(path).body.contains("Last successful trial restore")
            }
            let metrics = try await client.get("/metrics").body
            for name in ["backup", "trial_restore"] {
                #expect(metrics.contains("starling_last_\(name)_timestamp_seconds 1"))
            }
            #expect(try await alice.get(path).body.contains("Accept this risk"))
            #expect(
                try await !alice.send("\(path)/accept", [("risk", "same-disk"), token]).body.contains("Accept this"))
            let planned = try await alice.send("\(path)/plan", [("nightly", "yes"), ("kept", "3"), token]).body
            #expect(planned.contains(#"value="yes" checked"#) && planned.contains(#"value="3""#), "\(planned)")
            #expect(try await alice.send("\(path)/plan", [("kept", "x"), token]).status == 422)

            let download = "\(path)/download/\(OneBackup.name)"
            #expect(try await alice.get(download).body.contains("including private posts"))
            #expect(try await alice.send(download, [("password", "a guess"), token]).status == 403)
            try await alice.becomeStale()
            #expect(try await alice.send(download, [token]).headers["location"] == "/confirm")
            let archive = try await alice.send(download, [("password", TestBrowser.password), token])
            #expect(archive.headers["content-type"] == "application/zip" && archive.body.contains("PK\u{3}\u{4}"))
            for part in ["a snapshot", "a picture", OneBackup.name, "pictures/"] {
                #expect(archive.body.contains(part))
            }
            #expect(try await alice.get("/admin/log").body.contains("alice downloaded the backup \(OneBackup.name)"))

            let theirs = ("token", try await bob.token())
            for form in ["make", "plan", "accept", "undone/all", "download/\(OneBackup.name)"] {
                let sent = try await bob.send("\(path)/\(form)", [theirs, ("password", TestBrowser.password)])
                #expect(sent.status == 403, "\(form)")
            }
            #expect(try await bob.get(download).status == 403)
        }
    }

    @Test(
        "No page names a backup that is gone, and the metric does not count it",
        arguments: ["/admin", "/admin/backups"])
    func gone(path: String) async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store, configured: { $0.microblog.backups = OneBackup() }) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await Microblog(store: store).site.remember(Backup(file: "/deleted", machine: "atlas"))
            let page = try await alice.get(path).body
            #expect(page.contains("The last backup is gone") && !page.contains("/deleted"), "\(page)")
            #expect(!page.contains("Within the last 24 hours"))
            #expect(try await client.get("/metrics").body.contains("starling_last_backup_timestamp_seconds 0"))
        }
    }

    @Test("Browsers stay signed in at a restored site, and feeds keep their ids")
    func sameSite() async throws {
        let store = InMemoryTupleStore()
        let alice = Mutex<String?>(nil)
        func ids(_ client: RawClient) async throws -> [Substring] {
            try await client.get("/@alice.atom").body.matches(of: #/<id>([^<]+)/#).map(\.1)
        }
        var before: [Substring] = []
        try await withServer(store: store) { client in
            let browser = TestBrowser(client, "alice")
            try await browser.setUp()
            _ = try await browser.send(
                "/posts", [("message", "three years ago"), ("token", try await browser.token())])
            before = try await ids(client)
            #expect(before.count == 2)
            alice.withLock { $0 = browser.cookie }
        }
        // The fake cluster always has the same id. So let it be the new one, and the cookie and the ids those of a former cluster.
        let (new, former) = ("00000000000000c1", "00000000000000f0")
        let restored = RestoredData(cluster: former, time: WallTime(milliseconds: 1), later: [])
        try await withServer(store: store, configured: { $0.microblog.restored = restored }) { client in
            let cookie = try #require(alice.withLock { $0 }).replacing("starling-\(new)", with: "starling-\(former)")
            #expect(try await client.get("/account", headers: ["Cookie": cookie]).status == 200)
            // There is no latest state, so the site waits for its admin.
            #expect(try await client.get("/@alice.atom").status == 503)
            let browser = TestBrowser(client, "alice")
            _ = try await browser.send("/login", [("name", "alice"), ("password", TestBrowser.password)])
            _ = try await browser.send("/admin/backups/reopen", [("token", try await browser.token())])
            #expect(try await ids(client) == before.map { $0.replacing(new, with: former)[...] })
            try await eventually("the activity log tells of the restore") {
                try await client.get("/admin/log", headers: ["Cookie": cookie]).body.contains(
                    "operator restored a backup")
            }
        }
    }
}
