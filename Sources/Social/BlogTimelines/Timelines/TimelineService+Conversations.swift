import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Direct posts, grouped into conversations.
extension TimelineService {
    /// The conversations with the newest posts first. Pages use the ids of their last posts.
    package func conversations(_ page: StatusPage, of user: SignedInUser) async throws -> [Conversation] {
        guard index.isServing else { throw BlogError.reading }
        return try await conversations(index.conversations(of: user.name, page), for: user.name)
    }

    private func conversations(_ summaries: [Conversations.Summary], for name: AccountName) async throws
        -> [Conversation]
    {
        let posts = try await statuses(summaries.map { $0.last }, for: .member(name))
        let byID = Dictionary(posts.map { ($0.id, $0) }) { first, _ in first }
        return index.read { state in
            summaries.compactMap { summary in
                byID[summary.last].map { last in
                    let people = (summary.people.isEmpty ? [name] : summary.people).map(state.author)
                    return Conversation(id: summary.id, people: people, last: last, isUnread: summary.isUnread)
                }
            }
        }
    }

    /// The conversation that ends with this direct post; nil if it is no direct post, or not for this user.
    package func conversation(withLast post: TupleID, for name: AccountName) async throws -> Conversation? {
        let summaries = index.conversations(of: name, StatusPage(only: post))
        return try await conversations(summaries, for: name).first
    }

    /// The conversation that the user has just marked; nil for other records, and if the conversation is not on the user's list.
    package func conversation(markedBy record: PersonalRecord) async throws -> Conversation? {
        guard let id = ConversationMark(record)?.conversation else { return nil }
        let summaries = index.conversations(of: record.by, StatusPage(limit: 1), only: id)
        return try await conversations(summaries, for: record.by).first
    }

    /// The id of the conversation with this direct post; nil if the user sees no such post.
    package func conversation(with post: TupleID, of user: SignedInUser) -> UInt64? {
        index.conversation(with: post, of: user.name)
    }

    /// The newest conversation on the user's list that is with this person alone, and its first post. Nil if that
    /// person has left it, because they would not see the next message.
    package func conversation(withOnly person: AccountName, of user: SignedInUser) -> (id: UInt64, first: TupleID)? {
        var all = StatusPage(limit: 1)
        all.limit = .max
        guard let found = index.conversations(of: user.name, all).first(where: { $0.people == [person] }),
            let first = index.conversation(found.id, of: user.name)?.posts.last
        else { return nil }
        let theirMark = index.conversation(with: found.last, of: person).map { id in
            index.read { $0.conversations.conversationMark(id, of: person) }
        }
        // Only leaving removes the posts that are still to come.
        if let theirMark, theirMark.removedUpTo > found.last { return nil }
        return (found.id, first)
    }

    /// A conversation with some of its posts. It may be one that the user has removed from the list.
    /// - Parameters:
    ///   - last: returns the posts before this one; nil: the newest.
    ///   - start: the page grows beyond `limit` to include this post, up to `ConversationPage.longest`.
    package func conversation(
        _ id: UInt64, before last: TupleID?, upTo limit: Int, reachingBackTo start: TupleID? = nil,
        of user: SignedInUser
    ) async throws -> ConversationPage {
        guard index.isServing else { throw BlogError.reading }
        guard let (summary, all) = index.conversation(id, of: user.name), let first = all.last,
            let conversation = try await conversations([summary], for: user.name).first
        else { throw Self.noConversation }
        let wanted = all.drop { post in last.map { post >= $0 } ?? false }
        let reach = start.map { start in wanted.prefix(ConversationPage.longest).count { $0 >= start } } ?? 0
        let shown = wanted.prefix(max(limit, reach))
        return ConversationPage(
            conversation: conversation, posts: try await statuses(shown.reversed(), for: user.reader), first: first,
            hasEarlier: wanted.count > shown.count, firstUnread: firstUnread(among: all, summary, of: user.name))
    }

    /// - Parameter posts: the newest first. Whoever writes has read the posts before their own.
    private func firstUnread(among posts: [TupleID], _ summary: Conversations.Summary, of name: AccountName) -> TupleID?
    {
        guard summary.isUnread else { return nil }
        return index.read { state in
            let mark = state.conversations.conversationMark(summary.id, of: name)
            return posts.prefix { mark.isUnread($0, isOwn: false) && state.author(ofPost: $0) != name }.last
        } ?? summary.last
    }

