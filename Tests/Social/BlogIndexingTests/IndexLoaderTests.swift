@testable import BlogIndexing
import BlogModel
import ByteCoding
@testable import IndexFixtures
import TestIDs
import Testing
@testable import TupleSpace

/// The loader has short ways for the usual tuples. They must lead to the same index as the way of events.
@Suite("Building the index after a restart")
struct IndexLoaderTests {
    /// Dora has no account, Carol's is younger than half of the posts, and nobody knows Eve.
    private static let people: [AccountName] = ["ann", "bob", "carol", "dora"]
    private static let posts = TupleID(10)...TupleID(49)

    private struct Indexes {
        var loader = IndexLoader(BlogIndex.State())
        let followed = BlogIndex.State()

        mutating func add(account name: AccountName, _ id: TupleID) {
            let fields: [Value] = [.string(name.key), .name(name), .string("user"), .string("active"), .map([])]
            add(Tuple(fields), id, in: BlogSpaces.accounts)
        }

        mutating func add(_ tuple: Tuple, _ id: TupleID, in space: String) {
            var writer = ByteWriter()
            tuple.encode(into: &writer)
            writer.bytes.withUnsafeBytes { loader.add(id, EncodedFields($0), in: space) }
            let (start, stored) = (Position(index: 0, ordinal: 0), StoredTuple(id: id, tuple: tuple))
            _ = followed.apply(Event(position: start, kind: .write, space: space, tuple: stored, caller: ""))
        }
    }

    private func withPosts() -> Indexes {
        var indexes = Indexes()
        for (name, id) in zip(Self.people, [1, 2, 30] as [TupleID]) { indexes.add(account: name, id) }
        for post in Self.posts {
            let fields: [Value] = [.name(Self.people[Int(post.rawValue) % 4]), .string("tea"), .string("hi")]
            indexes.add(Tuple(fields), post, in: BlogSpaces.posts)
        }
        return indexes
    }

    /// Some facts are about posts that do not exist, or name the wrong author.
    private func anyFact(withReplies: Bool, _ random: inout SplitMix) -> Fact {
        let (post, other) = (TupleID.random(in: 8...49, using: &random), TupleID.random(in: 8...49, using: &random))
        let name = Self.people[Int.random(in: 0..<4, using: &random)]
        let author = (Self.people + ["eve"])[Int.random(in: 0..<5, using: &random)]
        switch Int.random(in: 0..<(withReplies ? 4 : 2), using: &random) {
        case 0: return .favourite(by: name, post: post, author: author)
        case 1: return .boost(by: name, post: post, author: author)
        case 2: return .reply(by: name, post: post, to: other, author: author)
        default: return .reply(by: Self.people[Int(post.rawValue) % 4], post: post, to: other, author: author)
        }
    }

    private func ids(_ list: StoredList) -> [TupleID] {
        var ids: [TupleID] = []
        list.forEach(newestFirst: false) { id in
            ids.append(id)
            return true
        }
        return ids
    }

    private func compare(_ loaded: BlogIndex.State, _ followed: BlogIndex.State) throws {
        for name in Self.people {
            let (one, other) = (try #require(loaded.person(name)), try #require(followed.person(name)))
            #expect(
                one.notifications.map(loaded.notificationFeed.notification)
                    == other.notifications.map(followed.notificationFeed.notification))
            #expect(ids(one.favourites) == ids(other.favourites) && ids(one.boosts) == ids(other.boosts))
        }
        #expect(ids(loaded.allReplies) == ids(followed.allReplies))
        for post in Self.posts {
            let views = [loaded, followed].map { state in
                var answers: [TupleID] = []
                state.marks.forEachReply(to: post, newestFirst: false) { answer in
                    answers.append(answer)
                    return true
                }
                let marks = [MarkTable.Kind.favourite, .boost].map { state.marks.count($0, on: post) }
                return "\(answers) \(marks) \(String(describing: state.parent(of: post)))"
            }
            #expect(views[0] == views[1])
        }
    }

