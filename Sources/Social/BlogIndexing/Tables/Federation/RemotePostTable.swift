import BlogModel
import Federation
import TupleSpace

/// The remote posts, and the addresses by which their instances know them.
///
/// There may be millions, so this table has only hashes of the addresses. The addresses themselves are in the tuples.
/// Each index has hashes of its own: otherwise, another instance could choose addresses by which its posts hide those
/// of others.
package struct RemotePostTable {
    /// The hashes of a post's addresses.
    package struct Row: BitwiseCopyable, Sendable {
        fileprivate var uri: UInt64
        /// 0 if the post's page has no other address.
        fileprivate var page: UInt64
        /// The hash of the parent's address; 0 unless the parent is remote, too.
        fileprivate var parent: UInt64
        /// The estimated memory of the post, in bytes.
        var memory: UInt32
        var isRelayed: Bool
    }

    private struct Answer: FlatRow {
        struct Key: FlatKey {
            /// The hash of the parent post's address.
            var id: UInt64
            @FlatID var answer: TupleID

            static func < (one: Self, other: Self) -> Bool {
                one.id != other.id ? one.id < other.id : one.answer < other.answer
            }
        }

        var key: Key
    }

    private let rows = StoredIDTable<TupleID, Row>()
    private let posts = StoredIDTable<UInt64, FlatID>()
    /// The same by the addresses of pages. These prove nothing, so a page never hides the post with the same address.
    private let pages = StoredIDTable<UInt64, FlatID>()
    private let answers = StoredTable<Answer>()
    private let hashes = StoredHash()
    private let totalMemory = StoredTotal(0)

    /// The memory that a post takes in addition to its tuple's bytes: its places in all tables and indexes, and its
    /// `SeenActivity` (`script/bench mix --elsewhere`).
    private static let overhead = 830

    /// The estimated memory of all posts, in bytes.
    package var memory: Int { totalMemory.value }

    var isEmpty: Bool { rows.isEmpty }
    package var count: Int { rows.count }

    package subscript(post: TupleID) -> Row? { rows[post] }

    package func post(uri: String) -> TupleID? { posts[digest(uri)]?.wrappedValue }

    /// - Parameter address: that of the post itself, or of its page.
    package func post(at address: String) -> TupleID? {
        let hash = digest(address)
        return (posts[hash] ?? pages[hash])?.wrappedValue
    }

    /// Whether the post replies to another remote post, which need not be stored.
    func isReply(_ post: TupleID) -> Bool { rows[post].map { $0.parent != 0 } ?? false }

    /// The replies to the post with this address, the oldest first.
    func replies(to uri: String) -> [TupleID] {
        let hash = digest(uri)
        var found: [TupleID] = []
        answers.forEach(from: .init(id: hash, answer: .zero), to: .init(id: hash, answer: .max)) { row in
            found.append(row.key.answer)
            return true
        }
        return found
    }

    /// The ids of the oldest posts above an id.
    package func oldest(_ limit: Int, above id: TupleID) -> [TupleID] { rows.oldest(limit, above: id) }

    /// The ids of the newest posts below an id, the newest first.
    func newest(_ limit: Int, below id: TupleID) -> [TupleID] { rows.newest(limit, above: nil, below: id).map(\.id) }

    /// - Parameter bytes: the size of the post's encoded tuple.
    func add(_ post: TupleID, _ origin: RemoteOrigin, bytes: Int) {
        remove(post)
        // A post may name any page, but only a page on its own host is trusted.
        let page = origin.url.flatMap { RemotePerson.host(of: $0) == RemotePerson.host(of: origin.uri) ? $0 : nil }
        let row = Row(
            uri: digest(origin.uri), page: page.map(digest) ?? 0, parent: origin.answers.map(digest) ?? 0,
            memory: UInt32(clamping: bytes + Self.overhead), isRelayed: origin.isRelayed)
        rows[post] = row
        totalMemory.value += Int(row.memory)
        posts[row.uri] = FlatID(wrappedValue: post)
        if row.page != 0 { pages[row.page] = FlatID(wrappedValue: post) }
        if row.parent != 0 { answers.set(Answer(key: .init(id: row.parent, answer: post))) }
    }

    func remove(_ post: TupleID) {
        guard let row = rows.removeValue(forKey: post) else { return }
        totalMemory.value -= Int(row.memory)
        if posts[row.uri]?.wrappedValue == post { posts[row.uri] = nil }
        if pages[row.page]?.wrappedValue == post { pages[row.page] = nil }
        answers.remove(.init(id: row.parent, answer: post))
    }

    private func digest(_ address: String) -> UInt64 { max(1, hashes.of(address)) }
}
