import AccountArchives
import Blobs
import BlogIndexing
@testable import BlogOperations
import ClusterStatus
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace
import Waiting

/// Backups that are only counted.
final class CountedBackups: SiteBackups {
    let (serverName, cluster) = ("a", "c1")
    /// Whether native clients are refused; nil until the microblog has decided.
    let refusesClients = Mutex<Bool?>(nil)
    func setAwaitsRestore(_ awaits: Bool) { refusesClients.withLock { $0 = awaits } }
    let isNamed: Bool
    let turn: Int
    private let count = Mutex(0)
    private let said = Mutex<[String]>([])
    let fails = Mutex(false)
    /// Whether the disk is not mounted.
    let isGone = Mutex(false)
    /// Whether the disk hangs.
    let hangs = Mutex(false)
    let logState = Mutex(LogCopyState.current)
    var made: Int { count.withLock { $0 } }
    var warnings: [String] { said.withLock { $0 } }
    var place: String { "/backups" }

    init(isNamed: Bool = true, turn: Int = 0) { (self.isNamed, self.turn) = (isNamed, turn) }

    struct Full: Error, CustomStringConvertible { var description: String { "the disk is full" } }

    func make(at time: WallTime, kept: Int?, in history: SiteHistory) async throws -> BackupReport {
        if hangs.withLock({ $0 }) { try await Task.sleep(for: .seconds(3_600)) }
        guard !fails.withLock({ $0 }) else { throw Full() }
        count.withLock { $0 += 1 }
        let name = SavedBackup.name(at: time, isExtra: kept == nil)
        return BackupReport(.init(name: name, time: time, byteCount: 1), file: "/backups/\(name)", machine: "atlas")
    }

    func confirm(_ last: Backup) async throws { if isGone.withLock({ $0 }) { throw Full() } }
    func backups() async throws -> [SavedBackup] {
        if hangs.withLock({ $0 }) { try await Task.sleep(for: .seconds(3_600)) }
        return []
    }
    func copyLog(of history: SiteHistory, beside last: Backup, isFinal: Bool) async throws -> LogCopyState {
        while hangs.withLock({ $0 }) { try await Task.sleep(for: .milliseconds(10)) }
        guard !fails.withLock({ $0 }) else { throw Full() }
        return logState.withLock { $0 }
    }
    func restore(_ name: String, to goal: RestoreGoal) async throws {}
    func restart() {}
    func warn(_ sentence: String) { said.withLock { $0.append(sentence) } }
    func open(_ name: String) async throws -> any OpenBlob { BytesInMemory([]) }
    func pictures(neededBy name: String) async throws -> Set<BlobID> { [] }
    func picture(_ id: BlobID) async throws -> [UInt8]? { nil }
}

@Suite("Nightly backups")
struct BackupTests {
    private static let day: TimeSpan = 86_400_000

    @Test("The names of backups tell their time")
    func names() {
        let name = SavedBackup.name(at: 1_798_167_600_000)
        #expect(name == "starling-2026-12-25-030000.snapshot")
        #expect(SavedBackup.time(ofName: name) == 1_798_167_600_000)
        for other in ["backup.snapshot", "starling-2026-12-25.snapshot", "starling-.snapshot"] {
            #expect(SavedBackup.time(ofName: other) == nil)
        }
    }

