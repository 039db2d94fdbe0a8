import Blobs
@testable import BlogOperations
import Foundation
import Microblog
import Raft
import Synchronization
import Testing
@testable import WriteAheadLog
@testable import starling

/// A bucket whose backups have only a header and an index.
private final class BucketInMemory: BackupFiles {
    let description = "memory"
    let files = Mutex<[String: [UInt8]]>([:])
    /// The beginnings of the paths that cannot be deleted.
    let locked = Mutex<[String]>([])
    let isUnreadable = Mutex(false)
    /// The action of another server, which runs after this one has listed the backups.
    let meanwhile = Mutex<(@Sendable () -> Void)?>(nil)

    func paths(_ prefix: String, after path: String) async throws -> [String] {
        files.withLock { $0.keys.filter { $0.hasPrefix(prefix) && $0 > path } }
    }
    func topFiles() async throws -> [String: Int] {
        defer { meanwhile.withLock { $0.take() }?() }
        return files.withLock { $0.filter { $0.key.hasPrefix("starling-") }.mapValues(\.count) }
    }
    func content(of path: String, upTo count: Int?) async throws -> [UInt8]? {
        if isUnreadable.withLock({ $0 }) { throw CLIError(.failed, "unreadable") }
        return files.withLock { $0[path].map { Array($0.prefix(count ?? .max)) } }
    }
    func save(_ content: [UInt8], as path: String) async throws { files.withLock { $0[path] = content } }
    func delete(_ path: String) async throws {
        if locked.withLock({ $0.contains(where: path.hasPrefix) }) { throw CLIError(.failed, "locked") }
        files.withLock { $0[path] = nil }
    }

    /// - Parameter history: nil for the layout of release 0.5.0.
    func add(_ name: String, of history: SiteHistory?, cluster: UInt64 = 1, pictures: Set<BlobID> = [], parts: Int = 1)
    {
        files.withLock { files in
            files[history == nil ? name + ".0000" : name] =
                FileHeader(magic: .snapshot, cluster: ClusterID(cluster), node: NodeID(1)).encoded()
            files[name + ".index"] = BackupIndex(parts: parts, byteCount: 1, history: history, pictures: pictures).bytes
            for id in pictures { files[history == nil ? "picture-\(id)" : "pictures/\("\(id)".prefix(2))/\(id)"] = [] }
        }
    }
}

@Suite("Backup destinations")
struct BackupPlaceTests {
    private static let names = (1...4).map { "starling-2026-12-2\($0)-030000.snapshot" }
    private static let times = names.compactMap(SavedBackup.time(ofName:))
    private let old = BlobID(of: [1])
    private let new = BlobID(of: [2])
    private let history = SiteHistory(of: "\(ClusterID(1))")
    private let bucket = BucketInMemory()
    private var place: BackupPlace { BackupPlace(bucket) }

    /// - Returns: the backups that are left.
    @discardableResult
    private func rotate(
        after fresh: String?, _ retention: Retention, in history: SiteHistory? = nil, isSuperseded: Bool = false
    ) async throws -> [String] {
        let directory = try TemporaryDirectory()
        _ = try await BackupRotation(
            place: place, history: history ?? self.history, retention: retention, fresh: fresh,
            isSuperseded: isSuperseded, scratch: directory.path + "/copy"
        ).run(at: Self.times[3])
        return try await place.backups().map(\.name)
    }

    @Test("Backups go by their number or their age, with all their files, also in the layout of an earlier release")
    func rotation() async throws {
        bucket.add(Self.names[0], of: nil, pictures: [old])
        for name in Self.names.dropFirst() { bucket.add(name, of: history, pictures: [new]) }
        #expect(try await rotate(after: Self.names[3], Retention(count: 4)) == Self.names)
        #expect(try await rotate(after: Self.names[3], Retention(count: 3)) == Array(Self.names[1...]))
        let aged = Retention(count: 7, oldest: Self.times[3] + .days(9))
        #expect(try await rotate(after: Self.names[3], aged) == [Self.names[3]], "the last sound one stays")
        #expect(bucket.files.withLock { $0.count } == 3)
        #expect(try await rotate(after: nil, aged, isSuperseded: true).isEmpty && bucket.files.withLock { $0.isEmpty })
    }

    @Test("Without a new backup, none goes unless a newer one can be read completely")
    func noSoundBackup() async throws {
        for name in Self.names { bucket.add(name, of: history) }
        #expect(try await rotate(after: nil, Retention(count: 2, oldest: .distantFuture)) == Self.names)
    }

