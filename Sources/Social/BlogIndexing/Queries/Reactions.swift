import BlogModel
import TupleSpace

/// The likes, boosts and other reactions to a post.
package struct Reactions {
    let state: BlogIndex.State

    /// The remote actors who reacted to a post. A few of each instance are enough.
    package func reactors(to post: TupleID) -> [AccountName] {
        var names = Reaction.allCases.flatMap { state.marks.all($0.kind, on: post) }.map {
            state.people.name(of: $0.person)
        }
        names += state.polls.voters(in: post).sorted()
        state.quotes[post]?.forEach(newestFirst: false) { quote in
            if let name = state.author(ofPost: quote) { names.append(name) }
            return true
        }
        state.marks.forEachReply(to: post, newestFirst: false) { reply in
            if let name = state.author(ofPost: reply) { names.append(name) }
            return true
        }
        var counts: [Substring: Int] = [:]
        return names.filter { name in
            guard let host = name.host else { return false }
            counts[host, default: 0] += 1
            return counts[host, default: 0] <= 3
        }
    }

    /// The users who boosted a post, each with the id of the boost.
    func boosters(of id: TupleID) -> [(name: AccountName, id: TupleID)] {
        state.marks.all(.boost, on: id).map { (state.people.name(of: $0.person), $0.id) }
    }

    /// The likes or boosts of a post, without those of suspended accounts. Among many, it would take too long to find these.
    func shownCount(_ kind: MarkTable.Kind, on post: TupleID) -> Int {
        let count = state.marks.count(kind, on: post)
        guard state.hasSuspensions, (1...200).contains(count) else { return count }
        return state.marks.all(kind, on: post).count { !state.isSuspended(state.people.name(of: $0.person)) }
    }

    package func isMarked(_ post: TupleID, _ kind: MarkTable.Kind, by name: AccountName) -> Bool {
        id(of: kind, by: name, on: post) != nil
    }

    /// The id of the tuple with a user's favourite or boost.
    package func id(of kind: MarkTable.Kind, by name: AccountName, on post: TupleID) -> TupleID? {
        state.people.number(of: name).flatMap { state.marks.id(of: kind, by: $0, on: post) }
    }

    /// The most replies and quotes of one post that `hasReacted` examines.
    private static let searchedAnswers = 200

    /// Whether a person has liked, boosted, bookmarked, answered or quoted a post, or voted in it.
    /// - Parameter version: the id of the post or of an edit. After an edit, earlier reactions and bookmarks do not count.
    package func hasReacted(_ person: PersonID, to post: TupleID, after version: TupleID) -> Bool {
        func has(_ reaction: Reaction) -> Bool {
            state.marks.id(of: reaction.kind, by: person, on: post) ?? .zero > version
        }
        if Reaction.allCases.contains(where: has) || version == post && hasBookmarked(post, person: person) {
            return true
        }
        if let vote = state.polls.vote(in: post, by: state.people.name(of: person)), vote.id > version { return true }
        var (isAnswered, rest) = (false, Self.searchedAnswers)
        func examine(_ answer: TupleID) -> Bool {
            if answer > version, state.posts[answer]?.author == person { isAnswered = true }
            rest -= 1
            return !isAnswered && rest > 0
        }
        state.marks.forEachReply(to: post, newestFirst: false, examine)
        if !isAnswered { state.quotes[post]?.forEach(newestFirst: false, examine) }
        return isAnswered
    }

    package func hasBookmarked(_ post: TupleID, _ name: AccountName) -> Bool {
        state.people.number(of: name).map { hasBookmarked(post, person: $0) } ?? false
    }

    package func hasBookmarked(_ post: TupleID, person: PersonID) -> Bool {
        !state.people[person].bookmarks.isEmpty && state.bookmarks.contains(post, by: person)
    }
}
