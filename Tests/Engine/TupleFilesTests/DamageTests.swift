import Raft
import Simulation
import Testing
import TupleFiles
import WriteAheadLog

@testable import TupleSpace

@Suite("A tuple file on a bad disk")
struct DamageTests {
    private static let pageBytes = 4_096

    /// The file has pages of every kind: the schema, leaves and inner pages of both tables, overflow pages and free pages.
    private func site() throws -> TestSite {
        let site = try TestSite()
        for number in 0..<300 { site.post("post \(number) " + String(repeating: "x", count: number == 7 ? 9_000 : 20)) }
        let long = site.post(String(repeating: "y", count: 20_000))
        try site.moveAll()
        site.send(.takeByID(space: "blog", id: long))
        try site.moveAll()
        return site
    }

    private func contents(_ site: TestSite, _ suffix: String = "") throws -> [UInt8] {
        try site.files.open(site.tupleFile + suffix, .read).readAll()
    }

    private func replace(_ path: String, by bytes: [UInt8], in site: TestSite) throws {
        let file = try site.files.open(path, .create)
        try file.write(bytes, at: 0)
        try file.syncData()
        try site.files.syncDirectory("data")
    }

    /// Starts again, reads everything in every way, and lets the daily check run.
    /// - Returns: the failure, or nil if all results were right.
    private func problem(_ site: TestSite) throws -> String? {
        do {
            try site.restart(losing: .nothing)
        } catch let error as TupleFileError {
            #expect(error.snapshotProblem != nil, "\(error)")
            return error.description
        }
        let isRight =
            site.machine.count() == site.plain.count()
            && site.machine.comparableSnapshot == site.plain.comparableSnapshot
        site.time += 8 * 86_400_000
        site.send(.acknowledge)
        try? site.perform(site.snapshot())
        #expect(isRight || site.failure != nil)
        return site.failure
    }

    @Test("A flipped byte in any page is named, or the page is free; it never looks like a missing tuple")
    func flippedBytes() throws {
        let pages = try contents(site()).count / Self.pageBytes
        var noticed = 0
        for page in 0..<pages {
            let site = try site()
            #expect(site.files.rot(site.tupleFile, at: page * Self.pageBytes + 1_000 + page))
            guard let problem = try problem(site) else { continue }
            #expect(problem.contains("page \(page + 1) of \(site.tupleFile) is damaged"))
            // The next start checks the whole file.
            #expect(try self.problem(site) == problem)
            noticed += 1
        }
        // Five pages are free, and the log has newer copies of at most two.
        #expect(pages > 15 && noticed >= pages - 7)
    }

