import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import BlogTimelines
import Federation
import Localization
import RecordCoding
import TupleSpace

/// The deletion of posts. Somebody who deletes a post on a page can undo that for five minutes. Until then, a tuple that only servers read keeps the
/// post. It expires by itself.
extension PostService {
    /// Pictures stay a little longer than the deleted post, so that it is restored with all of them or not at all.
    private var pictureLifetime: TimeSpan { undoWindow * 3 / 2 }

    package var cleanUp: PostCleanUp { PostCleanUp(database: database, pictures: pictures) }

    /// The author may delete a post, and so may a moderator who may suspend the author, if they can read the post or it was reported. An
    /// application deletes only posts of its own user.
    /// - Parameter canUndo: whether the same person may restore the post.
    /// - Parameter isNoted: whether to log this deletion. Pass false if one log entry covers many posts.
    /// - Parameter rules: the numbers of the rules that a moderator names to the author.
    /// - Returns: the deleted post.
    @discardableResult
    package func delete(
        _ id: TupleID, canUndo: Bool = false, isNoted: Bool = true, rules: [Int] = [], as user: SignedInUser
    ) async throws -> Post {
        if user.mayModeratePosts, let author = index.read({ $0.mayModerate(id, user) ? nil : $0.author(ofPost: id) }),
            author != user.name, try await !database.reportedPosts(of: author).contains(id)
        {
            throw BlogError.noPost
        }
        return try await writer.retryingOnConflict {
            try await deleteOnce(id, canUndo: canUndo, isNoted: isNoted, rules: rules, as: user)
        }
    }

    /// Repeats a deletion that a restore has undone. The admin need not be able to read the post.
    package func deleteAgain(_ id: TupleID, as admin: SignedInUser) async throws {
        _ = try await writer.retryingOnConflict { try await deleteOnce(id, canUndo: false, isNoted: false, as: admin) }
    }

    /// Deletes a post for its author, or for an owner of its group. The staff's records get nothing of a group's post.
    package func remove(_ id: TupleID, canUndo: Bool = false, as user: SignedInUser) async throws {
        _ = try await writer.retryingOnConflict {
            let (post, right) = try await lookedAfter(id, by: user)
            try await EventAnnouncer(database: database).checkDeletion(of: post)
            // Admins remove a post for all members as moderators, so that its author can appeal.
            guard let group = right.group, group != .everybody else {
                let steps =
                    right.isAuthor ? right.checks : try await stepsToModerate(post, isNoted: true, rules: [], as: user)
                return try await erase(post, canUndo: canUndo, steps, as: user, atLeast: right.role)
            }
            var steps = right.checks
            if right.role == .admin { steps.append(.auditEntry("delete", user.name, post.user, "\(id)")) }
            if index.read({ $0.accounts[post.user.key]?.name == post.user }) {
                let words = quotable(post).message
                let text = index.read { $0.groups[group]?.label }?.hidingNames(in: words) ?? words
                let excerpt = String(text.unicodeScalars.prefix(Self.noticeLength))
                steps += AccountEvent.removedByOwner.steps(toTell: post.user, key: id, excerpt)
            }
            return try await erase(post, canUndo: canUndo, steps, as: user, atLeast: right.role)
        }
    }

    /// The characters of a removed post that its author's notice repeats.
    private static let noticeLength = 100

    /// Deletes a post for an author who need not be signed in.
    /// - Parameter guarded: replaces the check of the session.
    func delete(
        _ id: TupleID, as user: SignedInUser, authorizedBy guarded: Transaction.Guard,
        checking checks: [Transaction.Step]
    ) async throws {
        _ = try await writer.retryingOnConflict {
            try await deleteOnce(id, canUndo: false, isNoted: false, as: user, authorizedBy: guarded, checking: checks)
        }
    }

