import Raft
import Simulation
import Testing

@testable import WriteAheadLog

/// The storage side of the scenarios in the design: what stands on the disk after each.
@Suite("Scenarios of storage")
struct ScenarioTests {
    private func seeds(_ count: Int) -> [UInt64] { (1...UInt64(count)).map { $0 } }

    @Test("Scenario 1: an entry whose append has returned survives a crash")
    func acknowledgedBeforeSync() throws {
        for seed in seeds(100) {
            let server = Server(seed: seed)
            let (log, _, _) = try server.open()
            for index in 1...5 { try log.append([write([entry(UInt64(index), bytes: 700)])]) }
            #expect(try server.restart(.everything).recovered.entries.count == 5)
        }
    }

    @Test("Scenario 2: a crash between a snapshot and its mark in the log neither skips nor repeats an entry")
    func crashBetweenSnapshotAndMark() throws {
        let server = Server()
        let (log, _, _) = try server.open()
        try log.append([write((1...10).map { entry($0) })])
        try server.publish(snapshot(6))
        let recovered = try server.restart(.everything).recovered
        // The log's mark says where the state begins; the file that nobody marked is not in force.
        #expect(recovered.snapshot == genesis)
        #expect(recovered.entries.map(\.index.rawValue) == Array(1...10))
    }

