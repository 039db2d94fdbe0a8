import BlogText
import TupleSpace

/// Posts by topic: those that were posted there, and those whose message contains the topic as a `#word`.
///
/// A topic exists exactly while it has a post. Its `TopicID` is valid only for that time, and only in this table.
package struct TopicTable {
    package struct Topic {
        /// The topic's name as its oldest post spells it.
        package internal(set) var name: String
        package internal(set) var key: String
        package internal(set) var posts: StoredList
    }

    /// Leads from a text to the number of a topic. Different texts may have the same `start` and `hash`.
    private struct Entry: FlatRow, FlatKey {
        /// The first 8 bytes of the text, so that texts with the same beginning are side by side.
        var start: UInt64
        var hash: UInt32
        var number: TopicID

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool {
            (one.start, one.hash, one.number) < (other.start, other.hash, other.number)
        }
    }

    /// A further topic of a post, from one of its `#words`.
    private struct Word: FlatRow {
        struct Key: FlatKey {
            /// The post.
            @FlatID var id: TupleID
            /// Counts the words of the post, in the order of the text.
            var place: Int32

            static func < (one: Self, other: Self) -> Bool {
                one.id != other.id ? one.id < other.id : one.place < other.place
            }
        }

        var key: Key
        var topic: TopicID
    }

    /// By number. A topic is removed with its last post.
    private let names = TopicNames()
    private let lists = StoredLists()
    private let lastNumber = StoredTotal<Int32>(.max)
    private let byKey = StoredTable<Entry>()
    /// The keys that differ from their `Spelling.loose` form, by that form.
    private let accented = StoredTable<Entry>()
    private let hash = StoredHash()
    private let words = StoredTable<Word>()

    /// All spellings of a topic have the same key.
    package static func key(_ name: String) -> String { Spelling.key(name) }

    /// The number of topics.
    var count: Int { byKey.count }

    // MARK: - Finding topics

    package subscript(name: String) -> Topic? { byKey.isEmpty ? nil : number(ofKey: Self.key(name)).map(topic) }

    /// The topic's number in `PostHeader`; nil if it has no posts.
    func number(ofKey key: String) -> TopicID? {
        var found: TopicID?
        forEachNumber(of: key, in: byKey) { number in
            if self.key(of: number) == key { found = number }
            return found == nil
        }
        return found
    }

    func topic(numbered number: TopicID) -> Topic {
        let (name, key) = names[number]
        return Topic(name: name, key: key, posts: lists.list(number))
    }

    package func name(of number: TopicID) -> String { names[number].name }

    package func key(of number: TopicID) -> String { names[number].key }

    func isUsual(_ spelling: String, of number: TopicID) -> Bool { names.isUsual(spelling, of: number) }

    func accentedKeys(of bare: String) -> Set<String> {
        var keys: Set<String> = []
        forEachNumber(of: bare, in: accented) { number in
            if case let key = key(of: number), Spelling.loose(key) == bare { keys.insert(key) }
            return true
        }
        return keys
    }

    /// The topics whose names begin with a text, in any spelling.
    func topics(beginningWith text: String) -> [Topic] {
        let text = Spelling.loose(text)
        let bytes = text.decomposed.utf8
        let first = Entry(start: Self.start(bytes, filledWith: 0), hash: 0, number: .zero)
        let last = Entry(start: Self.start(bytes, filledWith: .max), hash: .max, number: .max)
        var numbers: Set<TopicID> = []
        for table in [byKey, accented] where !table.isEmpty {
            table.forEach(from: first, to: last) { entry in
                numbers.insert(entry.number)
                return true
            }
        }
        // In this order, each chunk of names is read once.
        return numbers.sorted().map(topic).filter { $0.key.hasPrefix(text) || Spelling.loose($0.key).hasPrefix(text) }
    }

    private static func start(_ bytes: String.UTF8View, filledWith filler: UInt8) -> UInt64 {
        var (start, rest) = (UInt64(0), bytes.makeIterator())
        for _ in 0..<8 { start = start << 8 | UInt64(rest.next() ?? filler) }
        return start
    }

    private func entry(_ text: String, _ number: TopicID) -> Entry {
        let text = text.decomposed
        return Entry(
            start: Self.start(text.utf8, filledWith: 0), hash: UInt32(truncatingIfNeeded: hash.of(text)), number: number
        )
    }

    private func forEachNumber(of text: String, in table: StoredTable<Entry>, _ visit: (TopicID) -> Bool) {
        guard !table.isEmpty else { return }
        let first = entry(text, .zero)
        table.forEach(from: first, to: Entry(start: first.start, hash: first.hash, number: .max)) { visit($0.number) }
    }

    // MARK: - Finding posts

    func contains(_ id: TupleID, under name: String) -> Bool { self[name]?.posts.contains(id) ?? false }

    /// The numbers of all topics that list a post.
    /// - Parameter topic: the number of the topic that it was posted to.
    func numbers(of id: TupleID, postedTo topic: TopicID) -> [TopicID] { [topic] + words(of: id).map(\.topic) }

    func hasWord(_ topic: TopicID, in id: TupleID) -> Bool { words(of: id).contains { $0.topic == topic } }

    /// The keys of a post's `#words`, in the order of the text.
    func keys(ofWordsIn id: TupleID) -> [String] { words(of: id).map { key(of: $0.topic) } }

    private func words(of id: TupleID) -> [Word] {
        var found: [Word] = []
        words.forEach(from: .init(id: id, place: 0), to: .init(id: id, place: .max)) { word in
            found.append(word)
            return true
        }
        return found
    }

    // MARK: - Changing

    private func number(of name: String) -> TopicID {
        let key = Self.key(name)
        if let number = number(ofKey: key) { return number }
        var number = TopicID(rawValue: lastNumber.value)
        repeat { number = number.next } while names.contains(number)
        lastNumber.value = number.rawValue
        names.add(number, name: name, key: key)
        byKey.set(entry(key, number))
        if case let bare = Spelling.loose(key), bare != key { accented.set(entry(bare, number)) }
        return number
    }

    func insert(_ id: TupleID, under name: String) -> TopicID {
        let number = number(of: name)
        // Only a post's first spelling counts.
        guard lists.set(id, in: number, isPresent: true) else { return number }
        names.note(name, of: number, in: id)
        updateName(of: number)
        return number
    }

    /// Inserts a post that has the topic's usual spelling.
    /// - Parameter number: the topic's number, as returned for an earlier post that it still has.
    func insert(_ id: TupleID, at number: TopicID) {
        lists.set(id, in: number, isPresent: true)
        updateName(of: number)
    }

    private func updateName(of number: TopicID) { names.update(number, posts: lists.list(number)) }

    func insert(_ id: TupleID, underWord name: String) {
        let (number, place) = (insert(id, under: name), words(of: id).count)
        words.set(Word(key: .init(id: id, place: Int32(place)), topic: number))
    }

    func remove(_ id: TupleID, _ topic: TopicID) {
        remove(id, from: topic)
        remove(wordsOf: id)
    }

    func remove(wordsOf id: TupleID) {
        for word in words(of: id) {
            words.remove(word.key)
            remove(id, from: word.topic)
        }
        names.forget(post: id)
    }

    private func remove(_ id: TupleID, from number: TopicID) {
        // The post may be removed already, because two of its words can name the same topic.
        guard lists.set(id, in: number, isPresent: false) else { return }
        guard lists[number] == nil else { return updateName(of: number) }
        let key = key(of: number)
        byKey.remove(entry(key, number))
        accented.remove(entry(Spelling.loose(key), number))
        names.remove(number)
    }
}
