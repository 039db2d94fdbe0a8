import BlogModel
import ByteCoding
import TupleSpace

/// Groups a user's direct posts into conversations. A conversation is not stored: it is the posts of one thread among
/// the same people, and its id is a hash of both. Each search has a limit for each sender, so that one sender cannot
/// push the others out.
package struct Conversations {
    let state: BlogIndex.State

    /// A conversation with the id of its last post.
    package struct Summary {
        package internal(set) var id: UInt64
        package internal(set) var people: [AccountName]
        package internal(set) var last: TupleID
        package internal(set) var isUnread: Bool

        fileprivate init(_ last: Direct, _ mark: ConversationMark, of name: AccountName) {
            id = last.conversation
            people = last.others
            self.last = last.post
            isUnread = mark.isUnread(last.post, isOwn: last.author == name)
        }
    }

    /// The maximum number of direct posts that are examined for the news that every page shows.
    private static let recentDirects = 500

    /// If those are all from the last month, one sender may have flooded the list. Then the news also has the last posts of other senders.
    private static let behindFlood = (posts: 20_000, perSender: 20, period: TimeSpan.days(30))

    /// Whether a notification tells of a private message.
    package func isMessage(_ notification: BlogNotification) -> Bool {
        notification.kind == .mention && notification.post.flatMap { state.limited[$0] }?.visibility == .direct
    }

    /// - Parameter id: nil for all conversations.
    package func countDirects(newerThan newest: TupleID, in id: UInt64?, for name: AccountName) -> Int {
        guard let person = state.person(name) else { return 0 }
        var count = 0
        var roots: [TupleID: TupleID] = [:]
        forEachDirect(of: person, between: (newest, nil), upTo: Self.recentDirects, &roots) { direct in
            if id == nil || id == direct.conversation { count += 1 }
            return true
        }
        return count
    }

    /// Whether the user has read a direct post in its conversation, or has written there since.
    package func isRead(_ post: TupleID, by name: AccountName) -> Bool {
        guard let author = state.author(ofPost: post) else { return false }
        var roots: [TupleID: TupleID] = [:]
        return post <= unreadState(for: name).readUpTo[direct(post, by: author, for: name, &roots).conversation]
            ?? .zero
    }

    package func unreadState(for name: AccountName) -> UnreadConversations {
        guard let person = state.person(name), !person.directs.isEmpty else { return UnreadConversations() }
        return state.knownConversations.state(for: name) {
            let marks = conversationMarks(of: person)
            var (news, seen, roots) = (UnreadConversations(), Set<UInt64>(), [TupleID: TupleID]())
            var (counts, rest) = ([PersonID: Int](), 2 * Self.recentDirects)
            func admits(_ sender: PersonID) -> Bool {
                counts[sender, default: 0] += 1
                guard rest > Self.recentDirects || rest > 0 && counts[sender] ?? 0 <= Self.behindFlood.perSender else {
                    return false
                }
                rest -= 1
                return true
            }
            news.readUpTo = marks.mapValues { max($0.readUpTo, $0.removedUpTo) }
            func note(_ direct: Direct) -> Bool {
                let mark = marks[direct.conversation] ?? ConversationMark(of: direct.conversation)
                if direct.author == name, direct.post > news.readUpTo[direct.conversation] ?? .zero {
                    news.readUpTo[direct.conversation] = direct.post
                }
                let isLast = seen.insert(direct.conversation).inserted
                if isLast, mark.isUnread(direct.post, isOwn: direct.author == name) { news.unread += 1 }
                return true
            }
            let last = forEachDirect(
                of: person, between: (nil, nil), upTo: Self.recentDirects, &roots, from: admits, note)
            guard let last, let newest = person.directs.newest.map({ state.clock.time(of: $0) }) else { return news }
            let first = state.clock.firstID(at: newest - Self.behindFlood.period)
            forEachDirect(of: person, between: (first, last), upTo: Self.behindFlood.posts, &roots, from: admits, note)
            return news
        }
    }

    fileprivate struct Direct {
        var post: TupleID
        var author: AccountName
        /// Everybody who may read the post, except the person whose list it is on.
        var others: [AccountName]
        var conversation: UInt64
    }

    /// Calls `visit` for the direct posts that the person sees, the newest first, until it returns false.
    /// - Parameters:
    ///   - limit: the number of posts that are examined.
    ///   - roots: see `root`.
    ///   - admits: gets the number of each post's author. A post that it refuses is skipped at little cost.
    /// - Returns: the last examined post, below which to go on; nil if there are no more, or `visit` returned false.
    @discardableResult
    fileprivate func forEachDirect(
        of person: BlogIndex.Person, between bounds: (above: TupleID?, below: TupleID?), upTo limit: Int,
        _ roots: inout [TupleID: TupleID], from admits: (PersonID) -> Bool = { _ in true }, _ visit: (Direct) -> Bool
    ) -> TupleID? {
        let isListed = state.listings.isListed(for: .member(person.name))
        var (rest, last) = (limit, TupleID?.none)
        person.directs.forEach(above: bounds.above, below: bounds.below, newestFirst: true) { post in
            guard rest > 0 else { return false }
            rest = rest - 1
            last = post
            guard let sender = state.posts[post]?.author, admits(sender), isListed(post) else { return true }
            if visit(direct(post, by: state.people.name(of: sender), for: person.name, &roots)) { return true }
            last = nil
            return false
        }
        return rest == 0 ? last : nil
    }

    private func direct(
        _ post: TupleID, by author: AccountName, for reader: AccountName, _ roots: inout [TupleID: TupleID]
    ) -> Direct {
        let others = (state.limited[post]?.audience ?? []).union([author]).subtracting([reader]).sorted()
        let conversation = Self.number(ofThread: state.threads.root(of: post, &roots), among: others)
        return Direct(post: post, author: author, others: others, conversation: conversation)
    }

    package func conversationMark(_ id: UInt64, of name: AccountName) -> ConversationMark {
        state.person(name).map(conversationMarks)?[id] ?? ConversationMark(of: id)
    }

    fileprivate func conversationMarks(of person: BlogIndex.Person) -> [UInt64: ConversationMark] {
        Dictionary(
            (person.records[.conversation] ?? [:]).values.compactMap(ConversationMark.init).map {
                ($0.conversation, $0)
            }
        ) { first, second in
            // Any program may have written these numbers, so their sum may overflow.
            first.readUpTo.rawValue &+ first.removedUpTo.rawValue < second.readUpTo.rawValue
                &+ second.removedUpTo.rawValue ? second : first
        }
    }

    /// The conversation's id, which is the same at every server.
    private static func number(ofThread root: TupleID, among people: [AccountName]) -> UInt64 {
        var hash = StableHash()
        hash.mix(root.rawValue)
        for name in people { Array(name.text.utf8).withUnsafeBytes { hash.mix($0) } }
        return hash.value >> 2
    }
}

