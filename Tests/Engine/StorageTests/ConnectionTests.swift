import FileSystems
import Foundation
import Simulation
import Testing

@testable import Storage

@Suite("The connections of a database")
struct ConnectionTests {
    @Test("a reader keeps its view while another connection writes, and sees the commits afterwards")
    func views() throws {
        let ledger = try Ledger(seed: 1)
        let file = try ledger.open()
        let (writer, reader) = (try SQLiteDatabase(file), try SQLiteDatabase(file, isReadOnly: true))
        try writer.execute("PRAGMA busy_timeout = 0")
        try ledger.commit(1, to: writer)
        try reader.transaction {
            #expect(try reader.run("PRAGMA user_version") == [1])
            for number in 2...5 { try ledger.commit(number, to: writer) }
            #expect(try !writer.checkpoint())
            #expect(try ledger.transactions(in: reader) == 1)
        }
        #expect(try writer.checkpoint())
        // The reader has opened the log that was just replaced.
        try ledger.commit(6, to: writer)
        #expect(try ledger.transactions(in: reader) == 6)
        #expect(throws: StorageError.self) { try ledger.commit(7, to: reader) }
    }

    @Test("a refused statement undoes its transaction, and does no harm to the file")
    func refusal() throws {
        let ledger = try Ledger(seed: 1)
        let database = try SQLiteDatabase(ledger.open())
        try ledger.commit(1, to: database)
        #expect(throws: StorageError(Ledger.path, .statement("no such table: other"))) {
            try database.transaction {
                try database.run("DELETE FROM rows")
                try database.run("DELETE FROM other")
            }
        }
        #expect(try ledger.transactions(in: database) == 1)
    }

    @Test("deleted text is in no file after a checkpoint, even if the power fails then")
    func deletion() throws {
        let ledger = try Ledger(seed: 1)
        func isOnDisk() throws -> Bool {
            try ledger.disk.list("data").contains {
                try ledger.bytes(of: "data/" + $0).firstRange(of: "secret".utf8) != nil
            }
        }
        let database = try SQLiteDatabase(ledger.open())
        try ledger.commit(1, to: database)
        for key in [Int64(100), 101] {
            #expect(try database.checkpoint())
            try database.run(
                "INSERT INTO rows VALUES (?, ?)", .int(key), .text(String(repeating: "secret", count: 2_000)))
        }
        try database.run("DELETE FROM rows WHERE key >= 100")
        #expect(try isOnDisk())
        #expect(try database.checkpoint())
        ledger.disk.crash(.everything)
        #expect(try !isOnDisk())
    }

    @Test("on a real disk, threads read whole transactions while one writes, and only the owner can read the files")
    func realDisk() throws {
        let directory = FileManager.default.temporaryDirectory.appendingPathComponent("starling-\(UUID())").path
        try OwnerOnlyFileSystem().createDirectory(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let ledger = try Ledger(seed: 1)
        let file = try DatabaseFile(path: directory + "/ledger", in: OwnerOnlyFileSystem())
        DispatchQueue.concurrentPerform(iterations: 3) { thread in
            #expect(throws: Never.self) {
                let database = try SQLiteDatabase(file)
                try database.execute("PRAGMA wal_autocheckpoint = 200")
                for number in 1...100 {
                    if thread == 0 { try ledger.commit(number, to: database) }
                    let found = try database.transaction { try ledger.transactions(in: database) }
                    #expect(found != nil)
                }
            }
        }
        let modes = try FileManager.default.contentsOfDirectory(atPath: directory).map {
            try FileManager.default.attributesOfItem(atPath: "\(directory)/\($0)")[.posixPermissions] as? Int
        }
        #expect(modes == [0o600, 0o600, 0o600])
    }
}
