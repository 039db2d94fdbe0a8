import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// Deletes remote posts. Neither they nor the facts about them have leases, so no fact may be left behind.
extension BlogDatabase {
    package struct StoredFact: Sendable {
        package let space: String
        package let id: TupleID
        package let owner: AccountName?
        /// Nil for a large fact. A step must spell out the whole tuple, so a member's large facts would keep the transaction from fitting.
        fileprivate let removal: Transaction.Step?

        package init(_ stored: StoredTuple, in space: String) {
            (self.space, id, owner) = (space, stored.id, OwnedLayout.owner(of: stored))
            let isSmall = stored.tuple.fields.encodedBytes <= Limits.statementBytes / 4 / factsAtOnce
            removal = isSmall ? .takeIfAny(space: space, .init(exactly: stored.tuple.fields)) : nil
        }
    }

    /// Each step may examine a few tuples more than it takes.
    private static let factsAtOnce = tuplesAtOnce / 2

    /// All facts about a post, such as its likes, its parent and its bookmarks.
    package func facts(about post: TupleID) async throws -> [StoredFact] {
        var facts: [StoredFact] = []
        for (template, space) in OwnedLayout.templates(about: post) {
            try await forEach(template, in: space) { facts.append(StoredFact($0, in: space)) }
        }
        return facts
    }

    package func take(_ facts: [StoredFact]) async throws {
        for fact in facts where fact.removal == nil { _ = try await server.take(fact.id, from: fact.space) }
        for steps in facts.compactMap(\.removal).batches(of: Self.factsAtOnce) {
            try await commit(BlogTransaction(Array(steps), federating: .nothing))
        }
    }

    /// Adds the steps that delete a post with its facts. They fail if another fact has arrived. Facts that do not fit into
    /// one transaction are deleted at once.
    package func addSteps(
        toDeleteRemotePostIn tuple: TupleID, with facts: [StoredFact], _ transaction: inout BlogTransaction
    )
        async throws
    {
        guard let (post, fields) = try await remotePost(in: tuple) else { return }
        try await take(facts.prefix(Self.factsAtOnce).filter { $0.removal == nil } + facts.dropFirst(Self.factsAtOnce))
        transaction.add(.take(space: BlogSpaces.limited, .init(exactly: fields)))
        transaction.add(contentsOf: facts.prefix(Self.factsAtOnce).compactMap(\.removal))
        transaction.add(
            contentsOf: OwnedLayout.templates(about: post.id).map {
                .absent(space: $0.space, .init($0.template))
            })
    }
}

extension BlogDatabase {
    /// The post in a tuple, as this server's tuplespace has it, with the fields of the tuple.
    package func remotePost(in tuple: TupleID) async throws(Failure) -> (post: Post, fields: [Value])? {
        try await limitedPosts(in: [tuple]).first
    }

    func limitedPosts(in tuples: [TupleID]) async throws(Failure) -> [(post: Post, fields: [Value])] {
        let found = try await store.find(
            tuples, matching: PostTuple.template, in: BlogSpaces.limited,
            as: .user(BlogSpaces.server))
        return found.compactMap { stored in
            guard let stored, let post = Post(stored, in: BlogSpaces.limited) else { return nil }
            return (post, stored.tuple.fields)
        }
    }

    /// The ids by which other instances know the remote posts among these. The index has only hashes of them.
    func addresses(ofRemotePosts posts: [TupleID]) async throws(Failure) -> [String] {
        let tuples = index.read { state in
            posts.compactMap { state.federation.posts[$0] == nil ? nil : state.limited[$0]?.tuple }
        }
        return try await limitedPosts(in: tuples).compactMap { $0.post.remote?.uri }
    }
}
