import Blobs
import Microblog
import Raft
import Synchronization
import Testing
@testable import starling

@Suite("The rotation of backups")
final class BackupRotationTests {
    private let bucket = BucketInMemory()
    private let history = SiteHistory(of: "\(ClusterID(1))")
    private let (old, new) = (BlobID(of: [1]), BlobID(of: [2]))
    private var (index, result) = (UInt64(0), RotationResult())
    private var place: BackupPlace { BackupPlace(bucket) }
    private var restored: SiteHistory {
        SiteHistory(of: "\(ClusterID(2))", settings: [SiteOrigin(cluster: history.site, restored: time(0)).fields])
    }

    /// An hour into a night, in any time zone.
    private func time(_ night: Int) -> WallTime {
        let noon = WallTime(seconds: UInt64(1_796_126_400 + night * 86_400))
        return BackupPlan.lastNight(before: noon, secondsEast: BackupPlan.secondsEast(at: noon)) + .hours(1)
    }

    private func name(_ night: Int) -> String { SavedBackup.name(at: time(night)) }

    @discardableResult
    private func make(
        _ night: Int, _ kind: SavedBackup.Kind = .nightly, of history: SiteHistory? = nil, passes: Bool = true,
        pictures: Set<BlobID> = [], in bucket: BucketInMemory? = nil
    ) async throws -> String {
        index += 1
        let name = SavedBackup.name(at: time(night) + .seconds(kind == .nightly ? 0 : index), kind)
        try await (bucket ?? self.bucket).make(
            name, of: history ?? self.history, at: index, pictures: pictures, passes: passes && kind != .extra)
        return name
    }

    /// Rotates by a plan of two nights.
    /// - Returns: the backups that are left.
    @discardableResult
    private func rotate(
        at night: Int, in history: SiteHistory? = nil, isNightly: Bool = true, successor: BucketInMemory? = nil
    ) async throws -> [String] {
        result = try await BackupRotation(
            place: place, history: history ?? self.history, plan: BackupPlan(isNightly: isNightly, kept: 2),
            successor: successor.map { BackupPlace($0) }
        ).run(at: time(night) + .hours(1))
        return try await place.backups().map(\.name)
    }

    @Test("Backups of earlier releases replace none, and go with all their files once later nights have passed")
    func earlierReleases() async throws {
        bucket.add(name(0), of: nil, pictures: [old])
        for night in 1...3 { bucket.add(name(night), of: history, pictures: [old]) }
        for night in 4...5 { try await make(night, passes: false) }
        try await make(6)
        #expect(try await rotate(at: 6) == (0...6).map(name))
        try await make(7, pictures: [new])
        #expect(try await rotate(at: 7) == [name(6), name(7)])
        #expect(bucket.files.withLock { $0.count } == 2 * 4 + 1)
    }

    @Test(
        "A jump of the clock counts as one night, and the backup that it dated goes in its turn",
        arguments: [-400, 400])
    func wrongClock(jump: Int) async throws {
        for night in [0, 1, jump] { try await make(night) }
        #expect(try await Set(rotate(at: jump)) == [name(1), name(jump)])
        try await make(2)
        #expect(try await Set(rotate(at: 2)) == [name(jump), name(2)] && result.keptReason == nil)
        try await make(3)
        #expect(try await rotate(at: 3) == [name(2), name(3)] && result.keptReason == nil)
    }

    @Test("A backup that has passed its trial, and is damaged now, replaces none")
    func damaged() async throws {
        for night in 0...2 { try await make(night) }
        let path = name(1) + ".index"
        let sound = bucket.files.withLock { $0.updateValue([], forKey: path) }
        #expect(try await rotate(at: 2).count == 3 && Array(result.damaged.keys) == [name(1)])
        bucket.files.withLock { $0[path] = sound }
        #expect(try await rotate(at: 2) == [name(1), name(2)])
    }

    @Test("Presses of the button replace only those of the same day, until later days have their own")
    func byHand() async throws {
        let earlier = [try await make(0), try await make(0, .byHand)]
        var pressed: [String] = []
        for _ in 0..<5 { pressed.append(try await make(1, .byHand)) }
        #expect(try await rotate(at: 1) == earlier + pressed.suffix(2))
        for _ in 0..<2 { pressed.append(try await make(1, .byHand, passes: false)) }
        #expect(try await rotate(at: 1) == earlier + pressed.suffix(4), "a failed one replaces no passed one")
        let later = [try await make(2, .byHand), try await make(3, .byHand)]
        #expect(try await rotate(at: 3, isNightly: false) == [earlier[0]] + later)
        #expect(result.keptReason?.contains("switch them on, or delete it") == true)
    }

    @Test("Failed and extra backups replace only their like, and only in their own history")
    func withoutTrial() async throws {
        try await make(0)
        var extras: [String] = []
        for night in 1...3 {
            try await make(night, passes: false)
            extras.append(try await make(night, .extra))
        }
        let left = [name(0), name(2), extras[1], name(3), extras[2]]
        #expect(try await rotate(at: 3) == left)
        #expect(result.keptReason == "\(name(0)) is 3 days old. It stays for up to 2 more nights with a passed trial")
        for night in 4...5 { try await make(night, of: restored, passes: false) }
        #expect(try await rotate(at: 5, in: restored) == left + [name(4), name(5)])
    }

