@testable import BlogIndexing
import ByteCoding
import FileSystems
import Foundation
import IndexRuntime
import Simulation
import Synchronization
import TestIDs
import Testing
import Timeouts
import TupleSpace
import Waiting

@Suite("The containers of the index file")
struct StoredTableTests {
    private static let path = "data/index.sqlite"

    /// Large, so that a few thousand rows need several branches.
    private struct Wide: FlatRow {
        struct Key: FlatKey {
            var number: UInt64
            var padding = InlineArray<40, UInt64>(repeating: 0)

            static func == (one: Self, other: Self) -> Bool { one.number == other.number }
            static func < (one: Self, other: Self) -> Bool { one.number < other.number }
        }

        var key: Key
        var value: Int
    }

    private struct Tables {
        let wide = StoredTable<Wide>()
        let texts = StoredValues<UInt64, String>()
        let lists = StoredLists()
        let total = StoredTotal(0)
    }

    /// The tables of one process. Only one thread at a time uses them.
    private final class Process: @unchecked Sendable {
        let tables = Tables()
        let store: IndexStore
        let ends = Ends()

        final class Ends: Sendable { let reasons = Mutex<[String]>([]) }

        init(_ disk: any FileSystem, blobs: Int = 1) throws {
            let file = IndexFile(path: path, in: disk) { [ends] reason in
                ends.reasons.withLock { $0.append(reason) }
                while true { Thread.sleep(forTimeInterval: 3_600) }
            }
            file.isKept.store(true, ordering: .relaxed)
            store = IndexStore(for: tables, in: file, origin: "", cacheBytes: blobs * ChunkCache.blobBytes)
            if let head = try file.readHead() {
                store.open(try #require(try IndexHead(head, format: IndexStore.format)))
            }
        }

        func save() throws {
            let changes = store.beginSave(isWhole: true)
            try store.cache.file.write(changes)
            store.cache.finish(changes)
        }

        var rows: [UInt64: Int] {
            var rows: [UInt64: Int] = [:]
            tables.wide.forEach { rows[$0.key.number] = $0.value }
            return rows
        }

        func fill(_ numbers: some Sequence<UInt64>, with value: Int) {
            for number in numbers { tables.wide.set(Wide(key: .init(number: number), value: value)) }
        }

        /// Reads all rows on a thread, which never ends if the process does.
        func readOrEnd() async throws -> Result<[UInt64: Int], Ended> {
            let found = Found()
            Thread.detachNewThread { [self] in
                let rows = rows
                found.rows.withLock { $0 = rows }
            }
            return try await eventually("the rows are read, or the process ends") {
                found.rows.withLock { $0.map { .success($0) } }
                    ?? ends.reasons.withLock { $0.first.map { .failure(Ended(reason: $0)) } }
            }
        }

        private final class Found: Sendable { let rows = Mutex<[UInt64: Int]?>(nil) }
    }

    private struct Ended: Error { var reason: String }

    private func newDisk(seed: UInt64 = 1) throws -> SimulatedFileSystem {
        let disk = SimulatedFileSystem(seed: seed)
        try disk.createDirectory("data")
        return disk
    }

    @Test("have the rows of a dictionary through saves, failed saves and restarts", arguments: UInt64(1)...4)
    func compared(seed: UInt64) throws {
        let disk = try newDisk(seed: seed)
        var (random, process) = (SplitMix(seed: seed), try Process(disk))
        var (model, saved) = ([UInt64: Int](), [UInt64: Int]())
        let (steps, highest) = (4_000, seed.isMultiple(of: 2) ? 1_500 : 400 as UInt64)
        for step in 0..<steps {
            let isNext = seed > 2 && Bool.random(using: &random)
            let number = isNext ? UInt64(step / 3) : .random(in: 0...highest, using: &random)
            if Int.random(in: 0..<steps, using: &random) > step * 2 / 3 {
                let former = process.tables.wide.set(Wide(key: .init(number: number), value: step))
                #expect(former?.value == model.updateValue(step, forKey: number))
            } else {
                #expect(process.tables.wide.remove(.init(number: number))?.value == model.removeValue(forKey: number))
            }
            guard step % 100 == 99 else { continue }
            switch Int.random(in: 0..<8, using: &random) {
            case 0:
                (process, model) = (try Process(disk), saved)
            case 1:
                disk.failWrite(after: 3)
                let error = #expect(throws: (any Error).self) { try process.save() }
                #expect(String(describing: error).contains("the simulated disk fails"))
            default:
                try process.save()
                saved = model
                #expect(process.store.cache.blobsInMemory <= 1)
            }
            compare(process.tables.wide, model, upTo: highest, &random)
        }
        for number in model.keys { process.tables.wide.remove(.init(number: number)) }
        try process.save()
        #expect(process.tables.wide.isEmpty && process.store.cache.blobsInMemory == 0)
    }

