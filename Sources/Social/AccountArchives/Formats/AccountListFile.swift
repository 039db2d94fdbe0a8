import Localization
import Microblog

/// A list that Mastodon exports as CSV. Spreadsheets change separators, quotes, the order of columns, and the words for true and false.
struct AccountListFile {
    enum Kind: Hashable {
        case following, muted, blocked, lists, bookmarks
        /// A list of blocked instances.
        case domains
    }

    /// The columns, by Mastodon's headers in lower case.
    enum Column: String {
        case account = "account address"
        case showsBoosts = "show boosts"
        case notifies = "notify on new posts"
        case languages
        case hidesNotifications = "hide notifications"
        case list = "list name"
        case post = "uri"
        case domain
        case severity

        /// The kind of list that alone has this column; nil if several have it.
        fileprivate var kind: Kind? {
            switch self {
            case .account, .severity: nil
            case .showsBoosts, .notifies, .languages: .following
            case .hidesNotifications: .muted
            case .list: .lists
            case .post: .bookmarks
            case .domain: .domains
            }
        }

        var header: String {
            switch self {
            case .post, .domain, .severity: "#\(rawValue)"
            default: rawValue.prefix(1).uppercased() + rawValue.dropFirst()
            }
        }
    }

    let kind: Kind
    /// The rows without the title and the header.
    let rows: [SeparatedText.Row]
    private let header: [String]
    private let columns: [Column: Int]

    /// - Returns: nil if the table is no list of people, posts or instances.
    /// - Throws: `invalid` if it is one, but nothing says what to do with these people, or a column is missing.
    init?(_ rows: [SeparatedText.Row], fileName: String) throws(BlogError) {
        // There may be a title above the header.
        let head = rows.prefix(10).firstIndex { !Self.columns($0).isEmpty }
        let columns = head.map { Self.columns(rows[$0]) } ?? [:]
        header = head.map { rows[$0].fields } ?? []
        // Sorting a sheet moves entries above its header.
        self.rows = head.map { rows[..<$0].filter { Self.hasAddress($0, in: columns) } + rows[($0 + 1)...] } ?? rows
        let kinds = Set(columns.keys.compactMap(\.kind)).union(Self.kinds(fileName: fileName))
        if kinds.contains(.domains) {
            // A list of people may also name their instances. Not all people there are meant.
            guard columns[.account] == nil, !rows.contains(where: Self.hasAccount) else { return nil }
            // Admins also export the instances that they allow. Blocking those would end all follows with their people.
            guard Self.saysBlocked(fileName: fileName) else {
                throw .unreadable(
                    "its name does not say that you block these instances. If you do, rename it to blocked_domains.csv, and choose it again"
                )
            }
            kind = .domains
        } else if let kind = kinds.first, kinds.count == 1 {
            self.kind = kind
        } else if kinds.isEmpty, let first = self.rows.first?.fields[0], first.contains("://") {
            kind = .bookmarks
        } else {
            guard head != nil || rows.contains(where: Self.hasAccount) else { return nil }
            throw .unreadable(
                "its name and its columns do not say whether you follow, mute or block these people. Rename it to following_accounts.csv, muted_accounts.csv, blocked_accounts.csv or lists.csv, and choose it again"
            )
        }
        self.columns = head == nil ? Self.defaultColumns(kind) : columns
        for column in Self.needed(kind) where self.columns[column] == nil {
            throw .unreadable("it has no column with the header \(column.header)")
        }
    }

    /// The row's text in a column, or nil if there is none.
    func text(_ column: Column, _ row: SeparatedText.Row) -> String? {
        guard let index = columns[column], row.fields.indices.contains(index), !row.fields[index].isEmpty else {
            return nil
        }
        return row.fields[index]
    }

    /// The account, post or instance that the row names; nil if the row is damaged.
    func subject(of row: SeparatedText.Row) -> String? {
        switch kind {
        case .domains: text(.domain, row)
        case .bookmarks: text(.post, row)
        case .following, .muted, .blocked, .lists: isMixedUp(row) ? nil : text(.account, row)
        }
    }

    var unknownColumns: [String] { SeparatedText.columns(of: rows, except: Set(columns.values), header: header) }

    /// Whether the row has an account, but in another column than the list's accounts. Then that column has something
    /// else, such as a reason, and a local user may have the same name.
    private func isMixedUp(_ row: SeparatedText.Row) -> Bool {
        Self.hasAccount(row) && text(.account, row)?.utf8.contains(UInt8(ascii: "@")) == false
    }

    /// Whether the row's instance is blocked. An admin's list also has instances that are only limited.
    func isBlocked(_ row: SeparatedText.Row) -> Bool {
        text(.severity, row).map { ["suspend", "block"].contains($0.lowercased()) }
            ?? !row.fields.contains { ["silence", "limit", "noop"].contains($0.lowercased()) }
    }

    // MARK: - Columns

    private static func columns(_ row: SeparatedText.Row) -> [Column: Int] {
        // The title of somebody's list could be a header, too. But the next field is an account then.
        guard !hasAccount(row) else { return [:] }
        let found = row.fields.enumerated().compactMap { index, text in
            Column(rawValue: String(text.lowercased().drop { $0 == "#" })).map { ($0, index) }
        }
        return Dictionary(found) { first, _ in first }
    }

    private static func hasAddress(_ row: SeparatedText.Row, in columns: [Column: Int]) -> Bool {
        let field = row.fields.dropFirst(columns[.account] ?? columns[.post] ?? columns[.domain] ?? 0).first ?? ""
        return field.contains(columns[.account] == nil ? "." : "@") && !field.contains(" ")
    }