    @Test("The nights of a copy replace the site's backups only once the site has ended")
    func copy() async throws {
        try await make(0)
        for night in 1...3 { try await make(night, of: restored) }
        try await make(4, passes: false)
        #expect(try await rotate(at: 4, in: restored) == [0, 2, 3, 4].map(name))
        for night in 5...6 { try await make(night, of: restored) }
        #expect(try await rotate(at: 6, in: restored) == [5, 6].map(name))
    }

    @Test("A copy with a shorter plan deletes no backup of its original", arguments: [false, true])
    func shorterPlan(isCopyFirst: Bool) async throws {
        var original: Set<String> = []
        for night in 0...4 { original.insert(try await make(night)) }
        try await make(4, .extra, of: restored)
        for night in 5...7 {
            for isCopy in [isCopyFirst, !isCopyFirst] {
                index += 1
                let name = SavedBackup.name(at: time(night) + .minutes(isCopy ? 1 : 2))
                try await bucket.make(name, of: isCopy ? restored : history, at: index)
                if !isCopy { original.insert(name) }
                #expect(try await original.isSubset(of: rotate(at: night, in: restored)))
            }
        }
    }

    @Test("A read error does not make an original look ended", arguments: [".index", ".earlier"])
    func unreadableOriginal(ending: String) async throws {
        try await make(0)
        for night in 1...2 { try await make(night, of: restored) }
        try await make(3, passes: false)
        bucket.unreadable.withLock { $0 = name(3) + ending }
        _ = try? await rotate(at: 3, in: restored)
        #expect(try await place.backups().map(\.name) == (0...3).map(name))
    }

    @Test("After a restore, the earlier nights still count")
    func afterRestore() async throws {
        for night in 0...2 { try await make(night) }
        for night in 3...4 { try await make(night, of: restored) }
        _ = try await BackupRotation(place: place, history: restored, plan: BackupPlan(isNightly: true, kept: 3))
            .run(at: time(4))
        #expect(try await place.backups().map(\.name) == (2...4).map(name))
    }

    @Test("A site deletes no backup of another site in the same place, also if that had the same plan")
    func twoSites() async throws {
        bucket.add(name(0), of: nil, cluster: 2)
        try await make(1, of: SiteHistory(of: history.cluster, settings: [Founding.fields(at: time(0))]))
        for night in 2...4 { try await make(night) }
        #expect(try await rotate(at: 4) == [0, 1, 3, 4].map(name) && result.keptReason == nil)
    }

    @Test("The nights in a new place replace the backups in a former one, unless those are of another history")
    func formerPlace() async throws {
        let successor = BucketInMemory()
        try await make(0, of: restored)
        try await make(1)
        try await make(20, in: successor)
        #expect(try await rotate(at: 20, successor: successor) == [name(0), name(1)])
        try await make(21, in: successor)
        #expect(try await rotate(at: 21, successor: successor) == [name(0)])
        #expect(!result.isEmptied && result.keptReason?.hasPrefix(name(0)) == true)
    }

    @Test("A refused deletion is reported, keeps no other file, and a locked backup keeps its pictures")
    func locked() async throws {
        try await make(0, pictures: Set((10..<30).map { BlobID(of: [$0]) } + [new]))
        try await make(1, pictures: [old])
        for night in 2...3 { try await make(night) }
        let log = LogFile(history, last: LogIndex(1), .media(old), byteCount: 1)
        try await bucket.save([1], as: log.path)
        bucket.locked.withLock { $0 = [name(1), BucketInMemory.path(of: new), log.path] }
        #expect(try await rotate(at: 3) == (1...3).map(name))
        #expect(try await Set(place.pictures().keys) == [old, new])
        #expect(result.keptReason == "a file cannot be deleted: locked")
        bucket.locked.withLock { $0 = [log.path] }
        try await rotate(at: 3)
        #expect(result.keptReason == "a file cannot be deleted: locked")
        bucket.locked.withLock { $0 = [] }
        try await rotate(at: 3)
        #expect(result.keptReason == nil)
    }

    @Test("The limit of the log spares all that follows the last backup that has passed its trial")
    func limitOfLog() async throws {
        for night in 0...3 {
            try await make(night, passes: night < 2)
            let file = LogFile(history, last: LogIndex(index), .media(old), byteCount: 10)
            try await bucket.save([1], as: file.path)
        }
        let unneeded = try await BackupCatalog(of: place).unneededLog(beside: history, [], keeping: 0, at: time(3))
        #expect(unneeded.map(\.last) == [LogIndex(1)])
    }

    @Test("The parts of an old unfinished backup go, but not those of one that may still be in progress")
    func unfinished() async throws {
        for night in [0, 3] { try await bucket.save([1], as: name(night) + ".0001") }
        try await make(2)
        #expect(try await rotate(at: 3) == [name(2)])
        #expect(bucket.files.withLock { $0.keys.filter { $0.hasSuffix(".0001") } } == [name(3) + ".0001"])
    }

    @Test("A new backup does not get the trial of a deleted one with the same name")
    func sameName() async throws {
        try await place.notePassedTrial(of: name(0))
        await #expect(throws: (any Error).self) { try await make(0, passes: false) }
        #expect(try await place.backups().isEmpty)
    }
}
