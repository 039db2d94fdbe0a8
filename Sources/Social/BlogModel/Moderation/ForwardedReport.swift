import RecordCoding
import TupleSpace

/// A report for the moderators of another instance: `("forwarded", map)` in `BlogSpaces.reports`. The instance actor
/// sends it, and it does not say who complained. It is separate from the local report, which the moderators may resolve
/// before it is delivered.
package struct ForwardedReport: Equatable, Sendable {
    /// The id of the reported person, which is a URL.
    package var person: String
    /// The ids of the reported posts, which are URLs.
    package var posts: [String]
    package var comment: String

    static let layout = RecordLayout<MapColumn>(
        "forwarded", in: BlogSpaces.reports, limits: .servers(.full, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
    package static let template = layout.template(last: .map)

    package init(about person: String, _ posts: [String], comment: String) {
        self.person = person
        self.posts = posts
        self.comment = comment
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let entries = row[.map].entries,
            let person = entries["person"]?.text, case .list(let posts)? = entries["posts"]
        else { return nil }
        self.init(about: person, posts.compactMap(\.text), comment: entries["comment"]?.text ?? "")
    }

    package var fields: [Value] {
        Self.layout.fields(
            map: .map([
                "person": .string(person), "posts": .list(posts.map { .string($0) }), "comment": .string(comment),
            ]))
    }
}
