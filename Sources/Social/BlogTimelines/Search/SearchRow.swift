import BlogIndexing
import BlogModel
import BlogText
import Federation
import TupleSpace

/// The columns of a post in the search index.
struct SearchRow: Equatable, Sendable {
    /// Raise this when the same post gets other words or signs. All rows are then reviewed, while searches go on.
    static let version: Int64 = 1

    /// What the author's facts say about a post, and where its tuple is.
    struct Facts: Sendable {
        /// Nil for a public post, whose tuple has the post's id.
        var limitedTuple: TupleID?
        /// Nil for a limited post, whose own tuple has the details.
        var details: PostDetails?
        var parentAuthor: AccountName?
        var isQuote = false
    }

    /// The words of the post. If it ends like a quote and is none, the address comes last, behind `SearchWords.end`.
    var message: String
    var topic: String
    /// The words of its warning, of its pictures' descriptions and of its files' names.
    var beside: String
    var user: String
    /// A sign for each property of the post's tuple, such as a link.
    var traits: String
    /// The same from the facts, and the author of the parent post.
    var claimed: String
}

extension SearchRow {
    init(_ post: Post, _ facts: Facts) {
        let (words, address) = QuotedAddress.divide(post.message)
        let hasLink = MessagePart.parts(of: words).contains { if case .link = $0 { true } else { false } }
        var message = [SearchWords.indexed(words)]
        if !address.isEmpty, !facts.isQuote {
            message += [SearchWords.end, SearchWords.indexed(String(address)), SearchWords.sign(of: .link)]
        }
        // The details of a plain post are among its facts, which may change without its tuple.
        let own = post.isPlain ? nil : post.details
        let traits = [
            SearchWords.everyPost, hasLink ? SearchWords.sign(of: .link) : nil, own?.searchTraits,
        ]
        let claimed = [
            facts.details?.searchTraits,
            facts.parentAuthor.map { "\(SearchWords.sign(of: .reply)) \(SearchWords.indexed($0.text))" },
            facts.isQuote ? SearchWords.sign(of: .quote) : nil,
        ]
        self.init(
            message: message.joined(separator: " "),
            topic: SearchWords.indexed(post.topic.hashtag ?? ""),
            beside: (own ?? facts.details)?.searchWords(beside: words) ?? "",
            user: SearchWords.indexed(post.user.text),
            traits: traits.compactMap { $0 }.joined(separator: " "),
            claimed: claimed.compactMap { $0 }.joined(separator: " "))
    }

    /// Nil if there is no such post.
    static func facts(of id: TupleID, in state: BlogIndex.State) -> SearchRow.Facts? {
        guard state.posts[id] != nil else { return nil }
        let tuple = state.limited[id]?.tuple
        return SearchRow.Facts(
            limitedTuple: tuple, details: tuple == nil ? state.details(of: id) : nil,
            parentAuthor: state.parent(of: id)?.author,
            isQuote: state.quoted(by: id) != nil)
    }
}

extension PostDetails {
    /// The words that people wrote beside the message, as they are in the index. The message itself has the options of a poll.
    fileprivate func searchWords(beside message: String) -> String {
        let texts: [String] =
            [warning, wordsDividedByMarkup(in: message)] + attachments.map(\.description)
            + attachments.flatMap { $0.label?.searchedNames ?? [] }
            + (remote?.listedHashtags ?? []).map { "#\($0)" }
        return SearchWords.indexed(texts.filter { !$0.isEmpty }.joined(separator: "\n"))
    }

    /// The visible text if its words may differ from those of the source, as in `un**believ**able` and `caf&eacute;`. Otherwise empty.
    private func wordsDividedByMarkup(in message: String) -> String {
        guard isMarkdown else { return "" }
        var (isInWord, isAfterMarkup) = (false, false)
        for scalar in message.unicodeScalars {
            switch scalar {
            case "*", "~", "`", "[", ")": isAfterMarkup = isInWord
            case "&": isAfterMarkup = true
            default:
                isInWord = scalar.isWord || scalar == "#"
                if isInWord, isAfterMarkup { return withoutMarkup(message) }
                isAfterMarkup = false
            }
        }
        return ""
    }

    fileprivate var searchTraits: String {
        let traits: [PostTrait?] = [
            attachments.contains { $0.kind.traits.presentation == .videoPlayer } ? .video : nil,
            attachments.contains { $0.kind.traits.presentation == .audioPlayer } ? .audio : nil,
            hasPDF ? .file : nil, attachments.isEmpty ? nil : .media, question == nil ? nil : .poll,
            isSensitive || !warning.isEmpty ? .sensitive : nil,
        ]
        let signs = traits.map { $0.map(SearchWords.sign(of:)) } + [language.map(SearchWords.sign(ofLanguage:))]
        return signs.compactMap { $0 }.joined(separator: " ")
    }
}
