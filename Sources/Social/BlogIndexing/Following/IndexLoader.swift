import BlogModel
import BlogText
import ByteCoding
import TupleSpace

/// Adds existing tuples to an index: all of them, or at a start from the index file only those that it lacks.
///
/// There may be millions. Nearly all are posts, or say that somebody liked, replied to or described one. These are read
/// from their encodings, with names that are looked up by their bytes, in a third of the time. For all others, it does
/// the same as for a change.
struct IndexLoader {
    /// The most topics and details whose numbers are remembered. Further ones take the slower way.
    private static let remembered = 50_000

    private let state: BlogIndex.State
    private var follows = GatheredFollows()
    private var gathered = GatheredMarks()
    /// The numbers of people and topics in the index.
    private var people = TextNumbers()
    private var topics = TextNumbers()
    private var topicCount = 0
    /// The numbers of shared details in `FactTable`, and the places in that array by the encoding of the details.
    private var detailNumbers: [UInt64] = []
    private var details = TextNumbers()
    /// By person, the id of the account, which is older than what its owner is notified of; `max` for people without an account.
    private var accounts: ContiguousArray<TupleID?> = []

    init(_ state: BlogIndex.State) {
        self.state = state
        state.fanOut.gather()
    }

    // MARK: - Any tuple

    mutating func add(_ id: TupleID, _ fields: EncodedFields, in space: String) {
        let isAdded =
            switch space {
            case BlogSpaces.posts: addPost(id, fields)
            case BlogSpaces.relations: addFact(id, fields)
            case BlogSpaces.own: addBookmark(id, fields)
            default: false
            }
        guard !isAdded, let tuple = fields.decoded else { return }
        let stored = StoredTuple(id: id, tuple: tuple)
        if [BlogSpaces.posts, BlogSpaces.limited].contains(space) {
            if let post = Post(stored, in: space) { state.postIndexer.add(post) }
            return
        }
        if [BlogSpaces.relations, BlogSpaces.own].contains(space) {
            // An event would first look for an earlier fact with this id, in all stored tables.
            if let fact = state.factIndexer.usableFact(in: stored, of: space) {
                state.factIndexer.change(fact, id, isPresent: true)
            }
            return
        }
        let start = Position(index: 0, ordinal: 0)
        _ = state.apply(Event(position: start, kind: .write, space: space, tuple: stored, caller: ""))
    }

    mutating func finish() -> BlogIndex.State {
        gathered.move(to: state)
        state.fanOut.finish()
        if !state.isReopening { state.groupNotifier.notifyOfStoredPosts() }
        follows.move(to: state)
        return state
    }

    // MARK: - People

    /// The number of a person, who gets one if they have none.
    private mutating func person(_ name: UnsafeRawBufferPointer) -> PersonID {
        if let known = people[name] { return PersonID(rawValue: known) }
        let number = state.people.register(AccountName(String(decoding: name, as: UTF8.self)))
        people.add(name, number.rawValue)
        return number
    }

    private mutating func knownPerson(_ name: UnsafeRawBufferPointer) -> PersonID? {
        if let known = people[name] { return PersonID(rawValue: known) }
        guard let number = state.people.number(of: AccountName(String(decoding: name, as: UTF8.self))) else {
            return nil
        }
        people.add(name, number.rawValue)
        return number
    }

    /// The number of a person who has an account; nil for all others.
    private mutating func accountOwner(_ text: UnsafeRawBufferPointer) -> PersonID? {
        if let known = knownPerson(text) { return account(of: known) == .max ? nil : known }
        let name = AccountName(String(decoding: text, as: UTF8.self))
        return state.accounts[name.key]?.name == name ? person(text) : nil
    }

    private mutating func account(of person: PersonID) -> TupleID {
        while accounts.count <= person.index { accounts.append(nil) }
        if let known = accounts[person.index] { return known }
        let name = state.people.name(of: person)
        let account = state.accounts[name.key].flatMap { $0.name == name ? $0.id : nil } ?? .max
        accounts[person.index] = account
        return account
    }

    // MARK: - Posts

    /// - Returns: false for a tuple that is no post, and for a post with more than text, which may name people, topics and pages.
    private mutating func addPost(_ id: TupleID, _ fields: EncodedFields) -> Bool {
        var rest = fields
        guard fields.count == 3, let author = rest.nextString(), let topic = rest.nextString(),
            let message = rest.nextString(), !MessagePart.mayHaveMore(message)
        else { return false }
        let number: TopicID
        if let known = topics[topic] {
            number = TopicID(rawValue: known)
            state.topics.insert(id, at: number)
        } else {
            let name = String(decoding: topic, as: UTF8.self)
            number = state.topics.insert(id, under: name)
            if topicCount < Self.remembered, state.topics.isUsual(name, of: number) {
                topics.add(topic, number.rawValue)
                topicCount += 1
            }
        }
        state.postIndexer.add(plainPost: id, by: person(author), at: number)
        return true
    }

    // MARK: - Facts

    /// - Returns: false for a rare kind of fact, and for one about people whom the index does not know yet.
    private mutating func addFact(_ id: TupleID, _ fields: EncodedFields) -> Bool {
        var rest = fields
        guard let kind = rest.nextString(), let name = rest.nextString() else { return false }
        if fields.count == 3 { return kind.spells("follow") && addFollow(id, by: name, rest) }
        guard let post = rest.nextID() else { return false }
        switch fields.count {
        case 4 where kind.spells("favourite"): return addMark(.favourite, id, by: name, on: post, rest)
        case 4 where kind.spells("boost"): return addMark(.boost, id, by: name, on: post, rest)
        case 4 where kind.spells("details"): return addDetails(id, by: name, of: post, rest)
        case 5 where kind.spells("reply"): return addReply(id, by: name, in: post, rest)
        default: return false
        }
    }

