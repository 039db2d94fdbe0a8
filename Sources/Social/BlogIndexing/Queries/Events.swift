import BlogModel
import TupleSpace

/// Reads events and their answers.
package struct Events {
    let state: BlogIndex.State

    /// The events of a topic that end at this time or later, and that the reader may read.
    package func posts(
        inTopic topic: String, from time: WallTime, latestFirst: Bool = false, for reader: Reader, limit: Int
    ) -> [TupleID] {
        let (key, isListed) = (TopicTable.key(topic), state.listings.isListedInGroup(for: reader))
        var found: [TupleID] = []
        state.polls.events.forEach(in: key, from: time, latestFirst: latestFirst) { post in
            let agenda = state.limited[post]?.agenda
            if agenda == key, isListed(post) { found.append(post) }
            return found.count < limit
        }
        return found
    }

    /// The next events of all topics, whoever may read them.
    package func plans(endingAfter time: WallTime, from cursor: inout AgendaCursor) -> [(
        post: TupleID, plan: EventPlan
    )] {
        state.polls.events.posts(endingAfter: time, from: &cursor).compactMap { post in
            state.details(of: post)?.event.map { (post, $0) }
        }
    }

    /// Authors who have left a private group read their past events there, but not the answers.
    func readsTopic(_ name: AccountName?, of post: TupleID) -> Bool {
        state.limited.topic(of: post).map { state.topicRules.isVisible($0, to: name) } ?? false
    }

    /// The people who gave each answer, by its raw value, earliest first. Nobody is named whom the reader blocks, or who blocks the reader.
    package func names(in post: TupleID, for reader: AccountName, upTo limit: Int) -> [[Account]] {
        var names: [[Account]] = EventAnswer.allCases.map { _ in [] }
        guard let question = state.details(of: post)?.question, readsTopic(reader, of: post) else { return names }
        let isCounted = state.voteCounts.isCounted(in: question, of: post)
        let isSeen = state.listings.isSeen(by: .member(reader))
        for vote in state.polls.votes(in: post).sorted(by: { $0.id < $1.id }) {
            guard let answer = EventAnswer(vote)?.rawValue, names[answer].count < limit, isCounted(vote),
                isSeen(vote.by), !state.isSuspended(vote.by)
            else { continue }
            names[answer].append(state.author(vote.by))
        }
        return names
    }

    /// A person's answer, unless it was for another day.
    func answer(of name: AccountName, _ plan: EventPlan, in post: TupleID) -> Vote? {
        state.polls.vote(in: post, by: name).flatMap {
            $0.id > plan.askedAfter ?? .zero && EventAnswer($0) != nil ? $0 : nil
        }
    }

    package func hasAnswered(_ name: AccountName, _ post: TupleID) -> Bool {
        state.details(of: post)?.event.flatMap { answer(of: name, $0, in: post) } != nil
    }

    /// The members of an event's group, and everybody who has ever answered it.
    func invited(to post: TupleID) -> Set<AccountName> {
        let group = state.groupFeeds.isInGroup(post) ? state.groups.id(ofPost: post) : nil
        return Set(state.polls.voters(in: post)).union(group.map(state.groups.members) ?? [])
    }

    /// The invited people without an answer, by name.
    package func unanswered(_ post: TupleID, for reader: AccountName) -> [Account] {
        guard let plan = state.details(of: post)?.event, readsTopic(reader, of: post) else { return [] }
        let isSeen = state.listings.isSeen(by: .member(reader))
        return invited(to: post).filter {
            answer(of: $0, plan, in: post) == nil && state.accounts.isActive($0) && isSeen($0)
                && readsTopic($0, of: post) && state.access(for: .member($0)).allows(post)
        }.sorted().map { state.author($0) }
    }

    /// The weekly events whose next date is due, longest first.
    package func series(dueAt time: WallTime, limit: Int) -> [TupleID] {
        state.polls.series.due(at: time, limit: limit).map(\.post)
    }

    /// Whether the site can post the next date of a weekly event in its author's name.
    package func willRepeat(_ post: TupleID) -> Bool {
        guard let name = state.author(ofPost: post), state.accounts.isActive(name), !isKeptByGroup(post) else {
            return false
        }
        let author = state.author(name)
        guard state.groupFeeds.isInGroup(post), let group = state.groups.id(ofPost: post) else {
            return !isHidden(post)
        }
        return state.groups[group]?.mayPost(author, as: author.role) == true
    }

    /// When an event, or a post with its news, is of no use any more. Nil for any other post.
    package func expiry(of post: TupleID) -> WallTime? {
        guard let details = state.details(of: post) else { return nil }
        guard let news = details.news else { return details.shownEvent?.lastMoment }
        let end =
            state.details(of: news.event)?.event?.lastMoment
            ?? max(news.start.moment, state.clock.time(of: post)) + Occasion.usualLength
        return max(end, news.endOfDates ?? end)
    }

    /// An event's author, if they may read it, and then the owners of its group.
    package func organizers(of post: TupleID) -> [AccountName] {
        guard let author = state.author(ofPost: post) else { return [] }
        let group = state.groupFeeds.isInGroup(post) ? state.groups.id(ofPost: post) : nil
        let owners = group.map(state.groups.owners) ?? []
        return ((isWithheld(post) ? [] : [author]) + owners.filter { $0 != author }).filter {
            state.accounts.isActive($0) || state.accounts[$0.key]?.standing == .suspended
        }
    }

    /// Whether an event is hidden from its guests, because its author is suspended or its group is deleted.
    package func isHidden(_ post: TupleID) -> Bool {
        state.author(ofPost: post).map { state.isSuspended($0) } == true || topic(of: post)?.isDeleted == true
    }

    private func topic(of post: TupleID) -> TopicState? {
        state.limited.topic(of: post).flatMap { state.topicRights[$0] }
    }

    /// See `TopicState.keeps`.
    package func isKeptByGroup(_ post: TupleID) -> Bool {
        guard state.groupFeeds.isInGroup(post), let details = state.limited.details(of: post),
            let author = state.author(ofPost: post)
        else { return false }
        return topic(of: post)?.keeps(details, from: author, at: state.clock.now) ?? false
    }

    /// Whether a private group has kept an event, so that its author may not read it.
    package func isWithheld(_ post: TupleID) -> Bool { isKeptByGroup(post) && topic(of: post)?.isPrivate == true }

    /// Somebody's events that have a news post.
    package func withNews(by name: AccountName) -> [TupleID] {
        var found: [TupleID] = []
        state.people.posts(by: name).forEach(newestFirst: false) { post in
            if !state.limited.news(of: post).isEmpty { found.append(post) }
            return true
        }
        return found
    }

    /// The post that announces the deletion of somebody's event. Nil if the event exists, or had another author.
    package func news(ofDeleted event: TupleID, by name: AccountName) -> TupleID? {
        guard state.posts[event] == nil, let post = state.limited.news(of: event).last,
            let news = state.limited.details(of: post)?.news, news.isOfDeletion, news.source.author == name
        else { return nil }
        return post
    }

    package func newestAnswer(to post: TupleID) -> TupleID? { state.polls.votes(in: post).map(\.id).max() }

    /// Somebody's events that have not ended.
    package func coming(by name: AccountName) -> [TupleID] {
        var (found, cursor) = ([TupleID](), AgendaCursor())
        repeat {
            found += state.polls.events.posts(endingAfter: state.clock.now, from: &cursor).filter {
                state.author(ofPost: $0) == name
            }
        } while !cursor.isAtStart
        return found
    }

    /// Whether somebody who may come hears of an edit itself, because no `EventNews` tells them.
    func hears(_ name: AccountName, ofEdit edit: TupleID, of post: TupleID) -> Bool {
        guard let vote = state.polls.vote(in: post, by: name), let answer = EventAnswer(vote) else { return false }
        let announcer = state.details(of: post)?.event?.announcer
        return answer != .notComing && vote.id < edit && announcer.map { state.blocks.areApart($0, name) } ?? true
    }

    /// A reminder to answer ends with its event, so that neither an upgrade nor a new index brings old ones.
    func reminderTime(of name: AccountName, _ plan: EventPlan, in post: TupleID) -> WallTime? {
        if let answer = answer(of: name, plan, in: post) {
            return plan.reminderTime(for: answer, givenAt: state.clock.time(of: answer.id))
        }
        guard state.clock.now < plan.lastMoment, let since = invitation(of: name, to: post) else { return nil }
        return plan.timesToAsk(postedAt: state.clock.time(of: post)).first { since < state.clock.firstID(at: $0) }
    }

    /// The time of an organizer's reminder, if the person was silent or had answered *Maybe*, and has not answered since.
    private func chaseTime(of name: AccountName, _ plan: EventPlan, in post: TupleID) -> WallTime? {
        guard let chase = plan.currentChase, chase.sender != name, state.clock.now < plan.lastMoment else { return nil }
        let answer = answer(of: name, plan, in: post)
        guard answer.map({ EventAnswer($0) == .maybe }) ?? true,
            let since = answer?.id ?? invitation(of: name, to: post)
        else { return nil }
        return since < state.clock.firstID(at: chase.time) ? chase.time : nil
    }

    func reminderTimes(of name: AccountName, _ plan: EventPlan, in post: TupleID) -> [WallTime] {
        [reminderTime(of: name, plan, in: post), chaseTime(of: name, plan, in: post)].compactMap { $0 }
    }

    /// The tuple since which a person is `invited`.
    private func invitation(of name: AccountName, to post: TupleID) -> TupleID? {
        state.groupFeeds.membership(of: name, for: post)?.since ?? state.polls.vote(in: post, by: name)?.id
    }

    func reminderID(at time: WallTime, of post: TupleID) -> NotificationID {
        NotificationID(pollEnd: state.clock.firstID(at: time), post: post)
    }

    func isReminder(_ id: NotificationID, of post: TupleID, for name: AccountName) -> Bool {
        guard let plan = state.details(of: post)?.event else { return false }
        return reminderTimes(of: name, plan, in: post).contains { id == reminderID(at: $0, of: post) }
            && readsTopic(name, of: post)
    }
}
