import BlogIndexing
import BlogModel
import BlogText

/// Searches in the language of SQLite's FTS5.
extension PostQuery {
    /// The expression for the search index. It may find too many posts: see `Condition.isExact`.
    /// - Parameters:
    ///   - author: finds posts by this user only; nil: by everybody.
    ///   - completions: returns all words of posts that begin with a word, or nil.
    /// - Returns: nil if the query asks for nothing.
    func expression(by author: AccountName?, completions: (String) -> [String]? = { _ in nil }) -> String? {
        var clauses = wantedWords(completions).map { [Self.text($0)] } ?? []
        let others = parts.filter { !$0.isWords && !$0.isExcluded }
        clauses += others.compactMap(\.condition.clause)
        for names in [authors, author.map { [$0] } ?? []] where !names.isEmpty {
            let phrases = names.compactMap(Self.name)
            if phrases.count == names.count { clauses.append("user : (\(phrases.joined(separator: " OR ")))") }
        }
        let excluded = parts.filter(\.isExcluded)
        if clauses.isEmpty {
            let unwanted = excluded.filter { !$0.isWords || $0.condition.clause != nil }
            guard !others.isEmpty || !unwanted.isEmpty else { return nil }
            clauses = ["traits : \"\(SearchWords.everyPost)\""]
        }
        let all = clauses.joined(separator: " AND ")
        let unwanted = excluded.filter(\.condition.isExact).compactMap(\.condition.clause).prefix(SearchWords.limit)
        return unwanted.isEmpty ? all : "(\(all)) NOT (\(unwanted.joined(separator: " OR ")))"
    }

    /// The words and phrases that posts must have. The last word may be the beginning of one.
    private func wantedWords(_ completions: (String) -> [String]?) -> String? {
        let wanted = parts.filter { $0.isWords && !$0.isExcluded }
        let terms = wanted.flatMap(\.condition.terms)
        guard let last = terms.last else { return nil }
        let all = terms.prefix(SearchWords.limit).joined(separator: " ")
        guard case .words? = wanted.last?.condition, terms.count <= SearchWords.limit else { return all }
        guard let words = completions(String(last.unicodeScalars.filter { $0 != "\"" })) else { return all + "*" }
        let any = words.isEmpty ? last : words.map { "\"\($0)\"" }.joined(separator: " OR ")
        return (terms.dropLast() + ["(\(any))"]).joined(separator: " AND ")
    }

    /// The people by one of whom the posts must be.
    var authors: [AccountName] {
        parts.compactMap { part in
            if case .from(let name) = part.condition, !part.isExcluded { name } else { nil }
        }
    }

    /// Looks in the columns with texts that people wrote.
    fileprivate static func text(_ words: String) -> String { "{message topic beside} : (\(words))" }

    /// A user's name as the index has it. Nil if it consists of signs, which the index leaves out.
    fileprivate static func name(_ name: AccountName) -> String? {
        SearchWords.phrase(name.text).map { "(\($0))" }
    }
}

extension PostQuery.Condition {
    /// Whether the search index alone decides which posts match. `SearchConditions` checks all other conditions.
    var isExact: Bool {
        switch self {
        case .words, .phrase, .language: true
        // A reader may see a reply, but not its parent.
        case .trait(let trait): trait != .reply
        case .from, .to, .time, .topic, .library, .anywhere: false
        }
    }

    fileprivate var terms: [String] {
        switch self {
        case .words(let text): SearchWords.terms(of: text).map { "\"\($0)\"" }
        case .phrase(let text): [SearchWords.phrase(text)].compactMap { $0 }
        default: []
        }
    }

    /// The part of an expression that finds posts with this condition. Nil if words cannot find them.
    fileprivate var clause: String? {
        switch self {
        case .words(let text), .phrase(let text): SearchWords.phrase(text).map(PostQuery.text)
        case .to(let name): PostQuery.name(name).map { "(message : \($0) OR claimed : \($0))" }
        // The address at the end of a message has its own sign.
        case .trait(let trait): "{message traits claimed} : \"\(SearchWords.sign(of: trait))\""
        case .language(let code): "{traits claimed} : \"\(SearchWords.sign(ofLanguage: code))\""
        case .topic(let name):
            // The index leaves out the topic of posts without one.
            TopicTable.key(name) == PostTopic.none.text
                ? nil : SearchWords.phrase(name).map { "{message topic} : (\($0))" }
        case .from, .time, .library, .anywhere: nil
        }
    }
}