    private func deleteOnce(
        _ id: TupleID, canUndo: Bool, isNoted: Bool, rules: [Int] = [], as user: SignedInUser,
        authorizedBy guarded: Transaction.Guard? = nil, checking checks: [Transaction.Step] = []
    ) async throws -> Post {
        // Moderators may delete reported posts that were not addressed to them. So read the post as its author.
        let mayModerate = user.mayModeratePosts
        let author = mayModerate ? index.read { $0.author(ofPost: id) } : nil
        let reader = author.flatMap { $0 == user.name ? nil : Reader.custodian(of: $0) } ?? .member(user.name)
        guard let post = try await timelines.posts([id], for: reader).first ?? nil else { throw BlogError.noPost }
        let isOwn = post.user == user.name
        guard isOwn || mayModerate else { throw BlogError(.notAllowed, "Only the author can delete a post.") }
        let steps: [Transaction.Step]
        if !isOwn {
            steps = try await stepsToModerate(post, isNoted: isNoted, rules: rules, as: user)
        } else if let right = PostRight(of: user, to: post, in: index) {
            steps = right.checks
        } else {
            throw PostRight.refusal(of: user, to: post)
        }
        return try await erase(
            post, canUndo: canUndo, checks + steps, as: user, atLeast: isOwn ? .user : .moderator, authorizedBy: guarded
        )
    }

    private func stepsToModerate(_ post: Post, isNoted: Bool, rules: [Int], as user: SignedInUser) async throws
        -> [Transaction.Step]
    {
        var steps: [Transaction.Step] = []
        if let author = try await database.currentAccount(post.user), author.name == post.user {
            try user.checkMayModerate(author)
            let template = Account.layout.template([
                .key: .string(author.name.key), .name: .name(author.name), .role: .string(author.role.rawValue),
            ])
            steps.append(.read(space: BlogSpaces.accounts, .init(template)))
        }
        if isNoted { steps.append(.auditEntry("delete", user.name, post.user, "\(post.id)")) }
        if isNoted { steps += try await database.steps(toTellOfDeleting: quotable(post), rules: rules, by: user.name) }
        // Otherwise, the post would be fetched again with its thread.
        if let uri = post.remote?.uri {
            steps += FederationMark.steps(
                toMarkDeleted: uri, for: .milliseconds(FederationLimits.moderatedPostMilliseconds))
        }
        return steps
    }

    /// - Parameter steps: they check the user's right, and tell the author.
    private func erase(
        _ post: Post, canUndo: Bool, _ steps: [Transaction.Step], as user: SignedInUser, atLeast role: Account.Role,
        authorizedBy guarded: Transaction.Guard? = nil
    ) async throws -> Post {
        let (id, isOwn) = (post.id, post.user == user.name)
        let remains = PostRemains(of: post)
        let (announcer, notices) = (EventAnnouncer(database: database), EventNotices(database: database))
        var news = try await announcer.update(deleting: post, by: user)
        let listeners = notices.listeners(of: id, to: user.name)
        let seriesEnd = SeriesEnd(of: id, database)
        let steps = steps + (post.group == .everybody ? [Announcement.removal(ofPost: id)] : [])
        func remove(keeping copy: Transaction.Step? = nil, _ record: [Transaction.Step]) async throws {
            var transaction = try BlogTransaction(
                for: user, atLeast: role, authorizedBy: guarded, steps + [copy].compactMap { $0 } + record,
                federating: .delete(post.id, by: post.user, canUndo: copy != nil))
            news.add(to: &transaction)
            try await writer.take(post, in: copy == nil ? transaction.essential : transaction)
        }
        var isKept = false
        let fields = DeletedPost(post, by: user.name).fields
        // Earlier releases let programs store posts whose copy would not fit into the transaction.
        let mayCopy = canUndo && fields.encodedBytes <= Limits.statementBytes / 2
        // The copy counts against its author's share, also if a moderator deletes the post.
        if mayCopy, try await database.hasMemory(for: post.user) {
            try await database.openLimited()
            let copy = Transaction.Step.write(fields, to: DeletedPost.space, lease: .lasting(undoWindow))
            isKept = try await Self.fits { try await remove(keeping: copy, [remains.written]) }
        }
        // Deleting must work when there is no room for the copy, or even for the record.
        if !isKept, try await !Self.fits({ try await remove([remains.written]) }) {
            news = NewsUpdate()
            try await remove([])
            await log.attempt(to: "remove the news of a deleted event") { try await announcer.removeNews(of: id) }
        }
        await notices.tell(listeners, of: post, isGone: true, announcedBy: news.next?.user)
        await seriesEnd?.tell()
        try await writer.takeLeftovers(of: post)
        await log.attempt(to: "finish the deletion of a post") {
            let stay = isKept ? pictureLifetime : .zero
            // Authors who delete a post to write it anew still need its pictures.
            try await cleanUp.finish(remains, canUndo: isKept, picturesStay: isOwn ? nil : stay)
        }
        return post
    }

