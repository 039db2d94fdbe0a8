import BlogModel
import TupleSpace

/// Finds a person's events: those of their groups, and the others that they have answered.
package struct Agendas {
    let state: BlogIndex.State

    package typealias Entry = (post: TupleID, plan: EventPlan)

    /// The most events of one group that an agenda examines.
    package static let examined = 1_000

    /// The events that end at this time or later, by their start.
    package func events(of name: AccountName, from time: WallTime) -> [Entry] {
        candidates(of: name, from: time).filter { isShown($0.post, to: name) }
    }

    /// An event that has a date to which the person may come.
    package struct Upcoming {
        package let id: TupleID
        /// Nil unless its post is remembered.
        package let known: TitledEvent?
        /// Whether the post's own date is neither cancelled nor declined.
        package let isExpected: Bool
        package let repeats: Bool
    }

    /// The events that have the person's first dates.
    /// - Returns: also the version for `remember`.
    package func next(of name: AccountName, at now: WallTime, limit: Int) -> (events: [Upcoming], version: Int) {
        let cache = state.polls.knownAgendas
        var (events, rest): ([Upcoming], Int) = ([], limit)
        for (id, isExpected, isWeekly) in expected(by: name, at: now) where rest > 0 && isShown(id, to: name) {
            let repeats = isWeekly && state.events.willRepeat(id)
            events.append(Upcoming(id: id, known: cache.posts[id], isExpected: isExpected, repeats: repeats))
            if isExpected { rest -= 1 }
        }
        return (events, cache.version)
    }

    package func remember(_ event: TitledEvent, readAt version: Int) {
        if state.polls.knownAgendas.version == version { state.polls.knownAgendas.remember(event) }
    }

    private func expected(by name: AccountName, at now: WallTime) -> [KnownAgendas.Candidate] {
        let (cache, groups) = (state.polls.knownAgendas, state.groupFeeds.memberships(of: name))
        if let known = cache.agendas[name], now <= known.end, known.groups.count == groups.count,
            known.groups.allSatisfy({ groups.index(forKey: $0) != nil })
        {
            return known.events
        }
        var (events, end): ([KnownAgendas.Candidate], WallTime) = ([], .distantFuture)
        for (post, plan) in candidates(of: name, from: now) where events.count < KnownAgendas.limits.eventsPerReader {
            let answer = state.events.answer(of: name, plan, in: post).flatMap { EventAnswer($0) }
            let isExpected = !plan.isCancelled && answer != .notComing
            guard isExpected || plan.occasion.isWeekly else { continue }
            events.append((post, isExpected, plan.occasion.isWeekly))
            end = min(end, plan.lastMoment)
        }
        cache.remember(.init(groups: Array(groups.keys), events: events, end: end), of: name)
        return events
    }

    private func candidates(of name: AccountName, from time: WallTime) -> [Entry] {
        // An answer does not keep the event of a group that the person has left.
        var posts = (state.polls.answered[name] ?? []).filter { post in
            state.groupFeeds.membership(of: name, for: post) == nil
                && state.groups.id(ofPost: post).flatMap { state.groups[$0]?.isKnown(to: name) } != true
        }
        for (number, membership) in state.groupFeeds.memberships(of: name) {
            var rest = Self.examined
            state.polls.events.forEach(in: TopicTable.key(membership.group.topic), from: time, latestFirst: false) {
                if state.groupPosts.number(ofPost: $0) == number { posts.insert($0) }
                rest -= 1
                return rest > 0
            }
        }
        let entries: [Entry] = posts.compactMap { post in state.details(of: post)?.event.map { (post, $0) } }
        return entries.filter { $0.plan.lastMoment >= time }.sorted {
            ($0.plan.start.moment, $0.post) < ($1.plan.start.moment, $1.post)
        }
    }

    /// Muting an author hides no event that one has answered.
    private func isShown(_ post: TupleID, to name: AccountName) -> Bool {
        guard state.polls.vote(in: post, by: name) != nil else {
            return state.listings.isListed(for: .member(name))(post)
        }
        return state.access(for: .member(name)).allows(post) && state.events.readsTopic(name, of: post)
    }
}

extension Events {
    package var agendas: Agendas { Agendas(state: state) }
}
