import BlogIndexing
import BlogMedia
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Federation
import Localization
import TupleSpace

extension PostService {
    var writer: PostWriter { PostWriter(database: database) }

    /// - Parameter key: a second call with the same key posts nothing more.
    /// - Returns: the post's id.
    package func post(_ draft: Draft, as user: SignedInUser, key: IdempotencyKey? = nil) async throws -> TupleID {
        try await publish(draft, as: user, key: key).id
    }

    /// Refuses a message whose recipients have all left the site.
    private func checkSomebodyReads(_ draft: Draft, by user: SignedInUser) throws(BlogError) {
        let names = draft.details.parts(of: draft.message).compactMap(\.accountName).filter { $0.key != user.name.key }
        let haveLeft = index.read { state in names.allSatisfy { state.accounts[$0.key]?.standing == .left } }
        if haveLeft, let first = names.first { throw .hasLeft(first) }
    }

    /// - Parameter guarded: replaces the check of the user's session.
    /// - Parameter further: steps for the transaction of an event.
    /// - Returns: the post as its author sees it.
    package func publish(
        _ draft: Draft, as user: SignedInUser, key: IdempotencyKey? = nil,
        authorizedBy guarded: Transaction.Guard? = nil, further: [Transaction.Step] = []
    ) async throws -> Status {
        // Nobody waits for a scheduled post. Its author is notified if it cannot be delivered.
        if draft.written == nil, guarded == nil, !draft.choice.isMembersOnly {
            try await federation.check(recipientsOf: draft, by: user)
        }
        if draft.written == nil, draft.visibility == .direct { try checkSomebodyReads(draft, by: user) }
        var (post, links) = try await prepare(draft, as: user)
        if let quoted = links.quoted { try await confirmQuote(of: quoted, by: user) }
        let images = post.details.attachments.map(\.id)
        // The pictures of a scheduled post are permanent already, and other servers may be publishing the same post.
        post.id = try await pictures.holding(guarded == nil ? images : [], of: user) { [post, links] in
            try await writer.write(
                post, links, from: draft.written, as: user, key: key, authorizedBy: guarded, further: further)
        }
        if guarded == nil, draft.details.event != nil, let former = draft.replacedEvent {
            await SeriesEnd(of: post.id, replacing: former, database)?.withdraw()
            await log.attempt(to: "withdraw the cancellation of a re-drafted event") {
                try await EventAnnouncer(database: database).announceRedraft(post, of: former, by: user)
            }
        }
        // If the app sent the post twice, it also uploaded the pictures twice. Drop the second copies.
        if !images.isEmpty, let shown = index.read({ $0.details(of: post.id)?.attachments }) {
            let others = images.filter { image in !shown.contains { $0.id == image } }
            await pictures.leave(others, of: post.id, by: user.name)
            post.details.attachments = shown
        }
        let status = index.read { state in
            post.complete(in: state)
            return state.statuses.status(post, for: user.reader)
        }
        guard status.quote != nil else { return status }
        return try await timelines.withQuotes([status], for: user.reader).first ?? status
    }

    /// Checks a draft, and makes a post without an id of it.
    func prepare(_ draft: Draft, as user: SignedInUser) async throws -> (post: Post, links: PostWriter.Links) {
        var draft = draft
        let (destination, parent, words) = try await address(&draft, as: user)
        let (topic, audience) = (destination.topic, destination.audience)
        if let parent { try await checkReply(in: &draft, to: parent.id, as: user) }
        try PostRules.check(
            user: user.name.text, topic: topic.text, message: words, limit: index.read { $0.settings.site.postLength })
        try check(draft.details)
        if var plan = draft.details.event {
            try plan.occasion.check(now: clock.now)
            let group = destination.goesToAllMembers ? .everybody : audience.group
            plan.wasByOwner = group.map { id in index.read { $0.groups.isOwner(user.name, of: id) } } ?? false
            draft.details.question = .event(plan)
        }
        // An imported post keeps all its attachments.
        if draft.written == nil {
            try draft.details.checkPlayers()
            try Self.check(audience, canDownloadFilesOf: draft.details)
        }
        let message = draft.details.message(draft.quoted?.added(to: words) ?? words)
        var post = Post(
            by: user.name, to: destination, saying: message, draft.details, isImported: draft.written != nil)
        if audience.choice == .followers(), !post.isBackfilled, index.read(\.federation.isOn) {
            let isKnown = try await database.hasAnnouncedFollowersOnly()
            post.remoteFollowers = index.read { state in
                (isKnown || state.requests.approves(user.name)) && audience.privateTopic == nil
                    ? state.federatedPosts.remoteAddressees(ofPostBy: user.name) : nil
            }
        }
        if draft.details.needsQuoteApproval, !index.read({ $0.federation.isOn && $0.federatedPosts.mayLeave(post) }) {
            throw BlogError(
                .invalid, "This post stays on this site, so the quoted author cannot be asked. Use a link instead.")
        }
        try checkClubLimits(of: post)
        try UnclearNames.check(post, by: user, in: index)
        try await database.checkForSpam(post)
        if case .group(let topic, _) = audience, !post.isBackfilled {
            try await FirstPost(database: database).prepare(in: GroupID(of: topic), isReply: parent != nil, by: user)
        }
        return (post, .init(parent: parent, quoted: draft.quoted?.post, quotePolicy: draft.quotePolicy))
    }

