import Federation
import Microblog
import TupleJSON

/// The full texts of Twitter's long posts. `data/tweets.js` has only their beginnings. `data/note-tweet.js` has the full texts without the posts'
/// ids, so the time and the first words show which post it is.
struct LongTweets: Sendable {
    private struct Whole {
        var text: String
        var signs: [UInt8]
    }

    /// The texts by the second in which they were written.
    private var texts: [UInt64: [Whole]] = [:]

    /// - Parameter variable: the variable to which a file assigns its array.
    static func isOne(_ variable: String) -> Bool { variable.contains(".note_tweet.") }

    /// - Returns: the number of bytes that are kept, or nil if the entry is no such text.
    mutating func add(_ entry: JSON) -> Int? {
        guard let note = entry["noteTweet"] else { return nil }
        guard let core = note["core"], var text = core["text"]?.string,
            let time = note["createdAt"]?.string.flatMap(WallTime.init(written:))
        else { return 0 }
        // Unlike those of tweets.js, these texts are not escaped.
        TwitterFile.lengthen(core["urls"], ("shortUrl", "expandedUrl"), in: &text)
        texts[time.seconds, default: []].append(Whole(text: text.trimmed, signs: ShortenedText.signs(of: text)))
        return 2 * text.utf8.count + 256
    }

    /// - Parameter beginning: the text from `data/tweets.js`, with complete links.
    /// - Returns: nil if there is no full text, or if several match.
    func whole(_ beginning: String, at time: WallTime) -> String? {
        let cut = ShortenedText.cut(beginning)
        let (words, links) = cut ?? (beginning[...], [])
        let signs = ShortenedText.signs(of: words)
        guard signs.count >= ShortenedText.fewestSigns else { return nil }
        // Twitter stores the text first and then the post, so their times may differ by a second.
        for second in [time.seconds, time.seconds &- 1, time.seconds + 1] {
            let found = (texts[second] ?? []).filter {
                $0.signs.starts(with: signs) && (cut != nil || $0.signs.count > signs.count)
            }
            guard let text = found.first?.text else { continue }
            guard found.allSatisfy({ $0.text == text }) else { return nil }
            // The full text lacks the names of the people whom the post replies to, and the address of a quoted post.
            let names = text.hasPrefix("@") ? "" : words.prefix(words.count - ShortenedText.withoutNames(words).count)
            return ([names + text] + links.filter { !text.contains($0) }).joined(separator: " ")
        }
        return nil
    }

    // MARK: - How a post is cut

    /// Long posts exist since February 2023.
    private static let firstTime = WallTime(seconds: 1_675_814_400)
    /// The minimum length of a shortened post, out of 280. Posts are cut after a word, and characters that are not Latin count twice.
    private static let fewestCut = 240

    /// Whether the post seems to be longer than this text.
    static func isCut(_ message: String, at time: WallTime) -> Bool {
        guard time >= firstTime, let words = ShortenedText.cut(message)?.words else { return false }
        return words.unicodeScalars.reduce(0) { $0 + ($1.value < 0x1100 ? 1 : 2) } >= fewestCut
    }
}
