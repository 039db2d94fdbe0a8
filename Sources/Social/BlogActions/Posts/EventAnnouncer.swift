import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Writes the news of a coming event.
///
/// An event has one news post, which the next change replaces. A post with a new id notifies the event's listeners, and
/// begins a `NewsPause`. During that pause the post is rewritten in place, and `HeldNews` gives it a new id afterwards.
struct EventAnnouncer: BlogService {
    let database: BlogDatabase

    /// The news of a change. Nil if the user cannot post for the event's audience.
    /// - Parameter before: the event's plan until now.
    func update(for change: EventNews.Change, of event: Post, from before: EventPlan? = nil, by user: SignedInUser)
        async throws -> NewsUpdate?
    {
        let (former, pause) = try await present(of: event.id)
        guard var news = news(of: change, in: event, by: user), let plan = event.details.event else { return nil }
        let earlier = former?.details.news
        let isQuick = pause.map { $0.holdsChange || !$0.isOver(at: clock.now) } == true
        news.dates = DateChanges(from: before ?? plan, to: plan)
            .including(earlier?.dates ?? DateChanges(), areKnown: !isQuick, of: plan)
        if change == .laterDates {
            (news.repeated, news.former) = (earlier?.ownChange, earlier?.former)
        } else if change != .cancelled {
            // After quick changes, people know only the first time.
            let known = [isQuick ? earlier?.former : nil, before?.occasion]
            news.former = known.compactMap { $0 }.first { !$0.hasTimeAndPlace(of: plan.occasion) }
        }
        return update(replacing: former, during: pause, by: post(news, like: event, by: user), after: change)
    }

    /// Gives the news the event's new title, without notifying anybody. Nil if nothing changes.
    func update(renaming event: Post) async throws -> NewsUpdate? {
        guard event.details.event != nil, let former = try await present(of: event.id).post,
            var news = former.details.news
        else { return nil }
        let title = event.eventTitle
        guard news.title != title else { return nil }
        news.title = title
        return NewsUpdate(former: former, next: former.saying(news), isInPlace: true)
    }

    /// Deleting a news post must not drop a change that nobody has been told of yet.
    func checkDeletion(of post: Post) async throws {
        guard let event = post.details.news?.event, try await present(of: event).pause?.holdsChange == true
        else { return }
        throw BlogError(
            .invalid, "People will be told of this change within two minutes. Then you can delete this post.")
    }

    /// The change that the deletion of an event makes to its news. At most a cancellation stays, which only the listeners can read.
    func update(deleting event: Post, by user: SignedInUser) async throws -> NewsUpdate {
        guard let plan = event.details.event else { return NewsUpdate() }
        let (former, pause) = try await present(of: event.id)
        // Somebody else may remove the event because of its title.
        let keepsTitle = event.user == user.name
        func limited(_ post: Post) -> Post { Self.forListeners(post, keepingTitle: keepsTitle) }
        if plan.isCancelled {
            // The mails of the cancellation may still be waiting.
            guard let former, clock.now < plan.lastMoment else { return NewsUpdate(former: former) }
            return NewsUpdate(former: former, next: limited(former), isInPlace: true)
        }
        guard !EventNotices(database: database).listeners(of: event.id, to: user.name).isEmpty,
            let news = news(of: .cancelled, in: event, by: user)
        else { return NewsUpdate(former: former) }
        return update(
            replacing: former, during: pause, by: limited(post(news, like: event, by: user)), after: .cancelled)
    }

    /// Announces an event whose deletion was undone.
    /// - Returns: false if the user cannot post for the event's audience.
    func announceReturn(of event: Post, by user: SignedInUser) async throws -> Bool {
        try await commit(for: user) { try await update(for: .reinstated, of: event, by: user) }
    }

    /// Withdraws the cancellation of a deleted event, which its author has replaced by a new one.
    func announceRedraft(_ event: Post, of deleted: TupleID, by user: SignedInUser) async throws {
        try await commit(for: user) {
            try await database.catchUp(.linearizable)
            guard let id = index.read({ $0.events.news(ofDeleted: deleted, by: event.user) }) else { return nil }
            let (members, guests) = index.read { $0.eventListeners.all(of: id, to: user.name) }
            guard let news = news(of: .rescheduled, in: event, by: user, told: members + guests) else { return nil }
            let next = post(news, like: event, by: user)
            // For people who cannot read the new event, the old one stays cancelled.
            let reachesAll = index.read { state in
                (members + guests).allSatisfy { state.access(for: .member($0)).allows(event.id) }
            }
            let (former, pause) = try await present(of: reachesAll ? deleted : event.id)
            return update(replacing: former, during: pause, by: next, after: .rescheduled)
        }
    }

    /// Removes the news of an event that goes with its author.
    func removeNews(of event: TupleID) async throws { try await remove(index.read { $0.limited.news(of: event) }) }

