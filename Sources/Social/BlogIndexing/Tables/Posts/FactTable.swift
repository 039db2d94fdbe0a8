import BlogModel
import Federation
import TupleSpace

/// The content of all tuples in `BlogSpaces.relations` and `BlogSpaces.own`, by tuple id.
///
/// Facts about posts are in the index file, and each common kind has a table of small rows. A row names people by their numbers in
/// `PeopleTable`. A tuple may name somebody who has no number: then the row says `stranger`, and `strangers` has the name. Rare kinds
/// are stored whole. Follows and other facts about people stay in memory. The subscript assembles the `Fact` again.
package final class FactTable: IndexTable {
    /// A favourite, boost or bookmark.
    package struct Mark: BitwiseCopyable, Sendable {
        @FlatID package internal(set) var post: TupleID
        /// The number of the person who marked the post.
        package internal(set) var by: PersonID
        /// The number of the post's author, as the tuple claims, or `stranger`.
        fileprivate var author: PersonID
    }

    private struct Reply: BitwiseCopyable, Sendable {
        @FlatID var post: TupleID
        @FlatID var parent: TupleID
        var by: PersonID
        var author: PersonID
    }

    private struct Details: BitwiseCopyable, Sendable {
        @FlatID var post: TupleID
        /// The number in `allDetails`.
        var details: UInt64
        var by: PersonID
    }

    private struct Follow: BitwiseCopyable, Sendable {
        var by: PersonID
        var other: PersonID
    }

    /// Stands for somebody without a number, whose name is in `strangers`.
    private static let stranger = PersonID(rawValue: -1)

    private let boosts = StoredIDTable<TupleID, Mark>()
    private let favourites = StoredIDTable<TupleID, Mark>()
    private let bookmarks = StoredIDTable<TupleID, Mark>()
    private let replies = StoredIDTable<TupleID, Reply>()
    private let details = StoredIDTable<TupleID, Details>()
    private let allDetails = DetailsTable()
    /// The other facts about posts.
    private let rare = StoredValues<TupleID, Fact>()
    /// By the number of their author.
    private let edits = StoredLists()
    /// The names in tuples about people who have no number, by tuple id.
    private let strangers = StoredValues<TupleID, AccountName>()
    let names = PersonNames()

    private let follows = UnsavedTable<Follow>()
    /// Follows of people who have no number, and facts of other kinds.
    @exclusivity(unchecked) private var others: [TupleID: Fact] = [:]

    // MARK: - Reading

    package subscript(id: TupleID) -> Fact? {
        if let fact = others[id] { return fact }
        if let row = follows[id] { return .follow(by: names[row.by], names[row.other]) }
        if let row = favourites[id] {
            return .favourite(by: names[row.by], post: row.post, author: name(row.author, id))
        }
        if let row = details[id] {
            return .details(by: names[row.by], post: row.post, allDetails[row.details, id] ?? PostDetails())
        }
        if let row = replies[id] {
            return .reply(by: names[row.by], post: row.post, to: row.parent, author: name(row.author, id))
        }
        if let row = boosts[id] { return .boost(by: names[row.by], post: row.post, author: name(row.author, id)) }
        if let row = bookmarks[id] { return .bookmark(by: names[row.by], post: row.post) }
        return rare[id]
    }

    private func name(_ number: PersonID, _ id: TupleID) -> AccountName {
        number == Self.stranger ? strangers[id] ?? "" : names[number]
    }

    package func boost(_ id: TupleID) -> Mark? { boosts[id] }

    /// The boosted post if this is the id of a boost; any other id as it is.
    package func original(of id: TupleID) -> TupleID { boosts[id]?.post ?? id }

    /// The newest boosts between the bounds, which are excluded. The newest comes first.
    func newestBoosts(_ limit: Int, above: TupleID?, below: TupleID?) -> [(id: TupleID, value: Mark)] {
        boosts.newest(limit, above: above, below: below)
    }

    /// The parent of a reply, and its author as the reply claims.
    func parent(in reply: TupleID) -> (post: TupleID, author: AccountName)? {
        replies[reply].map { ($0.parent, name($0.author, reply)) }
    }

    func quoted(in id: TupleID) -> TupleID? {
        if case .quote(_, _, let quoted)? = rare[id] { quoted } else { nil }
    }

    func quotePolicy(in id: TupleID) -> QuotePolicy? {
        if case .quotePolicy(_, _, let policy)? = rare[id] { policy } else { nil }
    }

    func details(in id: TupleID) -> PostDetails? { details[id].flatMap { allDetails[$0.details, id] } }

    /// The post that a favourite or bookmark marks.
    package func post(marked id: TupleID) -> TupleID? { (favourites[id] ?? bookmarks[id])?.post }

    /// The earlier versions of all posts by a person.
    package func edits(by person: PersonID) -> [(post: TupleID, message: String)] {
        var found: [(post: TupleID, message: String)] = []
        var bytes = 0
        edits[person]?.forEach(newestFirst: false) { id in
            guard case .edit(_, let post, let message, let details)? = rare[id] else { return true }
            found.append((post, message))
            // Only the disk limits a person's edits.
            bytes += 100 + message.utf8.count + details.textBytes
            return bytes <= 16 << 20
        }
        return found
    }

    // MARK: - Changing

    /// Adds a fact. There must be none with this id.
    /// - Parameters:
    ///   - person: the number of the fact's user.
    ///   - number: returns the number of another person; nil if they have none.
    func add(_ fact: Fact, _ id: TupleID, by person: PersonID, _ number: (AccountName) -> PersonID?) {
        func other(_ name: AccountName) -> PersonID {
            if let number = number(name) { return number }
            strangers[id] = name
            return Self.stranger
        }
        switch fact {
        case .boost(_, let post, let author): add(.boost, id, on: post, by: person, author: other(author))
        case .favourite(_, let post, let author): add(.favourite, id, on: post, by: person, author: other(author))
        case .bookmark(_, let post): add(bookmark: id, of: post, by: person)
        case .reply(_, let post, let parent, let author):
            add(reply: id, in: post, by: person, to: parent, author: other(author))
        case .details(_, let post, let new):
            details[id] = Details(post: post, details: allDetails.add(new, id), by: person)
            use(person, isPresent: true)
        case .edit, .quote, .quotePolicy, .withdrawnQuote:
            rare[id] = fact
            if case .edit = fact { edits.set(id, in: person, isPresent: true) }
            use(person, isPresent: true)
        case .follow(_, let name):
            if let other = number(name) { add(follow: id, by: person, of: other) } else { others[id] = fact }
        case .mute, .block, .followedTopic, .cleared, .dismissed, .record: others[id] = fact
        }
    }

    /// Notes the people whom a stored row names.
    private func use(_ person: PersonID, _ author: PersonID = stranger, isPresent: Bool) {
        names.use(person, isPresent: isPresent)
        if author != Self.stranger { names.use(author, isPresent: isPresent) }
    }

    /// Adds a favourite or boost.
    /// - Parameters:
    ///   - person: the number of the person who marked the post.
    ///   - author: that of the post's author, as the tuple claims.
    func add(_ reaction: Reaction, _ id: TupleID, on post: TupleID, by person: PersonID, author: PersonID) {
        let mark = Mark(post: post, by: person, author: author)
        switch reaction {
        case .boost: boosts[id] = mark
        case .favourite: favourites[id] = mark
        }
        use(person, author, isPresent: true)
    }

    func add(bookmark id: TupleID, of post: TupleID, by person: PersonID) {
        bookmarks[id] = Mark(post: post, by: person, author: Self.stranger)
        use(person, isPresent: true)
    }

    /// Adds the fact that a post replies to another one.
    /// - Parameter author: the number of the parent post's author, as the tuple claims.
    func add(reply id: TupleID, in post: TupleID, by person: PersonID, to parent: TupleID, author: PersonID) {
        replies[id] = Reply(post: post, parent: parent, by: person, author: author)
        use(person, author, isPresent: true)
    }

    func add(follow id: TupleID, by person: PersonID, of other: PersonID) {
        follows[id] = Follow(by: person, other: other)
    }

    /// The number of the details in this tuple; nil unless other tuples may share them.
    func number(ofDetailsIn id: TupleID) -> UInt64? {
        details[id].flatMap { $0.details == DetailsTable.unshared ? nil : $0.details }
    }

    /// Adds details that are the same as others.
    /// - Parameter number: of these others.
    func add(detailsLike number: UInt64, _ id: TupleID, of post: TupleID, by person: PersonID) {
        allDetails.use(number)
        details[id] = Details(post: post, details: number, by: person)
        use(person, isPresent: true)
    }

    /// - Parameter person: the number of the fact's user.
    func remove(_ fact: Fact, _ id: TupleID, by person: PersonID) {
        func forget(author: PersonID?) {
            guard let author else { return }
            use(person, author, isPresent: false)
            if author == Self.stranger { strangers[id] = nil }
        }
        switch fact {
        case .boost: forget(author: boosts.removeValue(forKey: id)?.author)
        case .favourite: forget(author: favourites.removeValue(forKey: id)?.author)
        case .bookmark: forget(author: bookmarks.removeValue(forKey: id)?.author)
        case .reply: forget(author: replies.removeValue(forKey: id)?.author)
        case .details:
            guard let row = details.removeValue(forKey: id) else { return }
            allDetails.remove(row.details, id)
            use(person, isPresent: false)
        case .edit, .quote, .quotePolicy, .withdrawnQuote:
            guard rare.contains(id) else { return }
            rare[id] = nil
            edits.set(id, in: person, isPresent: false)
            use(person, isPresent: false)
        case .follow: (follows[id], others[id]) = (nil, nil)
        case .mute, .block, .followedTopic, .cleared, .dismissed, .record: others[id] = nil
        }
    }
}

extension Fact: StorableValue {
    var stored: Value { .list(fields) }

    init?(stored: Value) {
        guard case .list(let fields) = stored else { return nil }
        self.init(fields)
    }
}

extension Fact {
    /// The user who states the fact.
    package var by: AccountName {
        switch self {
        case .boost(let name, _, _), .favourite(let name, _, _), .follow(let name, _), .reply(let name, _, _, _),
            .details(let name, _, _), .edit(let name, _, _, _), .quote(let name, _, _), .quotePolicy(let name, _, _),
            .withdrawnQuote(let name, _, _), .bookmark(let name, _), .mute(let name, _), .block(let name, _),
            .followedTopic(let name, _), .cleared(let name, _), .dismissed(let name, _):
            name
        case .record(let record): record.by
        }
    }
}
