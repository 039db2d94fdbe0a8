import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Federation
import Localization
import TupleSpace

/// Quotes: a post can show another post below its own text. The quoted post's author decides who may do that, and can withdraw the post later.
extension PostService {
    /// The post that a user wants to quote.
    /// - Throws: `notFound`, as Mastodon does, with the reason why the user may not quote it.
    package func quotable(_ id: TupleID, by user: SignedInUser) async throws -> Status {
        guard let status = try await timelines.statuses([id], for: user.reader).first else {
            throw index.read { Self.reason(whyNobodyShows: id, to: user.name, in: $0) }
        }
        let (post, author, content) = status.original
        if content.readerState[.mayQuote] { return status }
        if content.visibility == .direct {
            throw BlogError(.notFound, "Nobody can quote a post for mentioned people only.")
        }
        guard index.read({ $0.audiences.isForAllMembers(post) }) else {
            throw BlogError(.notFound, "Not everybody can read this post, so only its author can quote it.")
        }
        throw Self.refusal(by: author.name, content.quotePolicy)
    }

    private static func refusal(by author: AccountName, _ policy: QuotePolicy) -> BlogError {
        policy == .followers
            ? BlogError(.notFound, "Only people who follow @\(author) can quote this post.")
            : BlogError(.notFound, "@\(author) does not let others quote this post.")
    }

    /// Checks the post that a draft quotes, and adapts the draft to it.
    /// - Returns: the quoted post.
    func checkQuote(in draft: inout Draft, as user: SignedInUser) async throws -> Status? {
        guard let address = draft.quoted else { return nil }
        let quoted = try await quotable(address.post, by: user)
        let (id, _, post) = quoted.original
        draft.quoted?.post = id
        draft.details.needsQuoteApproval = post.details.quoteRule != nil
        return quoted
    }

