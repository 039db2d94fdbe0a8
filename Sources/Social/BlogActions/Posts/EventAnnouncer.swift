import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Tells people what happens to a coming event: by a post to its audience, or by notices if nobody can write one there.
package struct EventAnnouncer: BlogService {
    package let database: BlogDatabase

    private static let noticesAtOnce = 100

    package init(database: BlogDatabase) { self.database = database }

    /// The step that writes the news. Nil if the user cannot post for the event's audience.
    /// - Parameter hasTitle: false if the user removes somebody else's event, perhaps because of its title.
    func step(toAnnounce change: EventNews.Change, of event: Post, hasTitle: Bool = true, by user: SignedInUser)
        -> Transaction.Step?
    {
        guard let limited = event.limited, let plan = limited.details.event, clock.now < plan.lastMoment,
            database.offers(.eventNews), PostRight(of: user, to: event, in: index) != nil,
            index.read({ $0.topicRules.isVisible(event.topic.key, to: user.name) })
        else { return nil }
        let title = hasTitle ? limited.details.eventTitle(in: limited.details.ownText(of: event.message)) : ""
        // A move of a cancelled event writes no news, so nobody has been asked again yet.
        let lacksAnswers = plan.askedAfter.map { last in
            index.read { $0.events.newestAnswer(to: event.id) ?? last } <= last
        }
        let change = change == .reinstated && lacksAnswers == true ? .rescheduled : change
        var news = EventNews(change, of: event.id, title: title, plan.occasion)
        news.guests = Set(index.read { $0.events.listeners(of: event.id, to: user.name).guests })
        var details = PostDetails()
        details.isMembersOnly = event.isMembersOnly || index.read { $0.members.access == .closed }
        (details.goesToAllMembers, details.language, details.news) = (
            limited.details.goesToAllMembers, limited.details.language, news
        )
        var post = Post(
            id: .zero, user: user.name, topic: event.topic,
            message: news.text(Languages.best(for: details.language ?? "")))
        post.limited = LimitedPost(
            tuple: .zero, visibility: limited.visibility, audience: limited.audience, details: details)
        return .write(post.fields, to: post.space)
    }

    /// The people who expect an event; none if the post is no event, or one that is cancelled or over.
    package func listeners(of id: TupleID, to sender: AccountName, evenIfCancelled: Bool = false) -> [AccountName] {
        index.read { state in
            guard let plan = state.details(of: id)?.event, evenIfCancelled || !plan.isCancelled,
                clock.now < plan.lastMoment
            else {
                return []
            }
            let (members, guests) = state.events.listeners(of: id, to: sender)
            return members + guests
        }
    }

    /// Tells of an event that is still in the index, and that goes or returns with its author or its group.
    package func tellListeners(of id: TupleID, isGone: Bool) async throws {
        guard let author = index.read({ $0.author(ofPost: id) }), let plan = index.read({ $0.details(of: id)?.event })
        else { return }
        // The news of a cancellation may go with the event, before anybody has read it.
        try await tell(listeners(of: id, to: author, evenIfCancelled: isGone), of: id, plan, by: author, isGone: isGone)
    }

    /// Sends notices to those listeners whom no post reaches.
    /// - Parameter announcer: the author of that post; nil if there is none.
    func tell(_ names: [AccountName], of event: Post, isGone: Bool, announcedBy announcer: AccountName?) async {
        guard let plan = event.limited?.details.event else { return }
        let missed = names.filter { name in
            announcer.map { sender in index.read { $0.blocks.areApart(sender, name) } } ?? true
        }
        await log.attempt(to: "notify the guests of an event") {
            try await tell(missed, of: event.id, plan, by: event.user, isGone: isGone)
        }
    }

    /// Each person keeps the last notice about an event, and gets it once. It has no title, because they may no longer read that.
    private func tell(_ names: [AccountName], of id: TupleID, _ plan: EventPlan, by author: AccountName, isGone: Bool)
        async throws
    {
        let detail = Phrase(verbatim: "\(plan.start.localText.replacing("T", with: " ")) (@\(author))")
        let (event, opposite): (AccountEvent, AccountEvent) =
            isGone ? (.eventDeleted, .eventRestored) : (.eventRestored, .eventDeleted)
        func steps(_ name: AccountName) -> [Transaction.Step] {
            let record = AccountNotice.event(event, key: id.rawValue, detail: detail).record(for: name)
            return [
                opposite.withdrawal(from: name, key: id),
                .absent(space: record.kind.space, .init(record.template(ignoring: .detail))),
                .write(record.fields, to: record.kind.space, lease: AccountNotice.lease),
            ]
        }
        for batch in names.batches(of: Self.noticesAtOnce) {
            do {
                try await database.commit(BlogTransaction(batch.flatMap(steps), federating: .nothing))
            } catch let failure as Failure where failure.code == .statementFailed {
                // Another server has told some of them.
                for name in batch {
                    try await database.commitUnlessChanged(BlogTransaction(steps(name), federating: .nothing))
                }
            }
        }
    }
}