    @Test("Scenario 3: a directory sync that fails poisons the log before an entry counts")
    func segmentDirectorySyncFails() throws {
        let server = Server()
        let (log, _, _) = try server.open()
        var acknowledged: UInt64 = 0
        try log.prepareNextSegment()
        server.files.failNextDirectorySync()
        #expect(throws: LogError.self) {
            for index in 1...40 {
                try log.append([write([entry(UInt64(index), bytes: 5000)])])
                acknowledged = UInt64(index)
            }
        }
        #expect(acknowledged > 5)
        #expect(log.poison != nil)
        #expect(try server.restart().recovered.entries.count >= Int(acknowledged))
    }

    @Test("Scenario 6: an entry never outlives the term that was stored with it or before it")
    func entryWithoutItsTerm() throws {
        var survivals: Set<Int> = []
        for seed in seeds(200) {
            let server = Server(seed: seed)
            let (log, _, _) = try server.open()
            try log.append([write(hardState: HardState(term: Term(1)), [entry(1)])])
            server.files.failNextSync()
            #expect(throws: LogError.self) {
                try log.append([
                    write(hardState: HardState(term: Term(7), vote: NodeID(2)), [entry(2, term: 7, bytes: 3000)])
                ])
            }
            let recovered = try server.restart().recovered
            let survived = recovered.entries.count == 2
            #expect(recovered.hardState.term == Term(survived ? 7 : 1))
            survivals.insert(recovered.entries.count)
        }
        #expect(survivals == [1, 2])
    }

    @Test("Scenario 16: a stored vote survives any crash, and a failed write leaves the old vote or the new one")
    func voteIsThere() throws {
        for seed in seeds(60) {
            let server = Server(seed: seed, options: tinyOptions)
            var (log, _, _) = try server.open()
            var voted = HardState()
            for term in 1...6 as ClosedRange<UInt64> {
                let next = HardState(term: Term(term), vote: NodeID(term % 3 + 1))
                if (seed + term) % 4 == 0 { server.files.failNextSync() }
                let isTold =
                    (try? log.append([write(hardState: next, term == 3 ? [entry(1, bytes: 9000)] : [])])) != nil
                if isTold { voted = next }
                guard !isTold || term % 2 == 0 else { continue }
                let (again, recovered, _) = try server.restart()
                #expect(recovered.hardState == voted || (!isTold && recovered.hardState == next))
                if term == 3, recovered.entries.isEmpty { break }
                (log, voted) = (again, recovered.hardState)
            }
        }
    }

    @Test("Scenario 23: two compactions in a row keep term, vote and membership")
    func compactions() throws {
        let server = Server()
        var (log, _, _) = try server.open()
        let state = HardState(term: Term(5), vote: NodeID(3))
        try log.append([write(hardState: state)])
        var index: UInt64 = 0
        var newest = genesis
        for round in 1...3 {
            for _ in 0..<100 {
                index += 1
                try log.append([write([entry(index, term: 5, bytes: 1500)])])
            }
            newest = snapshot(index - 10, term: 5, members: [UInt64(round), 7])
            try server.publish(newest)
            try log.append([write(snapshot: newest, keepsTail: true)])
            #expect(try log.compact(before: LogIndex(index - 20)) > 0)
            let (reopened, recovered, report) = try server.restart()
            log = reopened
            #expect(report.findings == [])
            #expect(recovered.snapshot == newest)
            #expect(recovered.hardState == state)
            #expect(recovered.entries.last?.index == LogIndex(index))
            let first = try #require(recovered.entries.first)
            #expect(first.index <= LogIndex(index - 20))
        }
        let segments = log.segments.count
        #expect(try log.compact(before: LogIndex(index)) == 0 || log.segments.count < segments)
    }

    @Test("Scenario 26: a failed write is final too, wherever it happens", arguments: 0..<6)
    func failedWrite(_ after: Int) throws {
        for seed in seeds(20) {
            let server = Server(seed: seed)
            let (log, _, _) = try server.open()
            server.files.failWrite(after: after)
            var acknowledged = 0
            #expect(throws: LogError.self) {
                for index in 1...50 {
                    try log.append([write([entry(UInt64(index), bytes: 9000)])])
                    acknowledged = index
                }
            }
            #expect(log.poison != nil)
            #expect(throws: LogError.self) { try log.append([write(hardState: HardState(term: Term(9)))]) }
            let recovered = try server.restart().recovered
            #expect(recovered.entries.count >= acknowledged && recovered.entries.count <= acknowledged + 1)
        }
    }

    @Test("Scenario 29: an older snapshot replaces a damaged newest one if the log has all entries since then")
    func olderSnapshot() throws {
        let server = Server()
        let (log, _, _) = try server.open()
        for index in 1...150 { try log.append([write([entry(UInt64(index), bytes: 1000)])]) }
        for place in [100, 140] {
            try server.publish(snapshot(UInt64(place)))
            try log.append([write(snapshot: snapshot(UInt64(place)), keepsTail: true)])
        }
        try log.compact(before: LogIndex(90))
        log.close()
        server.files.crash(.nothing)
        server.files.rot("data/" + SnapshotPlace(index: LogIndex(140), term: Term(1)).fileName, at: 200)
        var read: [(place: SnapshotPlace, payload: [UInt8])] = []
        let (_, recovered, report) = try server.open { place, chunk in
            if let chunk { read[read.count - 1].payload += chunk } else { read.append((place, [])) }
        }
        #expect(recovered.mayVote)
        #expect(recovered.snapshot == snapshot(100))
        // The chosen snapshot is read last, so a reader that builds a state ends with that one.
        #expect(read.first?.place.index == LogIndex(140))
        #expect(read.last?.place.index == LogIndex(100))
        #expect(read.last?.payload == snapshotPayload(snapshot(100), bytes: 1000))
        #expect(recovered.entries.last?.index == LogIndex(150))
        #expect(recovered.entries.first.map { $0.index <= LogIndex(101) } == true)
        #expect(report.findings.contains(.snapshotReplaced(wanted: LogIndex(140), used: LogIndex(100))))
        #expect(try server.restart().recovered.snapshot == snapshot(100))
    }

    @Test("a received snapshot replaces the log, and keeps or drops the log's tail")
    func installed() throws {
        for keepsTail in [true, false] {
            let server = Server()
            let (log, _, _) = try server.open()
            try log.append([write((1...10).map { entry($0) })])
            let metadata = snapshot(8)
            try server.publish(metadata)
            try log.append([write(snapshot: metadata, keepsTail: keepsTail)])
            let next: UInt64 = keepsTail ? 11 : 9
            try log.append([write([entry(next, term: 2)])])
            let recovered = try server.restart().recovered
            #expect(recovered.snapshot == metadata)
            #expect(recovered.entries.map(\.index.rawValue) == (keepsTail ? Array(1...11) : [9]))
        }
    }
}
