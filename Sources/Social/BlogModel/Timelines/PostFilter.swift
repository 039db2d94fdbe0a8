import BlogText
import Localization
import TupleSpace

/// A user's filter for unwanted posts, kept as `("filter", owner, title, map)`. Its id is that of the tuple.
///
/// Filters are applied when posts are read. So a new filter also works for old posts, and a deleted one has no effect any more.
package struct PostFilter: Equatable, Sendable, Identifiable {
    /// A place where the filter applies, in Mastodon's terms.
    package enum Place: String, Sendable, CaseIterable {
        case home, notifications, `public`, thread, account
    }

    package enum Action: String, Sendable, CaseIterable {
        /// The post opens on request.
        case warn
        /// The post is not shown at all.
        case hide
        /// The post's pictures open on request.
        case blur
    }

    package struct Word: Equatable, Sendable, Identifiable {
        package let id: UInt64
        package let text: String
        /// Whether the word must not be part of a longer one.
        package let isWhole: Bool
        /// The text in the form in which posts are searched.
        fileprivate let sought: SoughtWord

        package init(_ text: String, isWhole: Bool, id: UInt64? = nil) {
            self.id = id ?? PostFilter.newID()
            self.text = text
            self.isWhole = isWhole
            sought = SoughtWord(text.trimmed)
        }
    }

    /// A single post that the filter matches.
    package struct Post: Equatable, Sendable, Identifiable {
        package let id: UInt64
        package let post: TupleID

        package init(_ post: TupleID, id: UInt64? = nil) {
            self.id = id ?? PostFilter.newID()
            self.post = post
        }
    }

    package var id = TupleID.zero
    package var title: String
    package var places: [Place]
    package var action = Action.warn
    /// The end of the filter; nil: never. The filter is kept after that, but matches nothing.
    package var end: WallTime?
    package var words: [Word] = []
    package var posts: [Post] = []
    /// A random number that makes the tuple unique: transactions find tuples by their content, and two filters may have the same.
    private var mark = PostFilter.newID()

    package init(title: String, places: [Place]) {
        self.title = title
        self.places = places
    }

    /// A new id for a word or post, unique among the user's filters. JavaScript clients read it as a number, which is exact up to 2^53.
    fileprivate static func newID() -> UInt64 { .random(in: 1..<1 << 53) }

    package func isOver(at now: WallTime) -> Bool { end.map { $0 <= now } ?? false }

    // MARK: - Bounds

    package static let titleLength = 256
    package static let wordLength = 200
    /// The limit for one filter. Each word is searched for in each post that the owner reads.
    package static let wordLimit = 200
    package static let postLimit = 200

    package func check() throws(BlogError) {
        guard !title.unicodeScalars.allSatisfy(\.isBlank) else {
            throw BlogError(.invalid, "Validation failed: Title can't be blank")
        }
        guard !places.isEmpty else {
            throw BlogError(
                .invalid, "Validation failed: Context can't be blank, Context None or invalid context supplied")
        }
        guard words.allSatisfy({ !$0.sought.letters.allSatisfy(\.isBlank) }) else {
            throw BlogError(.invalid, "Validation failed: Keyword can't be blank")
        }
        let longest = words.map(\.text.count).max() ?? 0
        guard title.count <= Self.titleLength, title.utf8.count <= Self.titleLength * 4, longest <= Self.wordLength,
            words.allSatisfy({ $0.text.utf8.count <= Self.wordLength * 4 })
        else {
            throw BlogError(
                .invalid,
                "A filter’s title has at most \(Self.titleLength) characters, and a word or phrase \(Self.wordLength).")
        }
        guard words.count <= Self.wordLimit, posts.count <= Self.postLimit else {
            throw BlogError(
                .tooMany, "A filter has at most \(Self.wordLimit) words or phrases and \(Self.postLimit) posts.")
        }
    }
}

