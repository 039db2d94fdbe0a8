import Federation
import Storage
import TupleSpace

/// The tables of the search index. Each post has a row in `posts` or `limited`, with these columns:
///
/// - message, topic: the words of the post and of its topic. If the message ends like that of a quote, the address comes last, behind
///   `SearchWords.end`. It is removed as soon as the author's fact says that the post is a quote.
/// - beside: the words of its warning and of its pictures' descriptions.
/// - user: the author.
/// - traits: a sign for each property, such as a link.
/// - claimed: the same from the facts about a public post, and the author of the parent post.
///
/// Facts and posts arrive in any order. So the table `claims` keeps the facts, and either side completes the row.
///
/// `origin` has the row by which `SearchFile` knows an outdated file. `gap` has a row from when events were missed until all rows have been checked.
extension SQLiteDatabase {
    static let searchTables = """
        \(SearchSource.allCases.compactMap(\.table).map { table in
            """
            CREATE VIRTUAL TABLE IF NOT EXISTS \(table) USING fts5(
                message, topic, beside, user, traits, claimed,
                tokenize = "unicode61 remove_diacritics 2 categories 'L* N* Co Mn Mc'", prefix = '1 2 3');
            CREATE VIRTUAL TABLE IF NOT EXISTS \(table)_words USING fts5vocab(\(table), instance);
            """
        }.joined(separator: "\n"))
        CREATE TABLE IF NOT EXISTS claims (
            post INTEGER, user TEXT, kind INTEGER, tuple INTEGER, words TEXT, traits TEXT,
            PRIMARY KEY (post, user, kind)) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS progress (number INTEGER PRIMARY KEY, position TEXT NOT NULL);
        CREATE TABLE IF NOT EXISTS catching_up (number INTEGER PRIMARY KEY, newest INTEGER NOT NULL);
        CREATE TABLE IF NOT EXISTS origin (origin TEXT NOT NULL);
        CREATE TABLE IF NOT EXISTS gap (number INTEGER PRIMARY KEY);
        """

    /// The id of the newest tuple of this kind in the index, or 0.
    func newest(of source: SearchSource) throws(StorageError) -> Int64 {
        let found =
            if let table = source.table {
                try run("SELECT max(rowid) FROM \(table)")
            } else {
                try run("SELECT max(tuple) FROM claims WHERE kind = ?", .int(source.rawValue))
            }
        return found.first ?? 0
    }

    /// Brings the index up to date with a tuple.
    /// - Parameter isPresent: false if the tuple was removed.
    func index(_ tuple: StoredTuple, from source: SearchSource, isPresent: Bool = true) throws(StorageError) {
        if let table = source.table {
            let post = Post(tuple, in: source.space)
            if isPresent, let post { return try insert(post) }
            try run("DELETE FROM \(table) WHERE rowid = ?", .id(post?.id ?? tuple.id))
        } else if let claim = SearchClaim(tuple) {
            try index(claim, of: source, isPresent: isPresent)
        }
    }

    /// Removes a public post that is gone, and all facts about it.
    func forget(post: Int64) throws(StorageError) {
        try run("DELETE FROM posts WHERE rowid = ?", .int(post))
        try run("DELETE FROM claims WHERE post = ?", .int(post))
    }

    /// Makes the index catch up with the tuples, because it has missed events.
    func forgetPositions() throws(StorageError) {
        try execute("DELETE FROM progress; INSERT OR IGNORE INTO gap VALUES (1)")
    }

    /// One statement for all posts would keep all their pages in memory.
    /// - Returns: false if there were none.
    func forgetSomeLimitedPosts() throws(StorageError) -> Bool {
        let ids = try run("SELECT rowid FROM limited ORDER BY rowid LIMIT \(Limits.pageTuples)")
        for id in ids { try run("DELETE FROM limited WHERE rowid = ?", .int(id)) }
        return !ids.isEmpty
    }

    // MARK: - Posts

    /// Makes the row of a public post agree with its tuple, which is nil if it is gone.
    /// - Returns: whether that was a change.
    func correct(post id: TupleID, by tuple: StoredTuple?) throws(StorageError) -> Bool {
        guard let post = tuple.flatMap({ Post($0, in: BlogSpaces.posts) }) else {
            guard try !run("SELECT 1 FROM posts WHERE rowid = ?", .id(id)).isEmpty else { return false }
            try run("DELETE FROM posts WHERE rowid = ?", .id(id))
            return true
        }
        let new = try row(for: post)
        guard try new != row(of: id, by: post.user, in: "posts") else { return false }
        try write(new, of: id, to: "posts")
        return true
    }

