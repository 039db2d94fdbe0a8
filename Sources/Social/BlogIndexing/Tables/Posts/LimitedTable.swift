import BlogModel
import TupleSpace

/// The audience and details of the posts that have a full tuple: see `PostTuple`.
///
/// Each post has one small row, which answers the frequent questions. Posts share their topics and details, which are
/// counted by reference. The subscript assembles the whole entry from several containers, so it is slower.
package struct LimitedTable {
    /// How far a post may travel, whoever its visibility lets read it.
    package enum Reach: UInt8, BitwiseCopyable, Sendable {
        case anywhere, thisSite
        /// This site, where it goes to the Home of all members.
        case allHomes
    }

    package struct Entry: Sendable {
        package internal(set) var tuple: TupleID
        package internal(set) var visibility: Visibility
        package internal(set) var reach: Reach
        /// The people whom the post names as readers, or addresses.
        package internal(set) var audience: Set<AccountName>
        /// The key of the post's topic.
        package internal(set) var topic: String
        package internal(set) var details: PostDetails
        package internal(set) var isBackfilled: Bool

        /// The topic that lists an event.
        var agenda: String { reach == .allHomes ? GroupID.everybody.topic : topic }
    }

    private struct Row: BitwiseCopyable, Sendable {
        @FlatID var tuple: TupleID
        var topic: UInt64
        var details: UInt64
        /// The place in `visibilities`.
        var visibility: UInt8
        var isBackfilled: Bool
        var reach: Reach
        var hasAudience: Bool
        var isForListeners: Bool
    }

    private let rows = StoredIDTable<TupleID, Row>()
    private let topics = StoredSharedValues<String>()
    private let details = DetailsTable()
    /// Posts without an audience have no entry.
    private let audiences = StoredValues<TupleID, Set<AccountName>>()
    private let named = StoredSharedValues<AccountName>()
    /// The news posts of each event.
    private let news = StoredLists()

    var isEmpty: Bool { rows.isEmpty }

    /// The users whom any audience names.
    package var addressees: [AccountName] { named.all }

    package internal(set) subscript(id: TupleID) -> Entry? {
        get {
            guard let row = rows[id] else { return nil }
            return .init(
                tuple: row.tuple, visibility: Self.visibility(row), reach: row.reach,
                audience: row.hasAudience ? audiences[id] ?? [] : [], topic: topics[row.topic] ?? "",
                details: details[row.details, id] ?? PostDetails(), isBackfilled: row.isBackfilled)
        }
        nonmutating set {
            if let old = rows.removeValue(forKey: id) {
                if old.details == DetailsTable.unshared, let event = details[old.details, id]?.news?.event {
                    news.set(id, in: event, isPresent: false)
                }
                topics.remove(old.topic)
                details.remove(old.details, id)
                for name in old.hasAudience ? audiences[id] ?? [] : [] { named.remove(named.number(of: name)) }
                if old.hasAudience { audiences[id] = nil }
            }
            guard let newValue else { return }
            for name in newValue.audience { named.add(name) }
            if !newValue.audience.isEmpty { audiences[id] = newValue.audience }
            if let event = newValue.details.news?.event { news.set(id, in: event, isPresent: true) }
            let visibility = Self.visibilities.firstIndex(of: newValue.visibility) ?? 0
            rows[id] = Row(
                tuple: newValue.tuple, topic: topics.add(newValue.topic), details: details.add(newValue.details, id),
                visibility: UInt8(visibility), isBackfilled: newValue.isBackfilled,
                reach: newValue.reach, hasAudience: !newValue.audience.isEmpty,
                isForListeners: newValue.details.news?.isOfDeletion == true)
        }
    }

    private static let visibilities = Visibility.allCases
    private static func visibility(_ row: Row) -> Visibility { visibilities[Int(row.visibility)] }

    /// The same as `self[id]?.visibility`, but faster.
    package func visibility(of id: TupleID) -> Visibility? { rows[id].map(Self.visibility) }

    /// The same as `self[id]?.tuple`, but faster.
    package func tuple(of id: TupleID) -> TupleID? { rows[id]?.tuple }

    func topic(of id: TupleID) -> String? { rows[id].flatMap { topics[$0.topic] } }

    func limits(of id: TupleID) -> (visibility: Visibility, reach: Reach, isForListeners: Bool)? {
        rows[id].map { (Self.visibility($0), $0.reach, $0.isForListeners) }
    }

    /// An event's news posts, oldest first. Only release 0.5.0 has left several.
    package func news(of event: TupleID) -> [TupleID] {
        var found: [TupleID] = []
        news[event]?.forEach(newestFirst: false) { post in
            found.append(post)
            return true
        }
        return found
    }

    func details(of id: TupleID) -> PostDetails? { rows[id].flatMap { details[$0.details, id] } }

    package func reach(of id: TupleID) -> Reach { rows[id]?.reach ?? .anywhere }

    package func audience(of id: TupleID) -> Set<AccountName> { audiences[id] ?? [] }

    func remove(_ id: TupleID) -> Entry? {
        defer { self[id] = nil }
        return self[id]
    }

    /// The posts in a topic that everybody who may read the topic may read.
    /// - Parameter key: the key of the topic.
    func open(inTopic key: String) -> [TupleID] {
        // Equal keys may differ in their bytes, and then have different numbers.
        var (found, isWanted) = ([TupleID](), [UInt64: Bool]())
        guard topics.all.contains(key) else { return [] }
        rows.forEach { id, row in
            if isWanted[row.topic] == nil { isWanted[row.topic] = topics[row.topic] == key }
            if !Self.visibility(row).isClosed, isWanted[row.topic] == true { found.append(id) }
        }
        return found
    }
}

extension LimitedTable.Entry {
    init(_ post: Post) {
        let reach: LimitedTable.Reach =
            post.goesToAllMembers ? .allHomes : post.audience.isMembersOnly ? .thisSite : .anywhere
        self.init(
            tuple: post.tupleID, visibility: post.visibility, reach: reach,
            audience: Set(post.audience.people + post.addressed), topic: post.topic.key,
            details: post.remote == nil ? post.details : post.details.outline, isBackfilled: post.isBackfilled)
    }
}
