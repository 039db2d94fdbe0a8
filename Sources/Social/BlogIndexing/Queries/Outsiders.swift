import BlogModel
import TupleSpace

/// Decides which members visitors and other instances may know of.
///
/// Unless the site is open, only a post that everybody may read makes its author public. Likes, boosts and follows do not. To an outsider,
/// any other member must look like a name that nobody has.
package struct Outsiders {
    let state: BlogIndex.State

    /// The number of a person's newest posts among which a public one is searched.
    private static let searchedPosts = 1_000

    /// Whether the reader may know only of public members.
    /// - Parameter reader: nil for a visitor.
    package func include(_ reader: Reader?) -> Bool {
        (reader?.name.isRemote ?? true) && state.members.access != .open
    }

    package func hide(_ name: AccountName, from reader: Reader?) -> Bool { include(reader) && !isPublic(name) }

    /// Whether other instances may have the person's profile.
    package func isKnownRemotely(_ name: AccountName) -> Bool {
        !hide(name, from: nil) || state.settings.introduced.contains(name)
            || !state.people.records(.alias, of: name).isEmpty
    }

    /// Remote people are as public as their instances make them.
    package func isPublic(_ name: AccountName) -> Bool {
        name.isRemote || state.people.number(of: name).map { publicPosts(by: $0, upTo: 1) > 0 } ?? false
    }

    /// The numbers on a profile, without hidden members and without posts for members.
    package func counts(of name: AccountName) -> AccountCounts {
        var counts = state.statuses.counts(of: name)
        counts.followers -= state.followers.names(of: name).count { !isPublic($0) }
        counts.following -= state.people.followed(by: name).keys.count { !isPublic($0) }
        guard let person = state.people.number(of: name) else { return counts }
        counts.posts = publicPosts(by: person)
        counts.lastPost = counts.posts == 0 ? nil : newestPublicPost(by: person)
        return counts
    }

    /// The number of public members, of their public posts, and of those members who have one above the id.
    package func siteCounts(activeAbove start: TupleID) -> (accounts: Int, posts: Int, active: Int) {
        var counts = (accounts: 0, posts: 0, active: 0)
        for person in state.people.ids where state.people.publishedPosts(of: person) > 0 {
            guard state.isLocal(state.people.name(of: person)), case let posts = publicPosts(by: person), posts > 0
            else { continue }
            counts.accounts += 1
            counts.posts += posts
            if newestPublicPost(by: person, above: start) != nil { counts.active += 1 }
        }
        return counts
    }

    /// The likes or boosts of a post by hidden members. Suspended people are left out, because no count has them.
    func hiddenCount(_ kind: MarkTable.Kind, on post: TupleID) -> Int {
        state.marks.all(kind, on: post).count {
            guard publicPosts(by: $0.person, upTo: 1) == 0 else { return false }
            let name = state.people.name(of: $0.person)
            return !name.isRemote && !(state.hasSuspensions && state.isSuspended(name))
        }
    }

    private func publicPosts(by person: PersonID, upTo limit: Int = .max) -> Int {
        let candidates = state.people.publishedPosts(of: person)
        // A private topic hides even posts that were written for everybody.
        guard candidates > 0, !state.topicRights.privateHashtags.isEmpty else { return candidates }
        let everybody = state.commonAccess(amongMembers: false)
        var count = 0
        state.people[person].posts.forEach(newestFirst: true) { id in
            if everybody.allows(id) { count += 1 }
            return count < min(limit, candidates)
        }
        return count
    }

    private func newestPublicPost(by person: PersonID, above start: TupleID = .zero) -> TupleID? {
        let everybody = state.commonAccess(amongMembers: false)
        var (newest, rest) = (TupleID?.none, Self.searchedPosts)
        state.people[person].posts.forEach(newestFirst: true) { id in
            guard id > start else { return false }
            if everybody.allows(id) { newest = id }
            rest -= 1
            return newest == nil && rest > 0
        }
        return newest
    }
}

extension BlogIndex.State {
    /// The account with this name, unless the site hides it from the reader.
    package func account(_ name: AccountName, for reader: Reader?) -> Account? {
        account(name).flatMap { outsiders.hide($0.name, from: reader) ? nil : $0 }
    }
}