extension PostFilter {
    /// Reads a filter from a record. Any program may write such records, so everything beyond the limits is ignored.
    package init?(_ record: PersonalRecord, id: TupleID) {
        guard record.kind == .filter, record.isWellFormed, let title = record[.title].text,
            let entries = record[.map].entries
        else { return nil }
        func list(_ name: String) -> [Value] { if case .list(let list)? = entries[name] { list } else { [] } }
        self.id = id
        self.title = title
        // Apps get the title with each post that the filter matches.
        self.title.shorten(toBytes: ResponseLimits.titleBytes)
        places = Place.allCases.filter { list("places").contains(.string($0.rawValue)) }
        action = entries["action"]?.text.flatMap(Action.init) ?? .warn
        end = entries["end"]?.time
        words = list("words").prefix(Self.wordLimit).compactMap { word in
            guard let word = word.entries, let id = word["id"]?.unsigned, let text = word["text"]?.text,
                text.utf8.count <= Self.wordLength * 4
            else { return nil }
            return Word(text, isWhole: word["whole"] == .bool(true), id: id)
        }
        posts = list("posts").prefix(Self.postLimit).compactMap { post in
            guard let post = post.entries, let id = post["id"]?.unsigned, let number = post["post"]?.tupleID else {
                return nil
            }
            return Post(number, id: id)
        }
        mark = entries["mark"]?.unsigned ?? 0
    }

    package func record(by name: AccountName) -> PersonalRecord {
        let words = words.map { word in
            Value.map(["id": .unsigned(word.id), "text": .string(word.text), "whole": word.isWhole ? .bool(true) : nil])
        }
        let posts = posts.map { Value.map(["id": .unsigned($0.id), "post": .id($0.post)]) }
        let map = Value.map([
            "places": .list(places.map { .string($0.rawValue) }), "action": .string(action.rawValue),
            "end": end.map { .time($0) }, "words": words.isEmpty ? nil : .list(words),
            "posts": posts.isEmpty ? nil : .list(posts), "mark": .unsigned(mark),
        ])
        return PersonalRecord.filter(by: name, title: .string(title), map: map)
    }
}

// MARK: - Matching

/// A filter that matches a post, with the words and posts that match.
package struct FilterMatch: Equatable, Sendable {
    package var filter: PostFilter
    package var words: [String]
    package var posts: [TupleID]
}

/// The filters of a reader, ready to be applied to many posts.
package struct FilterSet: Sendable {
    package let filters: [PostFilter]
    private let words: SoughtWords

    package init(_ filters: [PostFilter]) {
        self.filters = filters
        words = SoughtWords(filters.flatMap(\.words).map { .init(word: $0.sought, isWhole: $0.isWhole) })
    }

    /// The filters that match a post.
    /// - Parameter ids: the ids of the post and of its boost.
    func matches(_ text: FilterText, _ ids: [TupleID]) -> [FilterMatch] {
        // These numbers count the words of all filters.
        var (found, first) = (words.found(in: text)[...], 0)
        return filters.compactMap { filter in
            let own = found.prefix { $0 < first + filter.words.count }
            let words = own.map { filter.words[$0 - first].text }
            found = found.dropFirst(own.count)
            first += filter.words.count
            let posts = filter.posts.map(\.post).filter(ids.contains)
            return words.isEmpty && posts.isEmpty ? nil : FilterMatch(filter: filter, words: words, posts: posts)
        }
    }
}

extension Status {
    /// Whether one of the reader's filters hides the post in this place.
    package func isHidden(in place: PostFilter.Place) -> Bool { filter(.hide, in: place) != nil }

    /// The title of the filter that hides the post in this place until the reader opens it. Lists leave out posts that a filter hides completely, but
    /// people can still open such a post's own page.
    package func filterTitle(in place: PostFilter.Place) -> String? {
        (filter(.hide, in: place) ?? filter(.warn, in: place))?.title
    }

    /// The reader's first filter that takes this action on the post in this place.
    package func filter(_ action: PostFilter.Action, in place: PostFilter.Place) -> PostFilter? {
        filters.first { $0.filter.action == action && $0.filter.places.contains(place) }?.filter
    }

    /// The same post with those of the reader's filters that match it.
    package func filtered(by filters: FilterSet) -> Status {
        let (id, _, post) = original
        let topic = post.chosenTopic.map { "#\($0)" } ?? ""
        let further =
            post.details.wordsInQuestionLines
            + post.details.furtherWords(of: post.ownText)
        let text = FilterText(
            [post.details.warning, post.ownText, topic] + further + post.details.attachments.map(\.description))
        return changed { $0.filters = filters.matches(text, [id, self.id]) }
    }
}
