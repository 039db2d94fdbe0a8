import ByteCoding
import Raft
import Simulation
import Testing

@testable import WriteAheadLog

@Suite("Damage to records that nobody needs")
struct NeedlessDamageTests {
    /// Expects that the server of `DamagedLog.long` has lost nothing, and that its log has no damage afterwards.
    private func expectWhole(_ log: DamagedLog, last: UInt64 = 80, _ place: String = "") throws {
        let (_, recovered, report) = try log.server.restart(.nothing)
        #expect(recovered.mayVote && recovered.hardState == DamagedLog.vote, "\(place): \(report.findings)")
        #expect(recovered.snapshot == snapshot(60), "\(place)")
        #expect(
            recovered.entries.filter { $0.index > LogIndex(60) }
                == DamagedLog.entries(1...last).dropFirst(60).map { $0 })
        #expect(try !LogInspection.inspect(testPath, files: log.server.files).isDamaged, "\(place)")
        let again = try log.server.restart(.everything)
        #expect(again.recovered == recovered && again.report.findings == [], "\(place)")
    }

    @Test("a damaged byte costs the vote only if it is in an entry after the snapshot", arguments: 0..<4)
    func everyByte(_ part: Int) throws {
        let vote = HardState(term: Term(2), vote: NodeID(3))
        let entries = (1...7).map { entry($0) } + [entry(8, term: 2)]
        let sound = try DamagedLog { server, log in
            try log.append([write(hardState: DamagedLog.vote, Array(entries[0..<3]))])
            try log.append([write(Array(entries[3..<6]))])
            try server.publish(snapshot(5))
            try log.append([write(snapshot: snapshot(5), keepsTail: true)])
            try log.append([write([entries[6]])])
            try log.append([write(hardState: vote, [entries[7]])])
            try log.append([write(hardState: vote)])
        }
        let records = try sound.records()
        let needed = try (6...8).map { try sound.place(ofEntry: $0).range }
        let offsets = Array(0..<FileHeader.byteCount) + records.dropLast(2).flatMap(\.place.range)
        for offset in offsets where offset % 4 == part {
            let log = try sound.copy()
            log.server.files.rot(records[0].place.file, at: offset, bit: offset / 4 % 8)
            let lost = needed.firstIndex { $0.contains(offset) }.map { $0 + 5 }
            let salvage = try log.salvage()
            #expect(salvage.entries == Array(entries[5..<(lost ?? 8)]), "byte \(offset)")
            #expect((salvage.damage == nil) == (lost == nil), "byte \(offset)")
            let recovered = try log.server.open().recovered
            #expect(recovered.mayVote == (lost == nil) && recovered.hardState.term == vote.term, "byte \(offset)")
            guard lost == nil else { continue }
            #expect(recovered.hardState == vote, "byte \(offset)")
            #expect(recovered.entries == entries.filter { $0.index > recovered.snapshot.index }, "byte \(offset)")
        }
    }

    @Test("a covered segment may be missing, cut short, erased or unreadable", arguments: [60, 80] as [UInt64])
    func segments(last: UInt64) throws {
        let sound = try DamagedLog.long(last: last)
        let needed = try #require(
            try sound.records().last { $0.record.kind == "snapshot mark" && $0.record.index == 0 })
        let covered = try sound.server.segmentNames.filter { testPath + "/" + $0 < needed.place.file }
        try #require(covered.count >= 3)
        for name in covered {
            let (file, bytes) = (testPath + "/" + name, try sound.server.contents(name))
            for fault in ["missing", "cut short", "empty", "erased", "unreadable", "unreadable header"] {
                let log = try sound.copy()
                switch fault {
                case "missing": try log.remove(file)
                case "cut short": try log.server.replace(name, Array(bytes.prefix(6_000)))
                case "empty": try log.server.replace(name, [])
                case "erased": try log.erase((file, bytes.indices))
                default: log.server.files.makeUnreadable(file, at: fault == "unreadable" ? 9_000 : 0)
                }
                #expect(try log.salvage().damage == nil, "\(name) is \(fault)")
                try expectWhole(log, last: last, "\(name) is \(fault)")
            }
        }
    }

    @Test("the last entries before a snapshot may be lost although no entry follows")
    func idleServer() throws {
        let log = try DamagedLog.long(last: 60)
        for place in try [59, 60].map(log.place) { try log.erase(place) }
        try expectWhole(log, last: 60)
    }

    @Test("the snapshot's mark may be lost with the entries before it")
    func lostMark() throws {
        let log = try DamagedLog.long()
        let marks = try log.records().filter { $0.record.kind == "snapshot mark" && $0.record.index == 60 }
        for place in try marks.map(\.place) + [log.place(ofEntry: 60)] { try log.erase(place) }
        try expectWhole(log)
    }

    @Test("a single server whose last batches are erased uses the snapshot that has their entries")
    func erasedEnd() throws {
        let snapshots = [2, 5].map { snapshot($0, members: [testNode.rawValue]) }
        let log = try DamagedLog { server, log in
            for (snapshot, indices) in zip(snapshots, [1...3, 4...5] as [ClosedRange<UInt64>]) {
                try log.append([write(DamagedLog.entries(indices))])
                try server.publish(snapshot)
                try log.append([write(snapshot: snapshot, keepsTail: true)])
            }
        }
        for lost in try log.records() where lost.record.batch > 2 { try log.erase(lost.place) }
        for _ in 0..<2 {
            let recovered = try log.server.restart().recovered
            #expect(recovered.mayVote && recovered.snapshot == snapshots[1] && recovered.entries.isEmpty)
        }
    }

    /// Release 0.4.0 does not state with a mark where the log ends.
    @Test("in a log of 0.4.0, one lost record before the mark is needless only if it cannot be a later entry")
    func earlierRelease() throws {
        for (last, lost, mayVote) in [(5, 5...5, true), (6, 6...6, false), (6, 5...6, false)] {
            let log = try DamagedLog { server, log in
                try log.append([write(hardState: DamagedLog.vote, DamagedLog.entries(1...UInt64(last)))])
                try server.publish(snapshot(5))
            }
            let end = try #require(try log.records().last).place
            var encoder = BatchEncoder()
            let identity = LogIdentity(cluster: testCluster, node: testNode, name: "s1", secret: log.server.secret)
            encoder.begin(batch: 2, salt: SegmentHeader.salt(identity, id: 1))
            encoder.add(write(hardState: DamagedLog.vote, snapshot: snapshot(5), keepsTail: true))
            encoder.commit()
            try log.server.files.open(end.file, .update).write(encoder.bytes, at: UInt64(end.range.upperBound))
            for place in try lost.map({ try log.place(ofEntry: UInt64($0)) }) { try log.erase(place) }
            let recovered = try log.server.open().recovered
            #expect(recovered.mayVote == mayVote && recovered.snapshot == snapshot(5), "\(lost) of \(last)")
        }
    }

    @Test("entries that lost records have replaced do not come back")
    func lostTruncation() throws {
        let log = try DamagedLog { _, log in
            try log.append([write(hardState: DamagedLog.vote, DamagedLog.entries(1...5))])
            try log.append([write(hardState: HardState(term: Term(2)), truncateFrom: 5, [entry(5, term: 2)])])
            try log.append([write([entry(6, term: 2)])])
        }
        for lost in try log.records() where lost.record.batch == 2 { try log.erase(lost.place) }
        #expect(try log.salvage().entries.count == 5)
        #expect(try !log.server.open().recovered.mayVote)
    }

    @Test("a vote that no later batch repeats is needed")
    func lostVote() throws {
        let log = try DamagedLog { _, log in
            try log.append([write(hardState: HardState(term: Term(1)), [entry(1)])])
            try log.append([write(hardState: DamagedLog.vote)])
            try log.append([write([entry(2)])])
        }
        let records = try log.records()
        try log.erase(try #require(records.first { $0.record.batch == 2 }).place)
        // The last batch is unfinished.
        try log.erase(try #require(records.last).place)
        #expect(try !log.server.open().recovered.mayVote)
    }

    @Test("a needed place that the disk cannot read ends the opening, also after needless damage")
    func unreadable() throws {
        let log = try DamagedLog.long()
        let needed = try log.place(ofEntry: 78)
        try log.rot(entry: 3)
        log.server.files.makeUnreadable(needed.file, at: UInt64(needed.range.lowerBound))
        let names = try log.server.names
        let error = #expect(throws: LogError.self) { try log.server.open() }
        #expect(error?.description.contains("No data was changed") == true)
        #expect(try log.server.names == names)
    }

    @Test("a process that ends at any step of dropping the damage loses nothing")
    func crashWhileRewriting() throws {
        let damaged = try DamagedLog.long()
        try damaged.rot(entry: 30)
        let model = try damaged.copy()
        let first = model.server.files.changeCount
        #expect(try model.server.open().report.findings.map(\.description).joined().contains("nothing is lost"))
        for step in 0..<(model.server.files.changeCount - first) {
            for loss in SimulatedFileSystem.CrashLoss.allCases {
                let log = try damaged.copy(seed: UInt64(step) + 1)
                log.server.files.endProcess(after: step)
                #expect(throws: (any Error).self) { try log.server.open() }
                log.server.files.crash(loss)
                try expectWhole(log, "step \(step), \(loss)")
            }
        }
    }

    @Test("without room for a copy, the log goes on beside the damage")
    func fullDisk() throws {
        let log = try DamagedLog.long()
        try log.rot(entry: 30)
        log.server.files.setCapacity(log.server.files.usedBytes + 1_000)
        try log.server.open().log.append([write(DamagedLog.entries(81...81))])
        let inspection = try LogInspection.inspect(testPath, files: log.server.files)
        #expect(inspection.isDamaged && inspection.isDamageNeedless && inspection.lastIndex == LogIndex(81))
        log.server.files.setCapacity(.max)
        try expectWhole(log, last: 81)
    }

    @Test("a server that votes after random damage has its vote and all entries", arguments: 0..<4)
    func randomHistories(_ part: UInt64) throws {
        var survivals = 0
        for seed in part * 100..<(part + 1) * 100 {
            var history = RaftHistory(seed: seed)
            let log = try DamagedLog(seed: seed) { try history.write(to: $1, of: $0) }
            try history.damage(log)
            let salvage = try log.salvage()
            if salvage.damage == nil {
                #expect(history.ends(with: salvage.entries, after: salvage.snapshot ?? genesis), "seed \(seed)")
            }
            let recovered = try log.server.open().recovered
            guard recovered.mayVote else { continue }
            survivals += 1
            #expect(recovered.hardState == history.hardState, "seed \(seed)")
            #expect(history.ends(with: recovered.entries, after: recovered.snapshot), "seed \(seed)")
        }
        #expect((30..<100).contains(survivals))
    }
}

/// Random writes that obey Raft: only a leader of a later term replaces entries.
private struct RaftHistory {
    private var chance: SplitMix
    private(set) var hardState = HardState(term: Term(1))
    private var marked = genesis
    /// The log from its first entry. Entries that came in a snapshot were never written.
    private var entries: [Entry] = []

    init(seed: UInt64) { chance = SplitMix(seed: seed) }

    private mutating func draw(_ range: Range<Int>) -> Int { Int.random(in: range, using: &chance) }

    private mutating func append(_ count: Int) -> [Entry] {
        for _ in 0..<count {
            entries.append(entry(UInt64(entries.count + 1), term: hardState.term.rawValue, bytes: draw(0..<900)))
        }
        return entries.suffix(count)
    }

    mutating func write(to log: SimulatedLog, of server: Server) throws {
        try log.append([StorageWrite(sequence: .zero, hardState: hardState)])
        for _ in 0..<draw(5..<60) {
            var next = StorageWrite(sequence: .zero)
            let (kind, covered) = (draw(0..<12), Int(marked.index.rawValue))
            if kind < 3 {
                hardState = HardState(term: hardState.term.next, vote: NodeID(UInt64(draw(1..<4))))
                next.hardState = hardState
            }
            if kind < 2 { entries.removeLast(draw(0..<entries.count - covered + 1)) }
            if kind == 0 { next.truncateFrom = LogIndex(UInt64(entries.count + 1)) }
            if kind == 1 { next.snapshot = append(draw(1..<4)).last.map(Self.snapshot) }
            if kind > 9, entries.count > covered {
                (next.snapshot, next.keepsTail) = (Self.snapshot(entries[draw(covered..<entries.count)]), true)
            }
            if let snapshot = next.snapshot {
                try server.publish(snapshot, bytes: 100)
                marked = snapshot
            }
            next.entries = append(draw(0..<3))
            try log.append([next])
        }
        try log.append([StorageWrite(sequence: .zero, hardState: hardState)])
    }

    private static func snapshot(_ last: Entry) -> SnapshotMetadata {
        WriteAheadLogTests.snapshot(last.index.rawValue, term: last.term.rawValue)
    }

    /// Erases runs of records and the headers of segments. It spares the last batch, whose loss looks like an unfinished write.
    mutating func damage(_ log: DamagedLog) throws {
        let all = try log.records()
        let places = all.filter { $0.record.batch != all.last?.record.batch }.map(\.place)
        for _ in 0..<draw(1..<4) {
            let first = max(draw(0..<places.count), draw(0..<places.count))
            for place in places[first...].prefix([1, 1, 2, 3, 8][draw(0..<5)]) { try log.erase(place) }
            if draw(0..<5) == 0 { try log.erase((places[first].file, 0..<8)) }
        }
    }

    func ends(with found: [Entry], after snapshot: SnapshotMetadata) -> Bool {
        let covered = Int(snapshot.index.rawValue)
        return covered <= entries.count && found.filter { $0.index > snapshot.index } == Array(entries[covered...])
    }
}
