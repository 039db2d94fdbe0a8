import TupleSpace

/// The actions that users can take on the posts of others, besides replying.
@usableFromInline package enum Mark: Sendable {
    case favourite, boost, bookmark
}

extension Mark {
    package func fact(by name: AccountName, on post: TupleID, of author: AccountName) -> Fact {
        switch self {
        case .favourite: .favourite(by: name, post: post, author: author)
        case .boost: .boost(by: name, post: post, author: author)
        case .bookmark: .bookmark(by: name, post: post)
        }
    }
}
