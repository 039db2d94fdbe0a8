import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Quotes and replies across instances, and the consent of the authors whom they concern.
extension InboxService {
    // MARK: - The consent of local authors

    private func isAllowed(_ interaction: Interaction, _ uri: String, about post: TupleID, by name: AccountName) -> Bool
    {
        index.read { state in
            guard state.federatedPosts.remoteUserMayRead(post, name) else { return false }
            guard interaction == .quote else {
                return state.replyRules.permission(toReplyTo: post, for: name) == .given
            }
            // The author may have withdrawn the post from this very quote.
            return state.quoteRules.mayQuote(post, name)
                && state.federation.posts.post(uri: uri).flatMap(state.quoteRules.refusal(ofQuotesOf: post)) == nil
        }
    }

    /// Accepts or rejects a quote or reply by the rules of a local post.
    /// - Parameter request: the id of the activity that asked; nil if the reply came without one.
    /// - Returns: whether it is accepted.
    private func respond(
        _ interaction: Interaction, _ uri: String, about post: KnownPost, by name: AccountName, request: String?,
        _ transaction: inout BlogTransaction
    ) async throws -> Bool {
        var isAllowed = isAllowed(interaction, uri, about: post.id, by: name)
        if isAllowed { isAllowed = try await hasRoom(toApprove: uri, by: post.author, &transaction) }
        let actions: [OutboxEntry.Action] =
            interaction == .quote ? [.acceptQuote, .rejectQuote] : [.acceptReply, .rejectReply]
        var entry = OutboxEntry(actions[isAllowed ? 0 : 1], by: post.author, isByServer: true, object: post.id)
        entry.to = [name.text]
        entry.uri = request
        entry.subject = uri
        if isAllowed {
            transaction.add(
                contentsOf: GrantedApproval.steps(true, interaction, uri, about: post.id, by: AccountName(post.author)))
        }
        transaction.add(entry.step())
        return isAllowed
    }

    /// Responds to a request, and stores the note in it, so that the author learns of it.
    func respond(
        to activity: VerifiedActivity, _ interaction: Interaction, about post: KnownPost, instrument: String,
        _ note: Note?,
        _ transaction: inout BlogTransaction
    ) async throws {
        let name = AccountName(activity.person.name)
        // A response would reveal that a hidden post exists.
        guard post.isForAll || federation.mayRead(post.id, name.text),
            federation.post(uri: instrument).map({ $0.author == name.text }) ?? true,
            try await respond(interaction, instrument, about: post, by: name, request: activity.id, &transaction),
            let note,
            (interaction == .quote ? note.quote : note.inReplyTo).flatMap(federation.post(uri:))?.id == post.id,
            case .unknown = try await presence(of: note.id)
        else { return }
        _ = try await steps(toStore: note, answering: nil, by: activity.person, isFetched: false, &transaction)
    }

    /// Responds to a reply that came without a request, if the author of the local parent limits replies.
    /// - Returns: whether there is a response.
    func respond(toReply note: Note, _ parent: KnownPost?, by name: AccountName, _ transaction: inout BlogTransaction)
        async throws -> Bool
    {
        guard let parent, isLimited(reply: note, to: parent) else { return false }
        _ = try await respond(.reply, note.id, about: parent, by: name, request: nil, &transaction)
        return true
    }

    func isRefused(reply note: Note, to parent: KnownPost, by name: AccountName) -> Bool {
        isLimited(reply: note, to: parent) && !isAllowed(.reply, note.id, about: parent.id, by: name)
    }

    private func isLimited(reply note: Note, to parent: KnownPost) -> Bool {
        note.audience != .direct && !AccountName(parent.author).isRemote
            && index.read { $0.details(of: parent.id)?.replyRule != nil }
    }

    // MARK: - Remote quotes

    /// The post that a note quotes, if no other instance must be asked: it is the author's own, or a local one whose policy allows the quote.
    func quotedPost(in note: Note, by name: AccountName) -> KnownPost? {
        guard note.quote != note.id, let quoted = note.quote.flatMap(federation.post(uri:)) else { return nil }
        let isLocal = !AccountName(quoted.author).isRemote
        return quoted.author == name.text || isLocal && isAllowed(.quote, note.id, about: quoted.id, by: name)
            ? quoted : nil
    }