    @Test("A night begins at three o'clock, by the local time")
    func nights() {
        let three: WallTime = 1_798_167_600_000
        for (now, east, night) in [
            (three, 0, three), (three - 1, 0, three - Self.day), (three + Self.day - 1, 0, three),
            // Two hours east, it is three o'clock earlier.
            (three - 7_200_000, 7_200, three - 7_200_000), (three, 7_200, three - 7_200_000),
            (three, -3_600, three + 3_600_000 - Self.day),
        ] { #expect(BackupPlan.lastNight(before: now, secondsEast: east) == night, "\(now) \(east)") }
    }

    @Test("There is one backup a night, another try after a failure, and a warning if the last good one is old")
    func nightly() async throws {
        let store = CountedBackups()
        try await TestMicroblog.use {
            $0.backups = store
        } _: { test in
            let blog = test.microblog
            // At one o'clock in the afternoon, so that no other night begins within the next hours.
            let night = BackupPlan.lastNight(
                before: blog.clock.now, secondsEast: BackupPlan.secondsEast(at: blog.clock.now))
            let now = night + 36_000_000
            store.fails.withLock { $0 = true }
            await blog.backups.look(now)
            #expect(store.made == 0)
            let problem = try await blog.site.backupProblem()
            #expect(problem?.text == "the disk is full")
            store.fails.withLock { $0 = false }
            // It does not try again at once.
            await blog.backups.look(now + 60_000)
            #expect(store.made == 0)
            await blog.backups.look(now + 3_600_000)
            #expect(store.made == 1)
            let (none, last) = (try await blog.site.backupProblem(), try await blog.site.lastBackup())
            #expect(none == nil && last?.machine == "atlas")
            await blog.backups.look(now + 3_660_000)
            #expect(store.made == 1)
            store.fails.withLock { $0 = true }
            for day: UInt64 in 1...4 {
                await blog.backups.look(now + .days(day))
            }
            let made = try #require(last?.time)
            #expect(try await blog.backups.missingBackup(at: made + .days(1)) == nil)
            #expect(try await blog.backups.missingBackup(at: made + .days(2)) == .old(days: 2))
        }
    }

    @Test("Backups in the data directory are made only if an admin wants them, and only admins may say so")
    func plan() async throws {
        let store = CountedBackups(isNamed: false)
        try await TestMicroblog.use {
            $0.backups = store
        } _: { test in
            let (blog, now) = (test.microblog, test.microblog.clock.now)
            await blog.backups.look(now)
            #expect(store.made == 0)
            #expect(try await blog.backups.missingBackup(at: now + .days(7)) == nil)
            #expect(try await blog.backups.missingBackup(at: now + .days(9)) == .neverMade)
            let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
            await expectProblem(.notAllowed) { try await blog.backups.set(BackupPlan(isNightly: true), by: bob) }
            await expectProblem(.invalid) {
                try await blog.backups.set(BackupPlan(isNightly: true, kept: 0), by: alice)
            }
            try await blog.backups.set(BackupPlan(isNightly: true, kept: 3), by: alice)
            #expect(try await blog.backups.plan() == BackupPlan(isNightly: true, kept: 3))
            await blog.backups.look(now)
            #expect(store.made == 1)
        }
    }

    @Test("A new server makes no backup beside those that it may restore, until it has an account")
    func newServer() async throws {
        let store = CountedBackups()
        let test = TestMicroblog { $0.backups = store }
        let running = Task { await test.microblog.run() }
        defer { running.cancel() }
        try await eventually("the index is there") { test.microblog.index.isServing }
        await test.microblog.backups.look(test.microblog.clock.now)
        #expect(store.made == 0)
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password)
        await test.microblog.backups.look(test.microblog.clock.now)
        #expect(store.made == 1)
    }

    @Test("If the disk of the backups is not mounted, only an admin makes the next one")
    func gone() async throws {
        let store = CountedBackups()
        try await TestMicroblog.use {
            $0.backups = store
        } _: { test in
            let blog = test.microblog
            try await blog.site.remember(Backup(file: "/backups/x", machine: "atlas"))
            store.isGone.withLock { $0 = true }
            await blog.backups.look(blog.clock.now + Self.day)
            let problem = try await blog.site.backupProblem()
            #expect(store.made == 0 && problem != nil)
            try await blog.backups.make()
            #expect(store.made == 1)
        }
    }

