import TupleSpace

/// A kind of tuples from which the search index is made. The raw value is the number of its row in `progress`.
enum SearchSource: Int64, CaseIterable, Sendable {
    // Facts come first, so that posts are indexed with what is said about them, and not a second time.
    case details = 3
    case replies = 4
    case quotes = 5
    case posts = 1
    case limited = 2

    var space: String {
        switch self {
        case .details, .replies, .quotes: BlogSpaces.relations
        case .posts: BlogSpaces.posts
        case .limited: BlogSpaces.limited
        }
    }

    var template: Template {
        switch self {
        case .details: FactKind.details.template()
        case .replies: FactKind.reply.template()
        case .quotes: FactKind.quote.template()
        case .posts: Timeline.everyone.template
        case .limited: LimitedPost.template
        }
    }

    /// The table with the words of these posts; nil for facts.
    var table: String? {
        switch self {
        case .details, .replies, .quotes: nil
        case .posts: "posts"
        case .limited: "limited"
        }
    }
}
