import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// The results of a search for posts.
package struct FoundPosts: Sendable {
    package var statuses: [Status] = []
    /// The id below which to go on, or nil if there are no more posts.
    package var next: TupleID?
}

extension TimelineService {
    /// The number of batches after which a search ends, even if the reader may see too few of the results.
    private static let searchRounds = 20

    /// The posts that match a search and that the reader may see, newest first.
    /// - Parameters:
    ///   - author: returns posts by this user only; nil: by everybody.
    ///   - bounds: returns posts between these ids.
    package func search(
        _ query: PostQuery, by author: AccountName? = nil,
        within bounds: (below: TupleID?, above: TupleID?) = (nil, nil), limit: Int, offset: Int = 0,
        for reader: Reader?
    ) async throws -> FoundPosts {
        guard let query = index.read({ SearchConditions(state: $0).resolved(query, for: reader.name) }),
            let expression = query.expression(by: author, completions: words.completions)
        else { return FoundPosts() }
        await words.readiness.wait()
        let (above, below) = query.bounds
        let first = max(above, bounds.above ?? .zero)
        var found = [TupleID]()
        var last = min(below, bounds.below ?? .max)
        var isAtEnd = false
        // One more post tells whether there is a further page. Posts that the reader may not see are replaced by further results, because a gap
        // would reveal that they contain the words.
        let wanted = limit + offset + 1
        for round in 0..<Self.searchRounds where found.count < wanted && !isAtEnd {
            // The batches grow, in case the reader may see few of the results.
            let batch = wanted << min(round, 6)
            let ids = try words.search(expression, above: first, below: last, limit: batch)
            found += index.read { state in
                let (isFound, meets) = (
                    state.listings.isFound(by: reader), SearchConditions(state: state).meets(query, for: reader)
                )
                return ids.filter { id in
                    isFound(id) && meets(id)
                        && author.map { state.author(ofPost: id) == $0 } ?? true
                }
            }
            isAtEnd = ids.count < batch
            last = ids.last ?? last
        }
        let page = found.dropFirst(offset).prefix(limit)
        return FoundPosts(
            statuses: try await statuses(Array(page), for: reader),
            next: found.count >= wanted ? page.last : isAtEnd ? nil : last)
    }

    /// Why a condition of a search finds nothing: it was mistyped, or nobody has this name. Nil if neither is the case.
    package func problem(with part: PostQuery.Part, for reader: Reader?) -> Phrase? {
        if let mistake = part.mistake { return mistake }
        return index.read { state in
            switch part.condition {
            case .from(let name), .to(let name):
                if name.key == "me" { return reader == nil ? BlogError.signedOut.phrase : nil }
                return state.account(state.readName(ofUser: name), for: reader) == nil
                    ? Phrase("There is no account \(name).") : nil
            case .library: return reader == nil ? BlogError.signedOut.phrase : nil
            case .topic(let name):
                let topic = state.topicLists.topic(named: state.topicRules.readName(ofTopic: name), for: reader)
                return topic.map(state.topicLists.isKnown(to: reader)) ?? false
                    ? nil : Phrase("No posts about “\(name)”")
            default: return nil
            }
        }
    }

    // MARK: - People

    /// Accounts whose user name, or a word of whose display name, begins with the text. Remote users are found by their
    /// full names, or if the reader follows them.
    /// - Parameters:
    ///   - isFollowed: whether to return only people whom the reader follows.
    ///   - withBlocked: whether to return also people whom the reader blocks.
    package func accounts(
        like text: String, isFollowed: Bool = false, withBlocked: Bool = false, limit: Int, for reader: Reader?
    ) -> [Account] {
        let wanted = Spelling.key(text.hasPrefix("@") ? String(text.dropFirst().prefix { $0 != "@" }) : text)
        guard !wanted.isEmpty else { return [] }
        let isInName = SearchWords.beginsWord(wanted)
        func isLikeIt(_ account: Account) -> Bool {
            account.standing == .active
                && (account.handle.key.hasPrefix(wanted) || isInName(account.profile.displayName))
        }
        let (named, friends) = index.read { state in
            let following = reader.name.flatMap(state.person)?.following ?? [:]
            return (
                state.federation.account(handle: AccountName(text).plain),
                following.keys.filter(\.isRemote).compactMap(state.federation.account(of:))
            )
        }
        // This looks at all names, so do it without holding the index's lock.
        var found = index.read(\.accounts.all).filter(isLikeIt)
        found += friends.filter { $0.name != named?.name && isLikeIt($0) } + [named].compactMap { $0 }
        let shown = index.read { state in
            let isSeen = state.listings.isSeen(by: reader, withBlocked: withBlocked)
            let following = isFollowed ? reader.name.flatMap(state.person)?.following ?? [:] : nil
            return found.filter { isSeen($0.name) && following?.keys.contains($0.name) ?? true }
        }
        return Array(shown.sorted { ($0.name.text.count, $0.name) < ($1.name.text.count, $1.name) }.prefix(limit))
    }
}

extension PostQuery {
    /// The ids between which the posts must be.
    fileprivate var bounds: (above: TupleID, below: TupleID) {
        var (above, below) = (TupleID.zero, TupleID.max)
        for case .time(let start, let end) in parts.filter({ !$0.isExcluded }).map(\.condition) {
            (above, below) = (max(above, start), min(below, end))
        }
        return (above, below)
    }
}
