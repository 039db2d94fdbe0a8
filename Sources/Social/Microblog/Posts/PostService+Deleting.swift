import Federation
import Localization
import TupleSpace

/// The deletion of posts. Somebody who deletes a post on a page can undo that for five minutes. Until then, a tuple that only servers read keeps the
/// post. It expires by itself.
extension PostService {
    /// Likes, replies and edits stay a little longer than the deleted post, so that it is restored with all of them or
    /// not at all.
    private var whatIsSaidMilliseconds: UInt64 { undoMilliseconds * 3 / 2 }

    var cleanUp: PostCleanUp { PostCleanUp(database: database, pictures: pictures) }

    /// The author may delete a post, and so may a moderator who may suspend the author. An application deletes only posts of its own user.
    /// - Parameter canUndo: whether the same person may restore the post.
    /// - Parameter isNoted: whether to log this deletion. Pass false if one log entry covers many posts.
    /// - Parameter rules: the numbers of the rules that a moderator names to the author.
    /// - Returns: the deleted post.
    @discardableResult
    package func delete(
        _ id: TupleID, canUndo: Bool = false, isNoted: Bool = true, rules: [Int] = [], as user: SignedInUser
    ) async throws -> Post {
        try await asItIsNow { try await deleteOnce(id, canUndo: canUndo, isNoted: isNoted, rules: rules, as: user) }
    }

    /// Deletes a post for an author who need not be signed in.
    /// - Parameter guarded: replaces the check of the session.
    func delete(
        _ id: TupleID, as user: SignedInUser, authorizedBy guarded: Transaction.Guard,
        checking checks: [Transaction.Step]
    ) async throws {
        _ = try await asItIsNow {
            try await deleteOnce(id, canUndo: false, isNoted: false, as: user, authorizedBy: guarded, checking: checks)
        }
    }

    private func deleteOnce(
        _ id: TupleID, canUndo: Bool, isNoted: Bool, rules: [Int] = [], as user: SignedInUser,
        authorizedBy guarded: Transaction.Guard? = nil, checking checks: [Transaction.Step] = []
    ) async throws -> Post {
        // Moderators may delete reported posts that were not addressed to them. So read the post as its author.
        let mayModerate = user.role >= .moderator && (user.session.kind != .application || user.isModerating)
        let reader = mayModerate ? index.read { $0.author(ofPost: id.rawValue) } ?? user.name : user.name
        guard let post = try await timelines.posts([id], for: .member(reader)).first ?? nil else {
            throw BlogError.noPost
        }
        let isOwn = post.user == user.name
        var steps: [Transaction.Step] = []
        if !isOwn {
            guard mayModerate else {
                throw BlogError(.notAllowed, "Only the author can delete a post.")
            }
            if let author = try await database.currentAccount(post.user), author.name == post.user {
                try user.checkMayModerate(author)
                let template = Account.layout.template([
                    .key: .string(author.name.key), .name: .name(author.name), .role: .string(author.role.rawValue),
                ])
                steps.append(.read(space: BlogSpaces.accounts, .init(template)))
            }
            if isNoted { steps.append(.auditEntry("delete", user.name, post.user, "\(id)")) }
            if isNoted { steps += try await database.steps(toTellOfDeleting: post, rules: rules, by: user.name) }
            // Otherwise, the post would be fetched again with its thread.
            if let uri = post.limited?.remote?.uri {
                steps += InboxService.steps(
                    toMarkDeleted: uri, for: FederationLimits.moderatedPostMilliseconds)
            }
        }
        let details = index.read { $0.details(of: id.rawValue) } ?? PostDetails()
        let remains = PostRemains(post: id, author: post.user, pictures: details.images.map(\.id))
        var isKept = false
        if canUndo, await database.canUseLimited() {
            isKept = true
            steps.append(
                .write(
                    post.deleted(with: details, by: user.name), to: BlogSpaces.limited,
                    lease: .milliseconds(undoMilliseconds)))
        }
        let role: Account.Role = isOwn ? .user : .moderator
        steps = checks + steps
        do {
            try await take(
                post, as: user, atLeast: role, authorizedBy: guarded, canUndo: isKept, steps + [remains.written])
        } catch let failure as Failure where failure.code == .limitReached {
            // Deleting must work when there is no room even for the record.
            try await take(post, as: user, atLeast: role, authorizedBy: guarded, canUndo: isKept, steps)
        }
        if post.limited != nil {
            // If a server crashed while it added a warning, the old tuple or a second one may be left.
            _ = try await server.take(id, from: BlogSpaces.posts)
            try await database.takeAll(LimitedPost.template(called: id), BlogSpaces.limited)
        }
        await log.attempt(to: "finish the deletion of a post") {
            let stay = isKept ? whatIsSaidMilliseconds : nil
            // Authors who delete a post to write it anew still need its pictures.
            try await cleanUp.finish(remains, factsStay: stay, picturesStay: isOwn ? nil : stay ?? 0)
        }
        return post
    }

