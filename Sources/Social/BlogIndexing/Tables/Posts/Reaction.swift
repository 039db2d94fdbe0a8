import BlogModel
import TupleSpace

/// A response to a post that others see, and that notifies its author.
///
/// Code either switches over these cases or goes through all of them, so the compiler names each place that a new one concerns.
package enum Reaction: CaseIterable, Sendable {
    case boost, favourite

    package init?(_ mark: Mark) {
        switch mark {
        case .boost: self = .boost
        case .favourite: self = .favourite
        case .bookmark: return nil
        }
    }

    package var kind: MarkTable.Kind {
        switch self {
        case .boost: .boost
        case .favourite: .favourite
        }
    }

    var notification: NotificationKind {
        switch self {
        case .boost: .boost
        case .favourite: .favourite
        }
    }

    func fact(by name: AccountName, on post: TupleID, of author: AccountName) -> Fact {
        switch self {
        case .boost: .boost(by: name, post: post, author: author)
        case .favourite: .favourite(by: name, post: post, author: author)
        }
    }
}