    private func checkReply(in draft: inout Draft, to parent: TupleID, as user: SignedInUser) async throws {
        guard draft.visibility != .direct, index.read({ $0.details(of: parent)?.replyRule != nil }) else { return }
        switch index.read({ $0.replyRules.permission(toReplyTo: parent, for: user.name) }) {
        case .refused: throw BlogError(.notAllowed, "The author has limited who can reply to this post.")
        case .needsApproval: break
        case .given:
            _ = try await database.clusterSecret()
            draft.details.replySeal = index.read { $0.replyRules.seal(ofReplyTo: parent, by: user.name) }
        }
    }

    /// - Throws: `notFound` if the user may not see the post.
    func answered(_ id: TupleID, by user: SignedInUser) async throws -> Post {
        // Another server may have just written it.
        if !index.read({ $0.isPresent(id) }) { try await database.catchUp(.linearizable) }
        // Apps may reply to a boost by its own id. The reply belongs to the boosted post.
        let post = index.read { $0.facts.original(of: id) }
        guard let parent = try await timelines.posts([post], for: user.reader).first ?? nil else {
            throw BlogError(.notFound, "The post that this replies to does not exist.")
        }
        return parent
    }

    /// The cleaned-up text of a post, or `wordlessMessage` if it has only pictures or a quoted post.
    static func ownText(_ message: String, _ details: PostDetails, quoting quoted: TupleID?) -> String {
        let words = details.ownText(of: PostRules.plain(message: message), quoting: quoted)
        let needsWords = details.attachments.isEmpty && quoted == nil
        return !needsWords && words.allSatisfy(\.isWhitespace) ? PostRules.wordlessMessage : words
    }

    /// The local users whom a message mentions, and remote users by their full names. These need not be known yet.
    package func mentioned(in message: String, _ details: PostDetails) -> [AccountName] {
        mentions(in: message, details).known
    }

    /// - Returns: also the names that reach nobody.
    func mentions(in message: String, _ details: PostDetails) -> (known: [AccountName], unknown: [AccountName]) {
        let all = details.parts(of: message)
        let parts = all.filter(\.isMention)
        let found: [AccountName?] = index.read { state in
            parts.map { part in
                switch part {
                case .mention(let name): return state.accounts[AccountName(name).key]?.name
                case .handle(let name, let host):
                    guard state.federation.isOn else { return nil }
                    if state.federation.site?.owns(host) == true {
                        return state.accounts[AccountName(name).key]?.name
                    }
                    return part.accountName.map { state.federation.account(handle: $0)?.name ?? $0 }
                case .text, .hashtag, .link: return nil
                }
            }
        }
        let unknown = zip(parts, found).compactMap { $1 == nil ? $0.accountName : nil }
        return (found.compactMap { $0 }, unknown + malformedNames(in: all))
    }

    /// `@bob-can` is no mention at all, but its author means one. So does somebody who begins with `@ bob`.
    private func malformedNames(in parts: [MessagePart]) -> [AccountName] {
        parts.enumerated().flatMap { place, part -> [AccountName] in
            guard case .text(let text) = part, text.utf8.contains(UInt8(ascii: "@")) else { return [] }
            let prose = text.split(separator: "`", omittingEmptySubsequences: false).enumerated().filter {
                $0.offset.isMultiple(of: 2)
            }
            let words = prose.flatMap { $0.element.split { $0.isWhitespace || ",;:!?()[]\"“”„«»".contains($0) } }
            if place == 0, words.first == "@", let name = words.dropFirst().first,
                index.read({ $0.accounts[AccountName(name).key] != nil })
            {
                return [AccountName(" " + name)]
            }
            return words.filter { word in
                let name = word.dropFirst()
                return word.first == "@" && name.drop { $0.isNumber || $0 == "_" }.first?.isLetter == true
            }.map { AccountName($0.dropFirst()) }
        }
    }

    /// Remote people cannot sign in here, so they get only the PDFs that visitors get.
    static func check(_ audience: Audience, canDownloadFilesOf details: PostDetails) throws(BlogError) {
        guard details.attachments.contains(where: { $0.kind == .pdf }), audience.visibility.isClosed,
            audience.people.contains(where: \.isRemote)
        else { return }
        throw BlogError(
            .invalid, "People on other instances can open a PDF only in a public post. Remove the file or their names.")
    }

    func checkClubLimits(of post: Post) throws(BlogError) {
        guard let excess = ClubLimits.excess(of: post.details) else { return }
        guard !index.read({ $0.federatedPosts.mayLeave(post) }) else { throw BlogError(.invalid, excess) }
    }

    func check(_ details: PostDetails) throws {
        try details.checkLimits(pictures: BlogLimits.picturesPerClubPost)
        if details.event != nil {
            guard details.attachments.isEmpty else {
                throw BlogError(.invalid, "An event cannot have pictures. Add them in a reply.")
            }
        }
        guard details.poll == nil || details.attachments.isEmpty else {
            throw BlogError(.invalid, "A post can have pictures or a poll, but not both.")
        }
        if let language = details.language { try PostDetails.check(language: language) }
    }
}