    private func take(
        _ post: Post, as user: SignedInUser, atLeast role: Account.Role, authorizedBy guarded: Transaction.Guard?,
        canUndo: Bool, _ steps: [Transaction.Step]
    ) async throws {
        var transaction = try BlogTransaction(
            for: user, atLeast: role, authorizedBy: guarded, steps,
            federating: .delete(post.id, by: post.user, canUndo: canUndo))
        guard let found = try await onlyOne(post) else {
            try await database.commit(transaction)
            let taken = try await server.take(post.tupleID, from: post.space)
            guard taken.tuple != nil else { throw PostHasChanged(post: post) }
            return await index.wait(for: taken.position)
        }
        transaction.add(.take(space: post.space, .init(found)))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw PostHasChanged(post: post) }
    }

    /// Whether the user can still undo the deletion of a post.
    package func canRestore(_ id: TupleID, as user: SignedInUser) async throws -> Bool {
        try await deleted(id, by: user) != nil
    }

    /// Restores a post under its old id, with its likes, replies and edits.
    package func restore(_ id: TupleID, as user: SignedInUser) async throws {
        let isGone = BlogError(
            .notFound, "This post cannot be restored any more: you have five minutes to undo a deletion.")
        guard let kept = try await deleted(id, by: user), let author = kept[0].name else { throw isGone }
        let fields = Array(kept.dropLast())
        var steps: [Transaction.Step] = [
            .take(space: BlogSpaces.limited, .init(exactly: kept)),
            .absent(space: BlogSpaces.limited, .init(LimitedPost.template(called: id))),
            .write(fields, to: BlogSpaces.limited),
        ]
        if author != user.name { steps.append(.auditEntry("restore", user.name, author, "\(id)")) }
        if author != user.name { steps += try await database.steps(toForgetDeleting: id, of: author) }
        // Renew the pictures, likes and replies first. If the server crashes here, the user can try again.
        let images = kept[4].entries.map { PostDetails($0).images.map(\.id) } ?? []
        let remains = PostRemains(post: id, author: author, pictures: images)
        try await database.submit(BlogTransaction([remains.written]))
        steps.append(remains.removal)
        try await pictures.show(images, by: author)
        try await cleanUp.renewFacts(about: id, lease: .forever)
        do {
            try await database.commit(
                BlogTransaction(
                    for: user, atLeast: author == user.name ? .user : .moderator, steps,
                    federating: .restore(id, by: author)))
        } catch {
            // Let the pictures, likes and replies expire after all, unless a second click has already restored the
            // post.
            let there = try await server.read(
                LimitedPost.template(called: id), from: BlogSpaces.limited, timeout: .none, consistency: .linearizable)
            if there.tuple == nil { try await cleanUp.finish(remains, factsStay: whatIsSaidMilliseconds) }
            if let failure = error as? Failure, failure.code == .statementFailed { throw isGone }
            throw error
        }
        if try await isDeletedElsewhere(id, by: author) {
            await database.tell(author, of: .restoredOnlyHere, key: id.rawValue)
        }
    }

    private func isDeletedElsewhere(_ id: TupleID, by author: AccountName) async throws -> Bool {
        guard index.read(\.federation.isOn) else { return false }
        let fields = OutboxEntry(.delete, by: author.text, isByServer: true, object: id.rawValue).fields.prefix(3)
        let sent = Template(fields.map { .literal($0) } + [.any, .any])
        return try await server.count(sent, in: FederationSpaces.out, consistency: .local).count > 0
    }

    private func deleted(_ id: TupleID, by user: SignedInUser) async throws -> [Value]? {
        // Before the space was closed, anybody could have written such a tuple.
        guard await database.canUseLimited() else { return nil }
        let template = LimitedPost.deletedLayout.template([.id: .id(id.rawValue), .deleter: .name(user.name)])
        return try await server.read(
            template, from: BlogSpaces.limited, timeout: .none, consistency: .linearizable
        ).tuple?.tuple.fields
    }
}

extension Post {
    /// The tuple that keeps a deleted post. It has one more field than a post, so that nothing takes it for one.
    /// - Parameter name: the user who deleted the post.
    func deleted(with details: PostDetails, by name: AccountName) -> [Value] {
        var post = self
        post.limited = post.limited ?? LimitedPost(tuple: TupleID(0), details: details)
        // The restored post will have a new tuple with the same id field.
        post.limited?.tuple = TupleID(0)
        return post.fields + [.name(name)]
    }
}
