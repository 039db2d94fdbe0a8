import BlogIndexing
import BlogJobs
import BlogMedia
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Localization
import TupleSpace

/// Changes to existing posts.
extension PostService {
    /// The post keeps its id and place, and its earlier versions stay readable.
    /// Whatever `details` says, an event keeps its plan, and no other post becomes an event.
    package func edit(_ id: TupleID, _ message: String, _ details: PostDetails, as user: SignedInUser) async throws {
        try await retryingOnConflict {
            let (post, right) = try await authored(id, by: user)
            var details = details
            if var plan = post.limited?.details.event {
                if message != post.limited?.details.ownText(of: post.message) { plan.announcer = nil }
                details.question = .event(plan)
            } else if details.event != nil {
                throw BlogError(.invalid, "A post cannot become an event. Post a new event instead.")
            }
            guard let new = try await edited(post, message, details, as: user) else { return }
            let news = try await EventAnnouncer(database: database).update(renaming: new.post)
            try await save(new, over: post, news, as: user, by: right)
        }
    }

    /// Moves, cancels or reinstates an event, for its author or an owner of its group.
    /// - Parameter text: nil keeps the words. Only the author may change them.
    package func reviseEvent(
        _ id: TupleID, saying text: String?, as user: SignedInUser, _ replan: (EventPlan) throws -> EventPlan
    ) async throws {
        try await retryingOnConflict {
            let (post, right) = try await lookedAfter(id, by: user)
            guard var details = post.limited?.details, let former = details.event else { throw BlogError.noPost }
            guard right.isAuthor || text == nil else {
                throw BlogError(.notAllowed, "Only the author can change a post.")
            }
            let words = details.ownText(of: post.message)
            var plan = try replan(former)
            guard plan != former || text ?? words != words else { return }
            let (wasWeekly, isWeekly) = (former.occasion.isWeekly, plan.occasion.isWeekly)
            // The next dates are posts in the author's name.
            guard right.isAuthor || wasWeekly || !isWeekly else {
                throw BlogError(.notAllowed, "Only the author can change a post.")
            }
            let change = EventNews.Change(from: former, to: plan)
            // Guests are told of other words as of any edit, unless there is news.
            let isOnlyWords = change == nil && text ?? words != words
            plan.announcer = isOnlyWords ? nil : user.name
            if !plan.isOnSameDay(as: former) {
                plan.askedAfter = index.read { $0.events.newestAnswer(to: id) }
            }
            details.question = .event(plan)
            let new =
                try await right.isAuthor
                ? edited(post, text ?? words, details, as: user) : replanned(post, words, details, as: user)
            guard let new else { return }
            let announcer = EventAnnouncer(database: database)
            var news: NewsUpdate?
            if let change { news = try await announcer.update(for: change, of: new.post, by: user) }
            if news == nil { news = try await announcer.update(renaming: new.post) }
            let end = isWeekly ? nil : SeriesEnd(of: id, database)
            try await save(new, over: post, news, as: user, by: right)
            await end?.tell(except: user.name)
            if !wasWeekly { await SeriesEnd(of: id, database)?.withdraw() }
        }
    }

    private typealias Version = (post: Post, details: PostDetails)

    /// An owner's version of an event. The author's words are not checked again, because newer rules must not prevent a cancellation.
    private func replanned(_ post: Post, _ words: String, _ details: PostDetails, as user: SignedInUser) async throws
        -> Version?
    {
        var new = post
        new.limited?.details = details
        if let place = details.event?.occasion.place, place != post.limited?.details.event?.occasion.place {
            var written = new
            (written.user, written.message) = (user.name, place)
            try await database.checkForSpam(written, PostDetails())
        }
        new.message = details.message(words)
        return (new, details)
    }

