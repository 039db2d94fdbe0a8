import TupleSpace

@testable import Federation

/// The tuples of a simulated site, besides those of `FederationSpaces`.
///
/// - `blog`: `("post", number, "live" or "deleted")`, the posts of the local user.
/// - `audiences`: `(number, "followed" or "unfollowed")` for each post that is only for followers. It says whether the other site's person followed when
///   the post was written. Posts without this tuple mention that person.
/// - `boosts`: `("boost", number)`, the posts of a third site that the local user boosts.
/// - `limited`: `("post", uri, text)`, remote posts.
/// - `relations`: `("follow", follower, followed, number)`, where the number tells two follows apart, and
///   `("boosted", remote user, post)`.
enum SiteTuples {
    static let audiences = "audiences"
    static let boosts = "boosts"
    static let relations = "relations"

    static func follow(_ follower: String, _ followed: String) -> Template {
        Template(["follow", follower, followed].map { .literal(.string($0)) } + [.any])
    }

    static func boost(_ number: Int? = nil) -> Template {
        Template([.literal(.string("boost")), number.map { .literal(.id(UInt64($0))) } ?? .any])
    }

    static func boosted(by person: String, _ post: TupleID? = nil) -> Template {
        Template(["boosted", person].map { .literal(.string($0)) } + [post.map { .literal(.id($0)) } ?? .any])
    }

    static func post(_ uri: String) -> Template {
        Template([.literal(.string("post")), .literal(.string(uri)), .any])
    }
}

extension StoredTuple {
    /// Finds exactly this tuple, if no two are equal.
    var exactly: Transaction.TemplateExpression { .init(Template(tuple.fields.map { .literal($0) })) }
}