    @Test("A marked file is used again once an intact copy is back", arguments: [".damaged", ".unreadable"])
    func intactAgain(mark: String) throws {
        let site = try site()
        let (path, intact) = (site.tupleFile, try contents(site))
        let offset = try #require(intact.firstRange(of: Array("post 200 ".utf8))).lowerBound
        #expect(
            mark == ".damaged" ? site.files.rot(path, at: offset) : site.files.makeUnreadable(path, at: UInt64(offset)))
        #expect(try problem(site) != nil)
        #expect(try site.files.list("data").contains { $0.hasSuffix(mark) })
        #expect(throws: TupleFileError.self) { try site.restart(losing: .nothing) }
        try site.files.remove(path)
        try replace(path, by: intact, in: site)
        #expect(try problem(site) == nil)
        #expect(try !site.files.list("data").contains { $0.hasSuffix(mark) })
    }

    @Test("A damaged full snapshot does not replace the tuple file that later snapshots need")
    func damagedFallback() throws {
        let site = try TestSite()
        site.settings.spilledAbove = 0
        for number in 0..<100 { site.post("post \(number) " + String(repeating: "x", count: 9_000)) }
        try site.perform(site.snapshot())
        let full = try #require(site.newest)
        site.post("later")
        try site.perform(site.snapshot())
        #expect(site.files.rot(site.store.snapshots.file(full), at: Int(try site.store.snapshots.size(full)) - 100))
        try site.open()
        #expect(throws: TupleFileError.self) { try site.store.load(full) }
        #expect(try problem(site) == nil)
    }

    @Test("A file that is cut, missing or an older copy makes its snapshot useless")
    func wholeFile() throws {
        let cut = try site()
        try replace(cut.tupleFile, by: contents(cut).dropLast(Self.pageBytes), in: cut)
        #expect(try problem(cut)?.contains("cut short") == true)

        let missing = try site()
        try missing.files.remove(missing.tupleFile)
        #expect(try problem(missing)?.hasSuffix(".sqlite is missing") == true)

        let old = try site()
        let copies = try ["", "-wal", "-synced"].map { ($0, try contents(old, $0)) }
        old.post("one more")
        try old.moveAll()
        for (suffix, bytes) in copies { try replace(old.tupleFile + suffix, by: bytes, in: old) }
        #expect(try problem(old)?.contains("is an older copy") == true)
    }

    @Test("The snapshot before the newest is used as long as the file has all its rows")
    func olderSnapshot() throws {
        let site = try site()
        let (older, first) = (site.newest, site.post("new"))
        try site.perform(site.snapshot())
        site.newest = older
        #expect(try problem(site) == nil)
        try site.moveAll()
        let needsFirst = site.newest
        site.send(.takeByID(space: "blog", id: first))
        try site.perform(site.snapshot())
        site.newest = needsFirst
        #expect(try problem(site)?.contains("has changed since") == true)
        // Without that check, the replay finds nothing to take.
        site.settings.mutations = .anyTupleFileFits
        try site.restart(losing: .nothing)
        #expect(site.machine.digest != site.plain.digest)
    }

    @Test("A write that the disk has lost is found by the daily check, and enters no full snapshot")
    func lostWrites() throws {
        func changed() throws -> (TestSite, before: [UInt8]) {
            let site = try site()
            let before = try contents(site)
            site.send(
                .takeAll(space: "blog", template: Template([.any, .any, .prefix("post 10")]), page: Page(limit: 3)))
            try site.moveAll()
            return (site, before)
        }
        let (sample, before) = try changed()
        let after = try contents(sample)
        let pages = stride(from: 0, to: before.count, by: Self.pageBytes).map { $0..<$0 + Self.pageBytes }
        var (bySnapshot, byCheck) = (0, 0)
        for page in pages where before[page] != after[page] {
            let (site, _) = try changed()
            let file = try site.files.open(site.tupleFile, .update)
            try file.write(Array(before[page]), at: UInt64(page.lowerBound))
            // Pages that release 0.3.0 has written have no sums, which would reveal the loss earlier.
            try site.files.open(site.tupleFile + "-synced", .update).write([UInt8](repeating: 0, count: 512), at: 512)
            try site.restart(losing: .nothing)
            if (try? site.snapshot(needsFull: true)) == nil, site.failure != nil {
                bySnapshot += 1
                #expect(try site.files.list("data").allSatisfy { !$0.hasPrefix("full-") })
            } else if try problem(site)?.contains("a write that the disk has lost") == true {
                byCheck += 1
            }
        }
        #expect(bySnapshot > 0 && byCheck > 0)
    }

    @Test("On a nearly full disk, tuples stay in memory, and move once there is room")
    func fullDisk() throws {
        let site = try site()
        site.post("one more")
        let move = try site.snapshot()
        site.files.setCapacity(try (1 << 30) - site.files.freeBytes(at: "data") + 2_000)
        let error = #expect(throws: TupleFileError.self) { try site.perform(move) }
        #expect(error?.description.contains("MiB free, and the next step needs") == true)
        #expect(site.failure == nil && site.machine.count() == .count(301))
        site.files.setCapacity(1 << 30)
        try site.moveAll()
        #expect(site.machine.tuplesInFile == 301)
    }

    @Test("A move uses smaller transactions if a large one might not fit")
    func smallTransactions() throws {
        let site = try site()
        for number in 0..<100 { site.post("more \(number)") }
        let move = try site.snapshot()
        site.files.setCapacity(try (1 << 30) - site.files.freeBytes(at: "data") + 170_000)
        try site.perform(move)
        while site.machine.hasCopies { site.machine.evict(atMost: 1_000) }
        #expect(site.machine.tuplesInFile == 400)
        site.files.setCapacity(1 << 30)
        #expect(try problem(site) == nil)
    }

    @Test("A full snapshot leaves room for the log")
    func roomForTheLog() throws {
        let site = try site()
        site.settings.freeBytesKept = try site.files.freeBytes(at: "data") - 10_000
        try site.restart(losing: .nothing)
        let error = #expect(throws: TupleFileError.self) { try site.snapshot(needsFull: true) }
        #expect(error?.description.contains("MiB free") == true)
        #expect(try site.files.list("data").allSatisfy { !$0.contains("full-") })
        _ = try site.snapshot()
    }

    @Test("A received snapshot takes the place of the old tuple file if there is no room for both")
    func roomForOneFile() throws {
        let site = try site()
        site.post("one more")
        _ = try site.store.write(site.plain.capture(), as: site.metadata, needsFull: true)
        let place = SnapshotPlace(index: site.metadata.index, term: Term(1))
        site.settings.spilledAbove = 0
        site.settings.freeBytesKept = try site.files.freeBytes(at: "data") - UInt64(contents(site).count) * 2
        try site.open()
        #expect(throws: TupleFileError.self) { try site.store.load(place) }
        #expect(try site.store.loadInPlaceOfOthers(place).count() == .count(301))
        #expect(try site.files.list("data").count { $0.hasSuffix(".sqlite") } == 1)
    }

    @Test("A power cut at any write of a move loses nothing, and the next move finishes the work")
    func powerCuts() throws {
        var isFinished = false
        for writes in 0... where !isFinished {
            let site = try TestSite(seed: UInt64(writes))
            site.settings.rowsPerCommit = 4
            try site.open()
            let ids = (0..<8).map { site.post("old \($0)") }
            try site.moveAll()
            site.send(.takeByID(space: "blog", id: ids[1]))
            site.send(
                .replace(
                    space: "blog", id: ids[2], tuple: Tuple([.string("ann"), .string("topic"), .string("edited")])))
            let new = (0..<6).map { site.post("new \($0)") }
            let move = try site.snapshot()
            site.files.endProcess(after: writes)
            isFinished = (try? site.perform(move)) != nil
            try site.restart()
            #expect(site.machine.comparableSnapshot == site.plain.comparableSnapshot, "after \(writes) writes")
            site.send(.takeByID(space: "blog", id: new[0]))
            try site.moveAll()
            #expect(site.machine.count() == .count(12) && site.machine.tuplesInFile == 12, "after \(writes) writes")
            #expect(try site.files(containing: "new 0").allSatisfy { $0.hasPrefix("snapshot-") })
            if isFinished { break }
        }
    }
}
