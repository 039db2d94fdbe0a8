/// Brings texts and searches into the form of the index of posts. SQLite gets finished words: it only splits at the signs of ASCII, and
/// ignores the case of its letters.
package enum SearchWords {
    /// The version of this form. An index file with another version is rebuilt.
    package static let version = 8

    /// The words of a text, with spaces between them. Emoji come last, so that they do not interrupt a phrase.
    package static func indexed(_ text: String) -> String {
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text }
        let letters = Folding.loose(text)
        let words = Words.all(in: letters)
        return joined(words.filter { $0.kind != .emoji } + words.filter { $0.kind == .emoji }, of: letters)
    }

    private static func joined(_ words: [Words.Word], of letters: [Unicode.Scalar]) -> String {
        var line: [Unicode.Scalar] = []
        for word in words {
            if !line.isEmpty { line.append(" ") }
            line += letters[word.range]
        }
        return String(composing: line)
    }

    /// Returns a test whether a name has this text at the beginning of one of its words.
    package static func beginsWord(_ text: String) -> (_ name: String) -> Bool {
        let wanted = Array(Folding.loose(text).split(separator: " ").joined(separator: [" "]))
        return { name in
            guard !name.isEmpty, let first = wanted.first else { return false }
            let name = Folding.loose(name)
            guard name.contains(first) else { return false }
            let starts = Words.all(in: name).map(\.range.lowerBound)
            return name.indices.contains { start in
                name[start] == first && (first.wordKind == nil || starts.contains(start))
                    && name[start...].starts(with: wanted)
            }
        }
    }

    /// The first terms of a search, in the form of the index. A term is a word, or several that touch each other, as in Chinese.
    package static func terms(of text: String) -> [String] {
        let letters = Folding.loose(text)
        var terms: [[Words.Word]] = []
        for word in Words.all(in: letters) {
            if let last = terms.last?.last, last.range.upperBound == word.range.lowerBound,
                (last.kind == .emoji) == (word.kind == .emoji)
            {
                terms[terms.count - 1].append(word)
            } else {
                terms.append([word])
            }
        }
        return terms.prefix(limit).map { joined(Array($0.prefix(wordsInTerm)), of: letters) }
    }

    /// The words in quotes, so that they must stand together and none is read as an operator. Emoji may stand anywhere. Nil if there are neither.
    package static func phrase(_ text: String) -> String? {
        func isEmoji(_ term: String) -> Bool { term.unicodeScalars.first?.isEmojiWord ?? false }
        let terms = terms(of: text)
        let phrases = [terms.filter { !isEmoji($0) }.joined(separator: " ")] + terms.filter(isEmoji)
        return terms.isEmpty ? nil : phrases.filter { !$0.isEmpty }.map { "\"\($0)\"" }.joined(separator: " ")
    }

    private static let wordsInTerm = 64

    /// The number of words that a search looks for, and also of those that it excludes. Any others are ignored.
    package static let limit = 16

    // MARK: - Signs

    // Words that stand for a property of a post begin with a character for private use, so that no name is one of them.
    private static func sign(_ word: String) -> String { "\u{E000}\(word)" }

    /// Separates the words of a message from the address of a quoted post: see `SQLiteDatabase.searchTables`.
    package static let end = "\u{E001}"

    /// Every post has this sign, because FTS5 can exclude words only from something.
    package static let everyPost = sign("post")

    package static func sign(of trait: PostTrait) -> String { sign(trait.rawValue) }

    /// - Parameter code: `pt-BR` has the same sign as `pt`.
    package static func sign(ofLanguage code: String) -> String {
        sign("lang\(code.lowercased().prefix { $0 != "-" && $0 != "_" })")
    }
}

/// A property of a post that people can search for.
@usableFromInline package enum PostTrait: String, CaseIterable, Sendable {
    case media, video, audio, file, poll, link, reply, quote, sensitive

    /// By the names that Mastodon and X have for them. Both write some of them after `has:`, and some after `is:` or `filter:`.
    package static let named: [String: PostTrait] = [
        "media": .media, "image": .media, "images": .media, "poll": .poll, "polls": .poll, "link": .link,
        "links": .link, "embed": .link, "reply": .reply, "replies": .reply, "quote": .quote, "quotes": .quote,
        "sensitive": .sensitive, "video": .video, "videos": .video, "audio": .audio, "file": .file, "files": .file,
        "pdf": .file,
    ]
}
