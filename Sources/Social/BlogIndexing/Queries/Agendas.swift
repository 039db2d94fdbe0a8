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

    /// The first events that are neither over nor cancelled, and that the person has not declined.
    /// - Returns: also their posts, if those are remembered, and the version for `remember`.
    package func next(of name: AccountName, at now: WallTime, limit: Int)
        -> (events: [(id: TupleID, known: TitledEvent?)], version: Int)
    {
        let cache = state.polls.knownAgendas
        var events: [(id: TupleID, known: TitledEvent?)] = []
        for id in expected(by: name, at: now) where events.count < limit && isShown(id, to: name) {
            events.append((id, cache.posts[id]))
        }
        return (events, cache.version)
    }

    package func remember(_ event: TitledEvent, readAt version: Int) {
        if state.polls.knownAgendas.version == version { state.polls.knownAgendas.remember(event) }
    }

    private func expected(by name: AccountName, at now: WallTime) -> [TupleID] {
        let (cache, groups) = (state.polls.knownAgendas, state.groupFeeds.memberships(of: name))
        if let known = cache.agendas[name], now <= known.end, known.groups.count == groups.count,
            known.groups.allSatisfy({ groups.index(forKey: $0) != nil })
        {
            return known.events
        }
        let first = candidates(of: name, from: now).filter { post, plan in
            !plan.isCancelled && state.events.answer(of: name, plan, in: post).flatMap { EventAnswer($0) } != .notComing
        }.prefix(KnownAgendas.limits.eventsPerReader)
        let (events, end) = (first.map(\.post), first.map(\.plan.lastMoment).min() ?? .distantFuture)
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