    /// The columns of files without a header.
    private static func defaultColumns(_ kind: Kind) -> [Column: Int] {
        switch kind {
        case .following: [.account: 0, .showsBoosts: 1, .notifies: 2, .languages: 3]
        case .muted: [.account: 0, .hidesNotifications: 1]
        case .blocked: [.account: 0]
        case .lists: [.list: 0, .account: 1]
        case .bookmarks: [.post: 0]
        case .domains: [.domain: 0]
        }
    }

    private static func needed(_ kind: Kind) -> [Column] {
        switch kind {
        case .following, .muted, .blocked: [.account]
        case .lists: [.list, .account]
        case .bookmarks: [.post]
        case .domains: [.domain]
        }
    }

    // MARK: - The file's name

    /// The kinds of lists that the file's name mentions. Two kinds contradict each other, and so does `blocked (do not follow).csv`.
    private static func kinds(fileName: String) -> Set<Kind> {
        let words = fileName.lowercased().split { !$0.isLetter }
        guard !words.contains(where: { ["not", "never", "don", "dont", "nicht"].contains($0) }) else {
            return [.following, .blocked]
        }
        let kinds = Set(words.compactMap(kind))
        // `blocked_domains.csv` and `block lists.csv` are no lists of another kind.
        if kinds.contains(.domains) { return [.domains] }
        return kinds.count > 1 ? kinds.subtracting([.lists]) : kinds
    }

    private static func saysBlocked(fileName: String) -> Bool {
        let words = fileName.lowercased().split { !$0.isLetter }
        return words.contains { kind($0) == .blocked } && !kinds(fileName: fileName).contains(.following)
    }

    private static func kind(_ word: Substring) -> Kind? {
        func begins(_ beginnings: String...) -> Bool { beginnings.contains(where: word.hasPrefix) }
        // Not `followers`, who are other people, and not `unfollowed`.
        if begins("following", "followed") || word == "follows" { return .following }
        if begins("mute", "muting") { return .muted }
        if begins("block") { return .blocked }
        if begins("bookmark") { return .bookmarks }
        if begins("domain") { return .domains }
        return word == "lists" ? .lists : nil
    }

    // MARK: - Separators

    private static let separators = [",", ";", "\t"].map { UInt8(ascii: $0) }

    static func rows(_ text: String) throws(BlogError) -> [SeparatedText.Row] {
        // Excel names the separator in a line of its own.
        let line = text.prefix { $0 != "\n" }
        if line.lowercased().hasPrefix("sep="), let separator = line.utf8.dropFirst(4).first {
            return try rows(text.dropFirst(line.count), separator)
        }
        // The first lines are enough to find the separator.
        let lines = text.split(separator: "\n", maxSplits: 100)
        let beginning = lines.prefix(100).joined(separator: "\n")
        func score(_ separator: UInt8) -> (Int, Int) {
            guard let rows = try? SeparatedText.rows(beginning, separator: separator) else { return (0, 0) }
            if rows.contains(where: FailureFile.isHeader) { return (.max, 0) }
            return (rows.prefix(10).map { columns($0).count }.max() ?? 0, rows.count(where: hasAccount))
        }
        var best = (separator: separators[0], score: score(separators[0]))
        for separator in separators.dropFirst() {
            let score = score(separator)
            if score > best.score { best = (separator, score) }
        }
        return try rows(text[...], best.separator)
    }

    private static func rows(_ text: Substring, _ separator: UInt8) throws(BlogError) -> [SeparatedText.Row] {
        do throws(SeparatedText.OpenQuote) {
            return try SeparatedText.rows(text, separator: separator)
        } catch {
            throw .unreadable("the quotation mark in line \(error.line) is not closed")
        }
    }

    /// Whether one field of the row is an account such as `ann@starling.example`, and nothing else.
    private static func hasAccount(_ row: SeparatedText.Row) -> Bool {
        row.fields.contains { field in
            field.utf8.contains(UInt8(ascii: "@"))
                && !field.utf8.contains { separators.contains($0) || $0 == UInt8(ascii: " ") }
        }
    }
}

// MARK: - Settings in columns

extension AccountListFile {
    /// The settings in a row of people whom the user follows or mutes.
    /// - Parameter leftOut: is told of settings that cannot be read.
    func followOptions(_ row: SeparatedText.Row, _ leftOut: inout SkippedItems) -> FollowOptions {
        var options = FollowOptions()
        func flag(_ column: Column) -> Bool? {
            guard let text = text(column, row) else { return nil }
            if let flag = SeparatedText.flag(text) { return flag }
            leave(column, text, row, &leftOut)
            return nil
        }
        switch kind {
        case .following:
            options.hidesBoosts = flag(.showsBoosts) == false
            options.wantsNotifications = flag(.notifies) == true
            for code in (text(.languages, row) ?? "").split(whereSeparator: { !$0.isLetter && $0 != "-" }) {
                // A wrong code would hide all posts of this person.
                if (2...3).contains(code.prefix { $0 != "-" }.count), code.count <= 16, code.allSatisfy(\.isASCII),
                    options.languages.count < FollowOptions.languageLimit
                {
                    options.languages.append(String(code))
                } else {
                    leave(.languages, String(code), row, &leftOut)
                }
            }
        case .muted: options.hearsMuted = flag(.hidesNotifications) == false
        default: break
        }
        return options
    }

    private func leave(_ column: Column, _ text: String, _ row: SeparatedText.Row, _ leftOut: inout SkippedItems) {
        leftOut.add(
            "Settings that cannot be read", "\(column.header), \(row.line): \(text.prefix(40))")
    }
}
