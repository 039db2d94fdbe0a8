import Federation
import Localization
import TupleSpace

/// The actions that users can take on the posts of others, besides replying.
package enum Mark: Sendable {
    case favourite, boost, bookmark
}

extension PostService {
    /// - Returns: the boost's own id, if the post is boosted now.
    @discardableResult
    package func mark(_ id: TupleID, _ mark: Mark, _ isSet: Bool, as user: SignedInUser) async throws -> TupleID? {
        // Nobody may mark a post that they may not see.
        guard let post = try await timelines.posts([id], for: user.name).first ?? nil else { throw BlogError.noPost }
        guard mark != .boost || !isSet || !post.visibility.isClosed else {
            throw BlogError(.notAllowed, "This post is not for everybody, so nobody can boost it.")
        }
        let fact: Fact =
            switch mark {
            case .favourite: .favourite(by: user.name, post: id.rawValue, author: post.user)
            case .boost: .boost(by: user.name, post: id.rawValue, author: post.user)
            case .bookmark: .bookmark(by: user.name, post: id.rawValue)
            }
        // The like, boost or bookmark of a remote post expires after the post does.
        if isSet { await database.keep(id, withThread: false) }
        let lease =
            post.limited?.remote == nil
            ? Timeout.forever : .milliseconds(FederationLimits.markedPostMilliseconds)
        return try await database.set(fact, isSet, as: user, lease: lease)
    }
}
