import ByteCoding
import Storage
import TupleSpace

/// The one row of a tuple file that says which states it serves. It changes in the same transactions as the other rows.
struct FileProgress: Equatable {
    static let format: Int64 = 1

    /// The log index of the last move that has begun to delete rows. Earlier states may need those rows.
    var deleting: UInt64 = 0
    /// The log index of the last move that has written all its rows, and the highest id that the file has since.
    var finished: UInt64 = 0
    var lastID: UInt64 = 0
    /// Whether that move is durable, and no other one has begun.
    var isAtRest = false
    /// The sums of `checksum` over all rows of the two tables. A write that the disk has lost leaves whole pages, and only these sums show it.
    var tupleSum: UInt64 = 0
    var postingSum: UInt64 = 0
    /// When both sums were last compared with the rows, in ms since 1970; 0 before the first move.
    var checked: UInt64 = 0

    /// Why the file does not serve a state at a log index; nil if it does.
    func mismatch(with reference: TupleFileReference, at index: UInt64) -> String? {
        if deleting > index { return "has changed since, for log index \(deleting)" }
        guard isOlder(than: reference) else { return nil }
        return "is an older copy: it has the tuples of log index \(finished), and not those of \(reference.index)"
    }

    func isOlder(than reference: TupleFileReference) -> Bool { finished < reference.index || lastID < reference.lastID }

    static func checksum(of tuple: FileTuple) -> UInt64 {
        var hash = StableHash()
        hash.mix(tuple.id)
        hash.mix(tuple.owner)
        hash.mix(UInt64(truncatingIfNeeded: tuple.space) << 32 | UInt64(crc32c(tuple.bytes)))
        return hash.value
    }

    static func checksum(key: UInt64, id: UInt64) -> UInt64 {
        var hash = StableHash()
        hash.mix(key)
        hash.mix(id)
        return hash.value
    }

    // MARK: - The table

    static func createTables(in database: SQLiteDatabase) throws(StorageError) {
        try database.execute(
            """
            BEGIN;
            CREATE TABLE tuples (id INTEGER PRIMARY KEY, space INTEGER, owner INTEGER, bytes BLOB);
            CREATE TABLE postings (key INTEGER, id INTEGER, PRIMARY KEY (key, id)) WITHOUT ROWID;
            CREATE TABLE progress (format, deleting, finished, last_id, is_at_rest, tuple_sum, posting_sum, checked);
            INSERT INTO progress VALUES (\(format), 0, 0, 0, 0, 0, 0, 0);
            COMMIT;
            """)
    }

    func write(to database: SQLiteDatabase) throws(StorageError) {
        try database.run(
            "UPDATE progress SET deleting = ?, finished = ?, last_id = ?, is_at_rest = ?, tuple_sum = ?, posting_sum = ?, checked = ?",
            .word(deleting), .word(finished), .word(lastID), .int(isAtRest ? 1 : 0), .word(tupleSum), .word(postingSum),
            .word(checked))
    }
}

extension FileProgress {
    init(of file: DatabaseFile, _ database: SQLiteDatabase) throws(StorageError) {
        var found: (format: Int64, progress: FileProgress)?
        if try database.run("SELECT count(*) FROM sqlite_schema WHERE name = 'progress'") == [1] {
            try database.forEachRow("SELECT * FROM progress") { row in
                let progress = FileProgress(
                    deleting: row.word(1), finished: row.word(2), lastID: row.word(3), isAtRest: row.int(4) == 1,
                    tupleSum: row.word(5), postingSum: row.word(6), checked: row.word(7))
                found = (row.int(0), progress)
                return false
            }
        }
        guard let found else { throw StorageError(file.path, .damage("it is empty")) }
        guard found.format == Self.format else {
            throw StorageError(
                file.path, .statement("it has format \(found.format), and this program reads \(Self.format)"))
        }
        self = found.progress
    }
}
