import RecordCoding
import TupleSpace

/// The copy of a post whose deletion can still be undone. It is a full `PostTuple` with one more field, so that nothing takes it for a post.
package struct DeletedPost: Sendable {
    package enum Column: Int, CaseIterable { case author, topic, message, id, map, deleter }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.limited, limits: .servers(.full, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.author]), afterRestore: .fromBackup)
    package static let space = layout.space

    package let post: Post
    package let fields: [Value]

    package init(_ post: Post, by deleter: AccountName) {
        (self.post, fields) = (post, post.fieldsOfCopy + [.name(deleter)])
    }

    package init?(_ stored: StoredTuple) {
        guard let post = Post(full: Array(stored.tuple.fields.dropLast()), .zero) else { return nil }
        (self.post, fields) = (post, stored.tuple.fields)
    }

    /// Nil matches anything.
    package static func template(of post: TupleID? = nil, by deleter: AccountName? = nil) -> Template {
        layout.template([.id: post.map { .id($0) }, .deleter: deleter.map { .name($0) }])
    }

    package var taken: Transaction.Step { .take(space: Self.space, .init(exactly: fields)) }

    /// Writes the post again, under its old id.
    package var restored: Transaction.Step { .write(Array(fields.dropLast()), to: Self.space) }
}
