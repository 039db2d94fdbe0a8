import Blobs
@testable import BlogOperations
import ByteCoding
import Microblog
import Raft
import Synchronization
import Testing
@testable import starling

/// Two sites share a place, and meet accidents in a random order. The test knows in which order the backups were really made.
@Suite("Accidents and backups", .serialized)
struct BackupAccidentTests {
    @Test("No accident deletes a backup without its later ones, and good nights delete all others", arguments: 1...8)
    func accidents(seed: UInt64) async throws {
        let world = World(seed: seed)
        for _ in 0..<50 {
            try await world.step()
            // Nothing here waits, so other tests would not get this thread.
            await Task.yield()
        }
        try await world.recover()
    }
}

private final class World {
    /// A site's state, as an image or a backup has it.
    struct State {
        var history: SiteHistory
        var index: UInt64 = 0
        var plan: BackupPlan?
    }

    final class Site {
        var state: State
        var states: [State] = []
        var schedule = BackupSchedule()
        /// The number of nights that its admin chose last.
        var chosen = 7
        var trialsFail = false
        var result = RotationResult()

        init(cluster: UInt64) { state = State(history: SiteHistory(of: "\(ClusterID(cluster))")) }
    }

    struct Made {
        let name: String
        let kind: SavedBackup.Kind
        let history: SiteHistory
        let index: UInt64
        let night: Int64
        let hasPassed: Bool
        let picture: BlobID
    }

    private var random: SplitMix
    private let bucket = BucketInMemory()
    private let sites = [Site(cluster: 1), Site(cluster: 2)]
    private var now = BackupSchedule.night(before: WallTime(seconds: 1_796_126_400)) + .hours(6)
    /// The backups that the place should have, in the order in which they were made.
    private var made: [Made] = []
    private var log: [LogFile] = []
    private var hadWrongClock = false
    private var story: [String] = []
    private var place: BackupPlace { BackupPlace(bucket) }
    private var comment: Comment { "after \(story.joined(separator: ", "))" }

    init(seed: UInt64) { random = SplitMix(seed: seed) }

