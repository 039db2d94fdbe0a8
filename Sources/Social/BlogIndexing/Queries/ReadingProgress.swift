import BlogModel
import TupleSpace

/// Knows which posts a user has seen. A post counts in one list, wherever it was shown: in its group, or else on Home.
///
/// A value is valid within one read of the index.
package struct ReadingProgress {
    private let state: BlogIndex.State
    private let name: AccountName
    private let memberships: KnownMemberships.Memberships
    private let storedHome: SeenPosts?
    /// Nil until the user first looks at Home. It begins at Home's marker.
    private let home: SeenPosts?

    /// One report searches so many pages of Home for its posts.
    private static let homePages = 4
    /// So many of Home's records count. Any program may write more in its user's name.
    private static let homeRecords = 8

    package init(of name: AccountName, in state: BlogIndex.State) {
        (self.state, self.name) = (state, name)
        memberships = state.groupPosts.isEmpty ? [:] : state.groupFeeds.memberships(of: name)
        let attention = state.person(name)?.attention
        let all = (attention?.seenOnHome ?? [:]).sorted { $0.key > $1.key }.prefix(Self.homeRecords)
        var stored = all.first?.value
        for other in all.dropFirst() { stored?.formUnion(other.value) }
        storedHome = stored
        home = stored ?? attention?.markers[.home].map { SeenPosts(upTo: min($0.lastRead, $0.tuple)) }
    }

    private func membership(for post: TupleID) -> KnownMemberships.Membership? {
        memberships.isEmpty ? nil : state.groupPosts.number(ofPost: post).flatMap { memberships[$0] }
    }

    // MARK: - Asking

    /// No later post has been seen in any list.
    package var newest: TupleID {
        memberships.values.reduce(home?.newest ?? .zero) { $1.since < $1.seen.newest ? max($0, $1.seen.newest) : $0 }
    }

    /// Nil if the user is no member.
    package func newest(in group: GroupID) -> TupleID? { memberships[state.groupPosts.number(of: group)]?.seen.newest }

    /// Posts from before a list began are neither seen nor unread.
    package func hasSeen(_ post: TupleID) -> Bool {
        membership(for: post).map { $0.since < post && $0.seen.contains(post) } ?? home?.isInRun(post) ?? false
    }

    package func isListedInGroup(_ post: TupleID) -> Bool {
        membership(for: post) != nil && state.groupFeeds.isNews(to: name)(post)
    }

    package func isUnread(_ entry: TupleID, isOnHome: Bool) -> Bool {
        (membership(for: entry)?.seen ?? (isOnHome ? home : nil))?.contains(entry) == false
    }

    /// The posts that a group's count includes, within a part of its list.
    package func unread(in group: GroupID, within part: ClosedRange<TupleID>) -> [TupleID] {
        let number = state.groupPosts.number(of: group)
        guard let seen = memberships[number]?.seen else { return [] }
        return recentPosts(in: number, above: seen.floor).filter { part.contains($0) && !seen.contains($0) }
            .filter(state.groupFeeds.isNews(to: name))
    }

    private func recentPosts(in group: GroupPostTable.Number, above floor: TupleID) -> [TupleID] {
        var found: [TupleID] = []
        state.groupPosts[group]?.forEach(above: floor, newestFirst: true) {
            found.append($0)
            return found.count < GroupFeeds.lookedAt
        }
        return found
    }

    // MARK: - The markers that change

    package func groupMarkers(afterSeeing posts: Set<TupleID>) -> [SeenMarker] {
        let unread = posts.filter { isUnread($0, isOnHome: false) }
        guard !unread.isEmpty else { return [] }
        let isNews = state.groupFeeds.isNews(to: name)
        return Set(unread.compactMap { state.groupPosts.number(ofPost: $0) }).compactMap { number in
            guard let membership = memberships[number] else { return nil }
            var seen = membership.seen
            let list = recentPosts(in: number, above: seen.floor)
            // Otherwise, a busy group would stay unread for ever after one holiday.
            if list.count == GroupFeeds.lookedAt, let oldest = list.last { seen.addAll(upTo: oldest.previous) }
            seen.add(unread, in: list, above: seen.floor, isNews: isNews)
            seen.raiseFloor()
            return SeenMarker(seen, in: membership.group)
        }
    }

    /// - Parameter place: the new position of Home's marker, if that moves.
    package func homeMarkers(afterSeeing entries: Set<TupleID>, at place: TupleID?) -> [SeenMarker] {
        guard let former = home ?? place.map({ SeenPosts(upTo: newestOnHome(upTo: $0)) }) else { return [] }
        var (seen, rest) = (former, entries.filter { !former.contains($0) && membership(for: $0) == nil })
        let reader = state.people.number(of: name)
        for _ in 0..<Self.homePages {
            guard let first = rest.max() else { break }
            let list = homeEntries(upTo: first, limit: StatusPage.limits.upperBound)
            guard let oldest = list.last else { break }
            if list.contains(where: rest.contains) {
                seen.add(rest, in: list, above: oldest.previous) {
                    state.posts[$0]?.author != reader && membership(for: $0) == nil
                }
            }
            rest = rest.filter { $0 < oldest }
        }
        // The beginning must be stored before the marker leaves it.
        return seen != former || storedHome == nil && place != nil ? [SeenMarker(seen, in: nil)] : []
    }

    /// An app tells only how far its user has read Home.
    package func markers(afterSeeingAllUpTo last: TupleID) -> [SeenMarker] {
        var markers: [SeenMarker] = memberships.compactMap { number, membership in
            var seen = membership.seen
            seen.addAll(upTo: min(last, state.groupPosts[number]?.newest ?? .zero))
            seen.raiseFloor()
            return seen == membership.seen ? nil : SeenMarker(seen, in: membership.group)
        }
        if var seen = storedHome {
            seen.addAll(upTo: newestOnHome(upTo: last))
            if seen != storedHome { markers.append(SeenMarker(seen, in: nil)) }
        }
        return markers
    }

    /// A client may send any id. One from the future must not read the posts to come.
    private func newestOnHome(upTo last: TupleID) -> TupleID { homeEntries(upTo: last, limit: 1).first ?? .zero }

    private func homeEntries(upTo last: TupleID, limit: Int) -> [TupleID] {
        let page = StatusPage(limit: limit, maxID: last < .max ? last.next : nil)
        return state.homeTimeline.page(of: name, withRepeats: true, withChat: true, page).ids
    }
}