    @Test("A backup that is gone is replaced at once, and less and less often if each new one disappears, too")
    func lost() async throws {
        let store = CountedBackups()
        try await TestMicroblog.use { test in
            let (site, now) = (test.microblog.site, test.microblog.clock.now)
            let service = BackupService(database: test.microblog.database, site: site, store: store)
            try await service.make()
            for second: UInt64 in 0..<120 {
                if let last = try await site.lastBackup() {
                    #expect(try await site.correct(last, to: nil))
                    #expect(try await site.lastBackup() == nil)
                    #expect(try await site.lostBackup() == last)
                }
                await service.replaceLostBackup(now + .seconds(second))
                if second == 0 { #expect(store.made == 2) }
            }
            // After 0, 4, 12, 28 and 60 seconds.
            #expect(store.made == 1 + 5)
        }
    }

    @Test("A server that misses an old backup does not remove the record of a newer one")
    func newer() async throws {
        try await TestMicroblog.use { test in
            let site = test.microblog.site
            try await site.remember(Backup(file: "old", machine: "atlas"))
            let old = try #require(try await site.lastBackup())
            try await site.remember(Backup(file: "new", machine: "atlas"))
            #expect(try await !site.correct(old, to: nil))
            #expect(try await site.lastBackup()?.file == "new")
        }
    }

    @Test("The warning about an old backup comes although the disk with the backups hangs")
    func hungDisk() async throws {
        let store = CountedBackups()
        store.hangs.withLock { $0 = true }
        try await TestMicroblog.use {
            $0.backups = store
        } _: { test in
            let (blog, now) = (test.microblog, test.microblog.clock.now)
            try await blog.site.remember(Backup(file: "/backups/x", machine: "atlas"))
            let looking = Task { await blog.backups.look(now + Self.day) }
            defer { looking.cancel() }
            try await eventually("a backup has begun") { blog.backups.isWorking }
            #expect(try await blog.backups.missingBackup(at: now + .days(3) + 60_000) == .old(days: 3))
        }
    }

    @Test("A download of a backup reports that the disk does not respond")
    func hungDownload() async throws {
        let (store, blog) = (CountedBackups(), TestMicroblog().microblog)
        let service = BackupService(
            database: blog.database, site: blog.site, store: store, timeout: .milliseconds(1))
        store.hangs.withLock { $0 = true }
        await expectProblem(.outOfOrder) { _ = try await service.archive("x") }
    }

    @Test("Another server makes the nightly backup minutes after the first one died, or hours after its disk hung")
    func takeOver() async throws {
        let (hung, working) = (CountedBackups(), CountedBackups())
        hung.hangs.withLock { $0 = true }
        try await TestMicroblog.use {
            $0.backups = hung
        } _: { test in
            var settings = Microblog.Settings()
            settings.backups = working
            let other = Microblog(store: ActionCheckingStore(test.store, test.actions), settings: settings)
            let (first, now) = (test.microblog.backups, test.microblog.clock.now)
            let looking = Task { await first.look(now + Self.day) }
            defer { looking.cancel() }
            try await eventually("a backup has begun") { first.isWorking }
            await test.store.pass(milliseconds: 300_000)
            await first.renewClaim(now)
            await test.store.pass(milliseconds: 300_000)
            await other.backups.look(now + Self.day)
            #expect(working.made == 0)
            // The first server has been at it for more than six hours, and no longer renews its claim.
            await first.renewClaim(now + Self.day)
            await test.store.pass(milliseconds: 300_000)
            await other.backups.look(now + Self.day)
            #expect(working.made == 1)
        }
    }

    @Test("Another server makes the backup only if the first one does not")
    func turns() async throws {
        let store = CountedBackups(turn: 1)
        try await TestMicroblog.use {
            $0.backups = store
        } _: { test in
            let now = test.microblog.clock.now
            let night = BackupPlan.lastNight(before: now, secondsEast: BackupPlan.secondsEast(at: now)) + Self.day
            // The last backup is of this moment, so the next night is the first that counts.
            try await test.microblog.site.remember(Backup(file: "x", machine: "a"))
            await test.microblog.backups.look(night + 60_000)
            #expect(store.made == 0)
            await test.microblog.backups.look(night + 600_000)
            #expect(store.made == 1)
        }
    }
}