    /// - Returns: false if the write was refused for lack of room.
    private static func fits(_ write: () async throws -> Void) async throws -> Bool {
        do { try await write() } catch let failure as Failure
            where failure.code == .limitReached
        {
            return false
        }
        return true
    }

    /// Whether the user can still undo the deletion of a post.
    package func canRestore(_ id: TupleID, as user: SignedInUser) async throws -> Bool {
        try await deleted(id, by: user) != nil
    }

    /// Restores a post under its old id, with its likes, replies and edits.
    package func restore(_ id: TupleID, as user: SignedInUser) async throws {
        let isGone = BlogError(
            .notFound, "This post cannot be restored any more: you have five minutes to undo a deletion.")
        guard let kept = try await deleted(id, by: user) else { throw isGone }
        let (post, author) = (kept.post, kept.post.user)
        var steps = [kept.taken, PostTuple.stepToRequireUnused(id), kept.restored]
        let right = PostRight(of: user, to: post, in: index)
        let role = right?.role ?? .moderator
        guard user.role >= role, right != nil || author != user.name else {
            throw PostRight.refusal(of: user, to: post)
        }
        if author != user.name {
            let decisions = try await database.steps(toForgetDeleting: id, of: author)
            if role > .user || !decisions.isEmpty { steps.append(.auditEntry("restore", user.name, author, "\(id)")) }
            steps += (right?.checks ?? []) + decisions + [AccountEvent.removedByOwner.withdrawal(from: author, key: id)]
        }
        // Keep the pictures, likes and replies first. If the server crashes here, the user can try again.
        let remains = PostRemains(of: post)
        try await cleanUp.keep(remains)
        steps.append(remains.removal)
        do {
            try await database.commit(
                BlogTransaction(
                    for: user, atLeast: role, steps,
                    federating: .restore(id, by: author)))
        } catch {
            // Let the pictures, likes and replies expire after all, unless a second click has already restored the
            // post.
            let there = try await server.read(
                PostTuple.template(called: id), from: post.space, timeout: .none, consistency: .linearizable)
            if there.tuple == nil { try await cleanUp.finish(remains, canUndo: true) }
            if let failure = error as? Failure, failure.code == .statementFailed { throw isGone }
            throw error
        }
        await SeriesEnd(of: id, database)?.withdraw()
        try await announceReturn(of: post, as: user)
        if try await wasDeletionFederated(id, by: author) {
            await database.tell(author, of: .restoredOnlyHere, key: id.rawValue)
        }
    }

    private func announceReturn(of event: Post, as user: SignedInUser) async throws {
        let notices = EventNotices(database: database)
        let listeners = notices.listeners(of: event.id, to: user.name)
        guard !listeners.isEmpty else { return }
        let hasNews = try await EventAnnouncer(database: database).announceReturn(of: event, by: user)
        await notices.tell(listeners, of: event, isGone: false, announcedBy: hasNews ? user.name : nil)
    }

    private func wasDeletionFederated(_ id: TupleID, by author: AccountName) async throws -> Bool {
        guard index.read(\.federation.isOn) else { return false }
        let sent = OutboxEntry(.delete, by: author.text, isByServer: true, object: id).sameAction
        return try await server.count(sent, in: FederationSpaces.out, consistency: .local).count > 0
    }

    private func deleted(_ id: TupleID, by user: SignedInUser) async throws -> DeletedPost? {
        // Before the space was closed, anybody could have written such a tuple.
        try await database.openLimited()
        let template = DeletedPost.template(of: id, by: user.name)
        return try await database.read(template, from: DeletedPost.space, lasting: undoWindow).flatMap(DeletedPost.init)
    }
}

extension BlogIndex.State {
    /// Whether a moderator can read a post. A block must not protect it from them.
    func mayModerate(_ post: TupleID, _ user: SignedInUser) -> Bool {
        access(for: user.reader).ignoringBlocks.allows(post)
    }
}
