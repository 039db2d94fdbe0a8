import ByteCoding
import HexCoding
import Raft
import Simulation
import Testing

@testable import WriteAheadLog

@Suite("Recovery from the permanent loss of a majority")
struct OfflineRecoveryTests {
    typealias Recovery = OfflineRecovery<SimulatedFileSystem>

    static let newCluster = ClusterID(0xBEEF)

    /// Server 1 of three, with a snapshot at 20 and entries to 40, and a process that has just been killed.
    private func survivor(_ seed: UInt64 = 1, options: LogOptions = tinyOptions) throws -> Server {
        var server = Server(seed: seed, options: options)
        server.node = NodeID(1)
        server.secret = 77
        let (log, _, _) = try server.open()
        try log.append([write(hardState: HardState(term: Term(7), vote: NodeID(2)))])
        for index in 1...40 { try log.append([write([entry(UInt64(index), term: 6, bytes: 700)])]) }
        try server.publish(snapshot(20, term: 6))
        try log.append([write(snapshot: snapshot(20, term: 6), keepsTail: true)])
        try log.compact(before: LogIndex(15))
        server.files.crash(.everything)
        return server
    }

    private func recovery(_ server: Server) throws -> Recovery {
        try Recovery(testPath, files: server.files, holder: "pid 5", options: server.options)
    }

    private struct State: Equatable {
        var cluster: ClusterID?
        var recovered: RecoveredLog
        var findings: [OpenReport.Finding]
    }

    /// The state that a server finds when it starts in the directory, whichever cluster that belongs to.
    private func start(_ server: Server) throws -> State {
        let directory = try LogDirectory.open(testPath, files: server.files, holder: "pid 1")
        let store = try SnapshotStore(directory)
        let (log, recovered, report) = try SimulatedLog.open(directory, snapshots: store, options: server.options)
        if recovered.snapshot.index > .zero {
            try store.verify(SnapshotPlace(index: recovered.snapshot.index, term: recovered.snapshot.term))
        }
        log.close()
        directory.close()
        return State(cluster: directory.identity?.cluster, recovered: recovered, findings: report.findings)
    }

    private func checkNew(_ state: State, before: State, cluster: ClusterID = newCluster) {
        #expect(state.cluster == cluster)
        #expect(state.recovered.mayVote)
        #expect(state.recovered.snapshot == before.recovered.snapshot)
        #expect(state.recovered.entries.dropLast() == before.recovered.entries[...])
        let change = state.recovered.entries.last
        #expect(change?.index == LogIndex(41))
        #expect(change?.term == Term(8))
        #expect(change.flatMap { Configuration(payload: $0.payload) } == Configuration(members: [member(1)]))
        #expect(state.recovered.hardState == HardState(term: Term(8), vote: NodeID(1)))
        #expect(state.findings == [])
    }