    /// The columns of a post's row.
    private struct PostRow: Equatable {
        var message: String
        var topic: String
        var beside: String
        var user: String
        var traits: String
        var claimed: String
    }

    private func insert(_ post: Post) throws(StorageError) {
        try write(row(for: post), of: post.id, to: post.limited == nil ? "posts" : "limited")
    }

    private func row(for post: Post) throws(StorageError) -> PostRow {
        let topic = post.topic == Post.noTopic ? "" : post.topic
        let (words, address) = QuotedAddress.divide(post.message)
        let hasLink = MessagePart.parts(of: words).contains { if case .link = $0 { true } else { false } }
        let details = post.limited?.details ?? PostDetails()
        let traits = [SearchWords.everyPost, hasLink ? SearchWords.sign(of: .link) : "", details.searchTraits]
        let claims = try claims(about: post.id, by: post.user)
        var message = SearchWords.indexed(words)
        if !address.isEmpty, !claims.sayQuote {
            let link = [SearchWords.end, SearchWords.indexed(String(address)), SearchWords.sign(of: .link)]
            message += " " + link.joined(separator: " ")
        }
        return PostRow(
            message: message, topic: SearchWords.indexed(topic),
            // The tuple of a limited post has all its details. Facts from the time when the post was public are outdated.
            beside: post.limited == nil ? claims.words : details.searchWords, user: post.user.text,
            traits: traits.joined(separator: " "), claimed: claims.traits)
    }

    /// Writes a row. Before any statement that might change several rows, FTS5 writes all that it has gathered to its file, and merges it. So there are
    /// only statements for one row, which take a quarter of the time.
    private func write(_ row: PostRow, of post: TupleID, to table: String) throws(StorageError) {
        try run(
            """
            INSERT OR REPLACE INTO \(table) (rowid, message, topic, beside, user, traits, claimed)
            VALUES (?, ?, ?, ?, ?, ?, ?)
            """, .id(post), .text(row.message), .text(row.topic), .text(row.beside), .text(row.user),
            .text(row.traits), .text(row.claimed))
    }

    private func row(of post: TupleID, by user: AccountName, in table: String) throws(StorageError) -> PostRow? {
        let columns = "message, topic, beside, user, traits, claimed"
        let found = try rows("SELECT \(columns) FROM \(table) WHERE rowid = ?", .id(post)).first
        guard let found, found[3] == user.text else { return nil }
        return PostRow(
            message: found[0], topic: found[1], beside: found[2], user: found[3], traits: found[4], claimed: found[5])
    }

    // MARK: - Facts

    /// The rows of `claims`, in the order of their keys.
    func storedClaims(after last: StoredClaim?, limit: Int) throws(StorageError) -> [StoredClaim] {
        try rows(
            """
            SELECT post, user, kind, tuple, words, traits FROM claims WHERE (post, user, kind) > (?, ?, ?)
            ORDER BY post, user, kind LIMIT ?
            """, last.map { .id($0.claim.post) } ?? .int(-1), .text(last?.claim.user.text ?? ""),
            .int(last?.source.rawValue ?? 0), .int(Int64(limit))
        ).compactMap { row in
            guard let post = UInt64(row[0]), let source = Int64(row[2]).flatMap(SearchSource.init),
                let id = UInt64(row[3])
            else { return nil }
            let claim = SearchClaim(
                id: TupleID(id), post: TupleID(post), user: AccountName(row[1]), words: row[4], traits: row[5])
            return StoredClaim(source: source, claim: claim)
        }
    }

    /// Makes a row of `claims` agree with its tuple, which is nil if it is gone.
    func correct(_ stored: StoredClaim, by tuple: StoredTuple?) throws(StorageError) {
        let claim = tuple.flatMap { SearchClaim($0) }
        guard claim != stored.claim else { return }
        try index(stored.claim, of: stored.source, isPresent: false)
        if let claim { try index(claim, of: stored.source, isPresent: true) }
    }

