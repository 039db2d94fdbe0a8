import Blobs
@testable import BlogOperations
import Foundation
import Microblog
import Raft
import Synchronization
import Testing
@testable import WriteAheadLog
@testable import starling

@Suite("Backup destinations")
struct BackupPlaceTests {
    private static let names = (1...4).map { "starling-2026-12-2\($0)-030000.snapshot" }
    private let old = BlobID(of: [1])
    private let new = BlobID(of: [2])
    private let history = SiteHistory(of: "\(ClusterID(1))")
    private let bucket = BucketInMemory()
    private var place: BackupPlace { BackupPlace(bucket) }

    @Test("Cleaning up keeps the pictures of a backup that another server makes at the same time")
    func twoServers() async throws {
        bucket.add(Self.names[0], of: history)
        _ = try await place.save([old]) { _ in [1] }
        bucket.meanwhile.withLock { [self] in $0 = { bucket.add(Self.names[1], of: history, pictures: [new]) } }
        #expect(try await place.deleteUnusedPictures().deleted == 1)
        #expect(Array(try await place.pictures().keys) == [new])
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
