import FileSystems
import Simulation
import TestPlan
import Testing

@testable import Storage

@Suite("A database that loses power")
struct PowerCutTests {
    private static let transactions = 7

    /// The numbers of the transactions that a run has begun, committed and made durable.
    private struct Progress {
        var (begun, committed, durable) = (0, 0, 0)
    }

    /// Writes until the disk fails. The log begins again after an automatic checkpoint, and after it was emptied.
    private func write(_ ledger: Ledger, after first: Int = 0) -> Progress {
        var progress = Progress(begun: first, committed: first, durable: 0)
        do {
            let database = try SQLiteDatabase(ledger.open())
            // The small cache makes SQLite write pages before the commit, and some of them twice.
            try database.execute("PRAGMA wal_autocheckpoint = 12; PRAGMA cache_size = 2")
            for number in first + 1...first + Self.transactions {
                progress.begun = number
                try ledger.commit(number, to: database)
                progress.committed = number
                if number % 5 == 0, try database.checkpoint() { progress.durable = number }
            }
        } catch {
            guard case .fileSystem? = (error as? StorageError)?.cause else {
                if ledger.mutation == nil { Issue.record(error) }
                return progress
            }
        }
        return progress
    }

    /// Cuts the power after each possible number of operations.
    /// - Returns: the first cut after which the database is not a committed prefix.
    private func firstBadCut(seed: UInt64, mutation: DatabaseFile.Mutation? = nil) throws -> Int? {
        let whole = try Ledger(seed: seed)
        #expect(write(whole).committed == Self.transactions)
        return try (0...whole.disk.changeCount).first { cut in
            let ledger = try Ledger(seed: seed, mutation: mutation)
            ledger.disk.endProcess(after: cut)
            let progress = write(ledger)
            let loss = [SimulatedFileSystem.CrashLoss.some, .everything, .some, .nothing][(cut + Int(seed)) % 4]
            ledger.disk.crash(loss)
            guard let kept = try? ledger.transactions() else { return true }
            return kept < (loss == .nothing ? progress.committed : progress.durable) || kept > progress.begun
        }
    }

    @Test("keeps exactly a committed prefix, at whichever operation the power fails", arguments: UInt64(1)...2)
    func prefix(seed: UInt64) throws {
        #expect(try firstBadCut(seed: seed) == nil)
    }

    @Test("does so for many seeds", .thorough, arguments: UInt64(3)...40)
    func manySeeds(seed: UInt64) throws {
        try prefix(seed: seed)
        try repeated(seed: seed)
    }

    @Test("a missing sync is found", arguments: [DatabaseFile.Mutation.skipsLogSync, .skipsDatabaseSync])
    func missingSync(mutation: DatabaseFile.Mutation) throws {
        #expect(try firstBadCut(seed: 1, mutation: mutation) != nil)
    }

    /// Writes and crashes ten times.
    private func crashOften(seed: UInt64) throws -> Ledger {
        let ledger = try Ledger(seed: seed)
        var (kept, durable) = (0, 0)
        for round in 1...10 {
            ledger.disk.endProcess(after: (round * 37 + Int(seed) * 11) % 150)
            let progress = write(ledger, after: kept)
            ledger.disk.crash(round % 3 == 0 ? .nothing : .some)
            durable = max(durable, progress.durable)
            kept = try #require(try ledger.transactions())
            #expect((durable...progress.begun).contains(kept))
        }
        #expect(kept > 0)
        return ledger
    }

    @Test("goes on after each of many power cuts, and equal seeds give equal files", arguments: UInt64(1)...4)
    func repeated(seed: UInt64) throws {
        let (one, other) = (try crashOften(seed: seed), try crashOften(seed: seed))
        for path in [Ledger.path, Ledger.syncedPath] { #expect(try one.bytes(of: path) == other.bytes(of: path)) }
        #expect(
            try Self.withoutSalts(one.bytes(of: Ledger.logPath)) == Self.withoutSalts(other.bytes(of: Ledger.logPath)))
    }

    /// SQLite takes the log's salts from one random generator for the whole process. Each header ends with them, and with sums over them.
    private static func withoutSalts(_ log: [UInt8]) -> [UInt8] {
        var log = log
        let frames = stride(from: PageFormat.logHeaderBytes, to: log.count, by: PageFormat.frameBytes)
        for end in [PageFormat.logHeaderBytes] + frames.map({ $0 + PageFormat.frameHeaderBytes }) {
            for offset in end - 16..<end where offset < log.count { log[offset] = 0 }
        }
        return log
    }

    @Test("is whole or gone after a power cut during its removal", arguments: UInt64(1)...4)
    func removal(seed: UInt64) throws {
        for cut in 0...6 {
            let ledger = try Ledger(seed: seed)
            let progress = write(ledger)
            ledger.disk.endProcess(after: cut)
            try? DatabaseFile.remove(path: Ledger.path, in: ledger.disk)
            if cut == 6 { #expect(try ledger.disk.list("data").isEmpty) }
            ledger.disk.crash()
            let kept = try #require(try ledger.transactions())
            #expect(kept == 0 || kept >= progress.durable)
        }
    }

    @Test("writes nothing more after a failed sync, even if SQLite ignores the failure", arguments: 0..<12)
    func failedSync(number: Int) throws {
        let ledger = try Ledger(seed: 1)
        ledger.disk.failSync(after: number)
        let progress = write(ledger)
        #expect(progress.committed < Self.transactions && ledger.disk.syncCount == number + 1)
        ledger.disk.crash()
        #expect((progress.durable...progress.begun).contains(try #require(try ledger.transactions())))
    }
}
