import AccountArchives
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

@Suite("Nightly backups")
struct BackupTests {
    private static let day: TimeSpan = 86_400_000

    /// One o'clock in the afternoon, a week ago. No other night begins within the next hours, and no backup is dated ahead.
    private func afternoon(_ blog: Microblog) -> WallTime {
        BackupSchedule.night(before: blog.clock.now - .days(7)) + .hours(10)
    }

    @Test("The names of backups tell their time")
    func names() {
        let name = SavedBackup.name(at: 1_798_167_600_000)
        #expect(name == "starling-2026-12-25-030000.snapshot")
        #expect(SavedBackup.time(ofName: name) == 1_798_167_600_000)
        for kind in [SavedBackup.Kind.nightly, .byHand, .extra] {
            #expect(SavedBackup(name: SavedBackup.name(at: 0, kind), time: 0, byteCount: 0).kind == kind)
        }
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

    @Test(
        "Each night has one backup, its trial and then the rotation; a failure is told, and tried again after an hour")
    func nightly() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            server.store.change { $0.fails = true }
            try await server.look(now)
            #expect(try await server.health.facts.backupError == "server a, /backups: the disk is full")
            #expect(server.store.steps == ["rotate"], "a shorter plan may make room")
            server.store.change { ($0.fails, $0.steps) = (false, []) }
            for minutes: UInt64 in [1, 59, 60, 61, 600] { try await server.look(now + .minutes(minutes)) }
            #expect(server.store.steps == ["make", "try", "rotate"])
            let health = try await server.health
            #expect(health.facts.backupError == nil && health.last?.time == now + .hours(1) && health.tried != nil)
            #expect(try await server.service.health(at: now + .days(2)).facts.missing == nil)
            #expect(try await server.service.health(at: now + .days(3)).facts.missing == .old(days: 2))
            try await server.look(now + .days(1))
            #expect(server.store.made == 2 && server.store.state.withLock { $0.rotatedBy?.kept } == 7)
        }
    }

    @Test("A failure under a clock that was ahead delays no later night")
    func failureAhead() {
        var schedule = BackupSchedule()
        let now = BackupSchedule.night(before: 1_798_167_600_000) + .hours(5)
        schedule.note(.nightly, at: now + .days(365), failure: .hours(1))
        #expect(schedule.due(at: now + .days(365), among: [], turn: 0, wantsExtra: false) == nil)
        #expect(schedule.due(at: now, among: [], turn: 0, wantsExtra: false) == .nightly)
    }

    @Test("A site that was put back gets the longer plan from its place before it rotates, and an admin can shorten it")
    func planOfPlace() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            server.store.change { $0.recorded = BackupPlan(isNightly: true, kept: 30, revision: 2) }
            try await server.look(now)
            #expect(try await server.service.plan().kept == 30)
            #expect(server.store.state.withLock { $0.rotatedBy?.kept } == 30)
            let alice = try await test.signIn("alice")
            try await server.service.set(BackupPlan(isNightly: true, kept: 20), by: alice)
            try await server.look(now + .minutes(1))
            #expect(server.store.state.withLock { $0.recorded?.kept } == 20)
            server.store.change { $0.fails = true }
            try await server.service.set(BackupPlan(isNightly: true, kept: 3), by: alice)
            try await server.look(now + Self.day)
            #expect(server.store.state.withLock { $0.rotatedBy?.kept } == 3, "a full place cannot record it")
        }
    }

    @Test("Backups that stay too long are a problem until a rotation, here or at another server, finds none")
    func keptLonger() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            server.store.change { $0.keptReason = "locked" }
            try await server.look(now)
            server.store.change { $0.trialHangs = true }
            let second = Task { try await server.look(now + .days(1)) }
            try await eventually("the trial has begun") { server.store.steps.count { $0 == "try" } == 2 }
            #expect(try await server.health.facts.keptLonger == "server a, /backups: locked")
            server.store.change { $0.trialHangs = false }
            try await second.value
            let next = now + .days(2)
            server.store.change { $0.backups.append(.init(name: SavedBackup.name(at: next), time: next, byteCount: 1)) }
            try await server.look(next)
            #expect(try await server.health.facts.keptLonger == nil)
        }
    }

    @Test("A bucket that strangers can read is a problem, and gets its backup as soon as it is private")
    func publicBucket() async throws {
        try await TestMicroblog.use { test in
            let server = BackupServer(test.microblog, CountedBackups(isBucket: true))
            let now = afternoon(test.microblog)
            server.store.change { $0.isPublic = true }
            try await server.look(now)
            #expect(try await server.health.facts.openBucket?.contains("strangers") == true && server.store.made == 0)
            server.store.change { $0.isPublic = false }
            try await server.look(now + .minutes(1))
            #expect(try await server.health.facts.openBucket == nil && server.store.made == 1)
        }
    }

    @Test("Each server makes the backup that its own place lacks, and one's success hides no other's failure")
    func ownPlaces() async throws {
        try await TestMicroblog.use { test in
            let (a, b) = (BackupServer(test.microblog), BackupServer(test.microblog, CountedBackups("b", turn: 1)))
            let night = BackupSchedule.night(before: afternoon(test.microblog))
            b.store.change { $0.trialFails = true }
            for server in [b, a] { try await server.look(night + .minutes(1)) }
            #expect(a.store.made == 1 && b.store.made == 0)
            for server in [b, a] { try await server.look(night + .minutes(10)) }
            try await a.look(night + .days(1))
            #expect(a.store.made == 2 && b.store.made == 1)
            #expect(try await a.health.facts.trialError == "server b, /backups: the disk is full")
            a.store.change { $0.members["b"] = "3" }
            #expect(try await a.health.facts.trialError == nil, "a new server has taken the name")
        }
    }

    @Test("A backup of another server in a shared place counts, and ends this server's failure")
    func sharedPlace() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            server.store.change { $0.trialFails = true }
            try await server.look(now)
            let next = now + .days(1)
            server.store.change { $0.backups.append(.init(name: SavedBackup.name(at: next), time: next, byteCount: 1)) }
            try await server.look(next + .minutes(1))
            #expect(try await server.health.facts.trialError == nil && server.store.made == 1)
        }
    }

    @Test("A server makes no backup in a bucket while another one does")
    func claim() async throws {
        try await TestMicroblog.use { test in
            let servers = ["a", "b"].map { BackupServer(test.microblog, CountedBackups($0, isBucket: true)) }
            let now = afternoon(test.microblog)
            servers[0].store.change { $0.trialHangs = true }
            let first = Task { try await servers[0].look(now) }
            try await eventually("the first has begun") { servers[0].store.steps.contains("try") }
            try await servers[1].look(now)
            #expect(servers[1].store.made == 0)
            servers[0].store.change { $0.trialHangs = false }
            try await first.value
            try await servers[1].look(now)
            #expect(servers[1].store.made == 1)
        }
    }

    @Test("A trial that a stop has interrupted is no failure, and is repeated before anything rotates")
    func interruptedTrial() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            server.store.change { $0.trialHangs = true }
            let looking = Task { try await server.look(now) }
            try await eventually("the trial has begun") { server.store.steps.contains("try") }
            looking.cancel()
            _ = await looking.result
            let health = try await server.health
            #expect(health.facts.trialError == nil && health.tried == nil)
            server.store.change { $0.trialHangs = false }
            try await BackupServer(test.microblog, server.store).look(now + .minutes(1))
            #expect(server.store.steps == ["make", "try", "try", "rotate"])
        }
    }

    @Test("A stop during the rotation repeats only that, because the trial's first backup may be gone")
    func interruptedRotation() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            server.store.change { $0.rotationHangs = true }
            let looking = Task { try await server.look(now) }
            try await eventually("the rotation has begun") { server.store.steps.contains("rotate") }
            looking.cancel()
            _ = await looking.result
            server.store.change { $0.rotationHangs = false }
            try await BackupServer(test.microblog, server.store).look(now + .minutes(1))
            #expect(server.store.steps == ["make", "try", "rotate", "rotate"])
        }
    }

    @Test("Backups in the data directory are made only if an admin wants them, and only admins may say so")
    func plan() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog, CountedBackups(isNamed: false)), test.microblog.clock.now)
            try await server.look(now)
            let backups = server.service
            #expect(try await test.microblog.site.placeRecords().isEmpty && server.store.made == 0)
            #expect(try await backups.health(at: now + .days(7)).facts.missing == nil)
            #expect(try await backups.health(at: now + .days(9)).facts.missing == .neverMade)
            let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
            await expectProblem(.notAllowed) { try await backups.set(BackupPlan(isNightly: true), by: bob) }
            await expectProblem(.invalid) { try await backups.set(BackupPlan(isNightly: true, kept: 0), by: alice) }
            try await backups.set(BackupPlan(isNightly: true, kept: 3), by: alice)
            #expect(try await backups.plan() == BackupPlan(isNightly: true, kept: 3, revision: 1))
            try await server.look(now)
            #expect(server.store.made == 1)
        }
    }

    @Test("Backups on a single server's own disk are a problem, until an admin accepts that")
    func sameDisk() async throws {
        try await TestMicroblog.use { test in
            let server = BackupServer(test.microblog)
            server.store.change { $0.isOnDataDisk = true }
            try await server.look(afternoon(test.microblog))
            #expect(try await !server.health.facts.isOnSameDisk, "there are two servers")
            server.store.change { $0.members["b"] = nil }
            let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
            await expectProblem(.notAllowed) { try await server.service.accept(.sameDisk, by: bob) }
            #expect(try await server.health.facts.isOnSameDisk)
            try await server.service.accept(.sameDisk, by: alice)
            #expect(try await !server.health.facts.isOnSameDisk)
        }
    }

    @Test("A new server makes no backup beside those that it may restore, until it has an account")
    func newServer() async throws {
        let test = TestMicroblog()
        let running = Task { await test.microblog.run() }
        defer { running.cancel() }
        try await eventually("the index is there") { test.microblog.index.isServing }
        let server = BackupServer(test.microblog)
        try await server.look(test.microblog.clock.now)
        #expect(server.store.made == 0)
        _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        try await server.look(test.microblog.clock.now)
        #expect(server.store.made == 1)
    }

    @Test("If the disk of the backups is not mounted, only an admin makes the next one")
    func unmounted() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            try await server.look(now)
            server.store.change { ($0.mountPoint, $0.backups) = ("/", []) }
            try await server.look(now + Self.day)
            let health = try await server.health
            #expect(server.store.made == 1 && health.isLost && health.facts.backupError?.contains("at /mnt") == true)
            try await server.maker.begin(by: try await test.signIn("alice"))
            try await eventually("it is made") { !server.maker.isWorking }
            #expect(try await server.health.facts.backupError == nil && server.store.made == 2)
        }
    }

    @Test("A backup that is gone is replaced at once, and less and less often if each new one disappears, too")
    func lost() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            for second: UInt64 in 0..<120 {
                server.store.change { $0.backups = [] }
                try await server.look(now + .seconds(second))
            }
            // After 0, 2, 6, 14, 30 and 62 seconds.
            #expect(server.store.made == 6 && server.store.warnings.count { $0.contains("is gone") } == 6)
        }
    }

    @Test("A folder that the settings no longer name is rotated until it is empty")
    func formerFolder() async throws {
        try await TestMicroblog.use { test in
            let now = afternoon(test.microblog)
            try await BackupServer(test.microblog).look(now)
            let moved = BackupServer(test.microblog, CountedBackups(place: "/other"))
            for minutes: UInt64 in [1, 2, 3, 1_440, 1_441] { try await moved.look(now + .minutes(minutes)) }
            #expect(moved.store.steps == ["make", "try", "rotate", "rotate /backups", "make", "try", "rotate"])
        }
    }

    @Test("A former folder that was missing for a night is still rotated, and by its own plan if that is a later one")
    func missingFormerFolder() async throws {
        try await TestMicroblog.use { test in
            let now = afternoon(test.microblog)
            try await BackupServer(test.microblog).look(now)
            let moved = BackupServer(test.microblog, CountedBackups(place: "/other"))
            moved.store.change { $0.isFormerMissing = true }
            for minutes: UInt64 in [1, 2] { try await moved.look(now + .minutes(minutes)) }
            moved.store.change { $0.formerPlan = BackupPlan(isNightly: true, kept: 30, revision: 1) }
            for minutes: UInt64 in [1_440, 1_441] { try await moved.look(now + .minutes(minutes)) }
            #expect(moved.store.steps.count { $0 == "rotate /backups" } == 2)
            #expect(moved.store.state.withLock { $0.rotatedBy?.kept } == 30)
        }
    }

    @Test("Nightly backups that stay after their switch was turned off become a problem, and cease to be one")
    func switchedOff() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog), afternoon(test.microblog))
            try await server.look(now)
            try await server.service.set(BackupPlan(isNightly: false, kept: 2), by: try await test.signIn("alice"))
            server.store.change { ($0.keptReason, $0.steps) = ("it is old", []) }
            for days in [2, 3, 3] { try await server.look(now + .days(days)) }
            #expect(try await server.health.facts.keptLonger != nil && server.store.steps == ["rotate"])
            server.store.change { ($0.keptReason, $0.backups) = (nil, []) }
            try await server.look(now + .days(4))
            #expect(try await server.health.facts.keptLonger == nil)
        }
    }

    @Test("A server that misses an old backup does not remove the record of a newer one")
    func newer() async throws {
        try await TestMicroblog.use { test in
            let site = test.microblog.site
            try await site.remember(Backup(file: "old", machine: "atlas"))
            let old = try #require(try await site.lastBackup())
            try await site.remember(Backup(file: "new", machine: "atlas"))
            #expect(try await !site.noteLoss(of: old))
            #expect(try await site.lastBackup()?.file == "new")
        }
    }

    @Test("A disk that hangs fails the night's backup and a download")
    func hungDisk() async throws {
        try await TestMicroblog.use { test in
            let server = BackupServer(test.microblog, timeout: .milliseconds(1))
            server.store.change { $0.hangs = true }
            defer { server.store.change { $0.hangs = false } }
            await expectProblem(.outOfOrder) { try await server.maker.look(test.microblog.clock.now) }
            let failure = try await server.health.facts.backupError
            #expect(failure?.contains("does not answer") == true)
            await expectProblem(.outOfOrder) { _ = try await server.service.archive("x") }
        }
    }
}
