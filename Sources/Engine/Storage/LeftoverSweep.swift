import FileSystems

/// Removes the copies of rows that release 0.3.0 has left in the unused bytes of pages. Those rows may have been deleted since.
///
/// Each page is cleared when it is written. A power cut could tear a page that is overwritten directly, so the sweep lets SQLite rewrite it.
package struct LeftoverSweep: Sendable {
    /// A step reads at most 32 MiB, and rewrites at most this many rows.
    private static let (pagesPerStep, rowsPerStep) = (8_192, 512)
    /// A row can have a MiB.
    private static let rowsPerTransaction = 16

    private var nextPage = 1

    package init() {}

    /// Clears some pages. Repeat this while the database `hasLeftovers`.
    /// - Parameter tables: all tables with text. Their row ids must not be negative.
    /// - Returns: false if a long read was in the way.
    @discardableResult
    package mutating func step(in database: SQLiteDatabase, tables: [String]) throws(StorageError) -> Bool {
        guard database.hasLeftovers else { return true }
        guard try database.checkpoint() else { return false }
        let pages = Int(try database.run("PRAGMA page_count").first ?? 0)
        let (rows, end) = try findRows(in: database.file, pages: pages)
        for start in stride(from: 0, to: rows.count, by: Self.rowsPerTransaction) {
            try rewrite(rows[start...].prefix(Self.rowsPerTransaction), of: tables, in: database)
        }
        guard try database.checkpoint() else { return false }
        nextPage = end
        if end > pages { try database.file.synced.markCleared() }
        return true
    }

    /// - Returns: one row of each page that has leftovers, and the first page that was not read.
    private func findRows(in database: DatabaseFile, pages: Int) throws(StorageError) -> (rows: [Int64], end: Int) {
        let file = try reading { () throws(FileSystemError) in try database.files.open(database.path, .read) }
        var (rows, number) = ([Int64](), nextPage)
        while number <= pages, number < nextPage + Self.pagesPerStep, rows.count < Self.rowsPerStep {
            // A damaged page may be a free one. Otherwise its readers report it.
            try file.wholePage(at: PageFormat.offset(ofPage: number))?.bytes.withUnsafeBytes { bytes in
                guard let page = TreePage(bytes, among: pages), page.kind == .tableLeaf, page.hasLeftovers else {
                    return
                }
                if let row = page.cells.first?.rowID { rows.append(row) }
            }
            number += 1
        }
        return (rows, number)
    }

    /// SQLite skips an update that changes nothing. So each row gets another id, and then its own again. A page does not name its table.
    private func rewrite(_ rows: ArraySlice<Int64>, of tables: [String], in database: SQLiteDatabase)
        throws(StorageError)
    {
        try database.execute("BEGIN")
        do throws(StorageError) {
            for table in tables {
                for row in rows.flatMap({ [$0, ~$0] }) {
                    try database.run("UPDATE \(table) SET rowid = ~rowid WHERE rowid = ?", .int(row))
                }
            }
            try database.execute("COMMIT")
        } catch {
            // This fails if SQLite has rolled back by itself. The caller gets the first error.
            try? database.execute("ROLLBACK")
            throw error
        }
    }
}