    /// Asks the whole cluster whether the user may quote a post. This server may not have learnt yet that its author
    /// changed that, or blocked the user. A change after this check comes too late for this quote, but the author can
    /// still withdraw the post.
    func confirmQuote(of post: TupleID, by user: SignedInUser) async throws {
        let (author, policy) = index.read { state in
            (state.author(ofPost: post), state.claims.all(of: post)?.quotePolicy ?? .everybody)
        }
        guard let author, author != user.name else { return }
        func template(_ fact: Fact) -> Transaction.TemplateExpression { .init(fact.template) }
        let stated = Fact.quotePolicy(by: author, post: post, policy)
        var steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.own, template(.block(by: author, user.name))),
            policy == .everybody
                ? .absent(space: stated.space, .init(Self.policyTemplate(of: post, by: author)))
                : .read(space: stated.space, template(stated)),
        ]
        if policy == .followers {
            steps.append(.read(space: BlogSpaces.relations, template(.follow(by: user.name, author))))
        }
        do {
            try await database.commit(BlogTransaction(steps))
        } catch let failure as Failure where failure.code == .statementFailed {
            throw Self.refusal(by: author, .nobody)
        }
    }

    private static func policyTemplate(of post: TupleID, by author: AccountName) -> Template {
        FactKind.quotePolicy.template(by: author, [.post: .id(post)])
    }

    // MARK: - Decisions of the quoted author

    /// Changes who may quote a post from now on. Existing quotes stay.
    package func setQuotePolicy(_ policy: QuotePolicy, of id: TupleID, as user: SignedInUser) async throws {
        guard let post = try await timelines.posts([id], for: user.reader).first ?? nil else { throw BlogError.noPost }
        guard post.user == user.name else { throw BlogError(.notAllowed, "Only the author can change a post.") }
        let former = index.read { $0.claims.all(of: id)?.quotePolicy } ?? .everybody
        guard policy != former, !post.visibility.isClosed else { return }
        let fact = Fact.quotePolicy(by: user.name, post: id, policy)
        let taken = Transaction.Step.takeIfAny(space: fact.space, .init(Self.policyTemplate(of: id, by: user.name)))
        let written = policy == .everybody ? [] : [Transaction.Step.write(fact.fields, to: fact.space)]
        try await database.commit(BlogTransaction(as: user, [taken] + written, federating: .edit(id, newVersion: nil)))
    }

    /// Withdraws the user's post from a quote, or shows it there again. The user need not see the quote: its author may have blocked them.
    /// - Parameter quote: the post that quotes the user's post.
    /// - Parameter quoted: the user's post, if the caller names it.
    package func withdraw(
        from quote: TupleID, _ isWithdrawn: Bool = true, quoted: TupleID? = nil, as user: SignedInUser
    ) async throws {
        let (known, author) = index.read { state in
            let known = state.claims.all(of: quote)?.quoted
            return (known, known.flatMap(state.author(ofPost:)))
        }
        guard let known, quoted.map({ $0 == known }) ?? true else { throw BlogError.noRecord }
        guard author == user.name else {
            // A user who may not read the quote must not learn that it exists.
            guard index.read({ $0.access(for: user.reader).allows(quote) }) else { throw BlogError.noRecord }
            throw BlogError(.notAllowed, "Only the author of the quoted post can withdraw it.")
        }
        let fact = Fact.withdrawnQuote(by: user.name, post: quote, of: known)
        guard let site = index.read({ $0.federation.isOn ? $0.federation.site : nil })
        else {
            try await database.set(fact, isWithdrawn, as: user)
            return
        }
        var transaction = BlogTransaction(
            for: user, [.takeIfAny(space: fact.space, .init(fact.template))], federating: .nothing)
        if isWithdrawn { transaction.add(.write(fact.fields, to: fact.space)) }
        let uri = try await database.addresses(ofRemotePosts: [quote]).first
        transaction.add(
            contentsOf: index.read {
                Self.steps(toApprove: !isWithdrawn, quote, at: uri ?? site.post(quote), in: $0)
            })
        try await database.commit(transaction)
    }

    /// Whether a user may quote a post that they can read.
    package func mayQuote(_ id: TupleID, _ reader: AccountName) -> Bool {
        index.read { $0.quoteRules.mayQuote($0.facts.original(of: id), reader) }
    }

    /// The steps that tell other instances that a local author has withdrawn a post from a quote, or shows it there again.
    private static func steps(toApprove isApproved: Bool, _ quote: TupleID, at uri: String, in state: BlogIndex.State)
        -> [Transaction.Step]
    {
        guard let quoted = state.quoted(by: quote), let author = state.author(ofPost: quoted),
            let quoter = state.author(ofPost: quote)
        else { return [] }
        var entry = OutboxEntry(
            isApproved ? .acceptQuote : .revokeQuote, by: author.text, isByServer: true, object: quoted)
        entry.subject = uri
        entry.post = quote
        guard quoter.isRemote else {
            return OutboxSteps(state: state).steps(toRefresh: quote)
                + (isApproved || !state.federatedPosts.isPublic(quote) ? [] : [entry.step()])
        }
        // The id of the request is not stored, so the response names the quote as its instrument.
        entry.to = isApproved || !state.audiences.isForAll(quote) ? [quoter.text] : []
        entry.uri = "\(uri)#quote-request"
        return GrantedApproval.steps(isApproved, .quote, uri, about: quoted, by: author) + [entry.step()]
    }

    /// Says why a user who wants to quote a post does not find it.
    private static func reason(whyNobodyShows id: TupleID, to reader: AccountName, in state: BlogIndex.State)
        -> BlogError
    {
        let post = state.facts.original(of: id)
        if let author = state.author(ofPost: post), state.blocks.isBlocked(author, .member(reader)),
            state.access(for: .member(reader)).ignoringBlocks.allows(post)
        {
            return BlogError(.notFound, "You cannot quote @\(author), because one of you blocks the other.")
        }
        return BlogError(.notFound, "The post that you want to quote does not exist.")
    }
}
