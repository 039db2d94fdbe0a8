import TupleSpace

/// The content of all tuples in `BlogSpaces.relations` and `BlogSpaces.own`, by tuple id.
///
/// There are several facts for each post, so each common kind has a table of small rows. A row names people by their numbers in
/// `BlogIndex.State.people`. A tuple may name somebody who has no number: then the row says `stranger`, and `strangers` has the name. Rows of
/// details refer to `allDetails`, where common values are shared. Rare kinds stay whole in `others`. The subscript assembles the `Fact` again.
struct FactTable: Sendable {
    /// A favourite, boost or bookmark.
    struct Mark: BitwiseCopyable, Sendable {
        var post: UInt64
        /// The number of the person who marked the post.
        var by: Int32
        /// The number of the post's author, as the tuple claims, or `stranger`.
        fileprivate var author: Int32
    }

    private struct Reply: BitwiseCopyable, Sendable {
        var post: UInt64
        var parent: UInt64
        var by: Int32
        var author: Int32
    }

    private struct Details: BitwiseCopyable, Sendable {
        var post: UInt64
        var by: Int32
        var details: Int32
    }

    private struct Follow: BitwiseCopyable, Sendable {
        var by: Int32
        var other: Int32
    }

    /// Stands for somebody without a number, whose name is in `strangers`.
    private static let stranger: Int32 = -1

    private(set) var boosts = IDTable<Mark>()
    private var favourites = IDTable<Mark>()
    private var bookmarks = IDTable<Mark>()
    private var replies = IDTable<Reply>()
    private var details = IDTable<Details>()
    private var follows = IDTable<Follow>()
    private var allDetails = SharedValues<PostDetails>()
    /// The names in tuples about people who have no number, by tuple id.
    private var strangers: [UInt64: AccountName] = [:]
    /// Facts of other kinds.
    private var others: [UInt64: Fact] = [:]
    /// The people's names by number, as in `BlogIndex.State.people`.
    private var names: ContiguousArray<AccountName> = []

    /// Gives the next number to a name.
    mutating func add(_ name: AccountName) { names.append(name) }

    // MARK: - Reading

    subscript(id: UInt64) -> Fact? {
        if let fact = others[id] { return fact }
        if let row = favourites[id] {
            return .favourite(by: name(row.by), post: row.post, author: name(row.author, id))
        }
        if let row = details[id] {
            return .details(by: name(row.by), post: row.post, allDetails[row.details] ?? PostDetails())
        }
        if let row = replies[id] {
            return .reply(by: name(row.by), post: row.post, to: row.parent, author: name(row.author, id))
        }
        if let row = boosts[id] { return .boost(by: name(row.by), post: row.post, author: name(row.author, id)) }
        if let row = bookmarks[id] { return .bookmark(by: name(row.by), post: row.post) }
        return follows[id].map { .follow(by: name($0.by), name($0.other, id)) }
    }

    private func name(_ number: Int32) -> AccountName { names[Int(number)] }

    private func name(_ number: Int32, _ id: UInt64) -> AccountName {
        number == Self.stranger ? strangers[id] ?? "" : names[Int(number)]
    }

    /// The parent of a reply, and its author as the reply claims.
    func parent(in reply: UInt64) -> (post: UInt64, author: AccountName)? {
        replies[reply].map { ($0.parent, name($0.author, reply)) }
    }

    func quoted(in id: UInt64) -> UInt64? {
        if case .quote(_, _, let quoted)? = others[id] { quoted } else { nil }
    }

    func quotePolicy(in id: UInt64) -> QuotePolicy? {
        if case .quotePolicy(_, _, let policy)? = others[id] { policy } else { nil }
    }

    func details(in id: UInt64) -> PostDetails? { details[id].flatMap { allDetails[$0.details] } }

    /// The post that a favourite or bookmark marks.
    func post(marked id: UInt64) -> UInt64? { (favourites[id] ?? bookmarks[id])?.post }

    /// The earlier versions of all posts by a person.
    func edits(by author: AccountName) -> [(post: UInt64, message: String)] {
        var edits: [(id: UInt64, post: UInt64, message: String)] = []
        for case (let id, .edit(author, let post, let message, _)) in others { edits.append((id, post, message)) }
        return edits.sorted { $0.id < $1.id }.map { ($0.post, $0.message) }
    }

    // MARK: - Changing

    /// Adds a fact. There must be none with this id.
    /// - Parameters:
    ///   - person: the number of the fact's user.
    ///   - number: returns the number of another person; nil if they have none.
    mutating func add(_ fact: Fact, _ id: UInt64, by person: Int32, _ number: (AccountName) -> Int32?) {
        func other(_ name: AccountName) -> Int32 {
            if let number = number(name) { return number }
            strangers[id] = name
            return Self.stranger
        }
        switch fact {
        case .boost(_, let post, let author): boosts[id] = Mark(post: post, by: person, author: other(author))
        case .favourite(_, let post, let author): favourites[id] = Mark(post: post, by: person, author: other(author))
        case .bookmark(_, let post): add(bookmark: id, of: post, by: person)
        case .reply(_, let post, let parent, let author):
            replies[id] = Reply(post: post, parent: parent, by: person, author: other(author))
        case .details(_, let post, let details):
            let number = allDetails.add(details, isCommon: details.areCommon)
            self.details[id] = Details(post: post, by: person, details: number)
        case .follow(_, let name): follows[id] = Follow(by: person, other: other(name))
        default: others[id] = fact
        }
    }

    /// Adds a favourite or boost.
    /// - Parameters:
    ///   - person: the number of the person who marked the post.
    ///   - author: that of the post's author, as the tuple claims.
    mutating func add(_ kind: MarkTable.Kind, _ id: UInt64, on post: UInt64, by person: Int32, author: Int32) {
        let mark = Mark(post: post, by: person, author: author)
        if kind == .boost { boosts[id] = mark } else { favourites[id] = mark }
    }

    mutating func add(bookmark id: UInt64, of post: UInt64, by person: Int32) {
        bookmarks[id] = Mark(post: post, by: person, author: person)
    }

    /// Adds the fact that a post replies to another one.
    /// - Parameter author: the number of the parent post's author, as the tuple claims.
    mutating func add(reply id: UInt64, in post: UInt64, by person: Int32, to parent: UInt64, author: Int32) {
        replies[id] = Reply(post: post, parent: parent, by: person, author: author)
    }

    /// The number of the details in this tuple.
    func number(ofDetailsIn id: UInt64) -> Int32? { details[id]?.details }

    /// Adds details that are the same as others.
    /// - Parameter number: of these others.
    mutating func add(detailsLike number: Int32, _ id: UInt64, of post: UInt64, by person: Int32) {
        allDetails.use(number)
        details[id] = Details(post: post, by: person, details: number)
    }

    mutating func remove(_ fact: Fact, _ id: UInt64) {
        switch fact {
        case .boost: boosts[id] = nil
        case .favourite: favourites[id] = nil
        case .bookmark: bookmarks[id] = nil
        case .reply: replies[id] = nil
        case .details:
            if let row = details.removeValue(forKey: id) { allDetails.remove(row.details) }
        case .follow: follows[id] = nil
        default: others[id] = nil
        }
        strangers[id] = nil
    }
}

extension Fact {
    /// The user who states the fact.
    var by: AccountName {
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
