import BlogModel
import BlogText
import Localization
import TupleSpace

/// The facts by which people recognize their site in a backup. Each text is one short line.
package struct SiteSummary: Equatable, Sendable {
    package struct LastPost: Equatable, Sendable {
        package var time: WallTime
        package var author: String
        /// Its beginning; nil unless visitors could read it.
        package var text: String?

        package init(time: WallTime, author: String, text: String?) {
            (self.time, self.author, self.text) = (time, author, text)
        }
    }

    package var name = Site.defaultName
    /// The last public address that a server had.
    package var address: String?
    /// The first account and its time, which tell two sites apart that have the same name and no address.
    package var founder: String?
    package var founded: WallTime?
    /// The last post of a member.
    package var lastPost: LastPost?

    package init() {}

    package var title: String { name + (address.map { " (\($0))" } ?? "") }

    /// The last post comes last, so that its text can follow.
    package var lines: [Phrase] {
        var lines: [Phrase] = []
        if let founder, let founded {
            lines.append(Phrase("Founded on \(Decision.text(ofTime: founded)) by \(founder)"))
        }
        guard let lastPost else { return lines + [Phrase("No posts")] }
        return lines + [Phrase("Last post on \(Decision.text(ofTime: lastPost.time)) by \(lastPost.author)")]
    }
}

extension SiteSummary {
    /// Makes the summary from the tuples of a state, in the order of their ids.
    package struct Builder {
        private static let length = 100

        private var summary = SiteSummary()
        private var last: Post?
        private var setup: TupleID?
        private var isClosed = false
        /// The keys of the topics and accounts whose posts visitors may not see.
        private var hiddenTopics: Set<String> = []
        private var hiddenAuthors: Set<String> = []

        package init() {}

        package mutating func add(_ stored: StoredTuple, in space: String) {
            let fields = stored.tuple.fields
            switch space {
            case BlogSpaces.posts, BlogSpaces.limited:
                // An imported or edited post has a new tuple, but an old id.
                guard let post = Post(stored, in: space), post.remote == nil, post.id > last?.id ?? .zero else {
                    return
                }
                last = post
            case BlogSpaces.accounts:
                if let account = Account(stored), account.standing != .active { hiddenAuthors.insert(account.name.key) }
            case BlogSpaces.topics:
                guard let row = TopicRight.Row(fields.compactMap(\.text)), fields.count == 2 else { return }
                if row.tag != TopicRight.restricted { hiddenTopics.insert(Spelling.key(row.topic)) }
            case BlogSpaces.settings:
                if let site = Site(fields) { summary.name = Self.line(site.name) }
                if let served = ServedAddress(fields) { summary.address = Self.line(served.address) }
                if let founder = SetupMark.founder(in: fields) {
                    (summary.founder, setup) = (Self.line(founder.text), stored.id)
                }
                if let access = SiteAccess(fields) { isClosed = access == .closed }
            default: break
            }
        }

        package func finish(_ corrections: ClockCorrections) -> SiteSummary {
            var summary = summary
            summary.founded = setup.map(corrections.wallTime)
            guard let last else { return summary }
            let isPublic =
                last.isPlain && !isClosed && !hiddenTopics.contains(Spelling.key(last.topic.text))
                && !hiddenAuthors.contains(last.user.key)
            summary.lastPost = LastPost(
                time: corrections.wallTime(of: last.id), author: Self.line(last.user.text),
                text: isPublic ? Self.line(last.message) : nil)
            return summary
        }

        /// A line end could make a post look like a further offer. And a program may post under any name.
        private static func line(_ text: String) -> String {
            let line = PostRules.plain(title: text).split(whereSeparator: \.isWhitespace).joined(separator: " ")
            let beginning = line.clipped(to: length)
            return beginning == line ? line : beginning + "…"
        }
    }
}
