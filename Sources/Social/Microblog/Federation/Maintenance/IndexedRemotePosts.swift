import Federation
import TupleSpace

/// The remote posts of the index, as a `RetentionLedger` reads them. Each look at a post takes the index's lock anew.
struct IndexedRemotePosts: RetentionSource, Sendable {
    private static let idsAtOnce = 1_000

    let index: BlogIndex
    /// The local accounts and the corrections of the clock at the last call of `takeChanges`; nil before the first.
    private var last: (accounts: Set<AccountName>, corrections: ClockCorrections)?

    init(index: BlogIndex) { self.index = index }

    mutating func takeChanges() -> Set<UInt64>? {
        let changed = index.take(\.changedRemotePosts)
        let (accounts, corrections) = (Set(index.read(\.accounts.byKey).values.map(\.name)), index.clock.corrections)
        defer { last = (accounts, corrections) }
        // A deleted account and a correction are rare, and may concern any post.
        return last?.accounts.isSubset(of: accounts) == true && last?.corrections == corrections ? changed : nil
    }

    func posts(above id: UInt64) -> [UInt64] { index.read { $0.federation.posts.oldest(Self.idsAtOnce, above: id) } }

    func post(_ id: UInt64) -> (post: RetentionPlan.Post, replies: [UInt64])? { index.read { $0.retention(of: id) } }
}

extension BlogIndex.State {
    /// Whatever this reads must be noted in `changedRemotePosts` when it changes. `RetentionLedgerTests` checks that.
    /// - Parameter readers: further users who count as choosers.
    func retention(of id: UInt64, chosenBy readers: [AccountName] = []) -> (
        post: RetentionPlan.Post, replies: [UInt64]
    )? {
        guard let row = federation.posts[id], let limited = limited[id], let author = author(ofPost: id) else {
            return nil
        }
        let (boosts, parent) = (marks.all(.boost, on: id), parent(of: id))
        let markers = (boosts + marks.all(.favourite, on: id)).map(\.person) + bookmarks.readers(of: id)
        var (names, replies) = (readers + markers.map { people[Int($0)].name }, [UInt64]())
        func addAuthor(of post: UInt64) -> Bool {
            if federation.posts[post] == nil, let name = self.author(ofPost: post) { names.append(name) }
            return true
        }
        marks.forEachAnswer(to: id, newestFirst: false) { reply in
            replies.append(reply)
            return addAuthor(of: reply)
        }
        quotes[id]?.forEach(newestFirst: false, addAuthor)
        let isReplyToLocal = parent.map { !$0.author.isRemote } ?? false
        let isAddressed =
            isReplyToLocal || quoted(by: id).flatMap(self.author(ofPost:)).map(isLocal) == true
            || marks.count(.mention, on: id) > 0 || limited.audience.contains(where: isLocal)
        let claim = RetentionPlan.Claim(
            host: String(author.host ?? ""), isAddressed: isAddressed, isFollowed: isWanted(author),
            choosers: Set(names.filter { !$0.isRemote && isLocal($0) }).sorted())
        let newest = boosts.reduce(max(limited.tuple, quotes[id]?.newest ?? 0)) { max($0, $1.id) }
        var post = RetentionPlan.Post(
            tuple: limited.tuple, bytes: Int(row.memory), active: clock.time(of: TupleID(newest)), parent: parent?.post,
            claim: claim)
        if claim.isFollowed {
            if personal[author]?.pins[id] != nil { post.lifetime = .pinned }
        } else if row.isRelayed, limited.isBackfilled, !marks.contains(id), quotes[id] == nil {
            post.lifetime = .relayed
        }
        return (post, replies)
    }
}
