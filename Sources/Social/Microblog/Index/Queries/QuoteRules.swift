import Federation
import TupleSpace

/// Quotes: posts that show another post. Any program may claim that its user quotes something, so the posts themselves must confirm it.
extension BlogIndex.State {
    /// The quoted post, as a reader of the post that quotes it sees it. The caller adds its text.
    func quote(of quoted: TupleID, in post: TupleID, for reader: Reader?) -> Quote {
        guard let author = author(ofPost: quoted) else { return Quote(.deleted, quoted, by: "") }
        let refusal = refusal(ofQuotesOf: quoted)(post)
        return Quote(refusal ?? state(of: quoted, by: author, for: reader), quoted, by: author)
    }

    private func state(of quoted: TupleID, by author: AccountName, for reader: Reader?) -> Quote.State {
        let person = reader.name.flatMap { numbers[$0] }
        if let reader, let person, people[person].blocked[author] != nil {
            // Apps name the person whom the reader blocks, but only if the reader could read the post without the block.
            let isBlockedBack = numbers[author].map { people[$0].blocked[reader.name] != nil } ?? false
            return !isBlockedBack && canRead(reader, despiteBlocks: true)(quoted) ? .blockedAccount : .unauthorized
        }
        guard canRead(quoted, reader) else { return .unauthorized }
        return person.map { people[$0].muted[author] != nil } ?? false ? .mutedAccount : .accepted
    }

    /// Returns a test of posts that quote this one: whether its author keeps them from showing it. The result is nil if not.
    ///
    /// The author can withdraw the post from each quote. Beyond that, a quote shows nothing while one of the two authors blocks the other. Otherwise
    /// somebody could quote a post and then block its author, who would not find the quote. Programs can write quotes in spite of the author's
    /// policy, so it is checked here again.
    func refusal(ofQuotesOf quoted: TupleID) -> (TupleID) -> Quote.State? {
        guard let header = posts[quoted] else { return { _ in .deleted } }
        // This reads single properties, because copying a whole `Person` is expensive.
        let (author, blocked) = (people[header.author].name, people[header.author].blocked)
        let isClosed = limited.visibility(of: quoted)?.isClosed ?? false
        let claims = claims(of: quoted)
        let forbidden = claims?.quotePolicy == .nobody ? claims?.quoteTuples.policy : nil
        return { quote in
            guard let quoter = posts[quote]?.author else { return nil }
            if marks.id(of: .withdrawal, by: header.author, on: quote) != nil { return .revoked }
            guard quoter != header.author else { return nil }
            let name = people[quoter].name
            if isClosed || blocked[name] != nil || people[quoter].blocked[author] != nil { return .rejected }
            if author.isRemote {
                if let approval = approval(of: .quote, quote, by: author) { return approval.isEmpty ? .rejected : nil }
                if details(of: quote)?.needsQuoteApproval == true { return .pending }
                let isOlder = details(of: quoted)?.quoteRuleSince.map { clock.time(of: quote) < $0 } ?? false
                return isOlder || permission(toQuote: quoted, for: name) == .given ? nil : .rejected
            }
            if federation.posts[quote] != nil, approval(of: .quote, quote, by: author) == "" { return .rejected }
            // Existing quotes stay when the author forbids further ones. A program can change what an old tuple of its user says, so the tuple must not
            // be older than the quoted post.
            guard let forbidden, let written = marks.value(of: .quoted, by: quoter, on: quote) else { return nil }
            return written > forbidden || written < quoted ? .rejected : nil
        }
    }

    // MARK: - Quote policies

    /// Only the author may quote a post that not all members can read.
    func quotePolicy(of post: TupleID) -> QuotePolicy {
        guard isForAllMembers(post) else { return .nobody }
        if federation.posts[post] != nil {
            return details(of: post)?.quoteRule?.automatic ?? .everybody
        }
        let policy = posts[post].flatMap { marks.value(of: .quotePolicy, by: $0.author, on: post) }
        return policy.flatMap(facts.quotePolicy) ?? .everybody
    }

    /// Whether a user may quote a post that they can read.
    func mayQuote(_ post: TupleID, _ reader: AccountName) -> Bool { permission(toQuote: post, for: reader) != .refused }

    /// - Parameter policy: the post's policy, if the caller knows it.
    func permission(toQuote post: TupleID, for reader: AccountName, by policy: QuotePolicy? = nil) -> Permission {
        guard let author = author(ofPost: post), limited.visibility(of: post) != .direct else { return .refused }
        if author == reader { return .given }
        guard !isBlocked(author, .member(reader)) else { return .refused }
        let policy = policy ?? quotePolicy(of: post)
        if policy == .everybody { return .given }
        return permission(
            by: (isForAll(post) ? details(of: post)?.quoteRule : nil) ?? policy.rule, of: author, for: reader)
    }

    // MARK: - The quotes of a post

    /// The posts that quote a post and still show it.
    func quotes(of post: TupleID, for reader: Reader?, _ page: StatusPage) -> PageIDs {
        // Authors can withdraw their post from every quote, so they also find those by people whom they mute.
        let isShown = author(ofPost: post) == reader.name ? canRead(reader) : isListed(for: reader)
        let refusal = refusal(ofQuotesOf: post)
        return page.merge([quotes.list(post)]) { isShown($0) && refusal($0) == nil }
    }

    /// The maximum number of quotes that are checked in order to count them.
    private static let countedQuotes = 10_000

    /// The number of quotes that everybody may read. For a signed-in reader, members-only quotes count, too.
    func quoteCount(of post: TupleID, for reader: AccountName?) -> Int {
        guard let quotes = quotes[post] else { return 0 }
        let everybody = everybody(amongMembers: reader != nil)
        let refusal = refusal(ofQuotesOf: post)
        var (count, rest) = (0, Self.countedQuotes)
        quotes.forEach(newestFirst: true) { quote in
            if canRead(quote, everybody), refusal(quote) == nil { count += 1 }
            rest -= 1
            return rest > 0
        }
        return count
    }

    mutating func connect(quote post: TupleID, by name: AccountName, to quoted: TupleID) {
        quotes.set(post, in: quoted, isPresent: true)
        noteChange(of: quoted)
        if let author = author(ofPost: quoted), !(limited[post]?.isBackfilled ?? false) {
            notify(author, .init(id: NotificationID(post), kind: .quote, from: name, post: post))
        }
    }

    mutating func disconnect(quote post: TupleID, from quoted: TupleID) {
        quotes.set(post, in: quoted, isPresent: false)
        noteChange(of: quoted)
        if let author = author(ofPost: quoted) { retract(author, post, only: .quote) }
    }

    /// The last posts that quoted this one, each with its author.
    func newestQuotes(of post: TupleID, before edit: TupleID? = nil) -> [(id: TupleID, author: AccountName)] {
        var quotes: [(TupleID, AccountName)] = []
        self.quotes[post]?.forEach(below: edit, newestFirst: true) { quote in
            if let author = author(ofPost: quote) { quotes.append((quote, author)) }
            return quotes.count < BlogLimits.notifiedQuotes
        }
        return quotes
    }

    /// Notifies the users who quoted a post that it was edited.
    mutating func notifyQuoters(of post: TupleID, by author: AccountName, edit: TupleID) {
        for quote in newestQuotes(of: post, before: edit) {
            notify(quote.author, .init(id: NotificationID(edit), kind: .quotedUpdate, from: author, post: quote.id))
        }
    }

}
