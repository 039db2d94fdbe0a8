import TupleJSON
import TupleSpace

/// The collections of a person: posts, followers, followed people. They are complete documents, with their context.
package enum OutgoingCollection {
    /// A collection that shows only its size.
    /// - Parameter first: the address of the first page; nil if nobody may see the members.
    package static func json(_ id: String, count: Int, first: String? = nil) -> JSON {
        JSON.object([Documents.context]).adding(
            .members([
                "id": .string(id), "type": "OrderedCollection", "totalItems": .count(count),
                "first": first.map { .string($0) },
            ]))
    }

    /// The replies within a note. GoToSocial needs an embedded page, and Mastodon would otherwise fetch one for each post.
    static func replies(to post: TupleID, at site: SiteAddress) -> JSON {
        let id = site.replies(to: post)
        let first: JSON = [
            "type": "CollectionPage", "partOf": .string(id), "items": [], "next": .string("\(id)?page=1"),
        ]
        return ["id": .string(id), "type": "Collection", "first": first]
    }

    /// The public replies to a post, the oldest first: all of them, or only the first ones.
    /// - Parameter answers: the ids of the local and remote replies.
    package static func replies(
        to post: TupleID, _ answers: [String], asPage isPage: Bool = false, at site: SiteAddress
    )
        -> JSON
    {
        let id = site.replies(to: post)
        return JSON.object([Documents.context]).adding(
            .members([
                "id": .string(isPage ? "\(id)?page=1" : id), "type": .string(isPage ? "CollectionPage" : "Collection"),
                "partOf": isPage ? .string(id) : .none, "items": .list(answers),
            ]))
    }

    /// A page of the outbox, newest first.
    package static func page(
        _ id: String, of outbox: String, _ notes: [OutgoingNote], next: String?, at site: SiteAddress
    ) -> JSON {
        let activities = notes.map { note in
            OutgoingActivity(OutboxEntry(.post, by: note.author, object: note.id), .note(note)).body(at: site)
        }
        return JSON.object([Documents.context]).adding(
            .members([
                "id": .string(id), "type": "OrderedCollectionPage", "partOf": .string(outbox),
                "next": next.map { .string($0) }, "orderedItems": .array(activities),
            ]))
    }
}
