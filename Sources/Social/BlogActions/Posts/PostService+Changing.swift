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
    /// Whatever `details` says, an event keeps its plan, and no other post becomes an event. An ended poll stays, too.
    package func edit(_ id: TupleID, _ message: String, _ details: PostDetails, as user: SignedInUser) async throws {
        try await writer.retryingOnConflict {
            let (post, right) = try await authored(id, by: user)
            var details = details
            if var plan = post.details.event {
                if message != post.details.ownText(of: post.message) { plan.announcer = nil }
                details.question = .event(plan)
            } else if details.event != nil {
                throw BlogError(.invalid, "A post cannot become an event. Post a new event instead.")
            } else if let poll = post.details.poll, poll.end <= clock.now {
                guard details.poll?.options ?? poll.options == poll.options else {
                    throw BlogError(.invalid, "This poll is over.")
                }
                details.question = .poll(poll)
            }
            guard let new = try await edited(post, message, details, as: user) else { return }
            let news = try await EventAnnouncer(database: database).update(renaming: new)
            try await save(new, over: post, news, as: user, by: right)
        }
    }

    /// Moves, cancels or reinstates an event, for its author or an owner of its group.
    /// - Parameter text: nil keeps the words. Only the author may change them.
    package func reviseEvent(
        _ id: TupleID, saying text: String?, as user: SignedInUser, _ replan: (EventPlan) throws -> EventPlan
    ) async throws {
        try await writer.retryingOnConflict {
            let (post, right) = try await lookedAfter(id, by: user)
            var details = post.details
            guard let former = details.event else { throw BlogError.noPost }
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
            for reason in plan.reasons.subtracting(former.reasons) {
                try await checkForSpam(reason, addedTo: post, by: user)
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
            if let change { news = try await announcer.update(for: change, of: new, from: former, by: user) }
            if news == nil { news = try await announcer.update(renaming: new) }
            let end = isWeekly ? nil : SeriesEnd(of: id, database)
            try await save(new, over: post, news, as: user, by: right)
            await end?.tell(except: user.name)
            if !wasWeekly { await SeriesEnd(of: id, database)?.withdraw() }
        }
    }

    /// An owner's version of an event. The author's words are not checked again, because newer rules must not prevent a cancellation.
    private func replanned(_ post: Post, _ words: String, _ details: PostDetails, as user: SignedInUser) async throws
        -> Post?
    {
        var new = post
        (new.message, new.details) = (details.message(words), details)
        if let place = details.event?.occasion.place, place != post.details.event?.occasion.place {
            try await checkForSpam(place, addedTo: new, by: user)
        }
        return new
    }

    private func checkForSpam(_ text: String, addedTo event: Post, by user: SignedInUser) async throws {
        var written = event
        (written.user, written.message, written.details) = (user.name, text, PostDetails())
        try await database.checkForSpam(written)
    }

    /// The author's version of a post; nil if nothing changes.
    private func edited(_ post: Post, _ message: String, _ details: PostDetails, as user: SignedInUser) async throws
        -> Post?
    {
        let (id, old) = (post.id, post.details)
        var (new, details) = (post, details)
        // A stricter rule would hide the replies that people have written.
        (details.application, details.replyRule, details.needsQuoteApproval) = (
            old.application, old.replyRule, old.needsQuoteApproval
        )
        (details.replySeal, details.news) = (old.replySeal, old.news)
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
        new.revise(details, naming: audience.people)
        guard details.poll?.showsNames != true || old.poll?.showsNames == true else {
            throw BlogError(.invalid, "You cannot change a poll to show who voted. Post a new poll instead.")
        }
        // A post whose private topic was opened keeps what it has.
        let addsNothing = details.attachments.count <= old.attachments.count && details.poll == old.poll
        if !addsNothing || !index.read({ $0.federatedPosts.mayLeave(post) }) { try checkClubLimits(of: new) }
        if post.message != new.message || old.isMarkdown != details.isMarkdown {
            try UnclearNames.check(new, by: user, in: index)
        }
        try await database.checkForSpam(new)
        return new
    }

    private func save(
        _ new: Post, over post: Post, _ news: NewsUpdate?, as user: SignedInUser, by right: PostRight
    ) async throws {
        let (id, old) = (post.id, post.details)
        // Save the old version first, so that nothing is lost if the server crashes here.
        let steps = right.checks + [quotable(post).stepToKeepVersion]
        var transaction = try writer.transaction(
            toReplace: post, by: new, steps, as: user, atLeast: right.isAuthor ? .user : right.role)
        // An owner changes neither pictures nor options.
        let shown = right.isAuthor ? new.details.attachments.map(\.id) : []
        transaction.add(contentsOf: PictureService.steps(toShow: shown, by: user.name))
        news?.add(to: &transaction)
        if let announcement = index.read({ $0.announcements[id] }) {
            transaction.reword(announcement, to: new.message, at: clock.now)
        }
        try await pictures.holding(shown, of: user) { [transaction] in
            func action(_ version: Post?) -> LocalAction {
                post.user == user.name ? .edit(id, newVersion: version) : .correct(id, by: post.user, nil)
            }
            if try await !writer.replace(post, by: new, in: transaction, chargedTo: user.name, federating: action) {
                try await database.federateAgain(action(nil), as: user)
            }
        }
        guard right.isAuthor else { return }
        if let digest = old.question?.digest, digest != new.details.question?.digest {
            // Votes on the old question no longer count.
            try await database.takeAll(Vote.template(post: id, question: digest), BlogSpaces.relations)
        }
        await pictures.leave(old.attachments.map(\.id).filter { !shown.contains($0) }, of: id, by: user.name)
    }

    /// The post as its author may know it: without the time and place of an event that a group withholds. The author's notices repeat it, and
    /// their programs can read its earlier versions.
    func quotable(_ post: Post) -> Post {
        guard index.read({ $0.events.isWithheld(post.id) }) else { return post }
        var post = post
        (post.message, post.details) = (post.details.ownText(of: post.message), post.details.withoutQuestion)
        return post
    }

    /// Changes an event's plan in the server's name. This is no edit: the post gets no new version, and nobody is notified.
    /// - Parameter correct: must keep the plan's `lines`. It returns nil to change nothing.
    package func correctEvent(_ id: TupleID, _: JobPermit, _ correct: (EventPlan) -> EventPlan?) async throws {
        guard let former = try await database.storedPost(id), let plan = former.details.event.flatMap(correct)
        else { return }
        var post = former
        post.details.question = .event(plan)
        var transaction = BlogTransaction().charged(to: post.user).essential
        let found = transaction.replace(Template(exactly: former.fields), in: post.space, with: post.fields)
        // The step may find an equal event, which needs the same correction.
        transaction.federate(.correct(id, by: post.user, post.tupleID == id ? found : nil))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed {
            // The author or another server was faster. The next search examines the result.
        }
    }

    /// Changes an event's plan for its author or an owner of its group. This is no edit, either.
    /// - Parameter annotate: must keep the plan's `lines`.
    package func annotateEvent(_ id: TupleID, as user: SignedInUser, _ annotate: (inout EventPlan) throws -> Void)
        async throws
    {
        try await writer.retryingOnConflict {
            let (post, right) = try await lookedAfter(id, by: user)
            guard var plan = post.details.event else { throw BlogError.noPost }
            try annotate(&plan)
            var new = post
            new.details.question = .event(plan)
            let transaction = try writer.transaction(
                toReplace: post, by: new, right.checks, as: user, atLeast: right.role)
            try await writer.replace(post, by: new, in: transaction, chargedTo: user.name) { _ in .nothing }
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

}
