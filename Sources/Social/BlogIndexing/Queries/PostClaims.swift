import BlogModel
import Federation
import TupleSpace

/// The metadata that tuples beside a post state about it. Anybody may write such tuples about any post, so only those
/// of the post's author count.
package struct PostClaims {
    /// The metadata that a post's author states in tuples beside the post.
    package struct Metadata: Sendable {
        package internal(set) var parent: (post: TupleID, author: AccountName)?
        /// The last tuple with an earlier version of the post. Its id tells when the post was edited.
        var edited: TupleID?
        /// The quoted post.
        package internal(set) var quoted: TupleID?
        package internal(set) var quotePolicy: QuotePolicy?
        /// The ids of the tuples with these two. They tell whether the author of a post forbade quotes before somebody quoted it.
        var quoteTuples = (quoted: TupleID.zero, policy: TupleID.zero)
    }

    let state: BlogIndex.State

    /// Everything that the author says about a post; nil if that is nothing. The other functions are faster.
    package func all(of id: TupleID) -> Metadata? { state.posts[id].flatMap { all(of: id, by: $0.author) } }

    /// - Parameter author: the number of the post's author.
    func all(of id: TupleID, by author: PersonID) -> Metadata? {
        var (parent, quoted, policy, edit) = (TupleID?.none, TupleID?.none, TupleID?.none, TupleID?.none)
        var isBlank = true
        state.marks.forEachClaim(by: author, on: id) { claim, tuple in
            isBlank = false
            switch claim {
            case .parent: parent = tuple
            // A complete post has its details.
            case .details: break
            case .quoted: quoted = tuple
            case .quotePolicy: policy = tuple
            case .edit: edit = tuple
            }
        }
        guard !isBlank else { return nil }
        var claims = Metadata(edited: edit, quoteTuples: (quoted ?? .zero, policy ?? .zero))
        if let parent { claims.parent = state.facts.parent(in: parent) }
        if let quoted { claims.quoted = state.facts.quoted(in: quoted) }
        if let policy { claims.quotePolicy = state.facts.quotePolicy(in: policy) }
        return claims
    }

    /// The tuples with earlier versions of a post.
    package func edits(of id: TupleID) -> SortedIDs {
        var edits = SortedIDs()
        guard let author = state.posts[id]?.author else { return edits }
        state.marks.forEachEdit(by: author, on: id, newestFirst: false) { edit in
            edits.insert(edit)
            return true
        }
        return edits
    }

    /// The last of these tuples, newest first.
    package func newestEdits(of id: TupleID, upTo limit: Int) -> [TupleID] {
        guard let author = state.posts[id]?.author else { return [] }
        var edits: [TupleID] = []
        state.marks.forEachEdit(by: author, on: id, newestFirst: true) { edit in
            edits.append(edit)
            return edits.count < limit
        }
        return edits
    }
}