    @Test("A damaged backup does not count among those that are kept")
    func damagedBackup() async throws {
        for name in Self.names { bucket.add(name, of: history, parts: name == Self.names[2] ? 2 : 1) }
        #expect(try await rotate(after: Self.names[3], Retention(count: 2)) == Array(Self.names[1...]))
    }

    @Test("Locked files do not keep other old files, and a locked backup keeps its pictures")
    func locked() async throws {
        bucket.add(Self.names[0], of: history, pictures: Set((10..<30).map { BlobID(of: [$0]) } + [new]))
        bucket.add(Self.names[1], of: history, pictures: [old])
        bucket.add(Self.names[2], of: history)
        bucket.locked.withLock { $0 = [Self.names[1], "pictures/\("\(new)".prefix(2))/\(new)"] }
        await #expect(throws: CLIError.self) { try await rotate(after: Self.names[2], Retention(count: 1)) }
        #expect(try await place.backups().map(\.name) == Array(Self.names[1...2]))
        #expect(Set(try await place.pictures().keys) == [old, new])
    }

    @Test("A new backup stays, even if a wrong clock once dated others later")
    func wrongClock() async throws {
        for name in Self.names.prefix(3) { bucket.add(name, of: history) }
        #expect(try await rotate(after: Self.names[0], Retention(count: 2)) == [Self.names[0], Self.names[2]])
    }

    @Test("A site deletes no backup of another site at the same destination, also if that had the same plan")
    func twoSites() async throws {
        bucket.add(Self.names[0], of: nil, cluster: 2)
        bucket.add(Self.names[1], of: SiteHistory(of: history.cluster, settings: [Founding.fields(at: Self.times[0])]))
        for name in Self.names[2...] { bucket.add(name, of: history) }
        let left = try await rotate(after: Self.names[3], Retention(count: 1, oldest: .distantFuture))
        #expect(left == [Self.names[0], Self.names[1], Self.names[3]])
    }

    @Test("Backups from before a restore rotate, and those that the former cluster has made since go only by age")
    func earlierHistory() async throws {
        let origin = SiteOrigin(cluster: history.site, restored: Self.times[0] + .hours(1))
        let later = SiteHistory(of: "\(ClusterID(2))", settings: [origin.fields])
        for name in Self.names.prefix(2) { bucket.add(name, of: history) }
        bucket.add(Self.names[2], of: later, cluster: 2)
        #expect(try await rotate(after: Self.names[2], Retention(count: 1), in: later) == Array(Self.names[1...2]))
        let aged = Retention(count: 1, oldest: Self.times[2])
        #expect(try await rotate(after: Self.names[2], aged, in: later) == [Self.names[2]])
    }

    @Test("Extra backups replace only each other, and go with the nightly ones of their time")
    func extra() async throws {
        let extras = (1...3).map { SavedBackup.name(at: Self.times[0] + .hours($0), isExtra: true) }
        for name in [Self.names[0]] + extras + [Self.names[1]] {
            bucket.add(name, of: history)
            try await rotate(after: name, Retention(count: 2))
        }
        #expect(try await place.backups().map(\.name) == [Self.names[0], extras[2], Self.names[1]])
        bucket.add(Self.names[2], of: history)
        #expect(try await rotate(after: Self.names[2], Retention(count: 2)) == Array(Self.names[1...2]))
    }

    @Test("Cleaning up keeps the pictures of a backup that another server makes at the same time")
    func twoServers() async throws {
        bucket.add(Self.names[0], of: history)
        _ = try await place.save([old]) { _ in [1] }
        bucket.meanwhile.withLock { [self] in $0 = { bucket.add(Self.names[1], of: history, pictures: [new]) } }
        #expect(try await place.deleteUnusedPictures().deleted == 1)
        #expect(Array(try await place.pictures().keys) == [new])
    }

    @Test("Rotation deletes the parts of an old unfinished backup, but not of one that may still be in progress")
    func unfinished() async throws {
        for name in [Self.names[0], Self.names[3]] { try await bucket.save([1], as: name + ".0001") }
        bucket.add(Self.names[2], of: history)
        #expect(try await rotate(after: Self.names[2], Retention(count: 2)) == [Self.names[2]])
        #expect(bucket.files.withLock { $0.keys.filter { $0.hasSuffix(".0001") } } == [Self.names[3] + ".0001"])
    }

    @Test("No bad bit in an index passes for another history or picture")
    func damagedIndex() {
        let index = BackupIndex(parts: 1, byteCount: 9, history: history, pictures: [old])
        #expect(BackupIndex(index.bytes) == index)
        for bit in 0..<8 * index.bytes.count {
            var bytes = index.bytes
            bytes[bit / 8] ^= 1 << (bit % 8)
            #expect([nil, history].contains(BackupIndex.history(in: bytes)) && BackupIndex(bytes) == nil)
        }
    }

