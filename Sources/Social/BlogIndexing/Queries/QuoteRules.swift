import BlogModel
import Federation
import TupleSpace

/// Decides who may quote a post, and whether a quote still shows it. Any program may claim that its user quotes
/// something, so the rules are checked again whenever a quote is read.
package struct QuoteRules {
    let state: BlogIndex.State

    /// The quoted post, as a reader of the post that quotes it sees it. The caller adds its text.
    func quote(of quoted: TupleID, in post: TupleID, for reader: Reader?) -> Quote {
        guard let author = state.author(ofPost: quoted) else { return Quote(.deleted, quoted, by: "") }
        let refusal = refusal(ofQuotesOf: quoted)(post)
        return Quote(refusal ?? quoteState(of: quoted, by: author, for: reader), quoted, by: author)
    }

    private func quoteState(of quoted: TupleID, by author: AccountName, for reader: Reader?) -> Quote.State {
        let person = reader.name.flatMap { state.people.number(of: $0) }
        if let reader, let person, state.people.blocks(person, author) {
            // Apps name the person whom the reader blocks, but only if the reader could read the post without the block.
            let isBlockedBack = state.people.blocks(author, reader.name)
            return !isBlockedBack && state.access(for: reader).ignoringBlocks.allows(quoted)
                ? .blockedAccount : .unauthorized
        }
        guard state.access(for: reader).allows(quoted) else { return .unauthorized }
        return person.map { state.people.mutes($0, author) } ?? false ? .mutedAccount : .accepted
    }

    /// Returns a test of posts that quote this one: whether its author keeps them from showing it. The result is nil if not.
    ///
    /// The author can withdraw the post from each quote. Beyond that, a quote shows nothing while one of the two authors blocks the other. Otherwise
    /// somebody could quote a post and then block its author, who would not find the quote. Programs can write quotes in spite of the author's
    /// policy, so it is checked here again.
    package func refusal(ofQuotesOf quoted: TupleID) -> (TupleID) -> Quote.State? {
        guard let header = state.posts[quoted] else { return { _ in .deleted } }
        // This reads single properties, because copying a whole `Person` is expensive.
        let (author, blocked) = (state.people.name(of: header.author), state.people[header.author].blocked)
        let isClosed = state.limited.visibility(of: quoted)?.isClosed ?? false
        let claims = state.claims.all(of: quoted)
        let forbidden = claims?.quotePolicy == .nobody ? claims?.quoteTuples.policy : nil
        return { quote in
            guard let quoter = state.posts[quote]?.author else { return nil }
            if state.marks.id(of: .withdrawal, by: header.author, on: quote) != nil { return .revoked }
            guard quoter != header.author else { return nil }
            let name = state.people.name(of: quoter)
            if isClosed || blocked[name] != nil || state.people.blocks(quoter, author) { return .rejected }
            if author.isRemote {
                if let approval = state.replyRules.approval(of: .quote, quote, by: author) {
                    return approval.isEmpty ? .rejected : nil
                }
                if state.details(of: quote)?.needsQuoteApproval == true { return .pending }
                let isOlder =
                    state.details(of: quoted)?.quoteRuleSince.map { state.clock.time(of: quote) < $0 } ?? false
                return isOlder || permission(toQuote: quoted, for: name) == .given ? nil : .rejected
            }
            if state.federation.posts[quote] != nil, state.replyRules.approval(of: .quote, quote, by: author) == "" {
                return .rejected
            }
            // Existing quotes stay when the author forbids further ones. A program can change what an old tuple of its user says, so the tuple must not
            // be older than the quoted post.
            guard let forbidden, let written = state.marks.value(of: .quoted, by: quoter, on: quote) else { return nil }
            return written > forbidden || written < quoted ? .rejected : nil
        }
    }

    /// Only the author may quote a post that not all members can read.
    func quotePolicy(of post: TupleID) -> QuotePolicy {
        guard state.audiences.isForAllMembers(post) else { return .nobody }
        if state.federation.posts[post] != nil {
            return state.details(of: post)?.quoteRule?.automatic ?? .everybody
        }
        let policy = state.posts[post].flatMap { state.marks.value(of: .quotePolicy, by: $0.author, on: post) }
        return policy.flatMap(state.facts.quotePolicy) ?? .everybody
    }

    /// The same for a complete post, which saves three lookups for each post of a timeline.
    func quotePolicy(of post: Post, _ claims: PostClaims.Metadata?) -> QuotePolicy {
        guard state.audiences.isForAllMembers(post.id) else { return .nobody }
        return (post.remote == nil ? claims?.quotePolicy : post.details.quoteRule?.automatic) ?? .everybody
    }

    /// Whether a user may quote a post that they can read.
    package func mayQuote(_ post: TupleID, _ reader: AccountName) -> Bool {
        permission(toQuote: post, for: reader) != .refused
    }

    /// - Parameter policy: the post's policy, if the caller knows it.
    func permission(toQuote post: TupleID, for reader: AccountName, by policy: QuotePolicy? = nil)
        -> ReplyRules.Permission
    {
        guard let author = state.author(ofPost: post), state.limited.visibility(of: post) != .direct else {
            return .refused
        }
        if author == reader { return .given }
        if policy == .nobody, state.groupFeeds.isInGroup(post) { return .refused }
        guard !state.blocks.isBlocked(author, .member(reader)) else { return .refused }
        let policy = policy ?? quotePolicy(of: post)
        if policy == .everybody { return .given }
        return state.replyRules.permission(
            by: (state.audiences.isForAll(post) ? state.details(of: post)?.quoteRule : nil) ?? policy.rule, of: author,
            for: reader)
    }

    /// The posts that quote a post and still show it.
    package func quotes(of post: TupleID, for reader: Reader?, _ page: StatusPage) -> PageIDs {
        // Authors can withdraw their post from every quote, so they also find those by people whom they mute.
        let isShown =
            state.author(ofPost: post) == reader.name
            ? state.access(for: reader).allows(_:) : state.listings.isListed(for: reader)
        let refusal = refusal(ofQuotesOf: post)
        return page.merge([state.quotes.list(post)]) { isShown($0) && refusal($0) == nil }
    }

    /// The maximum number of quotes that are checked in order to count them.
    private static let countedQuotes = 10_000

    /// The number of quotes that everybody may read. For a signed-in reader, members-only quotes count, too.
    func quoteCount(of post: TupleID, for reader: AccountName?) -> Int {
        guard let quotes = state.quotes[post] else { return 0 }
        let everybody = state.commonAccess(amongMembers: reader != nil)
        let refusal = refusal(ofQuotesOf: post)
        var (count, rest) = (0, Self.countedQuotes)
        quotes.forEach(newestFirst: true) { quote in
            if everybody.allows(quote), refusal(quote) == nil { count += 1 }
            rest -= 1
            return rest > 0
        }
        return count
    }

    /// The last posts that quoted this one, each with its author.
    func newestQuotes(of post: TupleID, before edit: TupleID? = nil) -> [(id: TupleID, author: AccountName)] {
        var quotes: [(TupleID, AccountName)] = []
        state.quotes[post]?.forEach(below: edit, newestFirst: true) { quote in
            if let author = state.author(ofPost: quote) { quotes.append((quote, author)) }
            return quotes.count < BlogLimits.notifiedQuotes
        }
        return quotes
    }
}
