import BlogModel
import BlogText
import Federation
import Localization
import TupleJSON

/// A list of instances with rules: the CSV that Mastodon exports, or what people share in its place. Spreadsheets
/// change separators, quotes and the order of columns. Many lists have no columns at all, only an instance on each
/// line. Others are JSON.
package struct Blocklist: Sendable {
    /// The size of a file. 50,000 rules with a sentence each take 5 MB.
    package static let maximumBytes = 8 << 20

    struct Row: Equatable, Sendable {
        var host: String
        var change: RuleChange
    }

    private(set) var rows: [Row] = []
    private(set) var leftOut = SkippedItems()
    /// The number of those entries whose names the publisher hides on purpose.
    private(set) var hiddenNames = 0
    /// The columns and values that were not understood in the entries that count.
    private(set) var unread = SkippedItems()

    /// - Parameters:
    ///   - text: with plain line ends.
    ///   - kind: the rule for instances about which the list does not say more.
    init(_ text: String, default kind: HostRule.Kind) throws(BlogError) {
        if let entries = try Self.entries(inJSON: text) {
            for entry in entries { add(entry, default: kind) }
            let keys = Set(entries.lazy.flatMap(Self.members).map(\.name))
            for key in keys.sorted() where !Self.isKnown(header: key) { unread.add(unknown: key) }
        } else if let table = try Table(text) {
            for row in table.rows { add(row.fields, by: table.columns, default: kind) }
            for title in table.titles where !title.contains(" ") && (try? InstanceName.read(title)) != nil {
                leftOut.add("Lines above the header", String(title.prefix(60)))
            }
            let others = SeparatedText.columns(of: table.rows, except: Set(table.columns.values), header: table.header)
            for name in others where !Self.isKnown(header: name) { unread.add(unknown: name) }
        } else {
            for line in text.split(separator: "\n") { add(line: line, default: kind) }
        }
        combine()
        if rows.isEmpty, leftOut.isEmpty { throw BlogError(.invalid, "There are no instances in this file.") }
    }

    // MARK: - Columns

    private enum Column { case host, severity, pictures, reports, comment }

    /// Mastodon's headers without `#`, and those of other programs.
    private static let headers: [String: Column] = [
        "domain": .host, "domains": .host, "host": .host, "hostname": .host, "instance": .host, "server": .host,
        "severity": .severity, "reject_media": .pictures, "reject_reports": .reports, "public_comment": .comment,
        "comment": .comment, "reason": .comment,
    ]

    /// Columns of other programs that change no rule.
    private static let unusedHeaders: Set = [
        "obfuscate", "private_comment", "digest", "id", "created_at", "created_by", "suspended_at", "subscription_id",
    ]

    private static func isKnown(header: String) -> Bool {
        headers[Table.word(header)] != nil || unusedHeaders.contains(Table.word(header))
    }

    private struct Table {
        var header: [String] = []
        /// The other cells above the header of the hosts.
        var titles: [String] = []
        var columns: [Column: Int] = [:]
        var rows: [SeparatedText.Row] = []

        /// Returns nil if no line is a header.
        init?(_ text: String) throws(BlogError) {
            // There may be a title above the header, or comments.
            var (rest, separator) = (text[...], UInt8(ascii: ","))
            var head: [Substring] = []
            for _ in 0..<20 where columns.isEmpty && !rest.isEmpty {
                let line = rest.prefix { $0 != "\n" }
                head.append(line)
                rest = rest[line.endIndex...].dropFirst()
                for sign in [",", ";", "\t"].map({ UInt8(ascii: $0) }) {
                    let found = Self.columns(line, sign)
                    if found.count > columns.count {
                        columns = found
                        separator = sign
                    }
                }
            }
            guard let host = columns[.host] else { return nil }
            // A title need not be valid CSV.
            var above = head.flatMap { (try? SeparatedText.rows($0, separator: separator)) ?? [] }
            header = above.popLast()?.fields ?? []
            // Sorting a sheet moves entries above its header. A title may be the name of the list's own site.
            rows = above.filter { [header] row in
                row.fields.count == header.count && (try? InstanceName.read(row.fields[host])) == row.fields[host]
                    && row.fields.contains { Blocklist.kind($0) != nil }
            }
            titles = above.filter { [rows] in !rows.contains($0) }.compactMap { $0.fields.dropFirst(host).first }
            do throws(SeparatedText.OpenQuote) {
                // A comment between the rows is in the first column.
                rows += try SeparatedText.rows(rest, separator: separator).filter { !$0.fields[0].hasPrefix("#") }
            } catch {
                let line = text.utf8.count { $0 == UInt8(ascii: "\n") } - rest.utf8.count { $0 == UInt8(ascii: "\n") }
                throw BlogError(.invalid, "The quotation mark in line \(line + error.line) is not closed.")
            }
        }

        /// Some people write headers as words, such as `Reject media`.
        static func word(_ header: String) -> String {
            if headers[header] != nil || unusedHeaders.contains(header) { return header }
            return String(header.drop { $0 == "#" }).trimmed.lowercased().replacing(" ", with: "_")
        }

        /// The columns of a header, or none if the line is no header.
        private static func columns(_ line: Substring, _ separator: UInt8) -> [Column: Int] {
            // The words in a header may also be in a comment about an instance. A line that cannot be parsed is no
            // header.
            guard let fields = try? SeparatedText.rows(line, separator: separator).first?.fields,
                !fields.contains(where: { (try? InstanceName.read($0)) != nil })
            else { return [:] }
            let found = fields.enumerated().compactMap { index, text in
                headers[word(text)].map { ($0, index) }
            }
            let columns = Dictionary(found) { first, _ in first }
            return columns[.host] == nil ? [:] : columns
        }
    }

    private mutating func add(_ fields: [String], by columns: [Column: Int], default kind: HostRule.Kind) {
        func text(_ column: Column) -> String? {
            guard let index = columns[column], fields.indices.contains(index), !fields[index].isEmpty else {
                return nil
            }
            return fields[index]
        }
        guard let host = text(.host) else {
            return leftOut.add("Not the name of an instance", String(fields.joined(separator: ", ").prefix(40)))
        }
        func flag(_ column: Column) -> Bool? {
            guard let text = text(column) else { return nil }
            let flag = SeparatedText.flag(text)
            if flag == nil {
                unread.add(Phrase("Settings that cannot be read"), "\(text.prefix(40)) (\(host.prefix(60)))")
            }
            return flag
        }
        var change = RuleChange(comment: text(.comment))
        change.refusesPictures = flag(.pictures)
        change.refusesReports = flag(.reports)
        // A severity under an unknown header must not turn into a block.
        let severity =
            columns[.severity] != nil
            ? text(.severity)
            : fields.enumerated().first { !columns.values.contains($0.offset) && Self.isSeverity($0.element) }?.element
        add(host, severity, change, default: kind)
    }

    // MARK: - JSON

    private static let unknownJSON = BlogError(
        .invalid, "This JSON file has an unknown format. Use a CSV file, or one instance on each line.")

    /// The entries of a list as GoToSocial exports it, and as Mastodon instances publish it at
    /// `/api/v1/instance/domain_blocks`; nil for other text.
    private static func entries(inJSON text: String) throws(BlogError) -> [JSON]? {
        if text.first(where: { !$0.isWhitespace }) == "{" { return try entries(inObject: text) }
        guard text.first(where: { !$0.isWhitespace }) == "[" else { return nil }
        if let list = try? JSONParser.parse(Array(text.utf8)) { return list.elements }
        // Reading damaged JSON line by line would separate the hosts from their severities.
        guard text.prefixMatch(of: #/\s*\[\s*\{/#) == nil else { throw unknownJSON }
        return nil
    }

    /// The entries of a list in RapidBlock's format. Other objects are refused: not every host in them is meant to be blocked.
    private static func entries(inObject text: String) throws(BlogError) -> [JSON] {
        // The error below also covers text that is no JSON.
        guard case .object(let blocks)? = (try? JSONParser.parse(Array(text.utf8)))?["blocks"] else {
            throw unknownJSON
        }
        for block in blocks {
            guard case .bool? = block.value["isBlocked"] else { throw unknownJSON }
        }
        return blocks.filter { $0.value["isBlocked"]?.isTrue == true }.map {
            ["domain": .string($0.name), "comment": $0.value["reason"] ?? .null]
        }
    }

    private static func members(of entry: JSON) -> [JSON.Member] {
        if case .object(let members) = entry { members } else { [.init("domain", entry)] }
    }

    /// Reads an entry as a row whose headers are its keys.
    private mutating func add(_ entry: JSON, default kind: HostRule.Kind) {
        var (fields, columns) = ([String](), [Column: Int]())
        for member in Self.members(of: entry) {
            if case .null = member.value { continue }
            let text = member.value.string ?? String(decoding: member.value.bytes, as: UTF8.self)
            if let column = Self.headers[Table.word(member.name)], !text.isEmpty,
                columns[column] == nil || ["domain", "public_comment"].contains(member.name)
            {
                columns[column] = fields.count
            }
            fields.append(text)
        }
        add(fields, by: columns, default: kind)
    }

    // MARK: - Lines without a header

    /// The line without the sign that begins an entry of a list.
    private static func withoutBullet(_ line: String) -> String {
        guard let sign = line.first, "*•·-–+".contains(sign), line.dropFirst().first?.isWhitespace == true else {
            return line
        }
        return String(line.dropFirst()).trimmed
    }

    private mutating func add(line: Substring, default kind: HostRule.Kind) {
        let line = Self.withoutBullet(String(line).trimmed)
        guard !line.isEmpty, !line.hasPrefix("#"), !line.lowercased().hasPrefix("sep=") else { return }
        // A comment after the instance may have any punctuation.
        let separator =
            line.utf8.prefix { $0 != UInt8(ascii: "#") }.first { ",;\t".utf8.contains($0) }
            ?? UInt8(ascii: " ")
        // The admin sees the line among the skipped ones.
        guard let row = try? SeparatedText.rows(line, separator: separator) else {
            return leftOut.add("Not the name of an instance", String(line.prefix(40)))
        }
        // Spreadsheets also write empty rows.
        guard let fields = row.first?.fields else { return }
        // Some lists have all instances in one line. But a link or an account after an instance is the reason for its
        // rule.
        let names = fields.filter { !$0.isEmpty }
        let hasReason = names.dropFirst().contains { $0.contains("/") || $0.contains("@") }
        // Parsing only tests whether each field is a host name.
        if names.count > 1, !hasReason, names.allSatisfy({ (try? InstanceName.read($0)) != nil }) {
            for name in names { add(name, nil, RuleChange(), default: kind) }
            return
        }
        // There may be a number before the instance.
        let index = fields.firstIndex { field in
            do throws(InstanceName.Problem) { _ = try InstanceName.read(field) } catch { return error == .hidden }
            return true
        }
        let rest = fields[((index ?? 0) + 1)...]
        let hasFlags = rest.dropFirst().prefix(2).count { SeparatedText.flag($0) != nil } == 2
        guard let word = rest.first, Self.kind(word) != nil || hasFlags else {
            let comment = rest.joined(separator: separator == UInt8(ascii: " ") ? " " : ", ").drop {
                "#-– ".contains($0)
            }
            let change = RuleChange(comment: comment.isEmpty ? nil : String(comment))
            let severity = separator == UInt8(ascii: " ") ? nil : fields.first(where: Self.isSeverity)
            return add(fields[index ?? 0], severity, change, default: kind)
        }
        // These are the rows of Mastodon's file without its first line.
        let columns: [Column: Int] = [.host: 0, .severity: 1, .pictures: 2, .reports: 3, .comment: 4]
        add(Array(fields[(index ?? 0)...]), by: columns, default: kind)
    }

    // MARK: - Rules

    /// Whether a field is a severity wherever it stands. Any column may say `none`.
    private static func isSeverity(_ field: String) -> Bool { kind(field) != nil && field.lowercased() != "none" }

    private static func kind(_ severity: String) -> HostRule.Kind? {
        switch severity.lowercased() {
        case "suspend", "suspended", "block", "blocked": .block
        case "silence", "silenced", "limit", "limited": .limit
        case "noop", "none": .accept
        default: nil
        }
    }

    private mutating func add(
        _ name: String, _ severity: String?, _ change: RuleChange, default defaultKind: HostRule.Kind
    ) {
        var change = change
        change.kind = severity.map(Self.kind) ?? defaultKind
        guard change.kind != nil else {
            return leftOut.add("Unknown severity", "\(severity?.prefix(40) ?? "") (\(name.prefix(60)))")
        }
        do throws(InstanceName.Problem) {
            let host = try InstanceName.read(name)
            // A rule counts even if its comment is unusable.
            change.comment = change.comment.flatMap { try? RuleChange.plain(comment: $0, isCut: true) }
            rows.append(Row(host: host, change: change))
        } catch {
            let example = String(name.prefix(60))
            switch error {
            case .hidden:
                hiddenNames += 1
                leftOut.add("The list hides a part of the instance’s name", example)
            case .missing: leftOut.add("Not the name of an instance", example)
            }
        }
    }

    /// Lists that were put together name some instances twice. The stricter rule counts.
    private mutating func combine() {
        var places: [String: Int] = [:]
        var all: [Row] = []
        for row in rows {
            guard let index = places[row.host] else {
                places[row.host] = all.count
                all.append(row)
                continue
            }
            let (known, new) = (all[index].change, row.change)
            if !known.applied(to: nil, for: row.host).covers(new.applied(to: nil, for: row.host)) {
                all[index].change = new
                if new.comment == nil { all[index].change.comment = known.comment }
            }
        }
        rows = all
    }

    // MARK: - Export

    /// The rules for instances as Mastodon exports and imports them. It knows no rules for single people. Comments are left
    /// out, because they are for admins, and Mastodon would publish them.
    /// - Parameter isForAllowed: whether to write the list of allowed instances, which is a file of its own.
    package static func text(_ rules: [HostRule], isForAllowed: Bool = false) -> String {
        let rules = rules.filter { !$0.host.contains("@") && ($0.kind == .allow) == isForAllowed }
        guard !isForAllowed else { return SeparatedText.csv([["#domain"]] + rules.map { [$0.host] }) }
        let header = ["#domain", "#severity", "#reject_media", "#reject_reports", "#public_comment", "#obfuscate"]
        let rows = rules.map { rule -> [String] in
            let severity =
                switch rule.kind {
                case .block: "suspend"
                case .limit: "silence"
                case .accept, .allow: "noop"
                }
            return [rule.host, severity, "\(rule.refusesPictures)", "\(rule.refusesReports)", "", "false"]
        }
        return SeparatedText.csv([header] + rows)
    }
}
