import Federation
import Foundation
import TupleSpace

/// The ledger and the remote posts of the index, for one sweep. It blocks its thread.
struct IndexedRemotePosts: RetentionAccess {
    private static let secondsForSave = 0.1

    private let index: BlogIndex
    private let identity: UInt64

    init(index: BlogIndex) {
        self.index = index
        let corrections = index.clock.corrections
        identity = index.write { state in
            state.ledger.begin(accounts: state.accounts.values.map(\.name), corrections: corrections)
            return state.ledger.identity
        }
    }

    /// - Throws: `notReady` if the index is being rebuilt, or the server stops.
    func step<Result: Sendable>(_ body: (RetentionLedger, BlogIndex.State) -> Result) throws -> Result {
        // Changed chunks stay in memory until the index is saved.
        while index.isServing, index.read({ $0.store?.backlog ?? .small }) != .small {
            Thread.sleep(forTimeInterval: Self.secondsForSave)
        }
        let began = ContinuousClock.now
        guard index.isServing,
            let result = index.write({ $0.ledger.identity == identity ? body($0.ledger, $0) : nil })
        else { throw BlogError.reading }
        // The lock is not fair, so requests need a pause to get it.
        Thread.sleep(forTimeInterval: (ContinuousClock.now - began) / .seconds(1))
        return result
    }
}

extension BlogIndex.State: RetentionSource {
    func remotePosts(_ limit: Int, below id: TupleID) -> [TupleID] { federation.posts.newest(limit, below: id) }

    func retention(of id: TupleID) -> (post: RetentionPlan.Post, replies: [TupleID])? { retention(of: id, chosenBy: []) }

    /// Whatever this reads must be noted in `RetentionLedger.changed` when it changes. `RetentionLedgerTests` checks that.
    /// - Parameter readers: further users who count as choosers.
    func retention(of id: TupleID, chosenBy readers: [AccountName]) -> (post: RetentionPlan.Post, replies: [TupleID])? {
        guard let row = federation.posts[id], let limited = limited[id], let author = author(ofPost: id) else {
            return nil
        }
        let (boosts, parent) = (marks.all(.boost, on: id), parent(of: id))
        let markers = (boosts + marks.all(.favourite, on: id)).map(\.person) + bookmarks.readers(of: id)
        var (names, replies) = (readers + markers.map { people[$0].name }, [TupleID]())
        func addAuthor(of post: TupleID) -> Bool {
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
            || mentions(of: id).contains(where: isLocal) || limited.audience.contains(where: isLocal)
        let claim = RetentionPlan.Claim(
            host: String(author.host ?? ""), isAddressed: isAddressed, isFollowed: isWanted(author),
            choosers: Set(names.filter { !$0.isRemote && isLocal($0) }).sorted())
        let newest = boosts.reduce(max(limited.tuple, quotes[id]?.newest ?? .zero)) { max($0, $1.id) }
        var post = RetentionPlan.Post(
            tuple: limited.tuple, bytes: Int(row.memory), active: clock.time(of: newest), parent: parent?.post,
            claim: claim)
        if claim.isFollowed {
            if personal[author]?.pins[id] != nil { post.lifetime = .pinned }
        } else if row.isRelayed, limited.isBackfilled, !marks.contains(id), quotes[id] == nil {
            post.lifetime = .relayed
        }
        return (post, replies)
    }
}
