import FileSystems
import Simulation
import Testing

@testable import Storage

@Suite("A database with older copies of its files")
struct OlderCopyTests {
    private static let paths = [Ledger.path, Ledger.logPath, Ledger.syncedPath]

    /// Puts some files back as they were before the last checkpoints. Both logs have a transaction.
    /// - Parameter older: a bit for each file.
    private func mixed(_ older: Int, checkpoints: Int, mutation: DatabaseFile.Mutation? = nil) throws -> Ledger {
        let ledger = try Ledger(seed: 1, mutation: mutation)
        let database = try SQLiteDatabase(ledger.open())
        var copies: [[UInt8]] = []
        for number in 1...8 + 4 * checkpoints {
            if number % 4 == 0 { #expect(try database.checkpoint()) }
            try ledger.commit(number, to: database)
            if number == 8 { copies = try Self.paths.map(ledger.bytes) }
        }
        for place in 0..<3 where older >> place & 1 == 1 { try ledger.replace(Self.paths[place], by: copies[place]) }
        return ledger
    }

    @Test("does not open if one is older, or the database and one more", arguments: 1...5, [1, 3])
    func refused(older: Int, checkpoints: Int) throws {
        let ledger = try mixed(older, checkpoints: checkpoints)
        let error = try #require(throws: StorageError.self) { try ledger.open() }
        guard case .damage = error.cause else { throw error }
    }

    /// A start reads too few pages to be sure of this case. The earlier state is that of an older copy of all files, which the caller notices.
    @Test("never mixes two states if only the database is newer", arguments: [1, 3])
    func newerDatabase(checkpoints: Int) throws {
        let ledger = try mixed(6, checkpoints: checkpoints)
        do throws(StorageError) {
            let found = try ledger.transactions()
            #expect(found == 8)
        } catch {
            #expect(error.cause == .damage(PagedFile.outdated))
        }
    }

    @Test("opens with an older log without that check")
    func unchecked() throws {
        let database = try SQLiteDatabase(mixed(2, checkpoints: 3, mutation: .ignoresOlderCopies).open())
        #expect(try database.run("PRAGMA user_version") == [8])
    }

    @Test("names a page whose last write was lost, as soon as it is read", arguments: [Ledger.path, Ledger.logPath])
    func lostWrite(path: String) throws {
        let ledger = try Ledger(seed: 1)
        let file = try ledger.open()
        let writer = try SQLiteDatabase(file)
        try writer.execute(
            "CREATE TABLE notes (text); INSERT INTO notes VALUES ('one'); PRAGMA wal_checkpoint(TRUNCATE)")
        try writer.execute("UPDATE notes SET text = 'two'; PRAGMA wal_checkpoint(PASSIVE)")
        let before = try ledger.bytes(of: path)
        try writer.execute("UPDATE notes SET text = 'six'")
        if path == Ledger.path { #expect(try writer.checkpoint()) }
        try ledger.disk.open(path, .update).write(before, at: 0)
        #expect(throws: StorageError(path, page: path == Ledger.path ? 2 : 1, .damage(PagedFile.outdated))) {
            try SQLiteDatabase(file, isReadOnly: true).rows("SELECT text FROM notes")
        }
    }

    @Test("forgets the pages' sums after release 0.3.0 has changed the pages")
    func earlierRelease() throws {
        let ledger = try mixed(4, checkpoints: 2)
        try ledger.syncLikeEarlierRelease()
        for number in 17...19 {
            let database = try SQLiteDatabase(ledger.open())
            #expect(try ledger.transactions(in: database) == number - 1)
            try ledger.commit(number, to: database)
            #expect(try database.checkpoint())
        }
    }
}