    @Test("A backup that cannot be read now stops the copy of the log with an error")
    func unreadable() async throws {
        bucket.add(Self.names[0], of: history)
        bucket.isUnreadable.withLock { $0 = true }
        let copier = LogCopier(to: place, from: LogInMemory())
        await #expect(throws: CLIError.self) { try await copier.copy(history, backups: [], turn: 0) }
        bucket.isUnreadable.withLock { $0 = false }
        #expect(try await copier.copy(history, backups: [], turn: 0) == .current)
    }

    @Test("No picture is deleted while a backup is so damaged that nothing in it can be read")
    func damaged() async throws {
        let directory = try TemporaryDirectory()
        let folder = BackupPlace(folder: directory.path)
        _ = try await folder.save([old]) { _ in [1] }
        _ = try directory.write("", to: BackupPlace.latestState(of: ClusterID(1)))
        let backup = try directory.write("", to: Self.names[0])
        let careful = try await folder.deleteUnusedPictures()
        #expect(careful.deleted == 0 && Array(careful.damaged.keys) == [Self.names[0]])
        try FileManager.default.removeItem(atPath: backup)
        #expect(try await folder.deleteUnusedPictures().deleted == 1)
    }

    @Test("Restored data takes the place of the server's own, which is kept, and leaves backups and other files alone")
    func staged() throws {
        let directory = try TemporaryDirectory()
        let staged = StagedRestore(data: directory.path, backups: directory.path + "/safe")
        for folder in ["safe", "blobs"] {
            try FileManager.default.createDirectory(
                atPath: "\(directory.path)/\(folder)", withIntermediateDirectories: false)
        }
        let (backup, identity) = (
            try directory.write("a backup", to: "safe/\(Self.names[0])"), try directory.write("new", to: "identity")
        )
        let notes = try directory.write("mine", to: "notes.txt")
        try staged.begin()
        _ = try directory.write("restored", to: "restoring/identity")
        try staged.complete()
        #expect(try staged.finish())
        #expect(try String(contentsOfFile: identity, encoding: .utf8) == "restored")
        #expect(FileManager.default.fileExists(atPath: backup))
        #expect(!FileManager.default.fileExists(atPath: directory.path + "/blobs"))
        #expect(FileManager.default.fileExists(atPath: notes))
        #expect(try String(contentsOfFile: directory.path + "/before-restore-1/identity", encoding: .utf8) == "new")
        #expect(try !staged.finish())
    }

    @Test(
        "No picture is deleted beside a file that is compressed or cannot be examined", arguments: [nil, "may", "gone"])
    func unknownFile(link: String?) async throws {
        let directory = try TemporaryDirectory()
        let (folder, file) = (BackupPlace(folder: directory.path), directory.path + "/may")
        _ = try await folder.save([old]) { _ in [1] }
        _ = try directory.write("0123456789abcdef", to: "may.snapshot.sha256")
        if let link {
            try FileManager.default.createSymbolicLink(atPath: file, withDestinationPath: link)
        } else {
            try Data([0x1F, 0x8B, 8, 0]).write(to: URL(fileURLWithPath: file))
        }
        let careful = try await folder.deleteUnusedPictures()
        #expect(careful.deleted == 0 && Array(careful.damaged.keys) == ["may"])
        try FileManager.default.removeItem(atPath: file)
        #expect(try await folder.deleteUnusedPictures().deleted == 1)
    }

    @Test(
        "The newer latest state is found whatever the clocks say, and an unreadable one is not absent"
    )
    func olderState() async throws {
        func state(time: UInt64, logIndex: UInt64?) -> [UInt8] {
            var state = LatestState(time: WallTime(milliseconds: time))
            state.logIndex = logIndex
            return state.encoded([1])
        }
        let ascending = [
            state(time: 8, logIndex: nil), state(time: 9, logIndex: nil), state(time: 7, logIndex: 5),
            state(time: 6, logIndex: 6),
        ]
        let directory = try TemporaryDirectory()
        let folder = BackupFolder(path: directory.path)
        for (older, newer) in zip(ascending, ascending.dropFirst()) {
            #expect(LatestStateStamp(older) < LatestStateStamp(newer))
        }
        let loop = directory.path + "/" + BackupPlace.latestState(of: ClusterID(2))
        try FileManager.default.createSymbolicLink(atPath: loop, withDestinationPath: loop)
        await #expect(throws: CLIError.self) { _ = try await folder.content(of: UserDirectories.name(loop), upTo: nil) }
    }
}