    /// - Returns: false unless the followed user has an account here.
    private mutating func addFollow(_ id: TupleID, by name: UnsafeRawBufferPointer, _ rest: EncodedFields) -> Bool {
        var rest = rest
        guard let followed = rest.nextString(), let other = accountOwner(followed) else { return false }
        let person = person(name)
        state.facts.add(follow: id, by: person, of: other)
        follows.add(id, by: person, of: other)
        return true
    }

    private mutating func addMark(
        _ reaction: Reaction, _ id: TupleID, by name: UnsafeRawBufferPointer, on post: TupleID, _ rest: EncodedFields
    ) -> Bool {
        var rest = rest
        guard let claimed = rest.nextString(), claimed.count <= RecordLimits.Size.tiny.rawValue / 2 else {
            return false
        }
        let person = person(name)
        if let author = knownPerson(claimed) {
            state.facts.add(reaction, id, on: post, by: person, author: author)
        } else {
            // This mark must be gathered, too, because it may replace an equal one that is.
            let (by, author) = (state.facts.names[person], AccountName(String(decoding: claimed, as: UTF8.self)))
            state.facts.add(reaction.fact(by: by, on: post, of: author), id, by: person) { _ in nil }
        }
        let change = state.marks.set(reaction.kind, id, by: person, on: post, isPresent: true)
        var notified = state.posts[post]?.author
        if let reader = notified, !isNotified(reader, of: id, by: person) { notified = nil }
        if let reader = notified, let former = change.former { gathered.withdraw(min(former, id), from: reader) }
        gathered.add(.init(id: id, post: post, by: person, notified: notified, reaction: reaction))
        if gathered.isFull { gathered.move(to: state) }
        return true
    }

    /// - Returns: false for other private facts.
    private mutating func addBookmark(_ id: TupleID, _ fields: EncodedFields) -> Bool {
        var rest = fields
        guard fields.count == 3, rest.nextString()?.spells("bookmark") == true, let name = rest.nextString(),
            let post = rest.nextID()
        else { return false }
        let person = person(name)
        state.facts.add(bookmark: id, of: post, by: person)
        state.people.list(bookmark: id, by: person, isPresent: true)
        state.bookmarks.set(post, by: person, isPresent: true)
        return true
    }

    /// Whether a person is notified of what another one did.
    private mutating func isNotified(_ reader: PersonID, of id: TupleID, by person: PersonID) -> Bool {
        reader != person && account(of: reader) < id
    }

    /// - Returns: false unless this is the first tuple in which the author of a public post says what it replies to.
    private mutating func addReply(
        _ id: TupleID, by name: UnsafeRawBufferPointer, in post: TupleID, _ rest: EncodedFields
    ) -> Bool {
        var rest = rest
        guard let parent = rest.nextID(),
            let author = rest.nextString().flatMap({ knownPerson($0) }), let person = knownPerson(name),
            state.posts[post]?.author == person, state.limited.visibility(of: post) == nil,
            state.marks.value(of: .parent, by: person, on: post) == nil
        else { return false }
        state.facts.add(reply: id, in: post, by: person, to: parent, author: author)
        state.marks.set(.parent, id, by: person, on: post, isPresent: true)
        state.marks.set(reply: post, to: parent, isPresent: true)
        state.replies.set(post, isPresent: true)
        let reader = state.posts[parent]?.author ?? author
        if isNotified(reader, of: post, by: person) {
            state.notifier.notify(
                reader, .init(id: NotificationID(post), kind: .mention, from: person, post: post, pollEnd: nil))
        }
        return true
    }

    private mutating func addDetails(
        _ id: TupleID, by name: UnsafeRawBufferPointer, of post: TupleID, _ rest: EncodedFields
    ) -> Bool {
        var rest = rest
        let encoded = rest.next()
        guard encoded.count <= RecordLimits.Size.tiny.rawValue else { return false }
        if let number = details[encoded].map({ detailNumbers[Int($0)] }) {
            let person = person(name)
            if state.marks.value(of: .details, by: person, on: post) == nil {
                state.facts.add(detailsLike: number, id, of: post, by: person)
                state.marks.set(.details, id, by: person, on: post, isPresent: true)
                return true
            }
        }
        var reader = ByteReader(encoded)
        // The caller passes other tuples to the general decoder.
        guard let entries = try? Value(from: &reader).entries else { return false }
        let (new, author) = (PostDetails(entries), state.people.name(of: person(name)))
        state.factIndexer.change(.details(by: author, post: post, new), id, isPresent: true)
        if detailNumbers.count < Self.remembered, details[encoded] == nil,
            let number = state.facts.number(ofDetailsIn: id)
        {
            details.add(encoded, Int32(detailNumbers.count))
            detailNumbers.append(number)
        }
        return true
    }
}

extension EncodedFields {
    fileprivate mutating func nextID() -> TupleID? { nextInt().flatMap { UInt64(exactly: $0) }.map { TupleID($0) } }
}

extension UnsafeRawBufferPointer {
    fileprivate func spells(_ word: StaticString) -> Bool {
        isSame(as: UnsafeRawBufferPointer(start: word.utf8Start, count: word.utf8CodeUnitCount))
    }
}
