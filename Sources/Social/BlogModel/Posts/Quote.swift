import BlogText
import Federation
import TupleSpace

@_exported import enum Federation.QuotePolicy

/// The quoted post, as a reader of the post that quotes it sees it.
@usableFromInline package struct Quote: Equatable, Sendable {
    /// In Mastodon's terms.
    @usableFromInline package enum State: String, Sendable {
        case accepted
        /// The remote author of the quoted post has not approved yet.
        case pending
        /// The author of the quoted post has withdrawn it from this quote.
        case revoked
        /// The author of the quoted post does not allow this quote, or one of the two authors blocks the other.
        case rejected
        case deleted
        /// The reader may not read the quoted post.
        case unauthorized
        /// The reader blocks the author of the quoted post.
        case blockedAccount = "blocked_account"
        case mutedAccount = "muted_account"
    }

    package var state: State
    package var post: TupleID
    /// The author of the quoted post, or an empty name if the post is gone.
    package var author: AccountName
    /// Nil if the reader may not see the quoted post, and if the post that quotes it is a quoted post itself.
    @Boxed package var status: Status?

    package init(_ state: State, _ post: TupleID, by author: AccountName) {
        self.state = state
        self.post = post
        self.author = author
    }

    /// Whether the reader may read the quoted post.
    package var isReadable: Bool { state == .accepted || state == .mutedAccount }
}

/// The address of a quoted post, which ends the text of the post that quotes it: `RE: https://starling.example/@ann/7`. It is for clients of the
/// tuplespace, feeds and earlier servers, which do not know quotes. All others hide it.
package struct QuotedAddress: Equatable, Sendable {
    package var post: TupleID
    package var url: String

    package init(_ post: TupleID, url: String) {
        self.post = post
        self.url = url
    }

    private static let sign = "RE: "

    /// The text of a post that quotes the post.
    package func added(to words: String) -> String {
        if words.contains(url) { return words }
        return words == PostRules.wordlessMessage ? Self.sign + url : "\(words)\n\n\(Self.sign)\(url)"
    }

    /// Divides a text into the author's own words and the line that seems to be the address of a quoted post. The options of a poll follow that line.
    package static func divide(_ text: String) -> (words: String, address: Substring) {
        guard let line = line(in: text) else { return (text, "") }
        var words = String(text[..<line.lowerBound])
        for _ in 0..<2 where words.last == "\n" { words.removeLast() }
        return (words + text[line.upperBound...], text[line])
    }

    private static func line(in text: String) -> Range<String.Index>? {
        // Most texts have none, and to search for several characters takes long.
        guard text.utf8.contains(UInt8(ascii: ":")) else { return nil }
        let beginnings = text.ranges(of: Self.sign + "http").filter { range in
            range.lowerBound == text.startIndex || text[text.index(before: range.lowerBound)] == "\n"
        }
        guard let beginning = beginnings.last else { return nil }
        let end = text[beginning.upperBound...].firstIndex(of: "\n") ?? text.endIndex
        let address = text[beginning.upperBound..<end]
        guard !address.contains(where: \.isWhitespace), let id = address.split(separator: "/").last, UInt64(id) != nil
        else { return nil }
        return beginning.lowerBound..<end
    }

    /// Splits a text that quotes this post into the author's own words and the address.
    package static func split(_ text: String, quoting post: TupleID) -> (words: String, address: QuotedAddress?) {
        let start = text.lastIndex(of: "\n").map { text.index(after: $0) } ?? text.startIndex
        let (line, url) = (text[start...], text[start...].dropFirst(sign.count))
        guard line.hasPrefix(sign + "http"), line.hasSuffix("/\(post)"), !url.contains(where: \.isWhitespace) else {
            return (text, nil)
        }
        var words = text[..<start]
        for _ in 0..<2 where words.last == "\n" { words.removeLast() }
        return (String(words), QuotedAddress(post, url: String(url)))
    }
}

extension PostDetails {
    /// The author's own text, without the options of a poll and the address of a quoted post.
    package func ownText(of message: String, quoting post: TupleID?) -> String {
        let words = ownText(of: message)
        guard let post, remote == nil else { return words }
        let own = QuotedAddress.split(words, quoting: post).words
        return own == PostRules.wordlessMessage ? "" : own
    }
}
