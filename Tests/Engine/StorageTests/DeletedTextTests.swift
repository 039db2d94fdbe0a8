import ByteCoding
import Simulation
import Testing

@testable import Storage

@Suite("Deleted text in a database")
struct DeletedTextTests {
    private static let rows = "SELECT * FROM notes"

    /// Deletes most rows, in rounds, so that SQLite moves rows between pages before they are deleted.
    private func thinOut(_ ledger: Ledger) throws -> [[String]] {
        let database = try SQLiteDatabase(ledger.open())
        var chance = SplitMix(seed: 1)
        try database.execute("BEGIN; CREATE TABLE notes (id INTEGER PRIMARY KEY, round, text)")
        for _ in 0..<3_000 {
            let round = Int64(chance.next() % 10)
            let text = String(repeating: round < 6 ? "secret" : "public", count: 2 + Int(chance.next() % 60))
            try database.run("INSERT INTO notes (round, text) VALUES (?, ?)", .int(round), .text(text))
        }
        try database.execute("COMMIT")
        for round in 0..<Int64(6) {
            try database.run("DELETE FROM notes WHERE round = ?", .int(round))
            #expect(try database.checkpoint())
        }
        // This writes the cached pages to the log.
        try database.run("UPDATE notes SET round = round + 1")
        return try database.rows(Self.rows)
    }

    private func hasSecrets(_ ledger: Ledger) throws -> Bool {
        try [Ledger.path, Ledger.logPath].contains { try ledger.bytes(of: $0).firstRange(of: "secret".utf8) != nil }
    }

    @Test("leaves the unused bytes of pages, and does not return to the log")
    func cleared() throws {
        let ledger = try Ledger(seed: 1)
        let rows = try thinOut(ledger)
        let database = try SQLiteDatabase(ledger.open())
        #expect(try !hasSecrets(ledger) && !database.hasLeftovers)
        #expect(try database.rows(Self.rows) == rows && database.rows("PRAGMA integrity_check") == [["ok"]])
    }

    @Test("leaves a file of release 0.3.0 in a sweep, which power cuts may interrupt")
    func sweep() throws {
        var ledger = try Ledger(seed: 1, mutation: .keepsLeftovers)
        let rows = try thinOut(ledger)
        #expect(try SQLiteDatabase(ledger.open()).checkpoint() && hasSecrets(ledger))
        try ledger.syncLikeEarlierRelease()
        ledger.mutation = nil
        for cut in stride(from: 0, to: 2_000, by: 23) {
            let database = try SQLiteDatabase(ledger.open())
            #expect(try database.rows(Self.rows) == rows)
            guard database.hasLeftovers else { break }
            ledger.disk.endProcess(after: cut)
            var sweep = LeftoverSweep()
            _ = try? sweep.step(in: database, tables: ["notes"])
            ledger.disk.crash()
        }
        #expect(try !hasSecrets(ledger) && !SQLiteDatabase(ledger.open()).hasLeftovers)
    }
}