    /// The words and traits that a user's facts give a post, and whether they call it a quote.
    private func claims(
        about post: TupleID, by user: AccountName
    ) throws(StorageError) -> (words: String, traits: String, sayQuote: Bool) {
        let found = try rows(
            """
            SELECT group_concat(words, ' '), group_concat(traits, ' '), max(kind = \(SearchSource.quotes.rawValue))
            FROM claims WHERE post = ? AND user = ?
            """, .id(post), .text(user.text)
        ).first
        return (found?[0] ?? "", found?[1] ?? "", found?[2] == "1")
    }

    private func index(_ claim: SearchClaim, of source: SearchSource, isPresent: Bool) throws(StorageError) {
        let (post, user) = (Parameter.id(claim.post), Parameter.text(claim.user.text))
        if isPresent, !claim.isBlank {
            try run(
                "INSERT OR REPLACE INTO claims (post, user, kind, tuple, words, traits) VALUES (?, ?, ?, ?, ?, ?)",
                post, user, .int(source.rawValue), .id(claim.id), .text(claim.words), .text(claim.traits))
        } else {
            // An edit replaces the tuple, and the new one may have arrived already.
            try run(
                "DELETE FROM claims WHERE post = ? AND user = ? AND kind = ? AND tuple <= ?",
                post, user, .int(source.rawValue), .id(claim.id))
        }
        // A row takes facts only from the post's author. Rewriting a row is slow, so unchanged rows are skipped.
        for table in SearchSource.allCases.compactMap(\.table) {
            guard let old = try row(of: claim.post, by: claim.user, in: table) else { continue }
            let claims = try claims(about: claim.post, by: claim.user)
            var new = old
            if table == "posts" { new.beside = claims.words }
            new.claimed = claims.traits
            if source == .quotes, isPresent, let end = new.message.unicodeScalars.firstIndex(of: SearchWords.endSign) {
                new.message = String(new.message[..<end])
            }
            if new != old { try write(new, of: claim.post, to: table) }
        }
    }
}

extension SQLiteDatabase.Parameter {
    fileprivate static func id(_ id: TupleID) -> Self { .int(Int64(clamping: id.rawValue)) }
}

/// A row of the table `claims`.
struct StoredClaim: Sendable {
    var source: SearchSource
    var claim: SearchClaim
}

/// A fact about a post that searches use. Anybody can write such tuples about any post.
struct SearchClaim: Equatable, Sendable {
    var id: TupleID
    var post: TupleID
    var user: AccountName
    var words = ""
    var traits = ""

    var isBlank: Bool { words.isEmpty && traits.isEmpty }
}

extension SearchClaim {
    fileprivate init?(_ tuple: StoredTuple) {
        id = tuple.id
        switch Fact(tuple.tuple.fields) {
        case .quote(let name, let post, _)?:
            user = name
            self.post = TupleID(post)
            traits = SearchWords.sign(of: .quote)
        case .details(let name, let post, let details)?:
            user = name
            self.post = TupleID(post)
            words = details.searchWords
            traits = details.searchTraits
        case .reply(let name, let post, _, let author)?:
            user = name
            self.post = TupleID(post)
            traits = "\(SearchWords.sign(of: .reply)) \(author)"
        default: return nil
        }
    }
}

extension PostDetails {
    /// The words that people wrote beside the message, as they are in the index. The message itself has the options of a poll.
    fileprivate var searchWords: String {
        let texts: [String] = [warning] + images.map(\.description) + (remote?.tags.hashtags ?? []).map { "#\($0)" }
        return SearchWords.indexed(texts.filter { !$0.isEmpty }.joined(separator: "\n"))
    }

    fileprivate var searchTraits: String {
        let traits: [PostTrait?] = [
            images.contains { $0.kind == .video || $0.kind == .gifv } ? .video : nil,
            images.contains { $0.kind == .audio } ? .audio : nil,
            images.isEmpty ? nil : .media, poll == nil ? nil : .poll,
            isSensitive || !warning.isEmpty ? .sensitive : nil,
        ]
        let signs = traits.map { $0.map(SearchWords.sign(of:)) } + [language.map(SearchWords.sign(ofLanguage:))]
        return signs.compactMap { $0 }.joined(separator: " ")
    }
}
