import BlogText
import Localization
import RecordCoding
import TupleSpace

/// The admins' rules against spam: `("spam rules", map)` in `BlogSpaces.settings`.
package struct SpamRules: Equatable, Sendable {
    /// The remote accounts that wait for a moderator when they first approach this site.
    package enum Hold: String, Sendable, CaseIterable {
        case off
        /// Accounts that are younger than `BlogLimits.youngAccountDays`, or whose age is unknown.
        case young
        case all
    }

    /// Whole words and phrases.
    package var words: [String] = []
    /// Domains, each perhaps with a path.
    package var links: [String] = []
    /// The maximum number of people whom a post mentions; 0 for no limit.
    package var mentions = 0
    package var hold = Hold.off
    /// Accounts that the site knew before this time are not held.
    package var holdsSince: WallTime = .epoch
    /// The number of changes. A form with an older number would overwrite another admin's change.
    package var version = 0

    static let layout = RecordLayout<MapColumn>(
        "spam rules", in: BlogSpaces.settings, limits: .servers(.full, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
    package static let template = layout.template()

    package init() {}

    package var refusesPosts: Bool { !words.isEmpty || !links.isEmpty || mentions > 0 }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let map = row[.map].entries else { return nil }
        func lines(_ key: String) -> [String] { (map[key]?.text ?? "").split(separator: "\n").map(String.init) }
        (words, links, mentions) = (lines("words"), lines("links"), map["mentions"]?.int ?? 0)
        hold = map["hold"]?.text.flatMap(Hold.init) ?? .off
        (holdsSince, version) = (map["since"]?.time ?? .epoch, map["version"]?.int ?? 0)
    }

    package var fields: [Value] {
        let map = Value.map([
            "words": .string(words.joined(separator: "\n")), "links": .string(links.joined(separator: "\n")),
            "mentions": .int(Int64(mentions)), "hold": .string(hold.rawValue), "since": .time(holdsSince),
            "version": .int(Int64(version)),
        ])
        return Self.layout.fields(map: map)
    }

    /// Removes a word or link in any spelling.
    /// - Returns: false if there is none.
    package mutating func remove(_ entry: String) -> Bool {
        let (count, key, link) = (words.count + links.count, Spelling.key(entry.trimmed), SpamLink(entry)?.description)
        words.removeAll { Spelling.key($0) == key }
        links.removeAll { $0 == link }
        return words.count + links.count < count
    }

    /// A copy without empty and repeated entries.
    package func checked() throws(BlogError) -> SpamRules {
        var rules = self
        rules.words = Self.distinct(words)
        rules.links = Self.distinct(
            try Self.distinct(links).map { (text) throws(BlogError) in
                guard let link = SpamLink(text) else {
                    throw BlogError(
                        .invalid,
                        "“\(text.clipped(to: 60))” is not a link. Enter one on each line, such as spam.example.")
                }
                return link.description
            })
        let all = rules.words + rules.links
        guard all.count <= BlogLimits.refusedWords else {
            throw BlogError(.invalid, "A site can refuse \(BlogLimits.refusedWords) words and links. Remove some.")
        }
        if let long = all.first(where: { $0.utf8.count > BlogLimits.refusedWordBytes }) {
            throw BlogError(
                .invalid, "“\(long.clipped(to: 60))” has more than \(BlogLimits.refusedWordBytes) bytes. Shorten it."
            )
        }
        guard (0...BlogLimits.mentionLimit).contains(mentions) else {
            throw BlogError(.invalid, "The limit for mentions is a number from 0 to \(BlogLimits.mentionLimit).")
        }
        return rules
    }

    private static func distinct(_ entries: [String]) -> [String] {
        var seen: Set<String> = []
        return entries.flatMap { $0.split(whereSeparator: \.isNewline) }
            .map { PostRules.plain(title: SpamFilter.singleSpaced(String($0))) }
            .filter { !$0.isEmpty && seen.insert(Spelling.key($0)).inserted }
    }
}