    @Test("the survivor keeps its data, and becomes the only voter of a new cluster in a higher term")
    func recover() throws {
        let server = try survivor()
        let before = try start(server)
        let recovery = try recovery(server)
        #expect(recovery.survey.lastIndex == LogIndex(40))
        #expect(recovery.survey.lastTerm == Term(6))
        #expect(recovery.survey.hardState.term == Term(7))
        #expect(recovery.survey.own == member(1))
        #expect(!recovery.survey.isAlone)
        let former = recovery.survey.identity.cluster
        #expect(try recovery.perform(newCluster: Self.newCluster) == member(1))
        recovery.close()
        server.files.crash(.everything)
        checkNew(try start(server), before: before)
        let recovered = try LogDirectory.open(testPath, files: server.files, holder: "pid 1")
        #expect(recovered.origin?.cluster == former)
        recovered.close()

        // The replaced files are kept, and nothing else is left over.
        let names = try server.names
        #expect(names.contains("before-" + Hex.encode(testCluster.rawValue) + "-" + FileNames.segment(1)) == false)
        #expect(names.contains { $0.hasPrefix("before-" + Hex.encode(testCluster.rawValue) + "-segment-") })
        #expect(names.contains("before-" + Hex.encode(testCluster.rawValue) + "-identity"))
        #expect(!names.contains { $0.hasPrefix(FileNames.stagedPrefix) || $0 == FileNames.recovery })

        // The lost members' cluster is refused, and the log goes on.
        #expect(throws: LogDirectoryError.self) {
            _ = try LogDirectory.open(testPath, files: server.files, cluster: testCluster, holder: "pid 1")
        }
        let directory = try LogDirectory.open(testPath, files: server.files, cluster: Self.newCluster, holder: "pid 1")
        let (log, _, _) = try SimulatedLog.open(
            directory, snapshots: SnapshotStore(directory), options: server.options)
        for index in 42...90 { try log.append([write([entry(UInt64(index), term: 8, bytes: 700)])]) }
        server.files.crash(.everything)
        #expect(try start(server).recovered.entries.last?.index == LogIndex(90))
    }

    @Test("each recovery has a later origin than the one before, and an unreadable origin is not ignored")
    func renewedOrigin() throws {
        let server = try survivor()
        for (cluster, clock, time) in [(11, 500, 500), (12, 900, 900), (13, 100, 901)] as [(UInt64, UInt64, UInt64)] {
            let recovery = try recovery(server)
            _ = try recovery.perform(newCluster: ClusterID(cluster), history: NewHistory(at: clock, emptyState: []))
            recovery.close()
            let directory = try LogDirectory.open(testPath, files: server.files, holder: "pid 1")
            #expect(directory.origin == DataOrigin(cluster: testCluster, time: time))
            directory.close()
        }
        #expect(server.files.makeUnreadable(testPath + "/origin", at: 0))
        #expect(throws: LogDirectoryError.self) { _ = try start(server) }
    }

    @Test("a process that ends at any step leaves the old state or the new one, and repeating it gives the new one")
    func crashAtEachStep() throws {
        let whole = try survivor()
        let before = try start(whole)
        let opened = try recovery(whole)
        let first = whole.files.changeCount
        _ = try opened.perform(newCluster: Self.newCluster)
        let steps = whole.files.changeCount - first
        #expect(steps > 20)
        var clusters: [ClusterID?] = []
        for step in 0..<steps {
            for loss in SimulatedFileSystem.CrashLoss.allCases {
                let server = try survivor(UInt64(step) + 1)
                let recovery = try recovery(server)
                server.files.endProcess(after: step)
                #expect(throws: OfflineRecoveryError.self) { try recovery.perform(newCluster: Self.newCluster) }
                server.files.crash(loss)
                // The start that finds this out does not live long either.
                server.files.endProcess(after: step % 5)
                _ = try? start(server)
                server.files.crash(loss)
                let after = try start(server)
                clusters.append(after.cluster)
                #expect(try server.names.contains(FileNames.origin) == (after.cluster != testCluster))
                if after.cluster == testCluster {
                    #expect(after.recovered == before.recovered, "step \(step)")
                } else {
                    checkNew(after, before: before)
                }
                #expect(try !server.names.contains { $0.hasPrefix(FileNames.stagedPrefix) })

                let again = try self.recovery(server)
                #expect(again.survey.isAlone == (after.cluster != testCluster))
                guard !again.survey.isAlone else { continue }
                _ = try again.perform(newCluster: ClusterID(0xF00D))
                again.close()
                checkNew(try start(server), before: before, cluster: ClusterID(0xF00D))
            }
        }
        #expect(Set(clusters) == [testCluster, Self.newCluster])
    }

    @Test("the log goes on beyond all positions that clients know", arguments: [true, false])
    func movedOn(hasSnapshot: Bool) throws {
        var server = try survivor()
        if !hasSnapshot {
            server = Server(options: tinyOptions)
            server.node = NodeID(1)
            let (log, _, _) = try server.open()
            for index in 1...9 { try log.append([write([entry(UInt64(index), term: 3)])]) }
            server.files.crash(.everything)
        }
        let before = try start(server).recovered
        let recovery = try recovery(server)
        let history = NewHistory(at: 1_700_000_000_000, emptyState: [1, 2, 3])
        _ = try recovery.perform(newCluster: Self.newCluster, history: history)
        recovery.close()
        server.files.crash(.everything)
        let after = try start(server)
        let beginning = LogIndex(1_700_000_000_000 << 8)
        #expect(after.findings == [] && after.recovered.mayVote)
        #expect(after.recovered.snapshot.index == beginning)
        #expect(after.recovered.snapshot.term == Term(hasSnapshot ? 6 : 3))
        #expect(after.recovered.snapshot.configuration == before.snapshot.configuration)
        #expect(after.recovered.entries.dropLast().map(\.payload) == before.entries.map(\.payload))
        #expect(
            after.recovered.entries.map { $0.index - beginning }
                == before.entries.map { $0.index - before.snapshot.index } + [hasSnapshot ? 21 : 10])

        let directory = try LogDirectory.open(testPath, files: server.files, holder: "pid 1")
        defer { directory.close() }
        var reader = try SnapshotStore(directory).reader(
            SnapshotPlace(index: beginning, term: after.recovered.snapshot.term))
        let chunk = try reader.nextChunk()
        #expect(chunk == (hasSnapshot ? snapshotPayload(before.snapshot, bytes: 1_000) : [1, 2, 3]))
    }

    @Test("a new key replaces the old one")
    func newKey() throws {
        let server = try survivor()
        let recovery = try recovery(server)
        let key = [UInt8](repeating: 0x77, count: 32)
        #expect(try recovery.perform(newCluster: Self.newCluster, publicKey: key).publicKey == key)
        recovery.close()
        let last = try #require(try start(server).recovered.entries.last)
        #expect(Configuration(payload: last.payload)?[NodeID(1)]?.publicKey == key)
    }

    @Test("a survivor whose own log is damaged is told so, and serves what it has left")
    func damagedSurvivor() throws {
        let server = try survivor()
        let name = try #require(try server.segmentNames.last)
        let records = try LogInspection.inspect(testPath, files: server.files).segments.last?.records
        let needed = try #require(records?.first { $0.kind == "entry" && $0.index > 20 })
        server.files.rot("data/" + name, at: needed.offset + 50)
        let damaged = try start(server)
        #expect(!damaged.recovered.mayVote)
        let recovery = try recovery(server)
        #expect(recovery.survey.damage?.contains(name) == true)
        _ = try recovery.perform(newCluster: Self.newCluster)
        recovery.close()
        let after = try start(server)
        #expect(after.recovered.mayVote)
        #expect(after.recovered.entries.dropLast() == damaged.recovered.entries[...])
        #expect(after.recovered.hardState.term == Term(8))
    }

    @Test("a directory in use, an unknown one, a stranger's and an empty one are refused, and nothing is changed")
    func refusals() throws {
        let server = try survivor()
        let running = try server.directory()
        guard
            case .directory(.inUse)? = #expect(
                throws: OfflineRecoveryError.self, performing: { try recovery(server) })
        else {
            Issue.record("it was not refused as in use")
            return
        }
        running.close()

        let nothing = SimulatedFileSystem(seed: 1)
        #expect(throws: OfflineRecoveryError.notInitialised(path: "dota")) {
            _ = try Recovery("dota", files: nothing, holder: "pid 5")
        }
        #expect(throws: FileSystemError.self) { try nothing.list("dota") }

        // testNode is not a member.
        let stranger = Server(options: tinyOptions)
        let (log, _, _) = try stranger.open()
        try log.append([write([entry(1)])])
        stranger.files.crash(.everything)
        let survey = try recovery(stranger)
        #expect(throws: OfflineRecoveryError.notAMember(name: "s1", members: ["s1", "s2", "s3"])) {
            try survey.perform(newCluster: Self.newCluster)
        }
        survey.close()
        #expect(try start(stranger).cluster == testCluster)

        var empty = Server(options: tinyOptions)
        empty.node = NodeID(1)
        _ = try empty.open()
        empty.files.crash(.everything)
        #expect(throws: OfflineRecoveryError.nothingLeft(path: testPath)) {
            try recovery(empty).perform(newCluster: Self.newCluster)
        }
    }

    @Test("a full disk refuses it, and the old state stays")
    func fullDisk() throws {
        let server = try survivor()
        let before = try start(server)
        let recovery = try recovery(server)
        server.files.setCapacity(server.files.usedBytes + 6000)
        #expect(throws: OfflineRecoveryError.self) { try recovery.perform(newCluster: Self.newCluster) }
        recovery.close()
        let after = try start(server)
        #expect(after.cluster == testCluster)
        #expect(after.recovered == before.recovered)
        #expect(try !server.names.contains { $0.hasPrefix(FileNames.stagedPrefix) })
    }

    @Test("a log of many batches' length is carried over whole")
    func longLog() throws {
        var server = Server(options: smallOptions)
        server.node = NodeID(1)
        let (log, _, _) = try server.open()
        for group in 0..<5 {
            try log.append([write((1...100).map { entry(UInt64(group * 100 + $0), bytes: 6000) })])
        }
        server.files.crash(.everything)
        let before = try start(server)
        let recovery = try recovery(server)
        _ = try recovery.perform(newCluster: Self.newCluster)
        recovery.close()
        let after = try start(server)
        #expect(after.recovered.entries.count == 501)
        #expect(after.recovered.entries.dropLast() == before.recovered.entries[...])
    }
}
