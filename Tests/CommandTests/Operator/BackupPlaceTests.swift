import Blobs
@testable import BlogOperations
import Foundation
import Microblog
import Raft
import Synchronization
import Testing
@testable import WriteAheadLog
@testable import starling

/// A place where each backup is only the list of its pictures.
private final class PlaceInMemory: BackupLocation {
    struct State {
        var backups: [String: Set<BlobID>]
        var pictures: Set<BlobID>
        var damaged: Set<String> = []
        /// The backups and pictures that cannot be deleted.
        var locked: Set<String> = []
    }

    let description = "memory"
    let state: Mutex<State>
    let needed: Set<BlobID>
    /// The clusters that made the backups, if it was not cluster 1.
    private let makers: [String: ClusterID]
    /// The action of another server, which runs after this one has listed the backups.
    private let meanwhile: @Sendable (inout State) -> Void

    /// - Parameter needed: the pictures of new backups.
    init(
        _ state: State, needed: Set<BlobID> = [], makers: [String: ClusterID] = [:],
        meanwhile: @escaping @Sendable (inout State) -> Void = { _ in }
    ) {
        self.state = Mutex(state)
        (self.needed, self.makers, self.meanwhile) = (needed, makers, meanwhile)
    }

    var names: [String] { state.withLock { $0.backups.keys.sorted() } }

    func backups() async throws -> [SavedBackup] {
        state.withLock { state in
            defer { meanwhile(&state) }
            return state.backups.keys.sorted().map {
                SavedBackup(name: $0, time: SavedBackup.time(ofName: $0) ?? .epoch, byteCount: 0)
            }
        }
    }
    func save(_ snapshot: String, as name: String) async throws { state.withLock { $0.backups[name] = needed } }
    func fetch(_ name: String, to file: String) async throws {}
    private func requireUnlocked(_ name: String) throws {
        if state.withLock({ $0.locked.contains(name) }) { throw CLIError(.failed, "locked") }
    }
    func delete(_ name: String) async throws {
        try requireUnlocked(name)
        state.withLock { $0.backups[name] = nil }
    }
    func pictures(neededBy name: String) async throws -> Set<BlobID> {
        guard !state.withLock({ $0.damaged.contains(name) }) else { throw CLIError(.failed, "damaged") }
        return state.withLock { $0.backups[name] ?? [] }
    }
    func header(of name: String) async throws -> [UInt8] {
        FileHeader(magic: .snapshot, cluster: makers[name] ?? ClusterID(1), node: NodeID(1)).encoded()
    }
    func lockPictures(onWait: () -> Void) async throws -> PosixLock? { nil }
    func pictures() async throws -> Set<BlobID> { state.withLock { $0.pictures } }
    func whole(_ pictures: Set<BlobID>) async throws -> Set<BlobID> { pictures.intersection(try await self.pictures()) }
    func picture(_ id: BlobID) async throws -> [UInt8]? { nil }
    func save(_ content: [UInt8], as picture: BlobID) async throws {
        _ = state.withLock { $0.pictures.insert(picture) }
    }
    func delete(_ picture: BlobID) async throws {
        try requireUnlocked(picture.description)
        _ = state.withLock { $0.pictures.remove(picture) }
    }
    func latestState(of cluster: ClusterID, upTo count: Int?) async throws -> [UInt8]? { nil }
    func deleteLatestState(of cluster: ClusterID) async throws {}
    func prepareLog() async throws {}
    func logFiles(of history: SiteHistory?, from index: LogIndex) async throws -> [LogFile] { [] }
    func content(of file: LogFile) async throws -> [UInt8]? { nil }
    func save(_ content: [UInt8], as file: LogFile) async throws {}
    func delete(_ file: LogFile) async throws {}
}

@Suite("Backup destinations")
struct BackupPlaceTests {
    private static let names = (1...3).map { "starling-2026-12-2\($0)-030000.snapshot" }
    private let old = BlobID(of: [1])
    private let new = BlobID(of: [2])

