import BlogModel
import TupleSpace

/// Walks from posts to their parents and replies.
///
/// A reply names its parent in a tuple that any program can write, so the claims may form cycles or very long chains.
/// Each walk therefore has a limit, and follows a claim only if the parent is older than the reply.
package struct Threads {
    /// A page of the replies to a post.
    package struct ReplyPage: Sendable {
        /// The replies and all posts shown below them, in the order in which they were written.
        package internal(set) var ids: [TupleID] = []
        /// Posts on this page with further replies. The posts' own pages show those.
        package internal(set) var cut: Set<TupleID> = []
        /// The next page has the replies before this one; nil if there is no next page.
        package internal(set) var earlier: TupleID?
    }

    let state: BlogIndex.State

    package static let threadLimit = 1_000

    /// The posts above a post in its thread, oldest first, and all posts below it. The author's own continuation comes first. After it, each
    /// reply is followed by the replies to it.
    package func context(
        of post: TupleID, upTo limit: Int = threadLimit
    ) -> (ancestors: [TupleID], descendants: [TupleID]) {
        var replies = Dictionary(grouping: descendants(of: post, upTo: limit).sorted(by: >)) {
            state.parent(of: $0)?.post
        }
        var waiting = (replies[post] ?? []).map { (id: $0, continues: !isReplyToOther($0)) }
        var (own, others) = ([TupleID](), [TupleID]())
        while let (id, continues) = waiting.popLast() {
            if continues { own.append(id) } else { others.append(id) }
            waiting += (replies.removeValue(forKey: id) ?? []).map {
                ($0, continues && state.author(ofPost: $0) == state.author(ofPost: id))
            }
        }
        return (ancestors(of: post, upTo: limit), own + others)
    }

    /// The number of an author's own replies through which `addressee(of:)` looks.
    private static let longestContinuation = 50

    /// The post that a reply answers, and its author. Somebody who continues their own reply still answers the same person, so this passes
    /// through the author's own replies. In a thread of one's own, it is a post of the author. Nil if the post is no reply.
    package func addressee(of reply: TupleID) -> (post: TupleID, author: AccountName)? {
        guard let nearest = state.parent(of: reply) else { return nil }
        let author = state.author(ofPost: reply)
        var found = nearest
        for _ in 0..<Self.longestContinuation {
            guard found.author == author else { return found }
            guard let next = state.parent(of: found.post), next.post < found.post else { break }
            found = next
        }
        return nearest
    }

    /// Whether a post is half a conversation: a reply to somebody else, or to a remote post that is not stored.
    package func isReplyToOther(_ id: TupleID) -> Bool {
        addressee(of: id).map { $0.author != state.author(ofPost: id) } ?? lacksParent(id)
    }

    /// The posts above a post in its thread, oldest first. If there are more than `limit`, these are the nearest ones.
    package func ancestors(of post: TupleID, upTo limit: Int) -> [TupleID] {
        var ancestors: [TupleID] = []
        var current = post
        // False claims could make a cycle of replies. The check that each parent is older prevents that.
        while let parent = state.parent(of: current)?.post, parent < current, ancestors.count < limit {
            ancestors.append(parent)
            current = parent
        }
        return ancestors.reversed()
    }

    /// Whether a post replies to a remote post that has not been stored since.
    func lacksParent(_ post: TupleID) -> Bool { state.federation.posts.isReply(post) && state.parent(of: post) == nil }

    /// The replies to a remote post that is not stored, or no longer.
    /// - Returns: the lowest ids first.
    package func repliesWithoutParent(to uri: String) -> [(id: TupleID, author: AccountName)] {
        state.federation.posts.replies(to: uri).compactMap { reply in
            if let parent = state.parent(of: reply), state.posts[parent.post] != nil { return nil }
            return state.author(ofPost: reply).map { (reply, $0) }
        }
    }

    /// The posts below a post, each one after its parent.
    private func descendants(of post: TupleID, upTo limit: Int) -> [TupleID] {
        var descendants: [TupleID] = []
        var waiting = [post]
        while let next = waiting.popLast(), descendants.count < limit {
            // If there are too many replies, the newest are shown, so that people see the reply that they just wrote.
            state.marks.forEachReply(to: next, newestFirst: true) { reply in
                guard descendants.count < limit else { return false }
                guard isReply(reply, to: next) else { return true }
                descendants.append(reply)
                waiting.append(reply)
                return true
            }
        }
        return descendants
    }

    private func isReply(_ reply: TupleID, to post: TupleID) -> Bool {
        reply > post && state.parent(of: reply)?.post == post && !isUnwelcome(reply, below: post)
    }

    // MARK: - Pages

    /// The number of posts that are shown below each reply, if there are many replies. The others are on the pages of
    /// their parents.
    private static let shownBelow = 20

    /// The newest replies to a post, each with the posts below it.
    /// - Parameters:
    ///   - last: returns the replies before this one; nil: the newest.
    ///   - limit: the page is full with this many posts, or a few more.
    package func replies(to post: TupleID, before last: TupleID?, upTo limit: Int, for reader: Reader?)
        -> ReplyPage
    {
        let (isListed, access) = (state.listings.isListed(for: reader), state.access(for: reader))
        // A thread that does not branch fills the page.
        let room = max(Self.shownBelow, limit / max(1, state.marks.count(.reply, on: post)))
        var page = ReplyPage()
        var last = last
        var rest = StatusPage.lookedAt
        state.marks.forEachReply(to: post, below: last, newestFirst: true) { reply in
            guard page.ids.count < limit, rest > 0 else {
                // The next page can begin anywhere between two replies. The id of a hidden one would tell when it was
                // written.
                page.earlier = last.map { access.allows($0) ? $0 : reply.midpoint(to: $0) }
                return false
            }
            last = reply
            rest = rest - 1
            guard isReply(reply, to: post) else { return true }
            // If the reader may not see the reply, its own page is not available, so this page has everything below it.
            let branch = branch(from: reply, upTo: isListed(reply) ? room : limit, lookingAt: &rest, isListed)
            page.ids += branch.ids.filter(isListed)
            page.cut.formUnion(branch.cut)
            return true
        }
        page.ids.sort()
        return page
    }

    /// A post and the nearest posts below it that are listed.
    /// - Parameter maximum: the number of replies that may still be examined for the whole page.
    /// - Returns: also those of the posts that have further replies.
    private func branch(
        from root: TupleID, upTo room: Int, lookingAt maximum: inout Int, _ isListed: (TupleID) -> Bool
    ) -> (ids: [TupleID], cut: [TupleID]) {
        var ids = [root]
        var cut = [TupleID]()
        var current = 0
        while current < ids.count {
            let rest = room + 1 - ids.count
            let replies = listedReplies(to: ids[current], upTo: rest + 1, lookingAt: &maximum, isListed)
            if replies.count > rest || maximum == 0 && state.marks.count(.reply, on: ids[current]) > replies.count {
                cut.append(ids[current])
            }
            ids += replies.prefix(rest)
            current += 1
        }
        return (ids, cut)
    }

    /// The newest replies to a post that are listed. In place of any other reply come those below it.
    private func listedReplies(
        to post: TupleID, upTo limit: Int, lookingAt rest: inout Int, _ isListed: (TupleID) -> Bool
    ) -> [TupleID] {
        var (listed, waiting) = ([TupleID](), [post])
        while rest > 0, listed.count < limit, let next = waiting.popLast() {
            state.marks.forEachReply(to: next, newestFirst: true) { reply in
                guard listed.count < limit, rest > 0 else { return false }
                rest -= 1
                guard isReply(reply, to: next) else { return true }
                if isListed(reply) { listed.append(reply) } else { waiting.append(reply) }
                return true
            }
        }
        return listed
    }

    // MARK: - News

    /// The most new replies of a thread that are counted and shown.
    private static let newReplyLimit = 100

    /// The newest replies anywhere below a post that others wrote after `last`, as far as the reader wants to see them.
    package func newReplies(below post: TupleID, after last: TupleID, for reader: Reader?) -> [TupleID] {
        let isListed = state.listings.isListed(for: reader)
        // Look at the newest replies of all threads, because a long thread has more posts than were written since its
        // page was made.
        var found = [TupleID]()
        var known = [post: true]
        var rest = StatusPage.lookedAt
        var steps = Self.longestWalk
        state.allReplies.forEach(above: max(post, last), newestFirst: true) { reply in
            guard found.count < Self.newReplyLimit, rest > 0 else { return false }
            rest -= 1
            if isBelow(post, reply, &known, &steps), isListed(reply), state.author(ofPost: reply) != reader.name {
                found.append(reply)
            }
            return true
        }
        return found
    }

    /// The newest reply in any thread that the reader may know of.
    package func newestReply(for reader: Reader?) -> TupleID? {
        let access = state.access(for: reader)
        var (newest, rest) = (TupleID?.none, StatusPage.lookedAt)
        state.allReplies.forEach(newestFirst: true) { reply in
            if access.allows(reply) { newest = reply }
            rest -= 1
            return newest == nil && rest > 0
        }
        return newest
    }

    /// Adds the replies that were written after `last` to a page, wherever they are in the thread, each with its
    /// parent.
    package func addNewReplies(
        to page: inout ReplyPage, below post: TupleID, after last: TupleID, for reader: Reader?
    ) {
        let (new, isListed) = (newReplies(below: post, after: last, for: reader), state.listings.isListed(for: reader))
        let answered = new.compactMap { state.parent(of: $0)?.post }.filter { $0 > post && isListed($0) }
        page.cut.formUnion(Set(answered).subtracting(page.ids))
        page.ids = Set(page.ids + new + answered).sorted()
    }

    /// Whether a reply belongs to the thread below a post.
    /// - Parameters:
    ///   - known: the results for the posts on the way, so that many replies in a long thread do not each walk through
    ///     all of it.
    ///   - steps: the number of posts that may still be passed on the way, for all replies together.
    private func isBelow(
        _ post: TupleID, _ reply: TupleID, _ known: inout [TupleID: Bool], _ steps: inout Int
    ) -> Bool {
        var (path, current) = ([TupleID](), reply)
        while known[current] == nil, current > post, steps > 0, let parent = state.parent(of: current)?.post,
            parent < current,
            !isUnwelcome(current, below: parent)
        {
            path.append(current)
            current = parent
            steps = steps - 1
        }
        let isBelow = known[current] ?? false
        for post in path { known[post] = isBelow }
        return isBelow
    }

    // MARK: - Roots and counts

    /// The maximum number of replies to follow in the search for the root of one post.
    package static let longestWalk = 20_000

    /// The post that began a thread, as far as it is known. In a very long thread it is a post on the way, which stays
    /// the same for some thousand replies.
    /// - Parameter roots: the roots of posts that were examined before.
    func root(of post: TupleID, _ roots: inout [TupleID: TupleID]) -> TupleID {
        var (path, current) = ([post], post)
        while roots[current] == nil, path.count < Self.longestWalk, let parent = state.parent(of: current)?.post,
            parent < current
        {
            current = parent
            path.append(current)
            // Stop at one post in a thousand, chosen by the milliseconds in its id.
            if path.count > Self.longestWalk / 2, current.milliseconds % 1_000 == 0 { break }
        }
        let root = roots[current] ?? current
        for post in path { roots[post] = root }
        return root
    }

    /// The first post of a thread, as far as it is known. It may be deleted.
    package func beginning(ofThreadWith post: TupleID) -> TupleID {
        var current = post
        for _ in 0..<Self.threadLimit {
            // False claims could make a cycle of replies. The check that each parent is older prevents that.
            guard let parent = state.parent(of: current)?.post, parent < current else { break }
            current = parent
        }
        return current
    }

    /// Whether the author of a post blocks the author of a reply, or does not allow it. Then nobody sees the reply below that post.
    package func isUnwelcome(_ reply: TupleID, below post: TupleID) -> Bool {
        if state.replyRules.permission(ofReply: reply, to: post) != .given { return true }
        guard let author = state.posts[post]?.author,
            !state.people[author].blocked.isEmpty || !state.people[author].blockedHosts.isEmpty,
            let name = state.author(ofPost: reply)
        else { return false }
        return state.people.blocks(author, name) || state.people[author].blockedHosts.contain(name, state.federation)
    }

    /// The maximum number of remote ancestors that are searched for a local post.
    private static let longestRemoteWalk = 50

    /// Whether a remote post is below a local one. Visitors who are not signed in see no other remote posts: this site
    /// does not publish what remote users say to each other.
    package func isInLocalThread(_ post: TupleID) -> Bool {
        var current = post
        for _ in 0..<Self.longestRemoteWalk {
            guard let parent = state.parent(of: current), !isUnwelcome(current, below: parent.post) else {
                return false
            }
            if !parent.author.isRemote { return true }
            guard parent.post < current else { return false }
            current = parent.post
        }
        return false
    }

    /// The maximum number of replies that are checked in order to count them.
    private static let countedReplies = 10_000

    /// The number of replies that everybody may read. For a signed-in reader, members-only replies count, too.
    func replyCount(of post: TupleID, for reader: AccountName?) -> Int {
        let all = state.marks.count(.reply, on: post)
        guard all > 0 else { return 0 }
        let hasBlocks = state.posts[post].map { !state.people[$0.author].blocked.isEmpty } ?? false
        guard
            !state.limited.isEmpty || !state.topicRights.isEmpty || state.hasSuspensions || hasBlocks
                || state.details(of: post)?.replyRule != nil
        else { return all }
        let everybody = state.commonAccess(amongMembers: reader != nil)
        var (count, rest) = (0, Self.countedReplies)
        state.marks.forEachReply(to: post, newestFirst: true) { reply in
            if everybody.allows(reply), !isUnwelcome(reply, below: post) { count += 1 }
            rest -= 1
            return rest > 0
        }
        return count
    }
}
