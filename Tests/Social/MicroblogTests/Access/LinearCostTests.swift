import BlogActions
@testable import BlogModel
import BlogText
import HTMLTemplates
import RichText
import Testing
import TupleSpace
import Waiting

/// Fuzzers find crashes, but not work that grows with the square of a text's length. Add each new reader of foreign text to `consumers`.
@Suite("The cost of foreign text")
struct LinearCostTests {
    private static let words = SoughtWords(
        ["a", "ai", "a a a", "x.y"].map { SoughtWords.Entry(word: SoughtWord($0), isWhole: true) })

    private static let markdown = PostDetails([.init(key: "format", value: .string("markdown"))])
    private static let spam: SpamFilter = {
        var rules = SpamRules()
        (rules.words, rules.links, rules.mentions) = (["ai", "a a b"], ["a.a.b/a/a"], BlogLimits.mentionLimit)
        return SpamFilter(rules)
    }()

    private static let consumers: [String: @Sendable (String) -> Int] = [
        "filters": { words.found(in: FilterText([$0])).count },
        "message parts": { MessagePart.parts(of: $0, upTo: $0.utf8.count).count },
        "plain text as HTML": { HTMLRenderer(.paragraphs).html(of: FormattedText(plain: $0)).markup.utf8.count },
        "Markdown as HTML": { HTMLRenderer(.paragraphs).html(of: FormattedText(markdown: $0)).markup.utf8.count },
        "remote HTML": { HTMLRenderer(.paragraphs).html(of: FormattedText(html: $0)).markup.utf8.count },
        "shortening": { FormattedText($0).shortened(toBytes: $0.utf8.count - 100).text.utf8.count },
        "cutting": { RemoteText.cut($0, toBytes: $0.utf8.count - 100).utf8.count },
        "cleaning up": { PostRules.plain(message: $0).utf8.count + PostRules.plain(title: $0).utf8.count },
        "counting": { PostRules.length(of: $0) },
        "search words": { SearchWords.indexed($0).utf8.count },
        "spam links": { SpamLink.all(in: $0).count + SpamFilter.singleSpaced($0).utf8.count },
        "language": { PostDetails.language(of: $0)?.count ?? 0 },
        "a post's Markdown": { markdown.parts(of: $0).count + markdown.furtherWords(of: $0).count },
        "rules against spam": {
            var post = Post(id: .init(0), user: "a", topic: "a", message: $0)
            post.details = markdown
            return spam.reason(toRefuse: post) == nil ? 0 : 1
        },
        "topics and names": { Spelling.loose(Spelling.key(PostRules.plain(topic: $0))).utf8.count },
        "a post's problems": { PostRules.problems(user: $0, topic: $0, message: $0).count },
        "emoji codes": { CustomEmoji.codes(in: $0).count },
    ]

    private static let patterns = [
        "/a", "a", "a ", "\u{1F1E9}", "\u{301}", "\u{1F468}\u{200D}", "@a", "@a.", "#a-", "`", "`a``", "*a ", "[a](",
        "[",
        "<a ", "&a", "\n", "> ", ":a", "http://a(", "a.", "語",
    ]

    private func cost(_ consume: (String) -> Int, _ pattern: String, bytes: Int) -> Duration {
        let text = "x.y" + String(repeating: pattern, count: bytes / pattern.utf8.count)
        return processorTime { _ = consume(text) }
    }

    /// Quadratic work takes 16 times as long. Two milliseconds are allowed for noise.
    @Test("A text that is four times as long costs less than nine times as much", arguments: consumers.keys.sorted())
    func linear(_ name: String) throws {
        let consume = try #require(Self.consumers[name])
        for pattern in Self.patterns {
            // The first run fills caches.
            _ = cost(consume, pattern, bytes: 4_000)
            // A shared processor changes its speed, so each of three samples measures both lengths together.
            let isLinear: Bool = (0..<3).contains { _ in
                let limit: Duration = cost(consume, pattern, bytes: 4_000) * 9 + .milliseconds(2)
                return cost(consume, pattern, bytes: 16_000) < limit
            }
            #expect(isLinear, "\(pattern.debugDescription)")
        }
    }
}
