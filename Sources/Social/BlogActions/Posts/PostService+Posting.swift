import BlogIndexing
import BlogMedia
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import ByteCoding
import Federation
import Localization
import TupleSpace

extension PostService {
    /// - Parameter key: a second call with the same key posts nothing more.
    /// - Returns: the post's id.
    package func post(_ draft: Draft, as user: SignedInUser, key: IdempotencyKey? = nil) async throws -> TupleID {
        try await publish(draft, as: user, key: key).id
    }

    /// - Parameter guarded: replaces the check of the user's session.
    /// - Parameter further: steps for the transaction of an event.
    /// - Returns: the post as its author sees it.
    package func publish(
        _ draft: Draft, as user: SignedInUser, key: IdempotencyKey? = nil,
        authorizedBy guarded: Transaction.Guard? = nil, further: [Transaction.Step] = []
    ) async throws -> Status {
        // Nobody waits for a scheduled post. Its author is notified if it cannot be delivered.
        if draft.written == nil, guarded == nil, !draft.details.isMembersOnly {
            try await federation.check(recipientsOf: draft, by: user)
        }
        var (post, parent, draft, _) = try await prepare(draft, as: user)
        if let quoted = draft.quoted { try await confirmQuote(of: quoted.post, by: user) }
        let images = draft.details.attachments.map(\.id)
        // The pictures of a scheduled post are permanent already, and other servers may be publishing the same post.
        post.id = try await pictures.holding(guarded == nil ? images : [], of: user) { [post, draft] in
            try await write(post, draft, answering: parent, as: user, key: key, authorizedBy: guarded, further)
        }
        if guarded == nil, draft.details.event != nil {
            await SeriesEnd(of: post.id, database)?.withdraw()
            await log.attempt(to: "withdraw the cancellation of a re-drafted event") {
                try await EventAnnouncer(database: database).announceRedraft(post, isCopy: draft.isCopy, by: user)
            }
        }
        // If the app sent the post twice, it also uploaded the pictures twice. Drop the second copies.
        if !images.isEmpty, let shown = index.read({ $0.details(of: post.id)?.attachments }) {
            let others = images.filter { image in !shown.contains { $0.id == image } }
            await pictures.leave(others, of: post.id, by: user.name)
        }
        let status = index.read { $0.statuses.status(post, for: user.reader) }
        guard status.quote != nil else { return status }
        return try await timelines.withQuotes([status], for: user.reader).first ?? status
    }

