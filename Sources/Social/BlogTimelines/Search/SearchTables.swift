import BlogIndexing
import BlogModel
import Storage

/// A table of FTS5 with the posts from one id up to the next part. To remove deleted words, FTS5 must rewrite a whole table, so no table may grow
/// without bound.
struct SearchPart: Sendable {
    /// A new part begins once the last one has this many posts.
    static let postLimit: Int64 = 500_000

    var first: Int64
    /// The highest id that it has ever had.
    var last: Int64 = 0
    var posts: Int64 = 0
    /// When the oldest change was made whose former words are still in the table, in milliseconds since 1970; 0 if there is none.
    var staleSince: Int64 = 0

    var table: String { "posts_\(first)" }
}

/// How far the search file agrees with the index.
struct SearchProgress: Sendable {
    var mark = SearchBacklog.Mark()
    /// All posts above this id must still be compared with their rows; nil if none must.
    var reviewed: Int64? = 0
    /// Whether the first review has ended, so that searches may use the file.
    var isBuilt = false
}

/// The tables of the search index. `origin` has the row by which `SearchFile` knows an outdated file.
extension SQLiteDatabase {
    static let searchTables = """
        CREATE TABLE IF NOT EXISTS origin (origin TEXT NOT NULL);
        CREATE TABLE IF NOT EXISTS parts (first INTEGER PRIMARY KEY, last, posts, stale_since);
        CREATE TABLE IF NOT EXISTS following (number INTEGER PRIMARY KEY, identity, syncs, reviewed, is_built);
        """

    private static let columns = "message, topic, beside, user, traits, claimed"

    /// Starts a review if the rows are of another `SearchRow.version`.
    func reviewOutdatedRows() throws(StorageError) {
        guard try run("PRAGMA user_version") != [SearchRow.version] else { return }
        try execute("UPDATE following SET reviewed = 0; PRAGMA user_version = \(SearchRow.version)")
    }

    func searchProgress() throws(StorageError) -> SearchProgress {
        var progress = SearchProgress()
        try forEachRow("SELECT identity, syncs, reviewed, is_built FROM following") { row in
            progress = SearchProgress(
                mark: .init(identity: row.int(0), syncs: row.int(1)), reviewed: row.int(2) < 0 ? nil : row.int(2),
                isBuilt: row.int(3) == 1)
            return false
        }
        return progress
    }

    func save(_ progress: SearchProgress) throws(StorageError) {
        try run(
            "INSERT OR REPLACE INTO following VALUES (1, ?, ?, ?, ?)", .int(progress.mark.identity),
            .int(progress.mark.syncs), .int(progress.reviewed ?? -1), .int(progress.isBuilt ? 1 : 0))
    }

    // MARK: - Parts

    /// In ascending order.
    func searchParts() throws(StorageError) -> [SearchPart] {
        var parts: [SearchPart] = []
        try forEachRow("SELECT first, last, posts, stale_since FROM parts ORDER BY first") { row in
            parts.append(SearchPart(first: row.int(0), last: row.int(1), posts: row.int(2), staleSince: row.int(3)))
            return true
        }
        return parts
    }

    private func addPart(from first: Int64) throws(StorageError) -> SearchPart {
        let part = SearchPart(first: first)
        try execute(
            """
            CREATE VIRTUAL TABLE \(part.table) USING fts5(\(Self.columns), tokenize = ascii, prefix = '1 2 3');
            CREATE VIRTUAL TABLE \(part.table)_words USING fts5vocab(\(part.table), instance);
            """)
        return part
    }

    private func save(_ part: SearchPart) throws(StorageError) {
        try run(
            "INSERT OR REPLACE INTO parts VALUES (?, ?, ?, ?)", .int(part.first), .int(part.last), .int(part.posts),
            .int(part.staleSince))
    }

    /// Rewrites a part, because FTS5 keeps the words of deleted posts until it merges its lists.
    func removeStaleWords(of part: SearchPart) throws(StorageError) {
        try execute("INSERT INTO \(part.table) (\(part.table)) VALUES ('optimize')")
        if try !isMergedCleanly(part) { try rebuildWords(of: part) }
        try run("UPDATE parts SET stale_since = 0 WHERE first = ?", .int(part.first))
    }

    /// Makes the lists of a part anew from its texts. This takes three times as long as a merge.
    private func rebuildWords(of part: SearchPart) throws(StorageError) {
        try execute("INSERT INTO \(part.table) (\(part.table)) VALUES ('rebuild')")
    }

