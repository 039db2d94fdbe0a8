import Federation
import TupleSpace

/// How long remote posts are kept: two weeks, or a year if a local user replies to, likes, boosts or bookmarks them.
/// The facts about a post stay a little longer, so that the post never lacks them.
extension BlogDatabase {
    /// The number of a post's ancestors that stay as long as the post does.
    private static let keptAbove = 20
    /// Thousands may like a post, and each lease costs a write.
    private static let keptFacts = 100
    /// How long renewals are repeated while the cluster is busy. A request waits for them.
    private static let busyTime = Duration.seconds(5)

    /// Keeps a remote post for a year, because a local user replied to, liked, boosted or bookmarked it. Does nothing
    /// for other posts.
    /// - Parameter withThread: whether to keep the posts above it, too. A reply would be hard to understand without
    ///   them.
    func keep(_ post: TupleID, withThread: Bool = true) async {
        let posts = index.read { $0.remotePosts(at: post.rawValue, andAbove: withThread ? Self.keptAbove : 0) }
        await renew(posts, for: FederationLimits.markedPostMilliseconds - FederationLimits.day)
    }

    /// Keeps a remote post and its ancestors as long as a remote reply or boost that is about to be stored.
    func keep(discussed post: UInt64) async {
        let posts = index.read { state in
            // One renewal a day is enough, because it lasts a day longer than a new post.
            state.isDiscussedToday(post)
                ? [] : state.remotePosts(at: post, andAbove: Self.keptAbove).filter { !state.isMarkedLocally($0.id) }
        }
        var loose: [BlogIndex.State.RemotePostTuple] = []
        for post in posts {
            let bookmark = Template([.literal(.string("bookmark")), .any, .literal(.id(post.id))])
            let found = await log.attempt(to: "keep a remote post") {
                try await server.read(bookmark, from: BlogSpaces.own, timeout: .none, consistency: .local)
            }
            // A shorter lease would replace the longer one.
            if let found, found.tuple == nil { loose.append(post) }
        }
        await renew(loose, for: FederationLimits.postMilliseconds + FederationLimits.day)
    }

    private func renew(_ posts: [BlogIndex.State.RemotePostTuple], for lease: UInt64) async {
        guard !posts.isEmpty else { return }
        var tuples = posts.map { (id: TupleID($0.tuple), space: BlogSpaces.limited, lease: lease) }
        for post in posts {
            let facts = await log.attempt(to: "keep a remote post") { try await self.facts(about: post.id) } ?? []
            tuples += facts.prefix(Self.keptFacts).map { ($0.stored.id, $0.space, lease + FederationLimits.day) }
        }
        // The cluster handles concurrent requests in one batch.
        await withTaskGroup(of: Void.self) { group in
            for (id, space, lease) in tuples {
                group.addTask { [server, log] in
                    // Without the renewal, a post that somebody replied to or bookmarked would expire after two weeks.
                    await log.attempt(to: "keep a remote post") {
                        try await BackOff.whileBusy(for: Self.busyTime) {
                            _ = try await server.renew(id, in: space, lease: .milliseconds(lease))
                        }
                    }
                }
            }
        }
    }

    /// All facts about a post, such as likes and replies, and its bookmarks.
    func facts(about post: UInt64) async throws -> [(space: String, stored: StoredTuple)] {
        let id = TemplateField.literal(.id(post))
        var facts: [(space: String, stored: StoredTuple)] = []
        for (space, template) in [
            (BlogSpaces.relations, Template([.any, .any, id, .any])),
            (BlogSpaces.relations, Template([.any, .any, id, .any, .any])),
            (BlogSpaces.own, Template([.literal(.string("bookmark")), .any, id])),
        ] {
            facts += try await readAll(template, from: space).map { (space, $0) }
        }
        return facts
    }
}

extension BlogIndex.State {
    /// A remote post, and its tuple.
    struct RemotePostTuple: Sendable {
        var id: UInt64
        var tuple: UInt64
    }

    /// A post and its ancestors, without local posts.
    fileprivate func remotePosts(at post: UInt64, andAbove limit: Int) -> [RemotePostTuple] {
        guard !federation.posts.isEmpty else { return [] }
        return ([post] + ancestors(of: post, upTo: limit)).compactMap { id in
            guard federation.posts[id] != nil else { return nil }
            return limited[id].map { RemotePostTuple(id: id, tuple: $0.tuple) }
        }
    }

    /// Whether the latest reply to the post, or the latest boost, is from today (UTC).
    fileprivate func isDiscussedToday(_ post: UInt64) -> Bool {
        var latest = marks.all(.boost, on: post).map(\.id).max() ?? 0
        marks.forEachAnswer(to: post, newestFirst: true) { answer in
            latest = max(latest, answer)
            return false
        }
        return clock.time(of: TupleID(latest)) / Self.day == clock.now / Self.day
    }

    /// The number of replies below a post that are searched for local ones.
    private static let lookedAtBelow = 200

    /// Whether a local user liked or boosted a remote post, or wrote a reply anywhere below it. Then it stays for a
    /// year.
    func isMarkedLocally(_ post: UInt64) -> Bool {
        let isMarked = [MarkTable.Kind.favourite, .boost].contains { kind in
            marks.all(kind, on: post).contains { !people[Int($0.person)].name.isRemote }
        }
        return isMarked
            || context(of: post, upTo: Self.lookedAtBelow).descendants.contains { federation.posts[$0] == nil }
    }
}