    /// The steps that link a new post to the post that it quotes. A refused quote of a public local post is linked, too, so that readers learn why it is empty.
    func steps(toLinkQuoteIn note: Note, _ post: Transaction.Field, by name: AccountName) -> [Transaction.Step] {
        func link(_ quoted: KnownPost) -> Transaction.Step {
            FactKind.quote.step(by: name, [.post: post, .quoted: .value(.id(quoted.id))])
        }
        if let quoted = quotedPost(in: note, by: name) { return [link(quoted)] }
        guard let quoted = note.quote.flatMap(federation.post(uri:)),
            index.read({ $0.federatedPosts.isPublic(quoted.id) })
        else { return [] }
        return [Approval.step(toRefuse: post, of: quoted), link(quoted)]
    }

    /// Whether a stored note claims to quote a post that it does not show yet.
    package func lacksQuote(_ note: Note) -> Bool {
        note.quote != nil
            && index.read { state in
                state.federation.posts.post(uri: note.id).map { state.quoted(by: $0) == nil } ?? false
            }
    }

    /// Lets a stored note show the post that it quotes.
    /// - Parameter isApproved: whether the caller has verified the note's approval. Otherwise, it must need none.
    package func linkQuote(in note: Note, isApproved: Bool) async throws {
        guard let quote = federation.post(uri: note.id), let tuple = index.read({ $0.limited[quote.id]?.tuple }),
            let stored = try await database.remotePost(in: tuple), let content = stored.post.details.remote,
            content.quote == note.quote, content.quoteApproval == note.quoteApproval,
            let quoted = isApproved
                ? note.quote.flatMap(federation.post(uri:)) : quotedPost(in: note, by: stored.post.user)
        else { return }
        let fact = Fact.quote(by: stored.post.user, post: quote.id, of: quoted.id)
        var steps: [Transaction.Step] = [
            .read(space: stored.post.space, .init(exactly: stored.fields)),
            .absent(space: fact.space, .init(fact.template)), .write(fact.fields, to: fact.space),
        ]
        if isApproved {
            steps +=
                Approval(
                    note.quoteApproval ?? "",
                    .init(interaction: .quote, post: quote.id, target: quoted.id, author: AccountName(quoted.author))
                ).steps
        }
        try await database.commitUnlessChanged(BlogTransaction(steps, federating: .nothing))
    }

    // MARK: - The consent of remote authors

    /// - Returns: false if the response says nothing new, or is about a reply that needs none.
    func record(_ approval: Approval, _ transaction: inout BlogTransaction) -> Bool {
        let key = approval.key
        if key.interaction == .boost { return record(approval.id, ofBoost: key.target, from: key.author, &transaction) }
        let (former, hasRule) = index.read {
            ($0.federation.approval(for: key), $0.details(of: key.target)?.replyRule != nil)
        }
        guard former != approval.id, key.interaction == .quote || hasRule else { return false }
        transaction.add(contentsOf: approval.steps)
        if former == nil {
            transaction.add(
                contentsOf: index.read {
                    OutboxSteps(state: $0).steps(
                        toRefresh: key.post, asNew: $0.federatedPosts.isHeld(key.post) && !approval.id.isEmpty)
                })
            return true
        }
        // An author who keeps changing their mind must not make this site send to all followers each time.
        federation.refreshSoon([key.post])
        guard key.interaction == .quote else { return true }
        let withdrawal = Fact.withdrawnQuote(by: key.author, post: key.post, of: key.target)
        transaction.add(.takeIfAny(space: withdrawal.space, .init(withdrawal.template)))
        if approval.id.isEmpty { transaction.add(.write(withdrawal.fields, to: withdrawal.space)) }
        return true
    }

    /// Applies the deletion of an approval. Does nothing if the id is that of something else.
    func revoke(approval id: String, by name: AccountName, _ transaction: inout BlogTransaction) async throws {
        let found = try await server.read(
            Approval.template(id: id, by: name), from: BlogSpaces.relations, timeout: .none, consistency: .local)
        guard var approval = found.tuple.flatMap({ PersonalRecord($0.tuple.fields) }).flatMap({ Approval($0) }) else {
            return
        }
        approval.id = ""
        _ = record(approval, &transaction)
    }
}