    /// The author's version of a post; nil if nothing changes.
    private func edited(_ post: Post, _ message: String, _ details: PostDetails, as user: SignedInUser) async throws
        -> Version?
    {
        let id = post.id
        let old = index.read { $0.details(of: id) } ?? PostDetails()
        var (new, details) = (post, details)
        // A stricter rule would hide the replies that people have written.
        (details.application, details.replyRule, details.needsQuoteApproval) = (
            old.application, old.replyRule, old.needsQuoteApproval
        )
        (details.replySeal, details.news) = (old.replySeal, old.news)
        (details.isMembersOnly, details.goesToAllMembers) = (post.isMembersOnly, old.goesToAllMembers)
        // The post may be from a time with a higher limit.
        let length = PostRules.length(
            of: old.ownText(of: post.message, quoting: index.read { $0.quoted(by: id) }))
        let limit = max(index.read { $0.settings.site.postLength }, min(length, Site.postLengths.upperBound))
        let quoted = index.read { $0.claims.all(of: id)?.quoted }
        let former = quoted.map { QuotedAddress.split(old.ownText(of: post.message), quoting: $0) }
        let words = Self.ownText(message, details, quoting: quoted)
        new.message = details.message(former?.address?.added(to: words) ?? words)
        new.topic = topic(
            of: post, formerly: old.hashtags(in: former?.words ?? old.ownText(of: post.message)).first,
            now: details.hashtags(in: words).first)
        try PostRules.check(user: user.name.text, topic: new.topic.text, message: words, limit: limit)
        try check(details)
        if details.attachments.contains(where: { !old.attachments.map(\.id).contains($0.id) }) {
            try details.checkPlayers()
        }
        guard post.message != new.message || old != details else { return nil }
        let audience = try audience(of: post, saying: new.message, details, as: user)
        try Self.check(audience, canDownloadFilesOf: details)
        if post.message != new.message || old.isMarkdown != details.isMarkdown {
            try UnclearNames.check(new, details, by: user, in: index)
        }
        try await database.checkForSpam(new, details)
        if post.limited != nil {
            new.limited?.details = details
            new.limited?.audience = audience.people
        } else if !details.warning.isEmpty || details.changesNames(in: new.message) {
            try await database.openLimited()
            // Clients that do not support content warnings must not receive the hidden text.
            new.limited = LimitedPost(tuple: .zero, details: details)
        }
        return (new, details)
    }

    private func save(
        _ version: Version, over post: Post, _ news: NewsUpdate?, as user: SignedInUser, by right: PostRight
    ) async throws {
        let (id, (new, details)) = (post.id, version)
        let old = index.read { $0.details(of: id) } ?? PostDetails()
        // The author's programs can read earlier versions. A former member must not find an owner's changes there.
        let isWithheld = old.event != nil && index.read { $0.events.isWithheld(id) }
        let edit =
            isWithheld
            ? Fact.edit(by: post.user, post: id, message: old.ownText(of: post.message), old.withoutQuestion)
            : Fact.edit(by: post.user, post: id, message: post.message, old)
        // Save the old version first, so that nothing is lost if the server crashes here.
        var steps: [Transaction.Step] = right.checks + [.write(edit.fields, to: edit.space)]
        // An owner changes neither pictures nor options.
        guard right.isAuthor else {
            return try await replace(post, by: new, steps, news, as: user, atLeast: right.role)
        }
        if post.limited == nil, old != details {
            let former = Fact.details(by: user.name, post: id, old)
            steps.append(.takeIfAny(space: former.space, .init(former.template)))
            let now = Fact.details(by: user.name, post: id, details)
            if new.limited == nil { steps.append(.write(now.fields, to: now.space)) }
        }
        let shown = details.attachments.map(\.id)
        steps += PictureService.steps(toShow: shown, by: user.name)
        try await pictures.holding(shown, of: user) { try await replace(post, by: new, steps, news, as: user) }
        if let digest = old.question?.digest, digest != details.question?.digest {
            // Votes on the old question no longer count.
            try await database.takeAll(Vote.template(post: id, question: digest), BlogSpaces.relations)
        }
        await pictures.leave(old.attachments.map(\.id).filter { !shown.contains($0) }, of: id, by: user.name)
    }

    /// Changes an event's plan in the server's name. This is no edit: the post gets no new version, and nobody is notified.
    /// - Parameter correct: must keep the plan's `lines`. It returns nil to change nothing.
    package func correctEvent(_ id: TupleID, _: JobPermit, _ correct: (EventPlan) -> EventPlan?) async throws {
        let space = BlogSpaces.limited
        guard let stored = try await database.limitedTuple(of: id),
            var post = Post(stored, in: space), let plan = post.limited?.details.event.flatMap(correct)
        else { return }
        post.limited?.details.question = .event(plan)
        var transaction = BlogTransaction().charged(to: post.user).essential
        let found = transaction.replace(Template(exactly: stored.tuple.fields), in: space, with: post.fields)
        // The step may find an equal event, which needs the same correction.
        transaction.federate(.correct(id, by: post.user, stored.id == id ? found : nil))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed {
            // The author or another server was faster. The next search examines the result.
        }
    }

    func lookedAfter(_ id: TupleID, by user: SignedInUser) async throws -> (Post, PostRight) {
        guard let post = try await timelines.posts([id], for: user.reader).first ?? nil else { throw BlogError.noPost }
        guard let right = PostRight(of: user, to: post, in: index) else {
            throw PostRight.refusal(of: user, to: post)
        }
        return (post, right)
    }

    func authored(_ id: TupleID, by user: SignedInUser) async throws -> (post: Post, right: PostRight) {
        guard let post = try await timelines.posts([id], for: user.reader).first ?? nil else { throw BlogError.noPost }
        guard post.user == user.name else { throw BlogError(.notAllowed, "Only the author can change a post.") }
        guard let right = PostRight(of: user, to: post, in: index) else { throw PostRight.refusal(of: user, to: post) }
        return (post, right)
    }

