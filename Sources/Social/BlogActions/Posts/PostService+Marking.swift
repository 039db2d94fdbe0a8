import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Localization
import TupleSpace

extension PostService {
    /// - Returns: the boost's own id, if the post is boosted now.
    @discardableResult
    package func mark(_ id: TupleID, _ mark: Mark, _ isSet: Bool, as user: SignedInUser) async throws -> TupleID? {
        // Nobody may mark a post that they may not see.
        guard let post = try await timelines.posts([id], for: user.reader).first ?? nil else { throw BlogError.noPost }
        if mark == .boost, isSet { try checkBoost(of: post, by: user.name) }
        if mark == .bookmark, !isSet { try await overruledImports(of: user).removeBookmark(of: id) }
        return try await database.set(mark.fact(by: user.name, on: id, of: post.user), isSet, as: user)
    }

    private func checkBoost(of post: Post, by name: AccountName) throws {
        guard !post.visibility.isClosed else {
            throw BlogError(.notAllowed, "This post is not for everybody, so nobody can boost it.")
        }
        switch permission(toBoost: post.id, for: name) {
        case .given, .needsApproval: break
        case .refused: throw BlogError(.notAllowed, "The author has limited who can boost this post.")
        }
    }

    /// Whether somebody's boost of a post counts only once the author has approved it.
    package func mustAsk(toBoost post: TupleID, _ name: AccountName) -> Bool {
        permission(toBoost: post, for: name) == .needsApproval
    }

    private func permission(toBoost post: TupleID, for name: AccountName) -> ReplyRules.Permission {
        index.read {
            $0.boostRules.permission(toBoost: post, for: name, $0.reactions.id(of: .boost, by: name, on: post))
        }
    }

    /// Takes back the user's mark on a post that the user can no longer read, for example after a block.
    /// - Returns: the post without its content; nil if the user can read it, or has not marked it.
    package func unmark(hidden id: TupleID, _ mark: Mark, as user: SignedInUser) async throws -> Status? {
        let (post, author) = index.read { state in
            let post = state.facts.original(of: id)
            return (
                post,
                state.access(for: user.reader).allows(post) ? nil : state.author(ofPost: post).map { state.author($0) }
            )
        }
        guard let author else { return nil }
        let fact = mark.fact(by: user.name, on: post, of: author.name)
        guard try await !database.readAll(fact.template, from: fact.space).isEmpty else { return nil }
        try await database.set(fact, false, as: user)
        return Status(id: post, account: author, content: .post(PostContent(topic: "", message: "")))
    }
}