    @Test("gives the same lists, replies and notifications as events do", arguments: UInt64(1)...8)
    func compared(seed: UInt64) throws {
        var (random, indexes) = (SplitMix(seed: seed), withPosts())
        for id in TupleID(100)..<300 {
            indexes.add(Tuple(anyFact(withReplies: true, &random).fields), id, in: BlogSpaces.relations)
        }
        let loaded = indexes.loader.finish()
        try compare(loaded, indexes.followed)
        #expect(!loaded.allReplies.isEmpty && loaded.person("ann")?.notifications.isEmpty == false)
        for id in TupleID(100)..<300 { #expect(loaded.facts[id]?.fields == indexes.followed.facts[id]?.fields) }
    }

    @Test("gives the same bookmarks as events do, and treats no other tuple as a bookmark")
    func bookmarks() throws {
        var indexes = withPosts()
        let facts: [[Value]] = [
            Fact.bookmark(by: "ann", post: 12).fields, Fact.bookmark(by: "ann", post: 11).fields,
            Fact.bookmark(by: "bob", post: 5).fields, Fact.dismissed(by: "ann", 13).fields,
            [.string("bookmark"), .string("ann"), .int(-1)], [.string("bookmark"), .string("ann"), .int(14), .null],
        ]
        for (id, fields) in zip(TupleID(100)..., facts) { indexes.add(Tuple(fields), id, in: BlogSpaces.own) }
        let expected: [[Value]?] = facts.prefix(4).map { $0 } + [nil, nil]
        for state in [indexes.loader.finish(), indexes.followed] {
            let ann = try #require(state.person("ann"))
            #expect(ids(ann.bookmarks) == [100, 101])
            #expect((10...14).filter { state.reactions.hasBookmarked($0, "ann") } == [11, 12])
            #expect((100...105).map { state.facts[$0]?.fields } == expected)
        }
    }

    @Test("gives the same follows as events do, with approvals and repeated tuples", arguments: UInt64(1)...8)
    func follows(seed: UInt64) throws {
        var (random, indexes) = (SplitMix(seed: seed), withPosts())
        let names = Self.people + ["eve"]
        for id in TupleID(100)..<130 {
            let (name, other) = (names[.random(in: 0..<5, using: &random)], names[.random(in: 0..<5, using: &random)])
            var fact = Fact.follow(by: name, other)
            if id == 110 { fact = .record(PersonalRecord(.approvesFollowers, by: name, [.bool(true)])) }
            indexes.add(Tuple(fact.fields), id, in: fact.space)
        }
        let (loaded, followed) = (indexes.loader.finish(), indexes.followed)
        try compare(loaded, followed)
        #expect(loaded.dump(for: "ann")["waiting"] == followed.dump(for: "ann")["waiting"])
        for name in names {
            #expect(loaded.followers[name] == followed.followers[name])
            #expect(loaded.person(name)?.following == followed.person(name)?.following)
            let lists = [loaded, followed].map { state in
                state.person(name)?.followed.map { state.people.name(of: $0) }.sorted()
            }
            #expect(lists[0] == lists[1])
        }
        for id in TupleID(100)..<130 { #expect(loaded.facts[id] == followed.facts[id]) }
    }

    @Test("loses no mark if there are more than are gathered at a time")
    func many() throws {
        let marks = TupleID(100)..<66_000
        var (loader, writer) = (withPosts().loader, ByteWriter())
        Tuple(Fact.favourite(by: "bob", post: 12, author: "ann").fields).encode(into: &writer)
        writer.bytes.withUnsafeBytes { bytes in
            for id in marks { loader.add(id, EncodedFields(bytes), in: BlogSpaces.relations) }
        }
        let state = loader.finish()
        #expect(state.person("bob").map { ids($0.favourites) } == Array(marks))
        #expect(state.person("ann")?.notifications.map(\.id.tuple) == Array(marks.suffix(1)))
    }
}