    /// Checks a draft, and makes a post without an id of it. The parent post, the checked draft and its audience are returned, too.
    func prepare(_ draft: Draft, as user: SignedInUser) async throws -> (
        post: Post, parent: Post?, draft: Draft, audience: Audience
    ) {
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
        var post = Post(id: .zero, user: user.name, topic: topic, message: message)
        post.limited = try await limits(of: draft, message, at: destination)
        if post.limited == nil, index.read({ $0.topicRules.isOnlyForStaff(topic, user) }) {
            // The policies know posters by their names, and would refuse this admin. So the server writes the post, which still belongs to the admin.
            try await database.openLimited()
            post.limited = LimitedPost(tuple: .zero, details: draft.details)
        }
        if post.visibility == .private, !post.isBackfilled, !post.isMembersOnly, index.read(\.federation.isOn) {
            let isKnown = try await database.hasAnnouncedFollowersOnly()
            let addressees = index.read { state in
                (isKnown || state.requests.approves(user.name))
                    && audience.privateTopic == nil
                    ? state.federatedPosts.remoteAddressees(ofPostBy: user.name) : nil
            }
            post.limited?.isShared = addressees != nil
            post.limited?.addressees = addressees ?? []
        }
        if draft.details.needsQuoteApproval, !index.read({ $0.federation.isOn && $0.federatedPosts.mayLeave(post) }) {
            throw BlogError(
                .invalid, "This post stays on this site, so the quoted author cannot be asked. Use a link instead.")
        }
        try UnclearNames.check(post, draft.details, by: user, in: index)
        try await database.checkForSpam(post, draft.details)
        if audience.kind == .group, !post.isBackfilled, let group = audience.group {
            try await FirstPost(database: database).prepare(in: group, isReply: parent != nil, by: user)
        }
        return (post, parent, draft, audience)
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

    /// - Throws: `notAllowed` if this server already knows that the user may not post there.
    func steps(toCheck user: SignedInUser, mayPostTo topic: PostTopic) throws -> [Transaction.Step] {
        try index.read { state in
            Result { () throws(Failure) in try state.topicRules.stepsToAsk(whether: user, mayPostTo: topic) }
        }.get()
    }

    /// The cleaned-up text of a post, or `wordlessMessage` if it has only pictures or a quoted post.
    static func ownText(_ message: String, _ details: PostDetails, quoting quoted: TupleID?) -> String {
        let words = details.ownText(of: PostRules.plain(message: message), quoting: quoted)
        let needsWords = details.attachments.isEmpty && quoted == nil
        return !needsWords && words.allSatisfy(\.isWhitespace) ? PostRules.wordlessMessage : words
    }

    /// Returns nil for a post that every client may receive.
    private func limits(of draft: Draft, _ message: String, at destination: Destination) async throws -> LimitedPost? {
        let audience = destination.audience
        let isForAll =
            audience.visibility == .public && !audience.isMembersOnly && draft.written == nil
            && draft.details.event == nil
        guard !isForAll || !draft.details.warning.isEmpty || draft.details.changesNames(in: message) else { return nil }
        try await database.openLimited()
        return LimitedPost(
            tuple: .zero, visibility: audience.visibility, audience: audience.people, details: draft.details,
            isBackfilled: draft.written != nil)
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

    /// - Returns: the post's id.
    private func write(
        _ post: Post, _ draft: Draft, answering parent: Post?, as user: SignedInUser, key: IdempotencyKey?,
        authorizedBy guarded: Transaction.Guard?, _ further: [Transaction.Step]
    ) async throws -> TupleID {
        let showing = PictureService.steps(toShow: draft.details.attachments.map(\.id), by: user.name)
        guard post.limited != nil else {
            var transaction = BlogTransaction(as: user, authorizedBy: guarded)
            let written = Self.add(post, of: draft, answering: parent, to: &transaction)
            transaction.add(contentsOf: showing)
            // A suspended user has no session, but may have scheduled posts. So check the account, too.
            if guarded != nil {
                transaction.add(.read(space: BlogSpaces.accounts, .init(Account.template(of: user.account, as: nil))))
            }
            transaction.federate(.post(post, written, quoting: draft.quoted?.post))
            return try await database.commit(transaction, key: key).id(of: written)
        }
        let key = key.map { IdempotencyKey(key: "\(user.name)/\($0.key)", digest: $0.digest) }
        let rights = try steps(toCheck: user, mayPostTo: post.topic)
        if let time = draft.written {
            return try await write(post, of: draft, from: time, answering: parent, rights, showing, as: user)
        }
        var transaction = try BlogTransaction(for: user, atLeast: .user, authorizedBy: guarded, rights + further)
        let written = Self.add(post, of: draft, answering: parent, to: &transaction)
        transaction.add(contentsOf: showing)
        transaction.federate(.post(post, written, quoting: draft.quoted?.post))
        return try await database.commit(transaction, key: key).id(of: written)
    }

    /// Writes an imported post, with an id made of its original time. The lowest 15 bits tell apart posts of the same moment. The bit above them is
    /// set, which no tuple's own id reaches: those bits only count the tuples of one millisecond.
    private func write(
        _ post: Post, of draft: Draft, from written: WallTime, answering parent: Post?, _ rights: [Transaction.Step],
        _ showing: [Transaction.Step], as user: SignedInUser
    ) async throws -> TupleID {
        // A reply must be later than its parent, but many services give times in whole seconds.
        let earliest = parent.map { clock.time(of: $0.id) + .milliseconds(1) } ?? .epoch
        let time = clock.firstID(at: min(max(written, earliest), clock.now))
        var hash = StableHash()
        Array("\(post.user) \(post.message)".utf8).withUnsafeBytes { hash.mix($0) }
        var post = post
        for attempt: UInt64 in 0..<64 {
            post.id = TupleID(syntheticAt: time, discriminator: hash.value &+ attempt)
            var transaction = try BlogTransaction(for: user, atLeast: .user, rights, federating: .nothing)
            transaction.add(.absent(space: BlogSpaces.limited, .init(LimitedPost.template(called: post.id))))
            Self.add(post, of: draft, answering: parent, to: &transaction)
            transaction.add(contentsOf: showing)
            do {
                try await database.commit(transaction)
                return post.id
            } catch let failure as Failure where failure.code == .statementFailed {
                let there = try await server.read(
                    LimitedPost.template(called: post.id), from: BlogSpaces.limited, timeout: .none,
                    consistency: .linearizable
                ).tuple.flatMap { Post($0, in: BlogSpaces.limited) }
                guard let there else { throw failure }
                // The same post was imported before.
                if there.user == post.user, there.message == post.message { return post.id }
            }
        }
        throw Self.notMade
    }

    private static let notMade = BlogError(.conflict, "The post was not saved.")

    /// Adds the steps that write a post and the facts about it.
    /// - Returns: the step that writes the post itself.
    @discardableResult
    private static func add(
        _ post: Post, of draft: Draft, answering parent: Post?, to transaction: inout BlogTransaction
    ) -> BlogTransaction.StepReference {
        let written = transaction.add(.write(post.fields, to: post.space))
        // An imported post has an id of its own. Any other post gets the id of its tuple.
        let id = post.isBackfilled ? Transaction.Field.value(.id(post.id)) : written.id
        func add(_ kind: FactKind, _ values: KeyValuePairs<OwnedColumn, Transaction.Field>) {
            transaction.add(kind.step(by: post.user, values))
        }
        if let parent {
            add(.reply, [.post: id, .parent: .value(.id(parent.id)), .parentAuthor: .value(.name(parent.user))])
        }
        if let quoted = draft.quoted { add(.quote, [.post: id, .quoted: .value(.id(quoted.post))]) }
        // Nobody else can quote a post that not everybody can read.
        if draft.quotePolicy != .everybody, !post.visibility.isClosed {
            add(.quotePolicy, [.post: id, .policy: .value(.string(draft.quotePolicy.rawValue))])
        }
        // A limited post has its details in its own tuple.
        if post.limited == nil, draft.details != PostDetails() {
            add(.details, [.post: id, .map: .value(draft.details.value)])
        }
        return written
    }

    /// Remote people cannot sign in here, so they get only the PDFs that visitors get.
    static func check(_ audience: Audience, canDownloadFilesOf details: PostDetails) throws(BlogError) {
        guard details.attachments.contains(where: { $0.kind == .pdf }), audience.visibility.isClosed,
            audience.people.contains(where: \.isRemote)
        else { return }
        throw BlogError(
            .invalid, "People on other instances can open a PDF only in a public post. Remove the file or their names.")
    }

    func check(_ details: PostDetails) throws {
        try details.checkLimits()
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
