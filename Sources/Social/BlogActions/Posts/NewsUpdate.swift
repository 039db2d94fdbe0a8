import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// A change of an event's one news post. It is part of the transaction that changes the event, and fails if another
/// server has changed the news meanwhile.
struct NewsUpdate {
    /// The present post.
    var former: Post?
    var next: Post?
    /// Whether `next` keeps the id of `former`. Only a post with a new id notifies.
    var isInPlace = false
    /// The steps that change the event's `NewsPause`.
    var pauseSteps: [Transaction.Step] = []

    func add(to transaction: inout BlogTransaction) {
        transaction.add(contentsOf: pauseSteps)
        if isInPlace, let former, var next {
            next.id = former.id
            next.limited?.tuple = former.tupleID
            transaction.replace(Template(exactly: former.fields), in: former.space, with: next.fields)
            return
        }
        if let former {
            transaction.add(.take(space: former.space, .init(exactly: former.fields)))
            transaction.add(PostRemains(post: former.id, author: former.user, pictures: []).written)
        }
        if var next {
            next.id = .zero
            next.limited?.tuple = .zero
            transaction.add(.write(next.fields, to: next.space))
        }
    }
}

extension BlogDatabase {
    /// Reads a limited post, whoever may see it.
    func limitedTuple(of id: TupleID) async throws -> StoredTuple? {
        guard let tuple = index.read({ $0.limited.tuple(of: id) }) else { return nil }
        return try await server.readAll(LimitedPost.template, from: BlogSpaces.limited, page: Page(only: tuple)).tuples
            .first
    }

    func limitedPost(_ id: TupleID) async throws -> Post? {
        try await limitedTuple(of: id).flatMap { Post($0, in: BlogSpaces.limited) }
    }
}