extension BlogIndex {
    /// A list has so many direct posts of each sender. With a limit for all together, one sender could push the others out.
    private static let searchedDirects = 10_000
    /// The number that are examined in one go. Other requests get their turn in between.
    private static let directsAtOnce = 500

    private func forEachDirect(of name: AccountName, above: TupleID? = nil, _ visit: (Conversations.Direct) -> Bool) {
        var (last, roots) = (TupleID?.none, [TupleID: TupleID]())
        var counts: [PersonID: Int] = [:]
        func admits(_ sender: PersonID) -> Bool {
            counts[sender, default: 0] += 1
            return counts[sender] ?? 0 <= Self.searchedDirects
        }
        while true {
            last = read { state in
                state.person(name).flatMap {
                    state.conversations.forEachDirect(
                        of: $0, between: (above, last), upTo: Self.directsAtOnce, &roots, from: admits, visit)
                }
            }
            guard last != nil else { return }
        }
    }

    /// A page of the user's conversations, those with the newest posts first.
    /// - Parameter id: if set, only this conversation.
    package func conversations(of name: AccountName, _ page: StatusPage, only id: UInt64? = nil) -> [Conversations
        .Summary]
    {
        let marks = read { state in state.person(name).map(state.conversations.conversationMarks) ?? [:] }
        var (summaries, seen): ([Conversations.Summary], Set<UInt64>) = ([], [])
        // Streams call this for every new direct post. The lower bound keeps that fast.
        forEachDirect(of: name, above: page.minID ?? page.sinceID) { direct in
            guard seen.insert(direct.conversation).inserted, id == nil || id == direct.conversation else { return true }
            let mark = marks[direct.conversation] ?? ConversationMark(of: direct.conversation)
            guard direct.post > mark.removedUpTo, page.contains(direct.post) else { return true }
            summaries.append(Conversations.Summary(direct, mark, of: name))
            return page.minID != nil || summaries.count < page.limit
        }
        return Array(page.minID == nil ? summaries.prefix(page.limit) : summaries.suffix(page.limit))
    }

    /// A conversation with all its posts, newest first. It may be one that the user has removed from the list.
    package func conversation(_ id: UInt64, of name: AccountName) -> (summary: Conversations.Summary, posts: [TupleID])?
    {
        let mark = read { $0.conversations.conversationMark(id, of: name) }
        var (summary, posts): (Conversations.Summary?, [TupleID]) = (nil, [])
        forEachDirect(of: name) { direct in
            guard direct.conversation == id else { return true }
            posts.append(direct.post)
            summary = summary ?? Conversations.Summary(direct, mark, of: name)
            return true
        }
        return summary.map { ($0, posts) }
    }

    /// The conversation with a direct post; nil if the user sees no such post.
    package func conversation(with post: TupleID, of name: AccountName) -> UInt64? {
        guard read({ $0.people.directs(of: name).contains(post) }) else { return nil }
        var conversation: UInt64?
        forEachDirect(of: name) { direct in
            if direct.post == post { conversation = direct.conversation }
            return direct.post > post
        }
        return conversation
    }
}
