import BlogIndexing
import BlogMedia
import BlogModel
import BlogStore
import BlogText
import ByteCoding
import Localization
import TupleSpace

/// Writes, replaces and takes the tuples of local posts. Its callers decide whether that is allowed, and need not know which kind of
/// `PostTuple` a post has.
///
/// A user writes a plain tuple, under the policy of its space. A server writes a full one for the user, so its transaction has steps that check
/// the user's rights. Transactions find tuples by their content. If two posts have the same, the transaction only checks the rights, and the post
/// is then changed by its id. Only `write` needs the index, so commands can use the rest.
struct PostWriter: BlogService {
    let database: BlogDatabase

    /// The post has changed since it was read.
    struct PostHasChanged: Error {
        var post: Post
    }

    /// What a new post says about other posts.
    struct Links {
        var parent: Post?
        var quoted: TupleID?
        var quotePolicy = QuotePolicy.everybody
    }

    // MARK: - New posts

    /// - Parameters:
    ///   - time: the original time of an imported post.
    ///   - guarded: replaces the check of the user's session.
    ///   - further: steps for the transaction of an event.
    /// - Returns: the post's id.
    func write(
        _ post: Post, _ links: Links, from time: WallTime?, as user: SignedInUser, key: IdempotencyKey?,
        authorizedBy guarded: Transaction.Guard?, further: [Transaction.Step]
    ) async throws -> TupleID {
        var (post, key) = (post, key)
        // The policies know posters by their names, and would refuse this admin.
        if post.isPlain, index.read({ $0.topicRules.isOnlyForStaff(post.topic, user) }) { post.requireFullTuple() }
        var steps = PictureService.steps(toShow: post.details.attachments.map(\.id), by: user.name)
        var transaction: BlogTransaction
        if post.isPlain {
            transaction = BlogTransaction(as: user, authorizedBy: guarded)
            // A suspended user has no session, but may have scheduled posts. So check the account, too.
            if guarded != nil {
                steps.append(.read(space: BlogSpaces.accounts, .init(Account.template(of: user.account, as: nil))))
            }
        } else {
            try await database.openLimited()
            let rights = try self.steps(toCheck: user, mayPostTo: post.topic)
            if let time { return try await write(imported: post, links, from: time, rights, steps, as: user) }
            transaction = try BlogTransaction(for: user, atLeast: .user, authorizedBy: guarded, rights + further)
            // All users share the server's keys.
            key = key.map { IdempotencyKey(key: "\(user.name)/\($0.key)", digest: $0.digest) }
        }
        let written = Self.add(post, links, to: &transaction)
        transaction.add(contentsOf: steps)
        transaction.federate(.post(post, written, quoting: links.quoted))
        return try await database.commit(transaction, key: key).id(of: written)
    }

    /// - Throws: `notAllowed` if this server already knows that the user may not post there.
    func steps(toCheck user: SignedInUser, mayPostTo topic: PostTopic) throws -> [Transaction.Step] {
        try index.read { state in
            Result { () throws(Failure) in try state.topicRules.stepsToAsk(whether: user, mayPostTo: topic) }
        }.get()
    }

    /// Writes an imported post, with an id made of its original time. The lowest 15 bits tell apart posts of the same moment. The bit above them is
    /// set, which no tuple's own id reaches: those bits only count the tuples of one millisecond.
    private func write(
        imported post: Post, _ links: Links, from written: WallTime, _ rights: [Transaction.Step],
        _ showing: [Transaction.Step], as user: SignedInUser
    ) async throws -> TupleID {
        // A reply must be later than its parent, but many services give times in whole seconds.
        let earliest = links.parent.map { clock.time(of: $0.id) + .milliseconds(1) } ?? .epoch
        let time = clock.firstID(at: min(max(written, earliest), clock.now))
        var hash = StableHash()
        Array("\(post.user) \(post.message)".utf8).withUnsafeBytes { hash.mix($0) }
        var post = post
        for attempt: UInt64 in 0..<64 {
            post.id = TupleID(syntheticAt: time, discriminator: hash.value &+ attempt)
            var transaction = try BlogTransaction(for: user, atLeast: .user, rights, federating: .nothing)
            transaction.add(PostTuple.stepToRequireUnused(post.id))
            Self.add(post, links, to: &transaction)
            transaction.add(contentsOf: showing)
            do {
                try await database.commit(transaction)
                return post.id
            } catch let failure as Failure where failure.code == .statementFailed {
                let sameID = PostTuple.template(called: post.id)
                let found = try await server.read(sameID, from: post.space, timeout: .none, consistency: .linearizable)
                guard let there = found.tuple.flatMap({ Post($0, in: post.space) }) else { throw failure }
                // The same post was imported before.
                if there.user == post.user, there.message == post.message { return post.id }
            }
        }
        throw BlogError(.conflict, "The post was not saved.")
    }

    /// Adds the steps that write a post and the facts about it.
    /// - Returns: the step that writes the post itself.
    @discardableResult
    static func add(_ post: Post, _ links: Links = Links(), to transaction: inout BlogTransaction)
        -> BlogTransaction.StepReference
    {
        let written = transaction.add(.write(post.fields, to: post.space))
        // An imported post has an id of its own. Any other post gets the id of its tuple.
        let id = post.isBackfilled ? Transaction.Field.value(.id(post.id)) : written.id
        func add(_ kind: FactKind, _ values: KeyValuePairs<OwnedColumn, Transaction.Field>) {
            transaction.add(kind.step(by: post.user, values))
        }
        if let parent = links.parent {
            add(.reply, [.post: id, .parent: .value(.id(parent.id)), .parentAuthor: .value(.name(parent.user))])
        }
        if let quoted = links.quoted { add(.quote, [.post: id, .quoted: .value(.id(quoted))]) }
        // Nobody else can quote a post that not everybody can read.
        if links.quotePolicy != .everybody, !post.visibility.isClosed {
            add(.quotePolicy, [.post: id, .policy: .value(.string(links.quotePolicy.rawValue))])
        }
        if let details = post.separateDetails { add(.details, [.post: id, .map: .value(details)]) }
        return written
    }

