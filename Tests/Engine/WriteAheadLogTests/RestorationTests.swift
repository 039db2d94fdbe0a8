import Raft
import Simulation
import Testing

@testable import WriteAheadLog

@Suite("Restoring a saved snapshot")
struct RestorationTests {
    private let saved = snapshot(40, term: 3)
    private let cluster = ClusterID(0x5A4ED)
    private let own = member(17)
    private let now: UInt64 = 1_700_000_000_000
    /// The index at which the restored log continues.
    private var beginning: LogIndex { LogIndex(now << 8) }

    /// A disk with nothing but a backup.
    private func disk(_ seed: UInt64 = 1) throws -> Server {
        let maker = Server()
        _ = try maker.directory()
        try maker.publish(saved, bytes: 300_000)
        let backup = try maker.contents(SnapshotPlace(index: saved.index, term: saved.term).fileName)
        let server = Server(seed: seed, options: tinyOptions)
        try server.files.createDirectory("backups")
        let file = try server.files.open("backups/s", .create)
        try file.write(backup, at: 0)
        try file.syncData()
        try server.files.syncDirectory("backups")
        return server
    }

    private func restore(_ server: Server, later: [UInt8] = [1, 2, 3]) throws {
        try SnapshotRestoration("backups/s", files: server.files).restore(
            to: testPath, cluster: cluster, own: own, at: now, later: later, holder: "pid 1", options: tinyOptions)
    }

    private func start(_ server: Server) throws -> RecoveredLog {
        let directory = try LogDirectory.open(testPath, files: server.files, cluster: cluster, holder: "pid 1")
        defer { directory.close() }
        let store = try SnapshotStore(directory)
        let (log, recovered, _) = try SimulatedLog.open(directory, snapshots: store, options: tinyOptions)
        log.close()
        return recovered
    }

    private func check(_ recovered: RecoveredLog) {
        #expect(recovered.mayVote && recovered.entries.isEmpty)
        #expect(recovered.hardState == HardState(term: Term(4), vote: own.id))
        #expect(recovered.snapshot.index == beginning && recovered.snapshot.term == saved.term)
        #expect(recovered.snapshot.configuration.members == [own])
    }

    @Test("a backup becomes a server of its own, with the state as it was saved")
    func restored() throws {
        let server = try disk()
        #expect(try SnapshotRestoration("backups/s", files: server.files).verify() == saved)
        try restore(server)
        server.files.crash(.everything)
        check(try start(server))
        var reader = try SnapshotReader(
            "data/" + SnapshotPlace(index: beginning, term: saved.term).fileName, place: nil, cluster: cluster,
            files: server.files)
        var payload: [UInt8] = []
        while let chunk = try reader.nextChunk() { payload += chunk }
        #expect(payload == snapshotPayload(saved, bytes: 300_000))
        // Once is enough.
        #expect(throws: SnapshotRestorationError.inUse(path: testPath)) { try restore(server) }
    }

    @Test("a restored directory records the backup's origin, and still opens if that record is damaged")
    func origin() throws {
        let server = try disk()
        let saved = try SnapshotReader("backups/s", place: nil, cluster: nil, files: server.files).cluster
        try restore(server)
        server.files.crash(.everything)
        func origin() throws -> DataOrigin? {
            let directory = try LogDirectory.open(testPath, files: server.files, cluster: cluster, holder: "pid 1")
            defer { directory.close() }
            return directory.origin
        }
        #expect(try origin() == DataOrigin(cluster: saved, time: now, later: [1, 2, 3]))
        // The server works without this file, so damage must not keep it from starting.
        server.files.rot("data/origin", at: 3)
        #expect(try origin() == nil)
    }

    @Test("the origin keeps later data of more than 16 MiB")
    func largeOrigin() throws {
        let server = try disk()
        try restore(server, later: [UInt8](repeating: 7, count: 17 << 20))
        let directory = try LogDirectory.open(testPath, files: server.files, cluster: cluster, holder: "pid 1")
        defer { directory.close() }
        let count = directory.origin?.later.count
        #expect(count == 17 << 20)
    }

    @Test("the log of a new history begins beyond whatever clients may know of an old one")
    func newHistory() {
        // A second later, and behind all that a fast disk has taken meanwhile.
        let first = LogIndex.ofNewHistory(after: saved.index, at: now)
        #expect(LogIndex.ofNewHistory(after: saved.index, at: now + 1_000) > first + 200_000)
        // A clock that is wrong takes nothing back.
        #expect(LogIndex.ofNewHistory(after: first + 7, at: 0) == first + 8)
        #expect(LogIndex.ofNewHistory(after: saved.index, at: .max).rawValue < 1 << 53)
    }

    @Test("moving a log forward shifts all its indexes by the same amount")
    func moved() {
        let log = RecoveredLog(
            hardState: HardState(), snapshot: snapshot(20), entries: [entry(19), entry(20), entry(21)],
            committed: LogIndex(21))
        let moved = log.moved(to: LogIndex(1_020))
        #expect(moved.snapshot.index == LogIndex(1_020) && moved.snapshot.configurationIndex == LogIndex(1_010))
        #expect(moved.entries.map(\.index) == [LogIndex(1_019), LogIndex(1_020), LogIndex(1_021)])
        #expect(moved.committed == LogIndex(1_021))
    }

    @Test("a process that ends at any step leaves a directory that votes only with the whole state in it")
    func crashAtEachStep() throws {
        let whole = try disk()
        let first = whole.files.changeCount
        try restore(whole)
        for step in 0..<(whole.files.changeCount - first) {
            for loss in SimulatedFileSystem.CrashLoss.allCases {
                let server = try disk(UInt64(step) + 1)
                server.files.endProcess(after: step)
                #expect(throws: SnapshotRestorationError.self) { try restore(server) }
                server.files.crash(loss)
                // Or a first start would make it a cluster that is empty.
                if let directory = try? LogDirectory.open(testPath, files: server.files, holder: "pid 1") {
                    #expect(!directory.isInitialised || directory.hasConfiguration || directory.pendingRepair != nil)
                    directory.close()
                }
                guard let recovered = try? start(server), recovered.mayVote else { continue }
                check(recovered)
            }
        }
    }

    @Test("a damaged or a newer backup, and a directory that is not empty, are refused before anything is made")
    func refused() throws {
        let damaged = try disk()
        damaged.files.rot("backups/s", at: 200_000)
        #expect(throws: SnapshotRestorationError.self) { try restore(damaged) }
        #expect(throws: FileSystemError.self) { try damaged.files.list(testPath) }

        let foreign = try disk()
        try foreign.files.createDirectory(testPath)
        _ = try foreign.files.open("data/letters", .create)
        #expect(throws: SnapshotRestorationError.self) { try restore(foreign) }
        #expect(try foreign.files.list(testPath) == ["letters"])
    }
}
