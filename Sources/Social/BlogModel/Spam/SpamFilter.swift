import BlogText
import Federation
import RichText
import Synchronization

/// Checks posts against `SpamRules`. The time depends on the length of a post, and not on the number of rules.
package final class SpamFilter: Sendable {
    private struct Tables {
        var words: SoughtWords
        var links: Set<String>
        var hosts: Set<Substring>
    }

    package let rules: SpamRules
    /// The first check builds the tables, because the index creates the filter under its lock.
    private let cache = Mutex<Tables?>(nil)

    package init(_ rules: SpamRules) { self.rules = rules }

    private var tables: Tables {
        cache.withLock { cache in
            let tables =
                cache
                ?? Tables(
                    words: SoughtWords(rules.words.map { .init(word: SoughtWord($0), isWhole: true) }),
                    links: Set(rules.links), hosts: Set(rules.links.map { $0.prefix { $0 != "/" } }))
            cache = tables
            return tables
        }
    }

    /// The first rule that a post breaks.
    package func reason(toRefuse post: Post, countsMentions: Bool = true) -> RefusedPost.Reason? {
        if countsMentions, rules.mentions > 0, Self.mentions(in: post) > rules.mentions {
            return .mentions(rules.mentions)
        }
        guard !rules.words.isEmpty || !rules.links.isEmpty else { return nil }
        let (tables, texts) = (tables, Self.texts(of: post))
        if !rules.words.isEmpty, let found = tables.words.found(in: FilterText(texts)).first {
            return .word(rules.words[found])
        }
        guard !rules.links.isEmpty else { return nil }
        let links = Self.targets(of: post).compactMap { SpamLink($0) } + texts.flatMap(SpamLink.all)
        return links.lazy.compactMap { $0.match(in: tables.links, at: tables.hosts) }.first.map { .link($0) }
    }

    /// All texts that readers of a post see. The message includes the options of a poll.
    package static func texts(of post: Post) -> [String] {
        let topic = post.user.isRemote ? "" : post.topic.hashtag.map { "#\($0)" } ?? ""
        let texts = [post.message, post.details.warning, topic] + post.details.attachments.map(\.description)
        return (texts + post.details.furtherWords(of: post.message)).map(singleSpaced)
    }

    /// The addresses to which the links of a post lead, whatever their labels say.
    package static func targets(of post: Post) -> [String] {
        post.details.body(of: post.message).links + [post.details.remote?.link].compactMap { $0 }
    }

    /// Replaces line ends and repeated spaces, which would otherwise hide a phrase.
    package static func singleSpaced(_ text: String) -> String {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.utf8.count)
        for byte in text.utf8 where byte > 0x20 || bytes.last != 0x20 { bytes.append(max(byte, 0x20)) }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func mentions(in post: Post) -> Int {
        if let remote = post.details.remote { return remote.tags.mentions.count }
        let text = post.details.body(of: post.message)
        return Set(text.spans.filter { $0.kind == .mention }.map { text[$0.range].lowercased() }).count
    }
}
