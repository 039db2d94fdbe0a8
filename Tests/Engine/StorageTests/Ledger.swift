import ByteCoding
import FileSystems
import Simulation

@testable import Storage

/// A small database on a simulated disk. The seed decides each transaction, so a test knows the right contents after any number of them.
struct Ledger {
    static let path = "data/ledger"
    static let logPath = path + DatabaseFile.logSuffix
    static let syncedPath = path + DatabaseFile.syncedSuffix

    let seed: UInt64
    let disk: SimulatedFileSystem
    var mutation: DatabaseFile.Mutation?

    init(seed: UInt64, mutation: DatabaseFile.Mutation? = nil) throws {
        self.seed = seed
        self.mutation = mutation
        disk = SimulatedFileSystem(seed: seed)
        try disk.createDirectory("data")
    }

    func open() throws(StorageError) -> DatabaseFile { try DatabaseFile(path: Self.path, in: disk, mutation: mutation) }

    /// The rows that a transaction writes, or deletes if their text is nil. Some need pages of their own.
    private func changes(of transaction: Int) -> [(key: Int64, text: String?)] {
        var chance = SplitMix(seed: seed << 16 + UInt64(transaction))
        return (0..<4).map { _ in
            let (key, kind) = (Int64(chance.next() % 24), chance.next() % 8)
            return (key, kind == 0 ? nil : String(repeating: "\(transaction).\(key) ", count: kind == 1 ? 1_800 : 120))
        }
    }

    /// Commits the transaction with this number, counted from 1.
    func commit(_ number: Int, to database: SQLiteDatabase) throws {
        try database.transaction {
            try database.execute("CREATE TABLE IF NOT EXISTS rows (key INTEGER PRIMARY KEY, text TEXT)")
            try database.execute("CREATE INDEX IF NOT EXISTS texts ON rows (substr(text, 1, 400))")
            for (key, text) in changes(of: number) {
                try database.run("DELETE FROM rows WHERE key = ?", .int(key))
                if let text { try database.run("INSERT INTO rows VALUES (?, ?)", .int(key), .text(text)) }
            }
            try database.execute("PRAGMA user_version = \(number)")
        }
    }

    /// Reads every page that is in use.
    /// - Returns: the number of transactions that the database has; nil if its contents are not exactly theirs.
    func transactions(in database: SQLiteDatabase) throws(StorageError) -> Int? {
        let count = Int(try database.run("PRAGMA user_version")[0])
        var expected: [Int64: String] = [:]
        for (key, text) in (0..<count).flatMap({ changes(of: $0 + 1) }) { expected[key] = text }
        let rows = count == 0 ? [] : try database.rows("SELECT key, text FROM rows ORDER BY key")
        let isRight = rows == expected.sorted { $0.key < $1.key }.map { ["\($0.key)", $0.value] }
        return try database.rows("PRAGMA integrity_check") == [["ok"]] && isRight ? count : nil
    }

    func transactions() throws(StorageError) -> Int? { try transactions(in: SQLiteDatabase(open())) }

    func bytes(of path: String) throws -> [UInt8] { try disk.open(path, .read).readAll() }

    /// Writes the bytes with which release 0.3.0 ends a checkpoint.
    func syncLikeEarlierRelease() throws {
        let lengths =
            Array("STARSYNC".utf8) + [UInt8](words: [UInt32(try bytes(of: Self.path).count / PageFormat.pageBytes), 0])
        let file = try disk.open(Self.syncedPath, .update)
        try file.write(lengths + [UInt8](words: [crc32c(lengths)]), at: 0)
        try file.syncData()
    }

    func replace(_ path: String, by bytes: [UInt8]) throws { try disk.open(path, .create).write(bytes, at: 0) }
}
