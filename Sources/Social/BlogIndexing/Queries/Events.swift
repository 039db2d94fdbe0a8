import BlogModel
import TupleSpace

/// Reads events and their answers.
package struct Events {
    let state: BlogIndex.State

    /// The events of a topic that end at this time or later, and that the reader may read.
    package func posts(
        inTopic topic: String, from time: WallTime, latestFirst: Bool = false, for reader: Reader, limit: Int
    ) -> [TupleID] {
        let (key, isListed) = (TopicTable.key(topic), state.listings.isListed(for: reader))
        var found: [TupleID] = []
        state.polls.events.forEach(in: key, from: time, latestFirst: latestFirst) { post in
            if state.limited[post]?.topic == key, isListed(post) { found.append(post) }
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

    /// Authors still read their event after they have left its private group, but no longer take part in it.
    func readsTopic(_ name: AccountName?, of post: TupleID) -> Bool {
        state.limited[post].map { state.topicRules.isVisible($0.topic, to: name) } ?? false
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

    /// The readers who are coming, or may be.
    package func expected(at post: TupleID) -> [AccountName] {
        state.polls.voters(in: post).filter {
            hears($0, ofEdit: .max, of: post) && state.access(for: .member($0)).allows(post)
        }
    }

    func hears(_ name: AccountName, ofEdit edit: TupleID, of post: TupleID) -> Bool {
        guard let vote = state.polls.vote(in: post, by: name), let answer = EventAnswer(vote) else { return false }
        return answer != .notComing && vote.id < edit
    }

    package func reminderTime(of name: AccountName, _ plan: EventPlan, in post: TupleID) -> WallTime? {
        state.polls.vote(in: post, by: name).flatMap {
            plan.reminderTime(for: $0, givenAt: state.clock.time(of: $0.id))
        }
    }

    func reminderID(at time: WallTime, of post: TupleID) -> NotificationID {
        NotificationID(pollEnd: state.clock.firstID(at: time), post: post)
    }

    func isReminder(_ id: NotificationID, of post: TupleID, for name: AccountName) -> Bool {
        guard let plan = state.details(of: post)?.event, let time = reminderTime(of: name, plan, in: post) else {
            return false
        }
        return id == reminderID(at: time, of: post) && readsTopic(name, of: post)
    }
}
