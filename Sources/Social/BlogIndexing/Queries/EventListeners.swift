import BlogModel
import TupleSpace

/// Decides who hears of an event: the people whom it notified, and those who have answered.
///
/// Reminders, news and notices all ask `hears`. News outlives a deleted event and its answers, so it stores the event's
/// `EventSource`, and lists as `guests` the listeners who cannot be found from that.
package struct EventListeners {
    let state: BlogIndex.State

    package typealias Names = (members: [AccountName], guests: [AccountName])

    /// Whether a person hears of an event's reminder or change.
    /// - Parameter time: the id of the reminder or the news.
    func hears(_ name: AccountName, of source: EventSource, in group: GroupID?, at time: TupleID, isGuest: Bool) -> Bool
    {
        if isGuest { return true }
        if let author = source.author, mutes(name, author) { return false }
        return isAskedByGroup(name, source, group, at: time) || isAskedByName(name, source)
    }

    /// The same for a news post.
    func hears(_ name: AccountName, ofNews post: TupleID) -> Bool {
        guard let news = state.limited.details(of: post)?.news else { return false }
        return hears(name, of: news.source, in: group(of: post), at: post, isGuest: news.guests.contains(name))
    }

    /// The same for a reminder to answer. In a group, an answer for another day no longer overrides the person's choice.
    func hears(_ name: AccountName, ofReminder id: NotificationID, of event: TupleID) -> Bool {
        guard let source = source(of: event) else { return false }
        let group = state.groupFeeds.membership(of: name, for: event)?.group
        let isGuest =
            group == nil ? state.polls.vote(in: event, by: name) != nil : state.events.hasAnswered(name, event)
        return hears(name, of: source, in: group, at: id.tuple, isGuest: isGuest)
    }

    /// Nil unless the index has the post as an event.
    package func source(of event: TupleID) -> EventSource? {
        guard let author = state.author(ofPost: event), let plan = state.details(of: event)?.event else { return nil }
        // A deleted group no longer knows its owners.
        let isOwner = group(of: event).map { state.groups[$0] == nil || state.groups.isOwner(author, of: $0) }
        return EventSource(event: event, author: author, isByOwner: plan.wasByOwner || isOwner == true)
    }

    /// Everybody who should hear of an event's change, even if the event is hidden now.
    /// - Parameter post: the event, or the news of its deletion.
    /// - Parameter told: people who have heard of an event that this one replaces.
    /// - Returns: those whom their choice in the group notifies, and the others.
    package func all(of post: TupleID, to sender: AccountName, including told: [AccountName] = []) -> Names {
        let deletion = state.limited.details(of: post)?.news
        guard let source = deletion?.source ?? source(of: post), let author = source.author else { return ([], []) }
        let (group, topic) = (group(of: post), state.limited.topic(of: post).flatMap { state.topicRights[$0] })
        let readers = topic.flatMap { $0.isPrivate ? $0.lastMembers : nil }
        let answered = Set(state.polls.voters(in: post) + [author] + told)
        // The guests of a re-drafted event are known only to its news.
        let lastNews = state.limited.news(of: source.event).last.flatMap { state.limited.details(of: $0)?.news }
        let carried = lastNews?.guests ?? []
        let candidates = answered.union(carried).union(group.map { readers ?? Set(state.groups.members(of: $0)) } ?? [])
            .union(state.mentions.notifiedUsers(of: post)).union(state.followers.watchers(of: author).keys)
        let (isClosed, isKept) = (
            state.limited.visibility(of: post)?.isClosed == true, state.events.isKeptByGroup(post)
        )
        // `ReadAccess` would deny an event that is hidden now.
        func mayKnow(_ name: AccountName) -> Bool {
            if isClosed { return state.access(for: .member(name)).allows(post) }
            return readers?.contains(name) != false
                && !(isKept ? state.people.blocks(name, author) : state.blocks.areApart(author, name))
        }
        var names: Names = ([], [])
        for name in candidates.sorted() where name != sender && state.accounts.isActive(name) {
            let isMuted = mutes(name, sender)
            guard answered.contains(name) || !isMuted, mayKnow(name),
                hears(name, of: source, in: group, at: .max, isGuest: answered.contains(name) || carried.contains(name))
            else { continue }
            let mayBeHeldBack =
                isMuted || mutes(name, author) || state.isLimited(sender)
                || state.person(name)?.attention.policies.isDefault == false
            if isAskedByGroup(name, source, group, at: .max), !(answered.contains(name) && mayBeHeldBack) {
                names.members.append(name)
            } else {
                names.guests.append(name)
            }
        }
        return names
    }

    /// An owner's event calls on all members, also on those who join later. Any other notified only those who wanted all posts then.
    private func isAskedByGroup(_ name: AccountName, _ source: EventSource, _ group: GroupID?, at time: TupleID) -> Bool
    {
        guard let group else { return false }
        let moment = source.isByOwner ? time : source.event
        // The callers know the last members of a deleted group.
        let since = state.groups[group] == nil ? .zero : state.groups.memberSince(name, of: group) ?? .max
        return since < moment && state.groupNews.choice(of: name, in: group).wants(moment, isByOwner: source.isByOwner)
    }

    /// Whether the event mentions a person, or they have asked to hear of its author's posts.
    private func isAskedByName(_ name: AccountName, _ source: EventSource) -> Bool {
        guard let author = source.author, let person = state.people.number(of: name) else { return false }
        return state.marks.id(of: .mention, by: person, on: source.event) != nil
            || state.people.follows(person, author) && state.followers.watchers(of: author)[name] ?? .max < source.event
    }

    private func mutes(_ name: AccountName, _ other: AccountName) -> Bool {
        state.people.number(of: name).map { state.people.mutes($0, other) } == true
            && state.personal[name]?.followOptions[other]?.followOptions.hearsMuted != true
    }

    private func group(of post: TupleID) -> GroupID? {
        state.groupFeeds.isInGroup(post) ? state.groups.id(ofPost: post) : nil
    }
}
