import TupleSpace

/// The metadata of posts. Anybody may write such tuples about any post, so only those of the post's author count for
/// these functions.
extension BlogIndex.State {
    /// Everything that the author says about a post; nil if that is nothing. The other functions are faster.
    func claims(of id: UInt64) -> BlogIndex.PostMetadata? { posts[id].flatMap { claims(of: id, by: $0.author) } }

    /// - Parameter author: the number of the post's author.
    func claims(of id: UInt64, by author: Int32) -> BlogIndex.PostMetadata? {
        var (parent, details, quoted, policy, edit) = (
            UInt64?.none, UInt64?.none, UInt64?.none, UInt64?.none, UInt64?.none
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
        var claims = BlogIndex.PostMetadata(edited: edit, quoteTuples: (quoted ?? 0, policy ?? 0))
        if let parent { claims.parent = facts.parent(in: parent) }
        if let details { claims.details = facts.details(in: details) }
        if let quoted { claims.quoted = facts.quoted(in: quoted) }
        if let policy { claims.quotePolicy = facts.quotePolicy(in: policy) }
        return claims
    }

    /// The tuples with earlier versions of a post.
    func edits(of id: UInt64) -> IDList {
        var edits = IDList()
        guard let author = posts[id]?.author else { return edits }
        marks.forEachEdit(by: author, on: id, newestFirst: false) { edit in
            edits.insert(edit)
            return true
        }
        return edits
    }

    /// The last of these tuples, newest first.
    func newestEdits(of id: UInt64, upTo limit: Int) -> [UInt64] {
        guard let author = posts[id]?.author else { return [] }
        var edits: [UInt64] = []
        marks.forEachEdit(by: author, on: id, newestFirst: true) { edit in
            edits.append(edit)
            return edits.count < limit
        }
        return edits
    }

    /// The parent of a post, and its author as the reply states it.
    func parent(of id: UInt64) -> (post: UInt64, author: AccountName)? {
        posts[id].flatMap { marks.value(of: .parent, by: $0.author, on: id) }.flatMap(facts.parent)
    }

    /// The post that a post quotes.
    func quoted(by id: UInt64) -> UInt64? {
        posts[id].flatMap { marks.value(of: .quoted, by: $0.author, on: id) }.flatMap(facts.quoted)
    }

    /// The details of a post as its author states them, such as its warning, images and poll.
    func details(of id: UInt64) -> PostDetails? {
        if let limited = limited[id] { return limited.details }
        return posts[id].flatMap { marks.value(of: .details, by: $0.author, on: id) }.flatMap(facts.details)
    }

    /// The users whom a post notified by naming them.
    func mentions(of id: UInt64) -> [AccountName] { marks.all(.mention, on: id).map { people[Int($0.person)].name } }

    /// The users who boosted a post, each with the id of the boost.
    func boosters(of id: UInt64) -> [(name: AccountName, id: UInt64)] {
        marks.all(.boost, on: id).map { (people[Int($0.person)].name, $0.id) }
    }

    /// The likes or boosts of a post, without those of suspended accounts. Among many, it would take too long to find these.
    func shownCount(_ kind: MarkTable.Kind, on post: UInt64) -> Int {
        let count = marks.count(kind, on: post)
        guard hasSuspensions, (1...200).contains(count) else { return count }
        return marks.all(kind, on: post).count { !isSuspended(people[Int($0.person)].name) }
    }

    func isMarked(_ post: UInt64, _ kind: MarkTable.Kind, by name: AccountName) -> Bool {
        id(of: kind, by: name, on: post) != nil
    }

    /// The id of the tuple with a user's favourite or boost.
    func id(of kind: MarkTable.Kind, by name: AccountName, on post: UInt64) -> UInt64? {
        numbers[name].flatMap { marks.id(of: kind, by: $0, on: post) }
    }
}
