import TupleSpace

/// Deletes remote posts. Neither they nor the facts about them have leases, so no fact may be left behind.
extension BlogDatabase {
    typealias StoredFact = (space: String, stored: StoredTuple)

    /// Each step may examine a few tuples more than it takes.
    private static let factsAtOnce = tuplesAtOnce / 2

    /// All facts about a post, such as its likes, its parent and its bookmarks.
    func facts(about post: UInt64) async throws -> [StoredFact] {
        var facts: [StoredFact] = []
        for (template, space) in OwnedLayout.templates(about: TupleID(post)) {
            facts += try await readAll(template, from: space).map { (space, $0) }
        }
        return facts
    }

    func take(_ facts: [StoredFact]) async throws {
        for batch in facts.batches(of: Self.factsAtOnce) {
            try await commit(BlogTransaction(batch.map(Self.step), federating: .nothing))
        }
    }

    private static func step(toTake fact: StoredFact) -> Transaction.Step {
        .takeIfAny(space: fact.space, .init(exactly: fact.stored.tuple.fields))
    }

    /// Adds the steps that delete a post with its facts. They fail if another fact has arrived. Facts that do not fit into
    /// one transaction are deleted at once.
    func addSteps(toDeleteRemotePostIn tuple: UInt64, with facts: [StoredFact], _ transaction: inout BlogTransaction)
        async throws
    {
        guard let (post, fields) = try await remotePost(in: tuple) else { return }
        try await take(Array(facts.dropFirst(Self.factsAtOnce)))
        transaction.add(.take(space: BlogSpaces.limited, .init(exactly: fields)))
        transaction.add(contentsOf: facts.prefix(Self.factsAtOnce).map(Self.step))
        transaction.add(
            contentsOf: OwnedLayout.templates(about: post.id).map {
                .absent(space: $0.space, .init($0.template))
            })
    }
}
