import RecordCoding
import TupleSpace

/// Says that a deleted post's earlier versions, likes and pictures may still be stored. They can be too many for the deletion's transaction, which
/// writes this record instead. It stays while the deletion can be undone.
package struct PostRemains: Sendable {
    package enum Column: Int, CaseIterable { case post, author, pictures }
    package static let layout = RecordLayout<Column>(
        "post remains", in: BlogSpaces.settings, limits: .servers(.full, .passing),
        onAccountDeletion: .custom(.postRemains),
        afterRestore: .fromBackup)

    package let post: TupleID
    package let author: AccountName
    package let pictures: [TupleID]

    package init(post: TupleID, author: AccountName, pictures: [TupleID]) {
        self.post = post
        self.author = author
        self.pictures = pictures
    }

    package init(of post: Post) {
        self.init(post: post.id, author: post.user, pictures: post.details.attachments.map(\.id))
    }

    private var fields: [Value] {
        let ids = pictures.prefix(BlogLimits.picturesPerClubPost).map { Value.id($0) }
        return Self.layout.fields {
            switch $0 {
            case .post: .id(post)
            case .author: .name(author)
            case .pictures: .list(ids)
            }
        }
    }

    package var written: Transaction.Step { .write(fields, to: BlogSpaces.settings) }
    package var template: Template { Self.layout.template([.post: .id(post)]) }
    package var removal: Transaction.Step { .takeIfAny(space: BlogSpaces.settings, .init(template)) }
}

extension PostRemains {
    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored), let post = row[.post].tupleID, let author = row[.author].name,
            case .list(let pictures) = row[.pictures]
        else { return nil }
        self.init(post: post, author: author, pictures: pictures.compactMap(\.tupleID))
    }
}
