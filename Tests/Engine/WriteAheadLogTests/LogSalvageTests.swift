import Raft
import Simulation
import Testing

@testable import WriteAheadLog

@Suite("The salvage of a damaged log")
struct LogSalvageTests {
    @Test("a lost entry ends the salvage, which counts the intact ones after it")
    func lostEntry() throws {
        let log = try DamagedLog.long()
        for index in [70, 3] as [UInt64] { try log.rot(entry: index) }
        for _ in 0..<2 {
            let salvage = try log.salvage()
            #expect(salvage.snapshot == snapshot(60) && salvage.entries == DamagedLog.entries(61...69))
            #expect(salvage.damage?.contains("after entry 69. That leaves out 10 intact entries") == true)
            // This start gives up all entries after the first damage.
            #expect(try log.server.open().recovered.entries.isEmpty)
        }
    }

    @Test("entries are saved that a start has given up", arguments: [3, 59] as [UInt64])
    func afterEarlierStart(lost: UInt64) throws {
        let log = try DamagedLog.long()
        // Release 0.4.0 ends the log at any damage. This program does so, too, while a needed entry is damaged.
        let needed = try log.place(ofEntry: 80)
        try log.rot(entry: 80)
        try log.rot(entry: lost)
        #expect(try !log.server.open().recovered.mayVote)
        let name = try #require(try log.server.names.first { (testPath + "/" + $0).hasPrefix(needed.file) })
        log.server.files.rot(testPath + "/" + name, at: needed.range.upperBound - 1)
        let salvage = try log.salvage()
        #expect(salvage.snapshot == snapshot(60) && salvage.entries == DamagedLog.entries(61...80))
        #expect(salvage.damage == nil)
    }

    @Test("a log that its peers have repaired further counts, and not the one that was given up")
    func partlyRepaired() throws {
        let log = try DamagedLog.long()
        try log.rot(entry: 70)
        let repaired = (70...72).map { entry($0, term: 2) }
        try log.server.open().log.append([write(hardState: HardState(term: Term(2)), repaired)])
        let salvage = try log.salvage()
        #expect(salvage.entries == DamagedLog.entries(61...69) + repaired)
        #expect(salvage.damage == "an earlier start has found damage in the log")
    }

    @Test("without its snapshot, the log counts up to its first lost entry")
    func lostSnapshot() throws {
        let log = try DamagedLog.long()
        try log.remove(testPath + "/" + SnapshotPlace(index: LogIndex(60), term: Term(1)).fileName)
        #expect(try log.salvage().entries.count == 80 && log.salvage().damage == nil)
        try log.rot(entry: 30)
        let salvage = try log.salvage()
        #expect(salvage.snapshot == nil && salvage.entries == DamagedLog.entries(1...29))
        #expect(salvage.damage?.hasPrefix("the snapshot at log index 60 cannot be used") == true)
    }

    @Test("without any segment, the snapshot is saved")
    func lostLog() throws {
        let log = try DamagedLog.long()
        for name in try log.server.segmentNames { try log.remove(testPath + "/" + name) }
        let salvage = try log.salvage()
        #expect(salvage.snapshot == snapshot(60) && salvage.entries.isEmpty && salvage.damage != nil)
    }
}
