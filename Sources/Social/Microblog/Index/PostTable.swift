import TupleSpace

/// The author and topic of each post, by its id.
struct PostTable: Sendable {
    struct Place: BitwiseCopyable, Sendable {
        var author: Int32
        var topic: Int32
    }

    /// The topic of posts that are not public.
    static let noTopic: Int32 = -1

    private(set) var places = IDTable<Place>()

    subscript(id: UInt64) -> Place? {
        get { places[id] }
        set { places[id] = newValue }
    }

    /// Finds a post, and makes it faster to find the posts of the same time.
    mutating func seek(_ id: UInt64) -> Place? { places.seek(id) }

    /// All ids, in ascending order.
    var ids: [UInt64] {
        var ids: [UInt64] = []
        places.forEach { id, _ in ids.append(id) }
        return ids
    }

    mutating func remove(_ id: UInt64) -> Place? { places.removeValue(forKey: id) }
}

/// Posts by topic: those that were posted there, and those whose message contains the topic as a `#word`.
struct TopicTable: Sendable {
    struct Topic: Sendable {
        /// The topic's name as it was first written.
        var name = ""
        var key = ""
        var posts = IDList()
    }

    private(set) var topics: [Topic] = []
    /// Free indexes in `topics`, whose last post is gone.
    private var free: [Int32] = []
    private var numbers: [String: Int32] = [:]
    /// The keys that have accents, by their form without them.
    private var accented: [String: Set<String>] = [:]
    /// A further topic of a post, from one of its `#words`.
    private struct Word: FlatRow {
        struct Key: FlatKey {
            /// The post.
            var id: UInt64
            /// Counts the words of the post, in the order of the text.
            var place: Int32

            static func < (one: Self, other: Self) -> Bool {
                one.id != other.id ? one.id < other.id : one.place < other.place
            }
        }

        var key: Key
        var topic: Int32
    }

    private var words = FlatTable<Word>()

    /// All spellings of a topic have the same key.
    static func key(_ name: String) -> String { Spelling.key(name) }

    subscript(name: String) -> Topic? { numbers[Self.key(name)].map { topics[Int($0)] } }

    /// The topic's number in `PostTable.Place`; nil if it has no posts.
    func number(ofKey key: String) -> Int32? { numbers[key] }

    func name(of number: Int32) -> String { topics[Int(number)].name }

    func key(of number: Int32) -> String { topics[Int(number)].key }

    func contains(_ id: UInt64, under name: String) -> Bool { self[name]?.posts.contains(id) ?? false }

    /// The numbers of all topics that list a post.
    /// - Parameter topic: the number of the topic that it was posted to.
    func numbers(of id: UInt64, postedTo topic: Int32) -> [Int32] { [topic] + words(of: id).map(\.topic) }

    func accentedKeys(of bare: String) -> Set<String> { accented[bare] ?? [] }

    /// The keys of a post's `#words`, in the order of the text.
    func keys(ofWordsIn id: UInt64) -> [String] { words(of: id).map { key(of: $0.topic) } }

    private func words(of id: UInt64) -> [Word] {
        var found: [Word] = []
        words.forEach(from: .init(id: id, place: 0), to: .init(id: id, place: .max)) { word in
            found.append(word)
            return true
        }
        return found
    }

    private mutating func number(of name: String) -> Int32 {
        let key = Self.key(name)
        if let number = numbers[key] { return number }
        let topic = Topic(name: name, key: key)
        let number = free.popLast() ?? Int32(topics.count)
        if Int(number) < topics.count { topics[Int(number)] = topic } else { topics.append(topic) }
        numbers[key] = number
        if case let bare = Spelling.withoutAccents(key), bare != key { accented[bare, default: []].insert(key) }
        return number
    }

    mutating func insert(_ id: UInt64, under name: String) -> Int32 {
        let number = number(of: name)
        topics[Int(number)].posts.insert(id)
        return number
    }

    /// - Parameter number: the topic's number, as returned for an earlier post that it still has.
    mutating func insert(_ id: UInt64, at number: Int32) { topics[Int(number)].posts.insert(id) }

    mutating func insert(_ id: UInt64, underWord name: String) {
        let (number, place) = (insert(id, under: name), words(of: id).count)
        words.set(Word(key: .init(id: id, place: Int32(place)), topic: number))
    }

    mutating func remove(_ id: UInt64, _ topic: Int32) {
        remove(id, from: topic)
        remove(wordsOf: id)
    }

    mutating func remove(wordsOf id: UInt64) {
        for word in words(of: id) {
            words.remove(word.key)
            remove(id, from: word.topic)
        }
    }

    private mutating func remove(_ id: UInt64, from number: Int32) {
        let place = Int(number)
        topics[place].posts.remove(id)
        // The topic may be removed already, because two words of a post can name the same one.
        guard topics[place].posts.isEmpty, numbers[topics[place].key] == number else { return }
        numbers[topics[place].key] = nil
        let bare = Spelling.withoutAccents(topics[place].key)
        accented[bare]?.remove(topics[place].key)
        if accented[bare]?.isEmpty == true { accented[bare] = nil }
        topics[place] = Topic()
        free.append(number)
    }
}