    /// Whether a merge has dropped all deleted words, and has left room for further merges.
    ///
    /// A deletion writes markers with the post's words, and only a merge into the highest level drops them. And with SQLite 3.40, each merge adds
    /// levels, until 2,000 count as damage. Both show in the structure record (https://sqlite.org/fts5.html#structure_record_format).
    private func isMergedCleanly(_ part: SearchPart) throws(StorageError) -> Bool {
        var record: [UInt8] = []
        try forEachRow("SELECT block FROM \(part.table)_data WHERE id = 10") { row in
            record = Array(row.blob(0).dropFirst(4))
            return false
        }
        // Varints follow: the numbers of levels, segments and writes, and then two zeros for each empty level. One byte holds up to 127.
        guard record.count > 2, (2...127).contains(record[0]), record[1] == 1 else { return false }
        let levels = record.dropFirst(2).drop { $0 >= 0x80 }.dropFirst()
        return levels.starts(with: repeatElement(0, count: 2 * (Int(record[0]) - 1)))
    }

    // MARK: - Posts

    /// Writes the rows that differ. Before any statement that might change several rows, FTS5 writes all that it has gathered to its file, and merges
    /// it. So there are only statements for one row, which take a quarter of the time.
    /// - Parameter rows: in ascending order; nil for a post that is gone.
    func update(
        _ rows: [(id: Int64, row: SearchRow?)], at now: WallTime, postLimit: Int64 = SearchPart.postLimit
    ) throws(StorageError) {
        var (parts, changed) = (try searchParts(), Set<Int>())
        for (id, new) in rows {
            let known = parts.last { $0.first <= id }
            let old = if let known, id <= known.last { try row(id, in: known) } else { SearchRow?.none }
            guard old != new else { continue }
            if parts.last.map({ $0.posts >= postLimit && id > $0.last }) ?? true {
                parts.append(try addPart(from: parts.isEmpty ? 0 : id))
            }
            let place = parts.lastIndex { $0.first <= id } ?? 0
            try write(new, of: id, to: parts[place].table)
            parts[place].last = max(parts[place].last, id)
            parts[place].posts += (new == nil ? 0 : 1) - (old == nil ? 0 : 1)
            if old != nil, parts[place].staleSince == 0 {
                parts[place].staleSince = max(1, Int64(clamping: now.milliseconds))
            }
            changed.insert(place)
        }
        for place in changed.sorted() { try save(parts[place]) }
    }

    private func write(_ row: SearchRow?, of post: Int64, to table: String) throws(StorageError) {
        guard let row else {
            try run("DELETE FROM \(table) WHERE rowid = ?", .int(post))
            return
        }
        try run(
            "INSERT OR REPLACE INTO \(table) (rowid, \(Self.columns)) VALUES (?, ?, ?, ?, ?, ?, ?)", .int(post),
            .text(row.message), .text(row.topic), .text(row.beside), .text(row.user), .text(row.traits),
            .text(row.claimed))
    }

    private func row(_ post: Int64, in part: SearchPart) throws(StorageError) -> SearchRow? {
        try rows("SELECT \(Self.columns) FROM \(part.table) WHERE rowid = ?", .int(post)).first.map {
            SearchRow(message: $0[0], topic: $0[1], beside: $0[2], user: $0[3], traits: $0[4], claimed: $0[5])
        }
    }

    /// The lowest ids above this one, in ascending order.
    func searchedPosts(_ limit: Int, above id: Int64) throws(StorageError) -> [Int64] {
        var found: [Int64] = []
        for part in try searchParts() where part.last > id && found.count < limit {
            found += try run(
                "SELECT rowid FROM \(part.table) WHERE rowid > ? ORDER BY rowid LIMIT ?", .int(id),
                .int(Int64(limit - found.count)))
        }
        return found
    }

    /// See `SearchIndex.search`. No part is read further than necessary.
    func search(_ expression: String, above: Int64, below: Int64, limit: Int) throws(StorageError) -> [Int64] {
        var found: [Int64] = []
        for part in try searchParts().reversed() where part.first < below && part.last > above && found.count < limit {
            found += try run(
                """
                SELECT rowid FROM \(part.table) WHERE \(part.table) MATCH ? AND rowid > ? AND rowid < ?
                ORDER BY rowid DESC LIMIT ?
                """, .text(expression), .int(above), .int(below), .int(Int64(limit - found.count)))
        }
        return found
    }
}