    // MARK: - The post

    private func news(of change: EventNews.Change, in event: Post, by user: SignedInUser, told: [AccountName] = [])
        -> EventNews?
    {
        guard let plan = event.details.event, clock.now < plan.lastMoment,
            PostRight(of: user, to: event, in: index) != nil
        else { return nil }
        return index.read { state in
            guard state.topicRules.isVisible(event.topic.key, to: user.name),
                let source = state.eventListeners.source(of: event.id)
            else { return nil }
            // The request to answer again must not go with the post that this one replaces.
            let lacksAnswers = plan.askedAfter.map { state.events.newestAnswer(to: event.id) ?? $0 <= $0 } ?? false
            var news = EventNews(
                lacksAnswers && change != .laterDates ? change.including(.postponed) : change, of: source,
                title: event.eventTitle, plan.occasion)
            news.reason = plan.reason
            news.guests = Set(state.eventListeners.all(of: event.id, to: user.name, including: told).guests)
            return news
        }
    }

    /// A post with the audience of the event.
    private func post(_ news: EventNews, like event: Post, by user: SignedInUser) -> Post {
        var details = PostDetails()
        (details.language, details.news) = (event.details.language, news)
        let destination = Destination(newsOf: event, on: index.read { $0.members.access })
        return Post(by: user.name, to: destination, saying: "", details).saying(news)
    }

    /// The news of a deleted event.
    private static func forListeners(_ post: Post, keepingTitle: Bool) -> Post {
        guard var news = post.details.news else { return post }
        (news.isOfDeletion, news.place, news.former) = (true, "", nil)
        (news.change, news.repeated, news.reason, news.dates) = (.cancelled, nil, "", DateChanges())
        if !keepingTitle { news.title = "" }
        var post = post
        post.move(to: Destination(deleting: post))
        return post.saying(news)
    }

    // MARK: - Replacing

    /// An event's news post and pause, as the cluster has them. This removes the older posts that release 0.5.0 has left.
    private func present(of event: TupleID) async throws -> (post: Post?, pause: NewsPause?) {
        try await database.catchUp(.linearizable)
        let posts = index.read { $0.limited.news(of: event) }
        try await remove(posts.dropLast())
        let pause = try await database.readAll(NewsPause.template(of: event), from: BlogSpaces.settings).first
        guard let last = posts.last else { return (nil, pause.flatMap(NewsPause.init)) }
        return (try await database.storedPost(last), pause.flatMap(NewsPause.init))
    }

    private func update(
        replacing former: Post?, during pause: NewsPause?, by post: Post, after change: EventNews.Change
    )
        -> NewsUpdate
    {
        guard var news = post.details.news else { return NewsUpdate() }
        // `HeldNews` may not have removed an ended pause yet.
        let running = pause.flatMap { $0.holdsChange || !$0.isOver(at: clock.now) ? $0 : nil }
        let next = NewsPause(after: change, of: news.event, by: post.user, during: running, at: clock.now)
        let earlier = former?.details.news
        let isInPlace = next.holdsChange && former?.user == post.user
        // The mails of the earlier news may not have gone out yet.
        if running != nil, let earlier { news.change = news.change.including(earlier.change) }
        if news.change != .laterDates { news.repeated = nil }
        news.isSilent = isInPlace ? earlier?.isSilent == true : next.holdsChange
        let isUnchanged = pause?.taken ?? .absent(space: BlogSpaces.settings, .init(NewsPause.template(of: news.event)))
        return NewsUpdate(
            former: former, next: post.saying(news), isInPlace: isInPlace, pauseSteps: [isUnchanged, next.written])
    }

    private func remove(_ posts: [TupleID]) async throws {
        for id in posts {
            var transaction = BlogTransaction(federating: .nothing)
            NewsUpdate(former: try await database.storedPost(id)).add(to: &transaction)
            try await database.commitUnlessChanged(transaction)
        }
    }

    /// - Returns: false if there is no news.
    @discardableResult
    private func commit(for user: SignedInUser, _ prepare: () async throws -> NewsUpdate?) async throws -> Bool {
        for _ in 0..<PostWriter.attempts {
            guard let update = try await prepare() else { return false }
            var transaction = BlogTransaction(for: user, federating: .nothing).essential
            update.add(to: &transaction)
            do {
                try await database.commit(transaction)
                return true
            } catch let failure as Failure where failure.code == .statementFailed { continue }
        }
        throw BlogError.justChanged
    }
}

extension Post {
    fileprivate var eventTitle: String { details.eventTitle(in: details.ownText(of: message)) }

    fileprivate func saying(_ news: EventNews) -> Post {
        var post = self
        post.message = news.text(Languages.best(for: details.language ?? ""))
        post.details.news = news
        return post
    }
}
