import BlogModel
import BlogText
import BlogTimelines
import TupleSpace

/// A simple microblog over a tuplespace: it writes posts, and reads timelines. It has no state of its own.
package struct PostStore: Sendable {
    private let store: any TupleStore
    private let postLength: Int

    /// - Parameter postLength: see `Site.postLength`. Only servers may read that setting from the store.
    package init(store: any TupleStore, postLength: Int = Site.postLengths.lowerBound) {
        self.store = store
        self.postLength = postLength
    }

    /// Writes a post in its plain form.
    /// - Parameter key: if given, a repeated call writes nothing more.
    /// - Throws: `PostError` if the post breaks a rule, else the store's `Failure`.
    package func post(
        user: String, topic: String, message: String, key: IdempotencyKey? = nil
    ) async throws -> WriteResult {
        try PostRules.check(user: user, topic: topic, message: message, limit: postLength)
        let tuple = PostTuple.plain(
            user: PostRules.plain(user: user), topic: PostRules.plain(topic: topic),
            message: PostRules.plain(message: message))
        return try await store.write(tuple, to: BlogSpaces.posts, key: key)
    }

    /// Refuses a text that names a private topic besides its default one. The site sees each part of a split text alone, so ask before the first.
    package func checkDefaultTopic(of text: String, user: String) async throws(Failure) {
        let topic = Post.defaultTopic(of: text)
        let words = Set(text.split(whereSeparator: \.isWhitespace).map { String($0.prefix(postLength / 2)) })
        for word in words.filter(PrivateTopicNames.hasSign).sorted() {
            try await screen(user: user, topic: topic, message: "#\(topic) \(word)")
        }
    }

    /// Whether the site takes a word for the name of a group.
    package func namesGroup(_ word: GroupWord, user: String, topic: String) async throws(Failure) -> Bool {
        do { try await screen(user: user, topic: topic, message: (word.form == .exact ? "!" : "x!") + word.name) } catch
        {
            guard error.code == .notAllowed else { throw error }
            return error.message == PostScreen.groupRefusal.message
        }
        return false
    }

    /// Has the site check a post. The first two steps contradict each other, so it is never stored.
    private func screen(user: String, topic: String, message: String) async throws(Failure) {
        let fields = PostTuple.plain(user: user, topic: topic, message: message).fields
        let steps: [Transaction.Step] = [
            .read(space: BlogSpaces.posts, .init(exactly: fields)),
            .absent(space: BlogSpaces.posts, .init(exactly: fields)), .write(fields, to: BlogSpaces.posts),
        ]
        do { _ = try await store.run(Transaction([.init(.always, steps)]), key: nil) } catch {
            guard error.code == .statementFailed else { throw error }
        }
    }

    /// At most `limit` posts, newest first.
    package func page(
        of timeline: Timeline, from cursor: TimelineCursor = .newest, limit: Int,
        consistency: Consistency = .linearizable
    ) async throws(Failure) -> TimelinePage {
        var page = Page(limit: limit, order: .newest)
        if case .before(let id) = cursor { page.before = id }
        let result = try await read(timeline, page, consistency)
        return TimelinePage(
            posts: result.tuples.compactMap(Post.init), hasOlder: result.more, position: result.position)
    }

    /// Reads a page of a timeline. For a topic that is given as `#tea`, it includes posts whose topic is literally `#tea`.
    private func read(
        _ timeline: Timeline, _ page: Page, _ consistency: Consistency
    ) async throws(Failure) -> (tuples: [StoredTuple], more: Bool, position: Position) {
        let found = try await store.readOn(
            timeline.template, from: BlogSpaces.posts, page: page, consistency: consistency)
        guard let template = timeline.literalTemplate else { return (found.tuples, found.next != nil, found.position) }
        let others = try await store.readOn(template, from: BlogSpaces.posts, page: page, consistency: consistency)
        // Both reads are complete down to this id. Below it, either may have more posts.
        let end = [found.next, others.next].compactMap { $0 }.max()
        let all = (found.tuples + others.tuples).sorted { $0.id > $1.id }
        let known = all.prefix { tuple in end.map { $0 <= tuple.id } ?? true }.prefix(page.limit)
        return (Array(known), end != nil || known.count < all.count, found.position)
    }

    /// The same timeline with the user's real name: `ANN` and `@ann` mean ann, unless there are posts by exactly that name.
    package func timeline(
        _ timeline: Timeline, consistency: Consistency = .linearizable
    ) async throws(Failure) -> Timeline {
        guard case .user(let name) = timeline,
            try await page(of: timeline, limit: 1, consistency: consistency).posts.isEmpty
        else { return timeline }
        return .user(await accountName(name, consistency: consistency) ?? name.plain)
    }

    /// The exact spelling of an account's name; nil if there is no such account.
    package func accountName(_ name: AccountName, consistency: Consistency = .linearizable) async -> AccountName? {
        // A caller who may not read the accounts uses the name as it is.
        let account = try? await store.read(
            Account.template(named: name), from: BlogSpaces.accounts, timeout: .none, consistency: consistency
        ).tuple.flatMap(Account.init)
        // Until there are accounts, anybody can write anything to this space.
        return account.flatMap { $0.name.key == name.key ? $0.name : nil }
    }
}