    private func compare(
        _ table: StoredTable<Wide>, _ model: [UInt64: Int], upTo highest: UInt64, _ random: inout SplitMix
    ) {
        let bounds = (0..<2).map { _ in UInt64.random(in: 0...highest + 20, using: &random) }.sorted()
        let between = model.keys.filter { (bounds[0]...bounds[1]).contains($0) }.sorted()
        let (lower, upper) = (Wide.Key(number: bounds[0]), Wide.Key(number: bounds[1]))
        #expect(table.count == model.count && table.count(from: lower, to: upper) == between.count)
        #expect(table[lower]?.value == model[bounds[0]])
        for isDescending in [false, true] {
            var found: [UInt64] = []
            table.forEach(from: lower, to: upper, descending: isDescending) { row in
                found.append(model[row.key.number] == row.value ? row.key.number : .max)
                return true
            }
            #expect(found == (isDescending ? between.reversed() : between))
        }
    }

    @Test("keep values of any size, lists and totals")
    func others() throws {
        let (disk, texts) = (try newDisk(), [0, 1, 49, 50, 51, 102, 20_000].map { String(repeating: "x", count: $0) })
        let first = try Process(disk)
        for (id, text) in zip(UInt64(0)..., texts.reversed()) { first.tables.texts[id] = text }
        #expect(first.tables.texts[0] == texts.last)
        for (id, text) in zip(UInt64(0)..., texts) { first.tables.texts[id] = text }
        #expect(first.tables.texts[0] == texts.first)
        first.tables.texts[3] = nil
        for id in UInt64(1)...1_000 { first.tables.lists.set(TupleID(id), in: id % 2, isPresent: true) }
        first.tables.lists.set(1_000, in: UInt64(0), isPresent: false)
        first.tables.total.value = 7
        try first.save()
        let second = try Process(disk)
        #expect((0..<8).map { second.tables.texts[$0] } == texts.enumerated().map { $0 == 3 ? nil : $1 } + [nil])
        let even = second.tables.lists.list(UInt64(0))
        #expect(even.count == 499 && even.newest == 998 && even.contains(2) && !even.contains(3))
        #expect(second.tables.lists[UInt64(2)] == nil && second.tables.total.value == 7)
    }

    @Test("end the process instead of missing a row, and remove the file", arguments: ["rot", "error", "lost write"])
    func damage(_ fault: String) async throws {
        let disk = try newDisk()
        let process = try Process(disk)
        process.fill(0..<200, with: 1)
        try process.save()
        #expect(try process.store.cache.file.checkpoint())
        let before = try disk.open(Self.path, .read).readAll()
        process.fill(0..<200, with: 2)
        try process.save()
        #expect(try process.store.cache.file.checkpoint())
        let next = try Process(disk)
        let page = 4_096 * 10
        switch fault {
        case "rot": #expect(disk.rot(Self.path, at: page + 2_000))
        case "error": #expect(disk.makeUnreadable(Self.path, at: UInt64(page)))
        default: try disk.open(Self.path, .update).write(Array(before[page..<page + 4_096]), at: UInt64(page))
        }
        guard case .failure(let end) = try await next.readOrEnd() else {
            Issue.record("all rows were read")
            return
        }
        #expect(end.reason.contains(Self.path) && end.reason.contains("the next start rebuilds it"))
        #expect(try disk.list("data").isEmpty)
    }

    @Test("stay readable on a full disk, and are saved when there is room again")
    func fullDisk() async throws {
        let disk = try newDisk()
        let process = try Process(disk)
        process.fill(0..<200, with: 1)
        try process.save()
        disk.setCapacity(1)
        process.fill(200..<400, with: 2)
        let error = #expect(throws: (any Error).self) { try process.save() }
        #expect(String(describing: error).contains("the simulated disk is full"))
        #expect(try await process.readOrEnd().get().count == 400)
        disk.setCapacity(.max)
        try process.save()
        #expect(try Process(disk).rows == process.rows)
    }

    @Test("use SipHash-2-4")
    func hash() {
        let hash = StoredHash(key: .init(low: 0x0706_0504_0302_0100, high: 0x0f0e_0d0c_0b0a_0908))
        #expect(Array(UInt8(0)..<15).withUnsafeBytes(hash.of) == 0xa129_ca61_49be_45e5)
        #expect(hash.of(equal: "Caf\u{E9}") == hash.of(equal: "Cafe\u{301}"))
    }

    @Test("let readers pass a reader that waits for the disk, and make writers wait for it")
    func lock() async throws {
        final class Steps: Sendable { let all = Mutex<[String]>([]) }
        let (lock, steps, disk) = (IndexLock(), Steps(), DispatchSemaphore(value: 0))
        @Sendable func note(_ step: String) { steps.all.withLock { $0.append(step) } }
        Thread.detachNewThread {
            lock.reading {
                lock.steppingAside {
                    note("waits")
                    disk.wait()
                }
                note("has read")
            }
        }
        try await eventually("the first reader waits") { steps.all.withLock { $0 == ["waits"] } }
        lock.reading { note("passes") }
        async let writer: Void = lock.writingSoon { note("writes") }
        await Task.pause(for: .milliseconds(10))
        disk.signal()
        await writer
        #expect(steps.all.withLock { $0 } == ["waits", "passes", "has read", "writes"])
    }
}