    private struct Full: Error {}

    @Test("Locked files neither fail a backup nor keep other old files, and a locked backup keeps its pictures")
    func locked() async throws {
        let unused = Set((10..<30).map { BlobID(of: [$0]) })
        let place = PlaceInMemory(
            .init(
                backups: [Self.names[0]: unused, Self.names[1]: [old]], pictures: unused.union([old, new]),
                locked: [Self.names[1], new.description]))
        let added = try await place.add("", needing: [], as: Self.names[2], .init(kept: 1)) { _ in nil }
        #expect(added.undeleted?.contains("locked") == true)
        #expect(place.names == [Self.names[1], Self.names[2]])
        #expect(try await place.pictures() == [old, new])
    }

    @Test("Earlier backups stay until a new one is complete with its pictures")
    func incomplete() async throws {
        let earlier = Dictionary(uniqueKeysWithValues: Self.names.prefix(2).map { ($0, Set([old])) })
        let place = PlaceInMemory(.init(backups: earlier, pictures: [old]), needed: [new])
        await #expect(throws: Full.self) {
            _ = try await place.add("", needing: place.needed, as: Self.names[2], .init(kept: 2)) { _ in
                #expect(place.names.count == 2, "a stop at this moment would leave a backup without its picture")
                throw Full()
            }
        }
        #expect(place.names == Array(Self.names.prefix(2)))
        let added = try await place.add("", needing: place.needed, as: Self.names[2], .init(kept: 2)) { _ in [2] }
        #expect(place.names == Array(Self.names.suffix(2)) && added.new == 1 && added.missing == 0)
    }

    @Test("A new backup stays, even if a wrong clock once dated others later")
    func wrongClock() async throws {
        let later = Dictionary(uniqueKeysWithValues: Self.names.suffix(2).map { ($0, Set<BlobID>()) })
        let place = PlaceInMemory(.init(backups: later, pictures: []))
        _ = try await place.add("", needing: place.needed, as: Self.names[0], .init(kept: 2)) { _ in nil }
        #expect(place.names == [Self.names[0], Self.names[2]])
    }

    @Test("A cluster deletes its own old backups, and not those of another cluster at the same destination")
    func twoClusters() async throws {
        let earlier = Dictionary(uniqueKeysWithValues: Self.names.prefix(2).map { ($0, Set<BlobID>()) })
        let place = PlaceInMemory(
            .init(backups: earlier, pictures: []), makers: [Self.names[0]: ClusterID(2)])
        _ = try await place.add("", needing: place.needed, as: Self.names[2], .init(kept: 1)) { _ in nil }
        #expect(place.names == [Self.names[0], Self.names[2]])
    }

    @Test("Backups from before a restore rotate, but not those that the former cluster has made since")
    func earlierHistory() async throws {
        let earlier = Dictionary(uniqueKeysWithValues: Self.names.prefix(2).map { ($0, Set<BlobID>()) })
        let place = PlaceInMemory(
            .init(backups: earlier, pictures: []), makers: earlier.mapValues { _ in ClusterID(2) })
        let began = try #require(SavedBackup.time(ofName: Self.names[0])) + .hours(1)
        let rotation = BackupRotation(kept: 1, began: began, formerClusters: ["\(ClusterID(2))"])
        _ = try await place.add("", needing: [], as: Self.names[2], rotation) { _ in nil }
        #expect(place.names == Array(Self.names.suffix(2)))
    }

    @Test("Extra backups replace only each other, and go with the nightly ones of their time")
    func extra() async throws {
        let place = PlaceInMemory(.init(backups: [Self.names[0]: []], pictures: []))
        let night = try #require(SavedBackup.time(ofName: Self.names[0]))
        let extras = (1...3).map { SavedBackup.name(at: night + .hours($0), isExtra: true) }
        for name in extras { _ = try await place.add("", needing: [], as: name, .init(kept: nil)) { _ in nil } }
        _ = try await place.add("", needing: [], as: Self.names[1], .init(kept: 2)) { _ in nil }
        #expect(place.names == [Self.names[0], extras[2], Self.names[1]])
        _ = try await place.add("", needing: [], as: Self.names[2], .init(kept: 2)) { _ in nil }
        #expect(place.names == Array(Self.names.suffix(2)))
    }

    @Test("Cleaning up keeps the pictures of a backup that another server makes at the same time")
    func twoServers() async throws {
        let place = PlaceInMemory(.init(backups: [Self.names[0]: []], pictures: [old])) { [new] state in
            state.backups[Self.names[1]] = [new]
            state.pictures.insert(new)
        }
        #expect(try await place.deleteUnusedPictures().deleted == 1)
        #expect(try await place.pictures() == [new])
    }

    @Test("No picture is deleted while a backup is so damaged that nothing in it can be read")
    func damaged() async throws {
        let directory = try TemporaryDirectory()
        let folder = BackupFolder(path: directory.path)
        try await folder.save([1], as: old)
        let backup = try directory.write("", to: Self.names[0])
        let careful = try await folder.deleteUnusedPictures()
        #expect(careful.deleted == 0 && Array(careful.damaged.keys) == [Self.names[0]])
        try FileManager.default.removeItem(atPath: backup)
        #expect(try await folder.deleteUnusedPictures().deleted == 1)
    }

    @Test("A later backup deletes an old unfinished one, but not one that may still be in progress")
    func unfinished() async throws {
        let directory = try TemporaryDirectory()
        let files = try Self.names.prefix(2).map { try directory.write("half", to: $0 + ".tmp") }
        let next = "starling-2026-12-22-120000.snapshot"
        await #expect(throws: CLIError.self) {
            try await BackupFolder(path: directory.path).save(directory.path + "/none", as: next)
        }
        #expect(files.map { FileManager.default.fileExists(atPath: $0) } == [false, true])
    }

    @Test("Each cluster has its own latest state, so that a trial restore does not spoil the next one")
    func latestStates() async throws {
        let directory = try TemporaryDirectory()
        let folder = BackupFolder(path: directory.path)
        for cluster: UInt8 in [1, 2] {
            let name = BackupFolder.latestState(of: ClusterID(UInt64(cluster)))
            try Data([cluster]).write(to: URL(fileURLWithPath: directory.path + "/" + name))
        }
        #expect(try await folder.latestState(of: ClusterID(1)) == [1])
        #expect(try await folder.latestState(of: ClusterID(3)) == nil)
        #expect(try await folder.backups().isEmpty)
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

    @Test("A damaged backup does not count among those that are kept")
    func rotation() async throws {
        let earlier = Dictionary(uniqueKeysWithValues: Self.names.prefix(2).map { ($0, Set<BlobID>()) })
        let place = PlaceInMemory(.init(backups: earlier, pictures: [], damaged: [Self.names[1]]))
        _ = try await place.add("", needing: place.needed, as: Self.names[2], .init(kept: 2)) { _ in nil }
        #expect(place.names == Self.names)
        let next = "starling-2026-12-24-030000.snapshot"
        _ = try await place.add("", needing: place.needed, as: next, .init(kept: 2)) { _ in nil }
        #expect(place.names == [Self.names[2], next])
    }

    @Test(
        "No picture is deleted beside a file that is compressed or cannot be examined", arguments: [nil, "may", "gone"])
    func unknownFile(link: String?) async throws {
        let directory = try TemporaryDirectory()
        let (folder, file) = (BackupFolder(path: directory.path), directory.path + "/may")
        try await folder.save([1], as: old)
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
        let loop = directory.path + "/" + BackupFolder.latestState(of: ClusterID(2))
        try FileManager.default.createSymbolicLink(atPath: loop, withDestinationPath: loop)
        await #expect(throws: CLIError.self) { _ = try await folder.latestState(of: ClusterID(2)) }
    }
}