    private func number(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &random) }

    // MARK: - Events

    func step() async throws {
        let site = sites[number(0...4) / 4]
        switch number(0...19) {
        case 0...9:
            story.append("night")
            now = now + .days(1)
            try await look(site, at: now)
        case 10:
            story.append("outage")
            now = now + .days(number(2...40))
            try await look(site, at: now)
        case 11:
            story.append("wrong clock")
            hadWrongClock = true
            let jump = TimeSpan.days([1, 3, 8, 365][number(0...3)])
            try await look(site, at: number(0...2) == 0 ? now - jump : now + jump)
        case 12, 13: try await goBack(site, isImage: number(0...1) == 0)
        case 14:
            site.trialsFail.toggle()
            story.append(site.trialsFail ? "trials fail" : "trials pass")
        case 15:
            story.append("button")
            for _ in 0..<number(1...8) { try await backUp(site, .byHand, at: now) }
        case 16:
            story.append("gap in the log")
            try await backUp(site, .extra, at: now)
        case 17:
            let capacity = bucket.isFull ? Int.max : made.count + number(0...1)
            story.append(capacity == .max ? "room" : "full")
            bucket.capacity.withLock { $0 = capacity }
        default:
            // A full place cannot record a plan. Its admin shortens it to make room.
            site.chosen = bucket.isFull ? 2 : number(2...8)
            story.append("plan of \(site.chosen)")
            let revision = (site.state.plan?.revision ?? 0) + 1
            site.state.plan = BackupPlan(isNightly: true, kept: site.chosen, revision: revision)
            _ = try await agreedPlan(of: site)
        }
    }

    private func goBack(_ site: Site, isImage: Bool) async throws {
        guard !site.states.isEmpty else { return }
        story.append(isImage ? "image" : "restore")
        now = now + .days(number(0...10)) + .seconds(1)
        (site.state, site.schedule) = (site.states[number(0...site.states.count - 1)], BackupSchedule())
        // An image may finish a rotation before it learns that it is one.
        if isImage { try await rotate(site, at: now) }
        let origin = SiteOrigin(cluster: site.state.history.site, restored: now)
        site.state.history = SiteHistory(of: site.state.history.cluster, settings: [origin.fields])
        if !isImage { site.state.index = now.milliseconds << 16 }
        try await backUp(site, .extra, at: now)
    }

    /// With room and good trials, the plan's nights leave nothing else.
    func recover() async throws {
        let site = sites[0]
        story.append("good nights")
        bucket.capacity.withLock { $0 = .max }
        site.trialsFail = false
        let nights = try await agreedPlan(of: site).kept
        now = now + .days(400)
        for _ in 0..<nights {
            now = now + .days(1)
            try await look(site, at: now)
        }
        let history = site.state.history
        #expect(made.count { $0.history.site == history.site } == nights && site.result.keptReason == nil, comment)
        let files = try await place.logFiles().filter { $0.history.site == history.site }
        #expect(files.count == nights && files.allSatisfy { $0.history == history }, comment)
        #expect(try await Set(place.pictures().keys) == Set(made.map(\.picture)), comment)
    }

    // MARK: - A server

    private func look(_ site: Site, at time: WallTime) async throws {
        let own = Set(made.filter { $0.history == site.state.history }.map(\.name))
        let backups = try await place.backups().filter { own.contains($0.name) }
        guard let kind = site.schedule.due(at: time, among: backups, turn: 0, wantsExtra: false) else { return }
        let failure: TimeSpan? = bucket.isFull ? .hours(1) : nil
        try await backUp(site, kind, at: time)
        site.schedule.note(kind, at: time, failure: failure)
    }

    private func backUp(_ site: Site, _ kind: SavedBackup.Kind, at time: WallTime) async throws {
        now = now + .seconds(1)
        site.state.index += 1
        let (history, index) = (site.state.history, site.state.index)
        let backup = Made(
            name: SavedBackup.name(at: time + .seconds(1), kind), kind: kind, history: history, index: index,
            night: BackupPlan.numberOfNight(before: time), hasPassed: kind != .extra && !site.trialsFail,
            picture: BlobID(of: Array("\(now)".utf8)))
        if bucket.isFull {
            await #expect(throws: CLIError.self) { try await bucket.make(backup.name, of: history, at: index) }
        } else {
            // This is the log after the backup.
            log.append(LogFile(history, last: LogIndex(index), .media(backup.picture), byteCount: 1))
            try await bucket.save([1], as: log[log.count - 1].path)
            try await bucket.make(
                backup.name, of: history, at: index, pictures: [backup.picture], passes: backup.hasPassed)
            made.append(backup)
            site.states.append(site.state)
        }
        try await rotate(site, at: time)
    }

    private func agreedPlan(of site: Site) async throws -> BackupPlan {
        let (history, standard) = (site.state.history, BackupPlan(isNightly: true))
        let recorded = try await place.recordedPlan(of: history)
        site.state.plan = recorded.flatMap((site.state.plan ?? standard).afterGoingBack) ?? site.state.plan
        if let plan = site.state.plan, plan != recorded, !bucket.isFull { try await place.record(plan, of: history) }
        return site.state.plan ?? standard
    }

    private func rotate(_ site: Site, at time: WallTime) async throws {
        let plan = try await agreedPlan(of: site)
        try #require(plan.kept >= site.chosen, comment)
        site.result = try await BackupRotation(place: place, history: site.state.history, plan: plan).run(at: time)
        try check(site)
        let tonight = BackupPlan.numberOfNight(before: now)
        let oldest = made.first { $0.history.site == site.state.history.site }?.night ?? tonight
        if !hadWrongClock { #expect((site.result.keptReason != nil) == (tonight - oldest > plan.kept), comment) }
    }

    // MARK: - What must hold

    private func check(_ site: Site) throws {
        let files = Set(bucket.files.withLock { $0.keys })
        for (position, gone) in made.enumerated() where !files.contains(gone.name) {
            try #require(gone.history.site == site.state.history.site, "\(gone.name) is of another site \(comment)")
            let later = made[(position + 1)...].filter {
                files.contains($0.name) && $0.history.site == gone.history.site
            }
            let nights = Set(later.filter { $0.kind == .nightly && $0.hasPassed }.map(\.night))
            let peers = later.filter { other in
                guard other.kind == gone.kind else { return false }
                return gone.kind == .byHand && other.hasPassed
                    || !gone.hasPassed && !other.hasPassed && other.history == gone.history
            }
            try #require(
                max(nights.count, peers.count) >= site.chosen,
                "\(gone.name) is gone after \(nights.count) of \(site.chosen) nights \(comment)")
        }
        made.removeAll { !files.contains($0.name) }
        for backup in made {
            let needed = log.filter { $0.history == backup.history && $0.last.rawValue >= backup.index }.map(\.path)
            try #require(
                files.isSuperset(of: needed + [BucketInMemory.path(of: backup.picture)]),
                "\(backup.name) lacks its log or its picture \(comment)")
        }
    }
}
