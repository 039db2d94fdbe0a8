import ByteCoding
import Raft
import Simulation
import Testing
import TupleFiles
import WriteAheadLog

@testable import TupleSpace

@Suite("Snapshots with a tuple file")
struct StateStoreTests {
    @Test(
        "A small site, and any site below the feature level, has no tuple file",
        arguments: [(10, 1 << 20), (9, 0)] as [(UInt32, Int)])
    func noFile(level: UInt32, kept: Int) throws {
        let site = try TestSite(level: level)
        site.settings.spilledAbove = level < FeatureLevels.disk ? 0 : .max
        for number in 0..<50 { site.post("post \(number)") }
        #expect(try site.snapshot(keeping: kept) == nil)
        try site.restart()
        #expect(try site.files.list("data").allSatisfy { !$0.hasPrefix("tuples-") })
        #expect(site.machine.count() == .count(50))
    }

    @Test("A thin snapshot is neither sent nor restored; its full copy is the snapshot of a server without a file")
    func fullCopies() throws {
        let site = try TestSite()
        for number in 0..<50 { site.post("post \(number)") }
        try site.moveAll()
        let place = try #require(site.newest)
        #expect(throws: SnapshotError.self) { try site.store.full(place) }
        var (thin, full) = ([UInt8](), [UInt8]())
        try site.store.snapshots.verify(place) { thin += $0 }
        var tuples = SnapshotTuples(of: "blog")
        let error = #expect(throws: (any Error).self) { try tuples.consume(thin) { _ in } }
        #expect("\(error!)".contains("starling operator snapshot save"))
        let refusal = #expect(throws: MalformedBytes.self) {
            var restorer = StateMachine.Restorer()
            try thin.withUnsafeBytes { try restorer.consume($0) }
            _ = try restorer.finish()
        }
        #expect(String(describing: refusal).contains("starling operator snapshot save"))

        _ = try site.snapshot(needsFull: true)
        try site.store.full(place).verify(place) { full += $0 }
        #expect(full == site.plain.fullSnapshot)
        for _ in 0..<2 {
            site.post("later")
            _ = try site.snapshot()
        }
        #expect(try site.files.list("data").allSatisfy { !$0.hasPrefix("full-") })
    }

    @Test("A deleted post leaves the tuple file before it leaves the snapshots, and an edit leaves no former text")
    func deletion() throws {
        let site = try TestSite()
        let ids = (0..<200).map { site.post($0 == 50 ? "regretted" : $0 == 60 ? "misspelled" : "post \($0)") }
        try site.moveAll()
        #expect(try site.files(containing: "regretted").contains { $0.hasPrefix("tuples-") })
        site.send(.takeByID(space: "blog", id: ids[50]))
        site.send(
            .replace(space: "blog", id: ids[60], tuple: Tuple([.string("ann"), .string("topic"), .string("right")])))
        try site.perform(site.snapshot(needsFull: true))
        for text in ["regretted", "misspelled"] {
            #expect(try site.files(containing: text).allSatisfy { !$0.hasPrefix("tuples-") })
        }
        for _ in 0..<3 {
            site.time += Limits.purgeMilliseconds
            site.send(.acknowledge)
            try site.perform(site.snapshot())
        }
        #expect(try site.files(containing: "regretted") + site.files(containing: "misspelled") == [])
        #expect(site.machine.count() == .count(199))
    }

    @Test("A large state moves in steps, and a restart keeps the steps that were finished")
    func steps() throws {
        let site = try TestSite()
        for number in 0..<400 { site.post("post \(number)") }
        var inFile: [Int] = []
        for _ in 0..<4 {
            try site.perform(site.snapshot(step: 1))
            if !inFile.isEmpty { try site.restart(losing: .nothing) }
            while site.machine.hasCopies { site.machine.evict(atMost: 10) }
            inFile.append(site.machine.tuplesInFile)
        }
        #expect(inFile == [101, 176, 232, 274])
    }

    @Test("The file of a state goes once a later snapshot is marked that does not need it")
    func replacedFile() throws {
        let site = try TestSite()
        site.settings.spilledAbove = 0
        try site.open()
        site.post("first")
        try site.moveAll()
        let (old, marked) = (site.tupleFile, site.metadata.index)
        site.post("second")
        _ = try site.store.write(site.plain.capture(), as: site.metadata, needsFull: true)
        site.machine = try site.store.load(SnapshotPlace(index: site.metadata.index, term: Term(1)))
        #expect(site.machine.wasSpilled && site.machine.tuplesInFile == 2)
        func names() throws -> [String] {
            try site.files.list("data").filter { $0.hasSuffix(".sqlite") }.map { "data/" + $0 }
        }
        try site.store.prune(keeping: [], marked: marked)
        #expect(try names().count == 2)
        try site.store.prune(keeping: [], marked: site.metadata.index)
        #expect(try names().count == 1 && names() != [old])
    }

    @Test("A server that stops frees its state before it prunes, and keeps its tuple file all the same")
    func pruningWithoutState() throws {
        let site = try TestSite()
        for number in 0..<50 { site.post("post \(number)") }
        try site.moveAll()
        let marked = site.metadata.index
        site.machine = StateMachine()
        try site.store.prune(keeping: [], marked: marked)
        try site.restart()
        #expect(site.machine.count() == .count(50))
    }

    @Test(
        "No tuple file goes while the marked snapshot cannot be read", arguments: ["unreadable", "damaged", "missing"])
    func pruningWithoutSnapshot(fault: String) throws {
        let site = try TestSite()
        site.post("first")
        try site.moveAll()
        let place = try #require(site.newest)
        let path = site.store.snapshots.file(place)
        site.machine = StateMachine()
        switch fault {
        case "unreadable": #expect(site.files.makeUnreadable(path, at: 300))
        case "damaged": #expect(site.files.rot(path, at: 300))
        default: try site.files.remove(path)
        }
        #expect(throws: TupleFileError.self) { try site.store.prune(keeping: [], marked: place.index) }
        #expect(try site.files.list("data").count { $0.hasSuffix(".sqlite") } == 1)
    }

    @Test("The name of a snapshot's tuple file is found in pieces of any size", arguments: [1, 2, 5, 13, 100_000])
    func nameInPieces(size: Int) throws {
        let site = try TestSite()
        site.post("first")
        try site.moveAll()
        for isThin in [true, false] {
            var (bytes, finder) = ([UInt8](), TupleFileFinder())
            site.machine.capture().encode(isThin: isThin) { bytes += $0 }
            for start in stride(from: 0, to: bytes.count, by: size) {
                finder.consume(Array(bytes[start...].prefix(size)))
            }
            #expect(finder.name == (isThin ? site.machine.tupleFile!.name : nil))
        }
    }

    @Test("The keys of a tuple file stay the same in every release")
    func keys() {
        var bytes = ByteWriter()
        Tuple([.string("favourite"), .string("ann"), .int(7), .list([.double(0.5)])]).encode(into: &bytes)
        var keys: [UInt64] = []
        #expect(
            FileKeys.forEach(of: FileTuple(id: 1, space: 3, owner: 0, bytes: bytes.bytes), by: .standard) {
                keys.append($0)
            })
        #expect(
            keys == [
                2_871_033_853_586_660_704, 7_021_751_200_982_121_858, 5_319_472_878_048_272_428,
                8_457_470_551_950_443_590, 11_012_534_264_470_118_956,
            ])
        #expect(
            DiskRule.standard.spaces.map { String(decoding: $0, as: UTF8.self) } == [
                "blog", "limited", "media", "relations", "own",
            ])
    }
}
