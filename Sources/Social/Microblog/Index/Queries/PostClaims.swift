import TupleSpace

/// The metadata of posts. Anybody may write such tuples about any post, so only those of the post's author count for
/// these functions.
extension BlogIndex.State {
    /// Everything that the author says about a post; nil if that is nothing. The other functions are faster.
    func claims(of id: TupleID) -> BlogIndex.PostMetadata? { posts[id].flatMap { claims(of: id, by: $0.author) } }

    /// - Parameter author: the number of the post's author.
    func claims(of id: TupleID, by author: PersonID) -> BlogIndex.PostMetadata? {
        var (parent, details, quoted, policy, edit) = (
            TupleID?.none, TupleID?.none, TupleID?.none, TupleID?.none, TupleID?.none
        )
        var isBlank = true
        // The closure must not use `self`, or Swift copies the whole index for each post.
        marks.forEachClaim(by: author, on: id) { claim, tuple in
            isBlank = false
            switch claim {
            case .parent: parent = tuple
            case .details: details = tuple
            case .quoted: quoted = tuple
            case .quotePolicy: policy = tuple
            case .edit: edit = tuple
            }
        }
        guard !isBlank else { return nil }
        var claims = BlogIndex.PostMetadata(edited: edit, quoteTuples: (quoted ?? .zero, policy ?? .zero))
        if let parent { claims.parent = facts.parent(in: parent) }
        if let details { claims.details = facts.details(in: details) }
        if let quoted { claims.quoted = facts.quoted(in: quoted) }
        if let policy { claims.quotePolicy = facts.quotePolicy(in: policy) }
        return claims
    }

    /// The tuples with earlier versions of a post.
    func edits(of id: TupleID) -> SortedIDs {
        var edits = SortedIDs()
        guard let author = posts[id]?.author else { return edits }
        marks.forEachEdit(by: author, on: id, newestFirst: false) { edit in
            edits.insert(edit)
            return true
        }
        return edits
    }

    /// The last of these tuples, newest first.
    func newestEdits(of id: TupleID, upTo limit: Int) -> [TupleID] {
        guard let author = posts[id]?.author else { return [] }
        var edits: [TupleID] = []
        marks.forEachEdit(by: author, on: id, newestFirst: true) { edit in
            edits.append(edit)
            return edits.count < limit
        }
        return edits
    }

    /// The parent of a post, and its author as the reply states it.
    func parent(of id: TupleID) -> (post: TupleID, author: AccountName)? {
        posts[id].flatMap { marks.value(of: .parent, by: $0.author, on: id) }.flatMap(facts.parent)
    }

    /// The post that a post quotes.
    func quoted(by id: TupleID) -> TupleID? {
        posts[id].flatMap { marks.value(of: .quoted, by: $0.author, on: id) }.flatMap(facts.quoted)
    }

    /// The details of a post as its author states them, such as its warning, images and poll.
    func details(of id: TupleID) -> PostDetails? {
        if let limited = limited[id] { return limited.details }
        return posts[id].flatMap { marks.value(of: .details, by: $0.author, on: id) }.flatMap(facts.details)
    }

    /// The users whom a post notified by naming them.
    func mentions(of id: TupleID) -> [AccountName] { marks.all(.mention, on: id).map { people[$0.person].name } }

    /// The users who boosted a post, each with the id of the boost.
    func boosters(of id: TupleID) -> [(name: AccountName, id: TupleID)] {
        marks.all(.boost, on: id).map { (people[$0.person].name, $0.id) }
    }

    /// The likes or boosts of a post, without those of suspended accounts. Among many, it would take too long to find these.
    func shownCount(_ kind: MarkTable.Kind, on post: TupleID) -> Int {
        let count = marks.count(kind, on: post)
        guard hasSuspensions, (1...200).contains(count) else { return count }
        return marks.all(kind, on: post).count { !isSuspended(people[$0.person].name) }
    }

    func isMarked(_ post: TupleID, _ kind: MarkTable.Kind, by name: AccountName) -> Bool {
        id(of: kind, by: name, on: post) != nil
    }

    /// The id of the tuple with a user's favourite or boost.
    func id(of kind: MarkTable.Kind, by name: AccountName, on post: TupleID) -> TupleID? {
        numbers[name].flatMap { marks.id(of: kind, by: $0, on: post) }
    }
}