    // MARK: - Changes

    /// Begins the transaction that replaces a post by a new version.
    /// - Parameter steps: they come first.
    func transaction(
        toReplace post: Post, by new: Post, _ steps: [Transaction.Step], as user: SignedInUser,
        atLeast role: Account.Role
    ) throws -> BlogTransaction {
        var steps = steps
        if post.isPlain, post.details != new.details {
            let former = Fact.details(by: post.user, post: post.id, post.details)
            steps.append(.takeIfAny(space: former.space, .init(former.template)))
            let now = Fact.details(by: post.user, post: post.id, new.details)
            if new.isPlain { steps.append(.write(now.fields, to: now.space)) }
        }
        return try new.isPlain ? BlogTransaction(as: user, steps) : BlogTransaction(for: user, atLeast: role, steps)
    }

    /// - Parameter action: gets the new version if the transaction writes it as a full tuple.
    /// - Returns: false if the post was changed only after the transaction, so that other instances may have got the old text.
    @discardableResult
    func replace(
        _ post: Post, by new: Post, in transaction: BlogTransaction, chargedTo payer: AccountName,
        federating action: (Post?) -> LocalAction
    ) async throws -> Bool {
        var transaction = transaction
        if !new.isPlain { try await database.openLimited() }
        guard let found = try await onlyOne(post) else {
            transaction.federate(action(nil))
            try await database.commit(transaction)
            let store = new.isPlain ? database.store.acting(as: .user(payer.text)) : database.server(chargingTo: payer)
            try await replace(post, by: new, in: store)
            return false
        }
        if post.space == new.space {
            transaction.replace(found, in: post.space, with: new.fields)
        } else {
            transaction.add(.take(space: post.space, .init(found)))
            transaction.add(.write(new.fields, to: new.space))
        }
        transaction.federate(action(new.isPlain ? nil : new))
        try await commit(transaction, changing: post)
        return true
    }

    /// Replaces the post by its id.
    private func replace(_ post: Post, by new: Post, in store: any TupleStore) async throws {
        let position: Position
        if post.space == new.space {
            guard let result = try await store.replace(post.tupleID, in: post.space, with: Tuple(new.fields)) else {
                throw PostHasChanged(post: post)
            }
            position = result.position
        } else {
            let written = try await store.write(Tuple(new.fields), to: new.space, key: nil)
            guard try await store.take(post.tupleID, from: post.space).tuple != nil else {
                // Somebody else deleted or changed the post first.
                _ = try await store.take(written.id, from: new.space)
                throw PostHasChanged(post: post)
            }
            position = written.position
        }
        await index.wait(for: position)
    }

    func take(_ post: Post, in transaction: BlogTransaction) async throws {
        var transaction = transaction
        guard let found = try await onlyOne(post) else {
            try await database.commit(transaction)
            let taken = try await server.take(post.tupleID, from: post.space)
            guard taken.tuple != nil else { throw PostHasChanged(post: post) }
            return await index.wait(for: taken.position)
        }
        transaction.add(.take(space: post.space, .init(found)))
        try await commit(transaction, changing: post)
    }

    /// If a server crashed while it moved a post to a full tuple, the old tuple or a second one may be left.
    func takeLeftovers(of post: Post) async throws {
        guard !post.isPlain else { return }
        _ = try await server.take(post.id, from: BlogSpaces.posts)
        try await database.takeAll(PostTuple.template(called: post.id), post.space)
    }

    private func commit(_ transaction: BlogTransaction, changing post: Post) async throws {
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw PostHasChanged(post: post) }
    }

    /// A template that finds this post within a transaction.
    /// - Returns: nil if another post has the same content, or the post is longer than any that servers write.
    /// - Throws: `PostHasChanged` if the content is different by now.
    private func onlyOne(_ post: Post) async throws -> Template? {
        guard [post.user.text, post.topic.text, post.message].allSatisfy({ $0.utf8.count <= PostRules.messageBytes })
        else { return nil }
        let template = Template(exactly: post.fields)
        let alike = try await server.readAll(template, from: post.space, page: Page(limit: 2)).tuples
        if alike.map(\.id) == [post.tupleID] { return template }
        let itself = try await server.readAll(template, from: post.space, page: Page(only: post.tupleID)).tuples
        guard !itself.isEmpty else { throw PostHasChanged(post: post) }
        return nil
    }

    // MARK: - Concurrent changes

    static let attempts = 8

    /// Does something to a post, and tries again if somebody changes the post meanwhile, perhaps at another server.
    func retryingOnConflict<Result>(_ body: () async throws -> Result) async throws -> Result {
        for _ in 0..<Self.attempts {
            do { return try await body() } catch let changed as PostHasChanged {
                let post = changed.post
                guard try await database.storedPost(in: post.tupleID, isPlain: post.isPlain) == nil else { continue }
                // The post is gone or has a new tuple. The next attempt must find that in the index.
                try await database.catchUp(.local)
            }
        }
        throw BlogError.justChanged
    }
}