    /// If the first `#word` of a post is its topic, a new first word moves the post. But no post moves into or out of a topic with limited access.
    private func topic(of post: Post, formerly former: String?, now word: String?) -> PostTopic {
        let key = post.topic.key
        guard former.map(TopicTable.key) == key else { return post.topic }
        return index.read { state in
            let new = state.topicRules.ownName(ofTopic: word ?? PostTopic.none.text)
            let isOpen = [key, TopicTable.key(new)].allSatisfy { state.topicRights[$0] == nil }
            return isOpen && TopicTable.key(new) != key ? PostTopic(new) : post.topic
        }
    }

    /// Sets the description of a picture, also in the user's posts with it.
    package func describe(_ id: TupleID, _ description: String, as user: SignedInUser) async throws -> AttachedPicture {
        let image = try await pictures.describe(id, description, as: user)
        for post in index.read({ $0.picturedPosts.posts(showing: id, by: user.name) }) {
            guard let status = try await timelines.statuses([post], for: user.reader).first,
                status.account.name == user.name, case .post(var content) = status.content
            else { continue }
            content.details.describe(id, description)
            try await edit(status.id, content.message, content.details, as: user)
        }
        let later = index.read { $0.ownRecords.scheduled(by: user.name) }
        for post in later where post.draft.details.attachments.contains(where: { $0.id == id }) {
            _ = try await database.change(post.id, as: user) { (post: inout ScheduledPost) in
                post.draft.details.describe(id, description)
            }
        }
        return image
    }

    // MARK: - Concurrent changes

    /// The post has changed since it was read.
    struct PostHasChanged: Error {
        var post: Post
    }

    static let attempts = 8

    /// Does something to a post, and tries again if somebody changes the post meanwhile, perhaps at another server.
    func retryingOnConflict<Result>(_ body: () async throws -> Result) async throws -> Result {
        for _ in 0..<Self.attempts {
            do { return try await body() } catch let changed as PostHasChanged {
                let post = changed.post
                guard try await !isPresent(post) else { continue }
                // The post is gone or has a new tuple. The next attempt must find that in the index.
                try await database.catchUp(.local)
            }
        }
        throw BlogError.justChanged
    }

    /// Whether the post's tuple still exists, whatever its content.
    private func isPresent(_ post: Post) async throws -> Bool {
        let template = post.limited == nil ? Timeline.everyone.template : LimitedPost.template
        return try await !server.readAll(template, from: post.space, page: Page(only: post.tupleID)).tuples.isEmpty
    }

    /// - Parameter steps: done in the same transaction if possible, and before the replacement otherwise.
    private func replace(
        _ post: Post, by new: Post, _ steps: [Transaction.Step], _ news: NewsUpdate?, as user: SignedInUser,
        atLeast role: Account.Role = .user
    ) async throws {
        func action(_ version: Post?) -> LocalAction {
            post.user == user.name ? .edit(post.id, newVersion: version) : .correct(post.id, by: post.user, nil)
        }
        // The server writes limited posts for their authors.
        let isPlain = new.limited == nil
        var transaction =
            try isPlain ? BlogTransaction(as: user, steps) : BlogTransaction(for: user, atLeast: role, steps)
        news?.add(to: &transaction)
        if let announcement = index.read({ $0.announcements[post.id] }) {
            transaction.reword(announcement, to: new.message, at: clock.now)
        }
        guard let found = try await onlyOne(post) else {
            transaction.federate(action(nil))
            try await database.commit(transaction)
            let store =
                isPlain ? database.store.acting(as: .user(user.name.text)) : database.server(chargingTo: user.name)
            try await replace(post, by: new, in: store)
            return try await database.federateAgain(action(nil), as: user)
        }
        if post.space == new.space {
            transaction.replace(found, in: post.space, with: new.fields)
        } else {
            transaction.add(.take(space: post.space, .init(found)))
            transaction.add(.write(new.fields, to: new.space))
        }
        transaction.federate(action(isPlain ? nil : new))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw PostHasChanged(post: post) }
    }

    /// Replaces the post by its id, after the transaction that checked the user.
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

    /// A template that finds this post within a transaction. Transactions find tuples by their content, not by their ids.
    /// - Returns: nil if another post has the same content, or the post is longer than any that servers write. Then change the post by its id, after
    ///   the transaction that checks the user.
    /// - Throws: `PostHasChanged` if the content is different by now.
    func onlyOne(_ post: Post) async throws -> Template? {
        guard [post.user.text, post.topic.text, post.message].allSatisfy({ $0.utf8.count <= PostRules.messageBytes })
        else {
            return nil
        }
        let template = Template(exactly: post.fields)
        let alike = try await server.readAll(template, from: post.space, page: Page(limit: 2)).tuples
        if alike.map(\.id) == [post.tupleID] { return template }
        let itself = try await server.readAll(template, from: post.space, page: Page(only: post.tupleID)).tuples
        guard !itself.isEmpty else { throw PostHasChanged(post: post) }
        return nil
    }
}
