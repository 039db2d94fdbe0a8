import TupleJSON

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

    /// The public replies to a post, the oldest first: all of them, or only the first ones.
    /// - Parameter answers: the ids of the local and remote replies.
    package static func replies(to post: UInt64, _ answers: [String], at site: SiteAddress) -> JSON {
        JSON.object([Documents.context]).adding([
            "id": .string(site.replies(to: post)), "type": "Collection", "items": .list(answers),
        ])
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