    /// The number of conversations with unread posts.
    package func unreadConversations(of user: SignedInUser) -> Int {
        index.read { $0.conversations.unreadState(for: user.name).unread }
    }

    /// The newest direct post that the user wrote or received, even if a conversation is not on the user's list.
    package func newestDirect(of user: SignedInUser) -> TupleID? {
        index.read { $0.people.directs(of: user.name).newest }
    }

    /// The number of direct posts after this one that the user sees.
    /// - Parameter id: the conversation that has them; nil: any.
    package func countDirects(newerThan newest: TupleID, in id: UInt64?, for name: AccountName) -> Int {
        index.read { $0.conversations.countDirects(newerThan: newest, in: id, for: name) }
    }

    /// Whether only the author and the mentioned people may read a post.
    package func isDirect(_ post: TupleID) -> Bool {
        index.read { $0.limited[post]?.visibility == .direct }
    }

    // MARK: - Marks

    private static let noConversation = BlogError(.notFound, "There is no such conversation.")

    private func summary(_ id: UInt64, of user: SignedInUser) throws -> Conversations.Summary {
        guard let summary = index.conversations(of: user.name, StatusPage(limit: 1), only: id).first else {
            throw Self.noConversation
        }
        return summary
    }

    /// Marks a conversation as read or unread.
    package func mark(conversation id: UInt64, asRead isRead: Bool, as user: SignedInUser) async throws -> Conversation
    {
        let summary = try summary(id, of: user)
        try await mark(id, as: user) { $0.readUpTo = isRead ? summary.last : summary.last.previous }
        guard let conversation = try await conversations([try self.summary(id, of: user)], for: user.name).first else {
            throw BlogError.noPost
        }
        return conversation
    }

    /// Marks the posts of a conversation as read, up to the one that the user has seen. Later ones stay unread.
    package func see(_ post: TupleID, inConversation id: UInt64, as user: SignedInUser) async throws {
        guard let summary = index.conversation(id, of: user.name)?.summary else { throw Self.noConversation }
        let seen = min(post, summary.last)
        guard summary.isUnread, index.read({ $0.conversations.conversationMark(id, of: user.name) }).readUpTo < seen
        else { return }
        try await mark(id, as: user) { $0.readUpTo = seen }
    }

    /// Marks the conversation with this direct post as read, if it is unread.
    package func readConversation(with post: TupleID, as user: SignedInUser) async throws {
        guard let id = conversation(with: post, of: user), try summary(id, of: user).isUnread else { return }
        _ = try await mark(conversation: id, asRead: true, as: user)
    }

    /// Marks all conversations on the user's list as read.
    package func markAllConversationsAsRead(as user: SignedInUser) async throws {
        var page = StatusPage(limit: StatusPage.limits.upperBound)
        while true {
            let summaries = index.conversations(of: user.name, page)
            let marks = summaries.filter(\.isUnread).map { summary in
                steps(toMark: summary.id, by: user.name) { $0.readUpTo = summary.last }
            }
            if !marks.isEmpty { try await database.commit(as: user, groups: marks) }
            guard summaries.count == page.limit, let last = summaries.last else { return }
            page.maxID = last.last
        }
    }

    /// Removes a conversation from the list until somebody posts in it again.
    /// - Parameter isForGood: whether it stays away also after new posts.
    package func remove(conversation id: UInt64, isForGood: Bool = false, as user: SignedInUser) async throws {
        let summary = try summary(id, of: user)
        try await mark(id, as: user) { $0.removedUpTo = isForGood ? .max : summary.last }
    }

    /// Undoes the removal.
    package func restore(conversation id: UInt64, as user: SignedInUser) async throws {
        guard index.conversation(id, of: user.name) != nil else { throw Self.noConversation }
        try await mark(id, as: user) { $0.removedUpTo = .zero }
    }

    private func mark(_ id: UInt64, as user: SignedInUser, _ body: (inout ConversationMark) -> Void) async throws {
        try await database.commit(BlogTransaction(as: user, steps(toMark: id, by: user.name, body)))
    }

    private func steps(
        toMark id: UInt64, by name: AccountName, _ body: (inout ConversationMark) -> Void
    ) -> [Transaction.Step] {
        var mark = index.read { $0.conversations.conversationMark(id, of: name) }
        body(&mark)
        let record = mark.record(by: name)
        return [
            .takeIfAny(space: record.kind.space, .init(record.template(ignoring: .lastRead, .lastRemoved))),
            record.written,
        ]
    }
}
