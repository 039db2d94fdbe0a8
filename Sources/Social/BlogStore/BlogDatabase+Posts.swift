import BlogIndexing
import BlogModel
import RecordCoding
import TupleSpace

/// Reads posts with the rights of a server, for work that has no reader.
extension BlogDatabase {
    /// The complete post with this id, whoever may read it.
    package func storedPost(_ id: TupleID, consistency: Consistency = .linearizable) async throws -> Post? {
        let tuple = index.read { $0.limited.tuple(of: id) }
        guard var post = try await storedPost(in: tuple ?? id, isPlain: tuple == nil, consistency: consistency)
        else { return nil }
        index.read { post.complete(in: $0) }
        return post
    }

    /// The post as its tuple has it. This needs no index.
    package func storedPost(in tuple: TupleID, isPlain: Bool, consistency: Consistency = .linearizable) async throws
        -> Post?
    {
        let (space, template) =
            isPlain ? (BlogSpaces.posts, PostTuple.plainLayout.template()) : (BlogSpaces.limited, PostTuple.template)
        let found = try await server.readAll(template, from: space, page: Page(only: tuple), consistency: consistency)
        return found.tuples.first.flatMap { Post($0, in: space) }
    }
}
