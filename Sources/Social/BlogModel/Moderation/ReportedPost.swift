import RecordCoding
import TupleSpace

/// A copy of a reported post: `(reported user, reporter, id, map)` in `BlogSpaces.reports`. Moderators can read it even if the post is deleted.
package struct ReportedPost: Sendable {
    package enum Column: Int, CaseIterable { case user, reporter, post, map }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.reports,
        limits: .servers(.full, .onePer("reported post")),
        onAccountDeletion: .custom(.reportedPosts), afterRestore: .fromBackup)

    /// The id of the copy's own tuple, which tells when the copy was made.
    package var tuple = TupleID.zero
    package var about: AccountName
    package var reporter: AccountName
    /// The reported post, or the reported boost.
    package var id: TupleID
    /// The post as it was then.
    package var post: Post
    /// The post's pictures, by id. They are needed as long as the copy exists.
    package var pictures: [TupleID: PictureRecord] = [:]

    package init(about name: AccountName, by reporter: AccountName, _ id: TupleID, _ post: Post) {
        about = name
        self.reporter = reporter
        self.id = id
        self.post = post
    }

    /// Returns nil for a report.
    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let about = row[.user].name,
            let reporter = row[.reporter].name, let id = row[.post].tupleID,
            let entries = row[.map].entries, case .list(let words)? = entries["post"],
            let post = Post(full: words, stored.id)
        else { return nil }
        self.init(about: about, by: reporter, id, post)
        tuple = stored.id
        guard case .list(let list)? = entries["pictures"] else { return }
        for case .list(let picture) in list {
            if let id = picture.first?.tupleID { pictures[id] = PictureRecord(Array(picture.dropFirst())) }
        }
    }

    package var fields: [Value] {
        let pictures = pictures.sorted { $0.key < $1.key }.map { Value.list([.id($0.key)] + $0.value.fields()) }
        return Self.layout.fields {
            switch $0 {
            case .user: .name(about)
            case .reporter: .name(reporter)
            case .post: .id(id)
            case .map: .map(["post": .list(post.fieldsOfCopy), "pictures": pictures.isEmpty ? nil : .list(pictures)])
            }
        }
    }

    /// Finds copies.
    /// - Parameters:
    ///   - name: the reported user; nil: anybody.
    ///   - reporter: the user who reported the post; nil: anybody.
    package static func template(about name: AccountName? = nil, by reporter: AccountName? = nil, _ id: TupleID? = nil)
        -> Template
    {
        layout.template([
            .user: name.map { .name($0) }, .reporter: reporter.map { .name($0) }, .post: id.map { .id($0) },
        ])
    }

    package var pictureBytes: Int { pictures.values.reduce(0) { $0 + $1.byteCount } }

    package func isPart(of report: Report) -> Bool {
        report.name == about && report.reporter == reporter && report.posts.contains(id)
    }

    /// Whether two people reported the same version of a post.
    package func isSame(as other: ReportedPost) -> Bool {
        id == other.id && post.message == other.post.message && post.details == other.post.details
    }
}

/// A reported post as moderators see it.
package struct ReportedStatus: Sendable {
    package enum Change: Sendable {
        case edited, deleted
    }

    /// The post as it was when somebody reported it.
    package var status: Status
    /// The later change of the post, if any.
    package var change: Change?

    package init(status: Status, change: Change? = nil) {
        self.status = status
        self.change = change
    }
}
